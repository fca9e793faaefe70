// Tests startup on a file system whose lock service does not answer, where even `flock -n` blocks, and the watcher
// that reports it.
import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { it } from 'vitest';
import { findExecutable } from '../../src/base/exec.ts';
import { lockPath } from '../../src/volume/paths.ts';
import { freePort } from '../support/process/free-port.ts';
import { until } from '../support/process/poll.ts';
import { launcherPath, run, temporaryDirectory } from '../support/process/run.ts';
import { createFakeHome, serverEnvironment } from '../support/server/one-shot-server.ts';

/** Succeeds only if it has inherited the volume's lock. */
const fakeServer = '#!/bin/sh\n! flock -n "$ZK_DATA_DIR/zk-bootstrap.lock" true\n';

// The toolkit passes the lock file as descriptor 3, and run-server as descriptor 0.
it.concurrent.for([
  ['the toolkit', 3, 'json', '"program":"zk-entrypoint","msg":"'],
  ['run-server', 0, 'text', 'zk-entrypoint: '],
] as const)('logs why %s is blocked, and then starts', async ([, descriptor, format, prefix], { expect }) => {
  using directory = temporaryDirectory();
  const [log, answer] = [join(directory.path, 'output'), join(directory.path, 'answer')];
  const flock = `#!/bin/sh
case "$*" in *" ${descriptor}") while [ -e ${log} ] && [ ! -e ${answer} ]; do sleep 0.2; done ;; esac
exec ${findExecutable('flock', process.env.PATH)} "$@"\n`;
  writeFileSync(join(directory.path, 'flock'), flock, { mode: 0o755 });
  writeFileSync(log, '');
  const environment = {
    ...serverEnvironment(directory.path),
    PATH: `${directory.path}:${process.env.PATH}`,
    ZK_HOME: createFakeHome(directory.path, fakeServer),
    ZK_CLIENT_PORT: String(await freePort()),
    ZK_LOG_FORMAT: format,
  };
  const result = run('', [launcherPath('zk-entrypoint'), log], environment, ['sh', '-c', 'exec "$0" 2>"$1"']);
  const notice = `${prefix}${lockPath(join(directory.path, 'data'))}: waiting for the file system to answer a lock request`;
  // This deadline precedes the test's timeout, so that a failure removes the directory, which ends the fake flock.
  await until('the notice', () => readFileSync(log, 'utf8').includes(notice), 45_000);
  writeFileSync(answer, '');
  expect((await result).status, readFileSync(log, 'utf8')).toBe(0);
});

it.runIf(process.getuid?.() === 0)('leaves no zombie process if Node is PID 1', async ({ expect }) => {
  using directory = temporaryDirectory();
  const script = `const { lockFile } = await import(${JSON.stringify(new URL('../../src/base/lock.ts', import.meta.url))});
    for (let attempt = 0; attempt < 3; attempt++) lockFile(${JSON.stringify(join(directory.path, 'lock'))});
    console.log(fs.readdirSync('/proc').filter(Number).join());`;
  const asPid1 = ['unshare', '--pid', '--fork', '--mount-proc', process.execPath] as const;
  const { stdout, stderr } = await run('', ['--input-type=module', '--eval', script], {}, asPid1);
  expect(stdout.trim(), stderr).toBe('1');
});

it.runIf(process.getuid?.() === 0)(
  'starts the server with its lock if /dev/fd is missing',
  async ({ expect }) => {
    using directory = temporaryDirectory();
    const environment = {
      ...serverEnvironment(directory.path),
      ZK_HOME: createFakeHome(directory.path, fakeServer),
      ZK_CLIENT_PORT: String(await freePort()),
    };
    // The end of the PID namespace kills any process that hangs.
    const script = `cd "$1" && mkdir dev && touch dev/null && mount --bind /dev/null dev/null && mount --rbind dev /dev &&
    timeout -s KILL 25 "$0"; exit`;
    const namespace = ['unshare', '--pid', '--fork', '--mount-proc', 'sh', '-c', script] as const;
    const { status, stderr } = await run(
      '',
      [launcherPath('zk-entrypoint'), directory.path],
      environment,
      namespace,
    );
    expect(status, stderr).toBe(0);
    expect(stderr).not.toMatch(/\/dev\/fd|lock request|volume-not-locked/);
  },
);

it('starts the server with both locks if BASHOPTS has lastpipe', async ({ expect }) => {
  using directory = temporaryDirectory();
  const { status, stderr } = await run('zk-entrypoint', [], {
    ...serverEnvironment(directory.path),
    ZK_HOME: createFakeHome(directory.path, `${fakeServer.trim()} && ! flock -n "$ZK_DATA_LOG_DIR" true\n`),
    ZK_CLIENT_PORT: String(await freePort()),
    BASHOPTS: 'lastpipe',
  });
  expect(status, stderr).toBe(0);
});
