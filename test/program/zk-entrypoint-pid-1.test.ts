// Tests zk-entrypoint as PID 1 of a new PID namespace, as in a container. The tests require root.
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import {
  chmodSync,
  cpSync,
  existsSync,
  mkdirSync,
  readFileSync,
  readlinkSync,
  symlinkSync,
  writeFileSync,
} from 'node:fs';
import { join } from 'node:path';
import { setTimeout as pause } from 'node:timers/promises';
import { fileURLToPath } from 'node:url';
import { execa } from 'execa';
import { describe, expect, it } from 'vitest';
import { findExecutable } from '../../src/base/exec.ts';
import { brokenBinaries, writeBrokenBinary } from '../support/process/broken-binaries.ts';
import { until } from '../support/process/poll.ts';
import { statusField } from '../support/process/processes.ts';
import {
  copyToolkitForAllUsers,
  launcherPath,
  printedIds,
  temporaryDirectory,
} from '../support/process/run.ts';
import { createFakeHome, serverEnvironment } from '../support/server/one-shot-server.ts';

type Environment = Readonly<Record<string, string>>;

const isRoot = process.getuid?.() === 0;
const unshare = findExecutable('unshare', process.env.PATH) ?? 'unshare';
const namespace = ['--pid', '--fork', '--mount-proc', '--kill-child'];

/** Runs a command as PID 1 of a new PID namespace. */
function runAsPid1(args: readonly string[], environment: Environment = {}) {
  return execa(unshare, [...namespace, ...args], {
    env: { PATH: process.env.PATH, ...environment },
    extendEnv: false,
    reject: false,
    stdin: 'ignore',
    timeout: 30_000,
  });
}

const runEntrypoint = (args: readonly string[], environment: Environment = {}) =>
  runAsPid1([launcherPath('zk-entrypoint'), ...args], environment);

/** Creates a fake ZooKeeper installation with the given zkServer.sh script, and the environment to start it. */
function createPod(zkServer: string) {
  const directory = temporaryDirectory();
  // An unprivileged user must be able to reach the installation.
  chmodSync(directory.path, 0o755);
  const environment = {
    ...serverEnvironment(directory.path),
    ZK_HOME: createFakeHome(directory.path, zkServer),
  };
  return { directory: directory.path, environment, [Symbol.dispose]: directory[Symbol.dispose] };
}

/** Returns a PATH with every command that startup needs except setpriv. */
function pathWithoutSetpriv(directory: string): string {
  const bin = join(directory, 'bin');
  mkdirSync(bin);
  for (const name of ['bash', 'sh', 'cat', 'readlink', 'flock', 'java', 'node']) {
    const path = findExecutable(name, process.env.PATH);
    if (path !== undefined) symlinkSync(path, join(bin, name));
  }
  return bin;
}

describe.skipIf(!isRoot)('SIGTERM', () => {
  // The fake server creates the file `late` once it handles SIGTERM, which marks the end of startup.
  const trappingServer =
    '#!/bin/bash\ntrap "exit 143" TERM\n: >"$ZK_DATA_DIR/late"\nwhile :; do sleep 0.02; done\n';

  /** Starts a server, and sends SIGTERM `delayMs` after the first signal handler is installed. */
  async function terminateAfter(delayMs: number) {
    using zk = createPod(trappingServer);
    const shell = spawn(unshare, [...namespace, launcherPath('zk-entrypoint')], {
      env: zk.environment,
      stdio: 'ignore',
    });
    const exited = once(shell, 'exit');
    const children = `/proc/${shell.pid}/task/${shell.pid}/children`;
    const pid = Number(
      await until('a child of unshare', () => readFileSync(children, 'utf8').trim() || undefined),
    );
    // SigCgt is the mask of signals that have a handler. Bit 14 is signal 15, SIGTERM.
    const handlesTerm = () =>
      BigInt(`0x${statusField(readFileSync(`/proc/${pid}/status`, 'utf8'), 'SigCgt')}`) & (1n << 14n);
    await until('a SIGTERM handler', () => handlesTerm() > 0n);
    await pause(delayMs);
    const hadStarted = existsSync(join(zk.directory, 'data/late'));
    process.kill(pid, 'SIGTERM');
    const result = await Promise.race([exited, pause(3000, ['lost', null])]);
    shell.kill('SIGKILL');
    await exited;
    return { status: result[0] as unknown, hadStarted };
  }

  it('stops the entrypoint at any point during startup', async () => {
    const delays = Array.from({ length: 40 }, (_, index) => index * 1.5);
    const results = [];
    for (const delayMs of delays) results.push(await terminateAfter(delayMs));
    const duringStartup = results.filter(({ hadStarted }) => !hadStarted);
    expect(duringStartup.length).toBeGreaterThan(10);
    // The kernel drops a signal to PID 1 between the exec and the fake script's trap, so allow two misses.
    expect(duringStartup.filter(({ status }) => status === 143).length).toBeGreaterThanOrEqual(
      duringStartup.length - 2,
    );
  });
});

describe.skipIf(!isRoot)('a command run by zk-entrypoint as PID 1', () => {
  it('becomes PID 1 with unchanged arguments, file descriptors and signal masks', async () => {
    const printState = 'echo $$; printf "[%s]" "$@"; echo; ls /proc/self/fd; cat /proc/self/status; exit 3';
    const args = ['sh', '-c', printState, 'sh', 'a b', '', '*', "it's\n"];
    const viaEntrypoint = await runEntrypoint(args);
    const plain = await runAsPid1(args);
    const [actual, expected] = [viaEntrypoint, plain].map(({ stdout, exitCode }) => ({
      exitCode,
      output: stdout.split('Name:')[0],
      masks: ['SigIgn', 'SigBlk', 'SigCgt'].map((name) => statusField(stdout, name)),
    }));
    expect(actual).toEqual(expected);
    expect(actual?.output).toMatch(/^1\n\[a b\]\[\]\[\*\]\[it's\n\]\n/);
  });

  it('causes exit code 127 if it does not exist', async () => {
    const { exitCode, stderr } = await runEntrypoint(['nowhere-program']);
    expect({ exitCode, ids: printedIds(stderr) }).toEqual({ exitCode: 127, ids: ['program-not-found'] });
  });

  it('receives its environment unchanged', async () => {
    const { stdout } = await runEntrypoint(['env'], {
      NODE_OPTIONS: '--no-such-option',
      ZK_TICK_TIME: 'fast',
    });
    const { stdout: plain } = await runAsPid1(['env'], {
      NODE_OPTIONS: '--no-such-option',
      ZK_TICK_TIME: 'fast',
    });
    const lines = (text: string) =>
      text
        .split('\n')
        .filter((line) => !/^(?:_|SHLVL|PWD|OLDPWD)=/.test(line))
        .sort();
    expect(lines(stdout)).toEqual(lines(plain));
  });

  it.each(brokenBinaries)('exits with code 126 for a binary %s', async (kind) => {
    using directory = temporaryDirectory();
    const { exitCode, stderr } = await runEntrypoint([writeBrokenBinary(directory.path, kind)]);
    expect({ exitCode, ids: printedIds(stderr) }).toEqual({ exitCode: 126, ids: ['program-not-executable'] });
  });
});

/** Copies the toolkit, replaces its Node with the bash script `node`, and returns the path of zk-entrypoint. */
function toolkitWithFakeNode(directory: string, node: string): string {
  const root = fileURLToPath(new URL('../..', import.meta.url));
  for (const part of ['bin', 'dist'])
    cpSync(join(root, part), join(directory, 'toolkit', part), { recursive: true });
  mkdirSync(join(directory, 'toolkit/node/bin'), { recursive: true });
  writeFileSync(join(directory, 'toolkit/node/bin/node'), `#!/bin/bash\n${node}\n`, { mode: 0o755 });
  return join(directory, 'toolkit/bin/zk-entrypoint');
}

describe.skipIf(!isRoot)('the launcher as PID 1', () => {
  it('starts the server once Node has written the command, even if Node never exits', async () => {
    using zk = createPod('#!/bin/sh\necho "$$ $*"\ngrep -lE "node|MainThread" /proc/[0-9]*/comm\n:\n');
    const preload = join(zk.directory, 'no-end.cjs');
    const blockForever = '() => Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0)';
    writeFileSync(preload, `process.execve = process.reallyExit = ${blockForever};\n`);
    const entrypoint = toolkitWithFakeNode(
      zk.directory,
      `exec '${process.execPath}' --require '${preload}' "$@"`,
    );
    const { exitCode, stdout, stderr } = await runAsPid1([entrypoint], zk.environment);
    // The fake server lists any remaining Node process, and there must be none.
    expect({ exitCode, stdout }, stderr).toEqual({ exitCode: 0, stdout: '1 start-foreground' });
  });

  // Node sends the server command to the launcher on descriptor 3: the argument count and then the arguments, each
  // ending in NUL. Each fake Node dies partway through. Executing the partial `touch` command would create `data`.
  it.each([
    ['before it writes the command', 'kill -KILL $$', 137],
    ['while writing an argument', 'printf \'3\\0touch\\0%s\\0/etc\' "$ZK_DATA_DIR" >&3; kill -KILL $$', 137],
    ['while writing the argument count', 'printf 3 >&3; kill -TERM $$', 143],
  ])('exits with the status of Node when Node is killed %s', async (_label, node, status) => {
    using zk = createPod('#!/bin/sh\n');
    const { exitCode, stdout } = await runAsPid1([toolkitWithFakeNode(zk.directory, node)], zk.environment);
    expect({ exitCode, stdout, executed: existsSync(join(zk.directory, 'data')) }).toEqual({
      exitCode: status,
      stdout: '',
      executed: false,
    });
  });
});

describe.skipIf(!isRoot)('the server as PID 1', () => {
  const printState = '#!/bin/sh\necho "$$ $ZOOCFGDIR $*"\ncat /proc/self/status\n';

  it('uses the zoo.cfg on the volume when membership is dynamic', async () => {
    using zk = createPod(printState);
    const overrides = {
      ZK_MEMBERSHIP: 'dynamic',
      ZK_VERSION: '3.9.4',
      ZK_CLIENT_PORT: '12181',
      // Otherwise startup waits 30 seconds for the name zk-0 to resolve.
      ZK_QUORUM_LISTEN_ON_ALL_IPS: 'true',
    };
    const { stdout, stderr } = await runEntrypoint([], { ...zk.environment, ...overrides });
    const zooCfg = `${zk.directory}/data/membership/zoo.cfg`;
    expect(stdout.split('\n')[0], stderr).toBe(`1 ${zk.directory}/conf start-foreground ${zooCfg}`);
    expect(existsSync(zooCfg)).toBe(true);
    expect(readlinkSync(join(zk.directory, 'conf/zoo.cfg'))).toBe(zooCfg);
  });

  it.each([
    ['with setpriv', () => process.env.PATH ?? ''],
    ['without setpriv', pathWithoutSetpriv],
  ])('runs as ZK_USER without root privileges, %s', async (_label, buildPath) => {
    using zk = createPod(printState);
    using toolkit = copyToolkitForAllUsers();
    const { exitCode, stdout, stderr } = await runAsPid1([join(toolkit.path, 'bin/zk-entrypoint')], {
      ...zk.environment,
      PATH: buildPath(zk.directory),
      ZK_USER: '12345:12346',
    });
    expect(exitCode, stderr).toBe(0);
    expect(stdout.split('\n')[0]).toBe(`1 ${zk.directory}/conf start-foreground`);
    expect({
      uid: statusField(stdout, 'Uid').split('\t'),
      gid: statusField(stdout, 'Gid').split('\t'),
      groups: statusField(stdout, 'Groups'),
      permitted: statusField(stdout, 'CapPrm'),
    }).toEqual({
      uid: Array(4).fill('12345'),
      gid: Array(4).fill('12346'),
      groups: '12346',
      permitted: '0'.repeat(16),
    });
  });

  it('receives the generated variables but not ZOOCFG', async () => {
    using zk = createPod('#!/bin/sh\necho "${ZOOCFG-unset} $SERVER_JVMFLAGS"\n');
    const confDir = join(zk.directory, 'conf');
    mkdirSync(confDir);
    writeFileSync(join(confDir, 'zoo.cfg'), `dataDir=${zk.directory}/data\nclientPort=2181\n`);
    const unset = { ZK_REPLICAS: '', ZK_CLIENT_PORT_ADDRESS: '' };
    const overrides = { ZOOCFG: 'other.cfg', ZK_JVM_FLAGS: '-Dmine=1' };
    const environment = { ...zk.environment, ...unset, ...overrides };
    const { stdout, stderr } = await runEntrypoint([], environment);
    expect(stdout, stderr).toMatch(/^unset .*-Dmine=1/);
  });

  it('writes validation errors to the Kubernetes termination log', async () => {
    using zk = createPod(printState);
    // Replace /dev in the mount namespace with a directory that has the termination-log file, as in a pod.
    const dev = join(zk.directory, 'dev');
    mkdirSync(dev);
    for (const name of ['null', 'termination-log']) writeFileSync(join(dev, name), '');
    symlinkSync('/proc/self/fd', join(dev, 'fd'));
    const mounts = `mount --bind /dev/null '${dev}/null' && mount --rbind '${dev}' /dev`;
    const args = ['sh', '-c', `${mounts} && exec "$0"`, launcherPath('zk-entrypoint')];
    const { exitCode, stderr } = await runAsPid1(args, { ...zk.environment, ZK_REPLICAS: 'many' });
    expect(exitCode).toBe(78);
    expect(readFileSync(join(dev, 'termination-log'), 'utf8').trim()).toBe(stderr);
  });

  it('exits with code 78 when validation fails', async () => {
    using zk = createPod(printState);
    const { exitCode, stdout } = await runEntrypoint([], { ...zk.environment, ZK_REPLICAS: 'many' });
    expect({ exitCode, stdout }).toEqual({ exitCode: 78, stdout: '' });
  });
});
