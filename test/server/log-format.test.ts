// Verifies that with ZK_LOG_FORMAT=json, every line from the server and the commands is a JSON object with common fields.
import { cpSync, rmSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { execa } from 'execa';
import { expect, it } from 'vitest';
import { holdLock } from '../support/process/lock.ts';
import { until } from '../support/process/poll.ts';
import { launcherPath, run, temporaryDirectory } from '../support/process/run.ts';
import { createSandbox } from '../support/server/local-sandbox.ts';
import { createFakeHome, serverEnvironment, startServer } from '../support/server/one-shot-server.ts';

type Entry = Readonly<Record<string, unknown>>;

/** @throws if a line is not valid JSON */
function parseEntries(log: string): readonly Entry[] {
  return log
    .trimEnd()
    .split('\n')
    .map((line) => JSON.parse(line) as Entry);
}

const commonFields = { level: expect.stringMatching(/^[A-Z]+$/), time: expect.stringMatching(/^\S+T\S+Z$/) };

it('logs only JSON from startup to shutdown', async () => {
  await using server = await startServer({ ZK_LOG_FORMAT: 'json', JAVA_TOOL_OPTIONS: '-Dquoted="a\\b"' });
  await server.untilReady();
  // Open a session, so that the log also covers client connections.
  await run('zk-ok', ['--session', String(server.port)]);
  server.signal('SIGTERM');
  await server.exited;
  const entries = parseEntries(server.output);
  for (const entry of entries) expect(entry).toMatchObject({ ...commonFields, msg: expect.any(String) });
  const programs = new Set(entries.map(({ program }) => program));
  expect(programs).toEqual(new Set(['zk-entrypoint', 'zookeeper']));
  expect(entries.map(({ msg }) => msg)).toEqual(
    expect.arrayContaining([expect.stringContaining('Picked up JAVA_TOOL_OPTIONS: -Dquoted="a\\b"')]),
  );
});

it('logs the errors of a JVM that fails to start as JSON', async () => {
  await using server = await startServer({ ZK_LOG_FORMAT: 'json', ZK_JVM_FLAGS: '-Xss1k' });
  await until('the last line of the JVM', () => server.output.includes('Program will exit'));
  const errors = parseEntries(server.output).filter(({ level }) => level === 'ERROR');
  expect(errors.map(({ msg }) => msg).join()).toMatch(/stack size.*Could not create the Java/);
});

it('logs validation errors as JSON', async () => {
  using directory = temporaryDirectory();
  const ZK_HOME = createFakeHome(directory.path, '#!/bin/sh\n');
  const environment = { ...serverEnvironment(directory.path), ZK_HOME, ZK_LOG_FORMAT: 'json' };
  const rejected = await run('zk-entrypoint', ['--tick-time=fast', '--heap-size=x'], environment);
  expect(parseEntries(rejected.stderr)).toEqual([
    expect.objectContaining({
      ...commonFields,
      level: 'ERROR',
      problem: 'invalid-value',
      subject: '--tick-time',
    }),
    expect.objectContaining({
      ...commonFields,
      level: 'ERROR',
      problem: 'invalid-value',
      fix: expect.any(String),
    }),
  ]);
});

it('logs an error from the run-server script as JSON', async () => {
  using directory = temporaryDirectory();
  const lock = join(directory.path, 'zk.lock');
  using _holder = await holdLock(lock);
  const { status, stderr } = await run('internal/run-server', [
    'json',
    directory.path,
    '',
    lock,
    directory.path,
    '/bin/true',
  ]);
  expect(status).toBe(78);
  const problem = { ...commonFields, program: 'zk-entrypoint', problem: 'volume-in-use', subject: lock };
  expect(parseEntries(stderr)).toEqual([
    { ...problem, level: 'ERROR', msg: expect.any(String), fix: expect.any(String) },
  ]);
});

it('logs the messages of zk-local as JSON', async () => {
  await using sandbox = createSandbox();
  const { stderr } = await execa('zk-local', ['--servers', '1', '--', 'true'], {
    env: sandbox.environment({ ZK_LOG_FORMAT: 'json' }),
    extendEnv: false,
  });
  const entries = parseEntries(stderr);
  expect(entries).toHaveLength(3);
  for (const entry of entries) expect(entry).toMatchObject({ ...commonFields, program: 'zk-local' });
});

it('logs an error from zk-class-archive as JSON', async () => {
  const { stderr } = await run('zk-class-archive', [], { ZK_HOME: '/nowhere', ZK_LOG_FORMAT: 'json' });
  const expected = { ...commonFields, level: 'ERROR', program: 'zk-class-archive' };
  expect(parseEntries(stderr)).toEqual([expect.objectContaining(expected)]);
});

it('does not load pino for text logs', async () => {
  using directory = temporaryDirectory();
  for (const name of ['bin', 'dist'])
    cpSync(join(dirname(launcherPath('zk-ok')), '..', name), join(directory.path, name), { recursive: true });
  rmSync(join(directory.path, 'dist/pino.cjs'));
  const runInvalid = (ZK_LOG_FORMAT: string) =>
    execa(join(directory.path, 'bin/zk-gen-config'), ['--tick-time=fast'], {
      env: { ZK_LOG_FORMAT },
      reject: false,
    });
  expect((await runInvalid('text')).stderr).toContain('error[invalid-value]');
  expect((await runInvalid('json')).stderr).toContain('pino.cjs');
});
