// Tests the zk-local modes that test suites use: running a command against the ensemble, --json and --detach.
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { statSync } from 'node:fs';
import { join } from 'node:path';
import { execa } from 'execa';
import { describe, expect, it } from 'vitest';
import { writeBrokenBinary } from '../support/process/broken-binaries.ts';
import { until } from '../support/process/poll.ts';
import { launcherPath, printedIds, temporaryDirectory } from '../support/process/run.ts';
import { createSandbox } from '../support/server/local-sandbox.ts';
import { createFakeHome } from '../support/server/one-shot-server.ts';

const oneServer = ['--servers', '1'];
const nothing = { processes: [], leftovers: [] };

type Sandbox = ReturnType<typeof createSandbox>;
const remains = (sandbox: Sandbox) => ({ processes: sandbox.processes(), leftovers: sandbox.leftovers() });

describe('zk-local -- COMMAND', () => {
  it('gives the command the connect string and directory of an empty ensemble, and leaves stdout to it', async () => {
    await using sandbox = createSandbox();
    const script = 'echo $ZK_CONNECT; test -S $ZK_LOCAL_DIR/control.sock && zk-local status --json';
    const { status, stdout, stderr } = await sandbox.run(['--', 'sh', '-c', script]);
    expect(status, stderr).toBe(0);
    const [connect = '', ensemble = ''] = stdout.split('\n');
    expect(connect).toMatch(/^127\.0\.0\.1:\d+,127\.0\.0\.1:\d+,127\.0\.0\.1:\d+$/);
    expect(JSON.parse(ensemble)).toMatchObject({ connect });
    expect(stderr).not.toContain('/foo');
    expect(remains(sandbox)).toEqual(nothing);
  });

  it('passes on the environment, including NODE_OPTIONS', async () => {
    await using sandbox = createSandbox();
    const overrides = { NODE_OPTIONS: '--no-deprecation', OTHER: 'kept' };
    const outcome = await sandbox.run(
      [...oneServer, '--', 'sh', '-c', 'echo $NODE_OPTIONS $OTHER'],
      overrides,
    );
    expect(outcome).toMatchObject({ status: 0, stdout: '--no-deprecation kept' });
  });

  it('keeps the directory and prints its path if the command fails', async () => {
    await using sandbox = createSandbox();
    const { status, stderr } = await sandbox.run([...oneServer, '--', 'sh', '-c', 'exit 3']);
    expect(status).toBe(3);
    const [kept = 'nothing'] = sandbox.leftovers();
    expect(stderr).toMatch(new RegExp(`logs: ${join(sandbox.path, kept)}$`));
    expect(sandbox.processes()).toEqual([]);
  });

  it('exits with code 128 + n if signal n kills the command', async () => {
    await using sandbox = createSandbox();
    expect(await sandbox.run([...oneServer, '--', 'sh', '-c', 'kill -9 $$'])).toMatchObject({ status: 137 });
  });

  it.each(['SIGHUP', 'SIGINT', 'SIGTERM', 'SIGUSR1', 'SIGUSR2', 'SIGQUIT'] as const)(
    'forwards %s and exits with the exit code of the command',
    async (signal) => {
      await using sandbox = createSandbox();
      const name = signal.slice(3);
      const script = `trap 'echo got ${name}; exit 5' ${name}; echo ready; while :; do sleep 0.1; done`;
      const local = sandbox.start([...oneServer, '--', 'sh', '-c', script]);
      await local.untilPrinted(/^ready$/m);
      local.kill(signal);
      expect(await local.ended()).toMatchObject({
        status: 5,
        stdout: expect.stringContaining(`got ${name}`),
      });
      expect(sandbox.processes()).toEqual([]);
    },
  );

  it('keeps running if the command survives a signal', async () => {
    await using sandbox = createSandbox();
    // The command prints "done" if it can still reach its ensemble after the signal.
    const script =
      "trap 'got=1' TERM; echo ready; until [ $got ]; do sleep 0.1; done; zk-local status >/dev/null && echo done";
    const local = sandbox.start([...oneServer, '--', 'sh', '-c', script]);
    await local.untilPrinted(/^ready$/m);
    local.kill('SIGTERM');
    expect(await local.ended()).toMatchObject({ status: 0, stdout: 'ready\ndone\n' });
  });

  it('delivers exactly one SIGINT for Ctrl-C in a terminal', async () => {
    await using sandbox = createSandbox();
    using directory = temporaryDirectory();
    // script(1) provides the terminal, and the command prints a line for each SIGINT. After the first one, it sends
    // SIGUSR2 through zk-local and exits on its return, so a forwarded SIGINT would have arrived by then.
    const script =
      "trap 'echo INT; kill -USR2 $PPID' INT; trap exit USR2; echo ready; while :; do sleep 0.1; done";
    const command = `zk-local ${oneServer.join(' ')} -- sh -c '${script.replaceAll("'", `'"'"'`)}'`;
    const terminal = execa('script', ['-qec', command, '/dev/null'], {
      cwd: directory.path,
      env: sandbox.environment(),
      extendEnv: false,
      reject: false,
      timeout: 60_000,
    });
    let output = '';
    terminal.stdout.on('data', (data) => {
      output += String(data);
    });
    await until('the command', () => output.includes('ready\r\n'));
    terminal.stdin.write('\x03');
    await terminal;
    expect(output.match(/INT/g)).toHaveLength(1);
    await until('zk-local to end', () => sandbox.processes().length === 0);
  });

  it.each([
    ['a missing command', ['no-such-command'], 127, 'program-not-found'],
    ['a non-executable command', ['/etc/passwd'], 126, 'program-not-executable'],
  ])('starts nothing for %s (%j), and exits with code %i', async (_description, command, expected, id) => {
    await using sandbox = createSandbox();
    const { status, stderr } = await sandbox.run(['--', ...command]);
    expect({ status, stderr }).toEqual({
      status: expected,
      stderr: expect.stringMatching(new RegExp(`^zk-local: error\\[${id}\\]: `)),
    });
    expect(sandbox.leftovers()).toEqual([]);
  });

  it('stops the ensemble and exits with code 126 for a binary without its loader', async () => {
    await using sandbox = createSandbox();
    using directory = temporaryDirectory();
    const binary = writeBrokenBinary(directory.path, 'without its loader');
    const { status, stderr } = await sandbox.run([...oneServer, '--', binary]);
    expect({ status, ids: printedIds(stderr) }).toEqual({ status: 126, ids: ['program-not-executable'] });
    expect(sandbox.processes()).toEqual([]);
  });

  it('keeps the command running if a server dies, unless --exit-on-failure is set', async () => {
    await using sandbox = createSandbox();
    // The script kills zk-0, waits until zk-local has noticed, and prints "on" if it is still running itself.
    const script = `kill -9 $(zk-local status --json | sed "s/.*pid.:\\([0-9]*\\),.folder.*zk-0.*/\\1/")
      until zk-local status --json | grep -q '"state":"failed"'; do sleep 0.1; done; echo on`;
    const kill = (args: readonly string[]) => sandbox.run([...oneServer, ...args, '--', 'sh', '-c', script]);
    expect(await kill([])).toMatchObject({
      status: 0,
      stdout: 'on',
      stderr: expect.stringContaining('error[server-ended]: zk-0 was terminated by SIGKILL'),
    });
    expect(await kill(['--exit-on-failure'])).toMatchObject({ status: 69, stdout: '' });
    expect(sandbox.processes()).toEqual([]);
  });

  it('can be nested', async () => {
    await using sandbox = createSandbox();
    const inner = `zk-local ${oneServer.join(' ')} -- sh -c 'echo $ZK_CONNECT'`;
    const { status, stdout } = await sandbox.run([
      ...oneServer,
      '--',
      'sh',
      '-c',
      `echo $ZK_CONNECT; ${inner}`,
    ]);
    expect(status).toBe(0);
    expect(new Set(stdout.split('\n')).size).toBe(2);
    expect(remains(sandbox)).toEqual(nothing);
  });
});

describe('zk-local --json', () => {
  it('prints one line that describes the ensemble once it is ready', async () => {
    await using sandbox = createSandbox();
    const local = sandbox.start(['--json', '--observers', '1']);
    const ensemble = await local.untilReady();
    expect(ensemble).toMatchObject({
      folder: expect.stringContaining(sandbox.path),
      version: expect.stringMatching(/^3\./),
      pid: expect.any(Number),
    });
    expect(ensemble.connect.split(',')).toHaveLength(4);
    expect(ensemble.servers.map(({ role }) => role).sort()).toEqual(
      ['follower', 'follower', 'leader', 'observer'].sort(),
    );
    for (const [index, server] of ensemble.servers.entries()) {
      expect(server).toMatchObject({ name: `zk-${index}`, id: index + 1, state: 'running' });
      expect(sandbox.servers()).toContain(server.pid);
      expect(server.address).toBe(`127.0.0.1:${server.ports.client}`);
    }
    local.kill('SIGTERM');
    expect((await local.ended()).stdout.trim().split('\n')).toHaveLength(1);
    expect(remains(sandbox)).toEqual(nothing);
  });

  it('exits with code 141 and cleans up if stdout is closed', async () => {
    await using sandbox = createSandbox();
    const local = sandbox.start([...oneServer, '--json']);
    local.closeStream('stdout');
    expect((await local.ended()).status).toBe(141);
    expect(remains(sandbox)).toEqual(nothing);
  });
});

describe('zk-local --detach', () => {
  const startDetached = async (sandbox: Sandbox, args: readonly string[] = []) => {
    const { status, stdout, stderr } = await sandbox.run([...oneServer, '--detach', ...args]);
    expect(status, stderr).toBe(0);
    return stdout.trim();
  };

  it('prints the directory of an ensemble that runs until zk-local stop', async () => {
    await using sandbox = createSandbox();
    const directory = await startDetached(sandbox);
    expect(statSync(join(directory, 'control.sock')).mode & 0o777).toBe(0o600);
    expect(statSync(directory).mode & 0o777).toBe(0o700);
    expect(await sandbox.run(['status', directory])).toMatchObject({
      status: 0,
      stdout: expect.stringMatching(/zk-0 +1 +127\.0\.0\.1:\d+ +standalone/),
    });
    expect(await sandbox.run(['stop', directory])).toMatchObject({ status: 0, stdout: '', stderr: '' });
    expect(remains(sandbox)).toEqual(nothing);
  });

  it('runs several ensembles concurrently', async () => {
    await using sandbox = createSandbox();
    const directories = await Promise.all([
      startDetached(sandbox),
      startDetached(sandbox),
      startDetached(sandbox),
    ]);
    expect(new Set(directories).size).toBe(3);
    await sandbox.run(['stop', directories[0] ?? '']);
    for (const directory of directories.slice(1))
      expect((await sandbox.run(['status', directory])).status).toBe(0);
    await Promise.all(directories.slice(1).map((directory) => sandbox.run(['stop', directory])));
    expect(remains(sandbox)).toEqual(nothing);
  });

  it('reports the --data-dir in its JSON, and keeps it after stop', async () => {
    await using sandbox = createSandbox();
    const data = join(sandbox.path, 'mine');
    const { stdout } = await sandbox.run([...oneServer, '--detach', '--json', '--data-dir', data]);
    expect(JSON.parse(stdout)).toMatchObject({ folder: data });
    expect((await sandbox.run(['stop', data])).stdout).toBe(`${data} is kept`);
    expect(sandbox.processes()).toEqual([]);
    expect(sandbox.leftovers()).toEqual(['mine']);
  });

  it('reports a failed startup as it does in the foreground', async () => {
    await using sandbox = createSandbox();
    const { status, stdout, stderr } = await sandbox.run([...oneServer, '--detach'], {
      ZK_TICK_TIME: 'fast',
    });
    expect({ status, stdout }).toEqual({ status: 69, stdout: '' });
    expect(stderr).toMatch(/error\[server-ended\]: zk-0 exited with code 78/);
    expect(sandbox.processes()).toEqual([]);
  });

  it.each(['SIGINT', 'SIGTERM', 'SIGKILL'] as const)(
    'leaves nothing behind on %s during startup',
    async (signal) => {
      using release = temporaryDirectory();
      const home = createFakeHome(release.path, '#!/bin/sh\nexec sleep 600\n');
      await using sandbox = createSandbox();
      const local = sandbox.start([...oneServer, '--detach'], { ZK_HOME: home });
      await until('the server', () => sandbox.servers().length > 0);
      local.kill(signal);
      await local.ended();
      await until('all to end', () => sandbox.processes().length === 0);
      expect(sandbox.leftovers()).toEqual([]);
    },
  );

  it('exits with code 129 and leaves nothing behind if the parent exits during startup', async () => {
    await using sandbox = createSandbox();
    // The test takes the place of the parent, which passes an IPC channel to the background process.
    const background = spawn(launcherPath('zk-local'), [...oneServer, '--detach'], {
      env: sandbox.environment(),
      stdio: ['ignore', 'ignore', 'ignore', 'ipc'],
    });
    background.disconnect();
    const [exitCode] = await once(background, 'exit');
    expect({ exitCode, ...remains(sandbox) }).toEqual({ exitCode: 129, ...nothing });
  });
});
