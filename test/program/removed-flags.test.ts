// Tests that a preview warns about a JVM flag that zk-entrypoint rejects.
import { writeFileSync } from 'node:fs';
import { expect, it } from 'vitest';
import { run, temporaryDirectory } from '../support/process/run.ts';
import { createFakeHome, serverEnvironment } from '../support/server/one-shot-server.ts';

it.each([
  ['zk-gen-config', ['--print'], 'warning', 0],
  ['zk-gen-config', ['--check'], 'warning', 1],
  ['zk-gen-config', [], 'warning', 0],
  ['zk-entrypoint', [], 'error', 78],
])(
  'reports a removed flag in %s %j as %s, and exits with code %i under ZK_STRICT',
  async (command, args, severity, exitCode) => {
    using directory = temporaryDirectory();
    const home = createFakeHome(directory.path, '');
    writeFileSync(`${home}/bin/java`, '', { mode: 0o755 });
    writeFileSync(`${home}/release`, 'JAVA_VERSION="21.0.1"\n');
    const { status, stderr } = await run(command, args, {
      ...serverEnvironment(directory.path),
      ZK_HOME: home,
      JAVA_HOME: home,
      ZK_STRICT: 'true',
      ZK_JVM_FLAGS: '-XX:+PrintGCDateStamps',
    });
    expect(stderr).toMatch(new RegExp(`${severity}\\[jvm-flag-removed\\].*Java 21`));
    expect(status, stderr).toBe(exitCode);
  },
);
