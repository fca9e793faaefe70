// Tests how zk-local and the build determine the version of Java. A script stands in for it.
import { mkdirSync, writeFileSync } from 'node:fs';
import { expect, it } from 'vitest';
import { detectJava } from '../../../../../src/tools/local/release/java.ts';
import { temporaryDirectory } from '../../../../support/process/run.ts';

const java11 = `echo 'openjdk version "11.0.30" 2026-01-20' >&2`;

function detect(script: string, { release = '', timeoutMs = 30_000 } = {}) {
  using home = temporaryDirectory();
  mkdirSync(`${home.path}/bin`);
  writeFileSync(`${home.path}/bin/java`, `#!/bin/sh\n[ "$*" = -version ] || exit 1\n${script}\n`, {
    mode: 0o755,
  });
  if (release) writeFileSync(`${home.path}/release`, release);
  const environment = {
    PATH: process.env.PATH,
    JAVA_HOME: home.path,
    JAVA_TOOL_OPTIONS: '-javaagent:/agent.jar',
  };
  const { java } = detectJava(environment, timeoutMs);
  expect.assert(java);
  return java.release;
}

it.each([
  [11, java11],
  [8, `echo 'java version "1.8.0_392"' >&2`],
  [25, `echo 'openjdk version "25-ea"'`],
  [11, `echo 'shim version "2.0"' >&2; ${java11}`],
  [11, `[ -z "$JAVA_TOOL_OPTIONS" ] && ${java11}`],
  [undefined, `${java11}; exit 1`],
  [undefined, 'echo unknown'],
])('finds the version %s for: %s', (release, script) => {
  expect(detect(script)).toBe(release);
});

it('prefers the release file', () => {
  expect(detect(java11, { release: 'JAVA_VERSION="17.0.15"' })).toBe(17);
});

it('gives up on a Java that hangs and ignores SIGTERM', () => {
  expect(detect(`trap '' TERM; ${java11}; exec sleep 20`, { timeoutMs: 200 })).toBeUndefined();
});
