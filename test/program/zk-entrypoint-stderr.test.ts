// Tests that the server starts even if stderr is on a full disk, a full pipe or a closed pipe.

import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { existsSync, statSync } from 'node:fs';
import { join } from 'node:path';
import { execa } from 'execa';
import { describe, expect, it } from 'vitest';
import { until } from '../support/process/poll.ts';
import { requirePid } from '../support/process/processes.ts';
import { launcherPath, temporaryDirectory } from '../support/process/run.ts';
import { createFakeHome, serverEnvironment } from '../support/server/one-shot-server.ts';

/** Creates a fake ZooKeeper installation whose zkServer.sh only creates the file `started`. */
function createPod() {
  const directory = temporaryDirectory();
  const started = join(directory.path, 'started');
  const ZK_HOME = createFakeHome(directory.path, `#!/bin/sh\n: >${started}\n`);
  const environment = { ...serverEnvironment(directory.path), ZK_HOME };
  return { directory: directory.path, started, environment, [Symbol.dispose]: directory[Symbol.dispose] };
}

function killProcessGroup(leader: number): void {
  try {
    process.kill(-leader, 'SIGKILL');
  } catch {
    // The process group has already exited.
  }
}

describe('zk-entrypoint starts the server', () => {
  it('with stderr on a full disk', async () => {
    using zk = createPod();
    const command = `exec '${launcherPath('zk-entrypoint')}' >/dev/null 2>/dev/full`;
    const { exitCode } = await execa('sh', ['-c', command], {
      env: zk.environment,
      extendEnv: false,
      reject: false,
    });
    expect({ exitCode, started: existsSync(zk.started) }).toEqual({ exitCode: 0, started: true });
  });

  // Columns: label, command that reads the pipe, command that runs before zk-entrypoint. A pipe holds 65536 bytes.
  it.each([
    ['a full pipe that is never read', 'sleep 20', 'head -c 65536 /dev/zero >&2'],
    ['a pipe whose reader has exited', 'true', 'sleep 0.3'],
  ])('with stderr on %s', async (_label, reader, before) => {
    using zk = createPod();
    const command = `{ ${before}; exec '${launcherPath('zk-entrypoint')}'; } 2>&1 >/dev/null | ${reader}`;
    const shell = spawn('sh', ['-c', command], { env: zk.environment, stdio: 'ignore', detached: true });
    const leader = requirePid(shell.pid);
    const exited = once(shell, 'exit');
    try {
      await until('the server to start', () => existsSync(zk.started), 15_000);
    } finally {
      killProcessGroup(leader);
      await exited;
    }
  });
});

it('zk-entrypoint waits for a slow reader of stderr instead of dropping messages', async () => {
  using zk = createPod();
  const command = `{ head -c 65536 /dev/zero >&2; '${launcherPath('zk-entrypoint')}'; } 2>&1 >/dev/null | { sleep 0.5; cat; }`;
  const env = { ...zk.environment, ZK_LOG_LEVEL: 'DEBUG' };
  const { stdout } = await execa('sh', ['-c', command], { env, extendEnv: false });
  expect(stdout).toContain(`${zk.directory}/conf/zoo.cfg: written`);
  expect(stdout).toContain('launching zkServer.sh');
  expect(statSync(zk.started).size).toBe(0);
});

describe('the lines about written files', () => {
  const start = (zk: ReturnType<typeof createPod>, settings: Readonly<Record<string, string>>) =>
    execa(launcherPath('zk-entrypoint'), { env: { ...zk.environment, ...settings }, extendEnv: false });

  it('are omitted from a healthy startup and restart', async () => {
    using zk = createPod();
    for (const { stderr } of [await start(zk, {}), await start(zk, {})]) {
      expect(stderr).toContain('launching zkServer.sh');
      expect(stderr).not.toMatch(/: (?:written|unchanged)$/m);
    }
  });

  it('have the debug level in a JSON log', async () => {
    using zk = createPod();
    const { stderr } = await start(zk, { ZK_LOG_LEVEL: 'debug', ZK_LOG_FORMAT: 'json' });
    expect(stderr.split('\n').map((line) => JSON.parse(line))).toContainEqual(
      expect.objectContaining({ level: 'DEBUG', msg: `${zk.directory}/conf/zoo.cfg: written` }),
    );
  });
});
