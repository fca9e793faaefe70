// Tests that the JMX files are checked with the permissions of the server's user, although root can read them all.
import { chmodSync, chownSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, it } from 'vitest';
import { findFix } from '../support/fixes/printed-fix.ts';
import { printedIds, run, temporaryDirectory } from '../support/process/run.ts';
import { serverEnvironment } from '../support/server/one-shot-server.ts';

const jmx = '-Dcom.sun.management.jmxremote';

it.runIf(process.getuid?.() === 0).each([
  ['password file', 16, `${jmx}.ssl=false ${jmx}.password.file`],
  ['key store', 16, `${jmx}.ssl=true -Djavax.net.ssl.keyStore`],
  ['key store', 2_000_000, `${jmx}.ssl=true -Djavax.net.ssl.keyStore`],
])("warns about a %s of %i bytes until the server's user owns it", async (title, size, flags) => {
  using directory = temporaryDirectory();
  chmodSync(directory.path, 0o755);
  const path = join(directory.path, 'file');
  writeFileSync(path, Buffer.alloc(size), { mode: 0o400 });
  const environment = {
    ...serverEnvironment(directory.path),
    ZK_DIALECT: 'confluent',
    ZK_USER: '1000:1000',
    KAFKA_JMX_PORT: '9101',
    ZK_JVM_FLAGS: `${flags}=${path}`,
  };
  const before = await run('zk-gen-config', ['--print'], environment);
  expect(findFix(before.stderr, 'jmx-rejects-clients')).toContain(`${title} at ${path}`);

  chownSync(path, 1000, 1000);
  const { status, stderr } = await run('zk-gen-config', ['--print'], environment);
  expect(status, stderr).toBe(0);
  expect(printedIds(stderr)).not.toContain('jmx-rejects-clients');
});
