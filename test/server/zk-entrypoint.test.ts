// Tests zk-entrypoint: how it replaces itself with the server, drops privileges and reports errors.
import {
  chmodSync,
  existsSync,
  mkdirSync,
  readdirSync,
  readFileSync,
  rmSync,
  statSync,
  symlinkSync,
  writeFileSync,
} from 'node:fs';
import { join } from 'node:path';
import { describe, expect, it } from 'vitest';
import { writeData } from '../support/data-files/data-directories.ts';
import { holdLock } from '../support/process/lock.ts';
import { until } from '../support/process/poll.ts';
import { commandLine, statusField } from '../support/process/processes.ts';
import { quickJvmFlags } from '../support/process/quick-start.ts';
import { printedIds, run, temporaryDirectory } from '../support/process/run.ts';
import { createFakeHome, serverEnvironment, startServer } from '../support/server/one-shot-server.ts';

const isRoot = process.getuid?.() === 0;
/** The bit for SIGCHLD (signal 17) in the signal masks of /proc/PID/status. */
const onlySigchld = '0000000000010000';
const showStatus = '#!/bin/sh\nexec cat /proc/self/status\n';

/** Creates a temporary installation with the specified zkServer.sh, and a function that runs zk-entrypoint on it. */
function createPod(zkServer = '#!/bin/sh\necho "$0 $*"\n') {
  const directory = temporaryDirectory();
  const home = createFakeHome(directory.path, zkServer);
  const environment = { ...serverEnvironment(directory.path), ZK_HOME: home };
  return {
    directory: directory.path,
    home,
    runEntrypoint: (
      args: readonly string[] = [],
      overrides: Readonly<Record<string, string | undefined>> = {},
    ) => run('zk-entrypoint', args, { ...environment, ...overrides }),
    [Symbol.dispose]: directory[Symbol.dispose],
  };
}

/** Finds the entry that announces the handover to zkServer.sh in a JSON log. */
function findHandoverEntry(stderr: string): Record<string, unknown> {
  const entries = stderr.trim().split('\n');
  return entries
    .map((line) => JSON.parse(line) as Record<string, unknown>)
    .find(({ msg }) => String(msg).startsWith('launching zkServer.sh')) as Record<string, unknown>;
}

describe('zk-entrypoint with a real server', () => {
  it('execs java under the same PID, and exits with code 143 on SIGTERM', async () => {
    await using server = await startServer();
    await server.untilReady();
    const args = commandLine(server.pid);
    expect(args[0]).toMatch(/java$/);
    expect(args).toContain('-Xmx64m');
    expect(args.at(-1)).toBe(join(server.directory, 'conf/zoo.cfg'));
    expect(args.join(' ')).not.toContain('node');
    const status = readFileSync(`/proc/${server.pid}/status`, 'utf8');
    expect(statusField(status, 'SigIgn')).toBe(onlySigchld);
    server.signal('SIGTERM');
    expect([143, 'SIGTERM']).toContain((await server.exited).exitCode ?? (await server.exited).signal);
  });

  it.skipIf(!isRoot)('switches from root to ZK_USER, who owns all written files', async () => {
    await using server = await startServer({ ZK_USER: '12345:12346' });
    await server.untilReady();
    const status = readFileSync(`/proc/${server.pid}/status`, 'utf8');
    expect(statusField(status, 'Uid').split('\t')).toEqual(Array(4).fill('12345'));
    expect(statusField(status, 'Gid').split('\t')).toEqual(Array(4).fill('12346'));
    for (const name of ['conf', 'data', 'data/version-2', 'log', 'log/version-2', 'logs', 'data/myid'])
      expect(statSync(join(server.directory, name)), name).toMatchObject({ uid: 12_345, gid: 12_346 });
  });

  it('rewrites no files when the configuration is generated again', async () => {
    await using server = await startServer();
    await server.untilReady();
    const again = await run('zk-gen-config', [], {
      ...serverEnvironment(server.directory),
      ZK_HOME: join(server.directory, 'zookeeper'),
      ZK_CLIENT_PORT: String(server.port),
      ZK_HEAP_SIZE: '64m',
      ZK_JVM_FLAGS: quickJvmFlags,
    });
    expect(again.status, again.stderr).toBe(0);
    expect(again.stderr).not.toContain(': written');
  });
});

describe('the handover to zkServer.sh', () => {
  it.each([
    ['no arguments', []],
    ['flags', ['--tick-time=1000']],
    ['the default command of other images', ['zkServer.sh', 'start-foreground']],
    ['that command as an absolute path', ['/any/bin/zkServer.sh', 'start-foreground']],
    ['that command followed by flags', ['zkServer.sh', 'start-foreground', '--tick_time=1000']],
  ])('runs start-foreground with %s', async (_description, args) => {
    using pod = createPod();
    const { status, stdout, stderr } = await pod.runEntrypoint(args);
    expect({ status, stdout }, stderr).toEqual({
      status: 0,
      stdout: `${pod.home}/bin/zkServer.sh start-foreground`,
    });
    const tick = args.join(' ').includes('=1000') ? 1000 : 2000;
    expect(readFileSync(join(pod.directory, 'conf/zoo.cfg'), 'utf8')).toContain(`tickTime=${tick}\n`);
  });

  it('passes on the environment and adds ZOOCFGDIR', async () => {
    using pod = createPod('#!/bin/sh\nexec env\n');
    const { stdout } = await pod.runEntrypoint([], { ZK_TICK_TIME: '1000', OTHER: 'a b' });
    expect(stdout.split('\n')).toEqual(
      expect.arrayContaining([`ZOOCFGDIR=${pod.directory}/conf`, 'ZK_TICK_TIME=1000', 'OTHER=a b']),
    );
  });

  it('exits with the exit code of zkServer.sh', async () => {
    using pod = createPod('#!/bin/sh\nexit 14\n');
    expect((await pod.runEntrypoint()).status).toBe(14);
  });

  it('runs any other zkServer.sh subcommand unchanged, without generating a configuration', async () => {
    using pod = createPod();
    const { stdout } = await pod.runEntrypoint([`${pod.home}/bin/zkServer.sh`, 'status'], {
      ZK_REPLICAS: 'many',
    });
    expect(stdout).toBe(`${pod.home}/bin/zkServer.sh status`);
  });
});

describe.skipIf(!isRoot)('zk-entrypoint as root', () => {
  const none = '0000000000000000';
  // The columns after the title are ZK_USER and the expected UID, GID, supplementary group and capability mask.
  it.each([
    ['a numeric UID and GID', '12345:12346', '12345', '12346', '12346', none],
    ['a single number as both UID and GID', '12345', '12345', '12345', '12345', none],
    ['a user name', 'nobody', '65534', '65534', '65534', none],
    ['a known UID with a different GID', '65534:0', '65534', '0', '0', none],
    ['root if ZK_USER=root', 'root', '0', '0', expect.any(String), expect.stringMatching(/[1-9a-f]/)],
  ])('runs the server as %s', async (_description, user, uid, gid, groups, capabilities) => {
    using pod = createPod(showStatus);
    // The target user must be able to access the installation.
    chmodSync(pod.directory, 0o755);
    const { status, stdout, stderr } = await pod.runEntrypoint([], { ZK_USER: user });
    expect(status, stderr).toBe(0);
    const actual = {
      uid: statusField(stdout, 'Uid').split('\t'),
      gid: statusField(stdout, 'Gid').split('\t'),
      groups: statusField(stdout, 'Groups').split(' ').sort().at(-1),
      effective: statusField(stdout, 'CapEff'),
      permitted: statusField(stdout, 'CapPrm'),
    };
    expect(actual).toEqual({
      uid: Array(4).fill(uid),
      gid: Array(4).fill(gid),
      groups,
      effective: capabilities,
      permitted: capabilities,
    });
  });

  it('exits with code 78 and writes nothing if the user is unknown', async () => {
    using pod = createPod();
    const { status, stdout, stderr } = await pod.runEntrypoint([], { ZK_USER: 'stranger-of-this-system' });
    expect({ status, stdout, ids: printedIds(stderr) }).toEqual({
      status: 78,
      stdout: '',
      ids: ['unknown-user'],
    });
    expect(() => statSync(join(pod.directory, 'conf'))).toThrow(/ENOENT/);
  });
});

describe('the structured startup log entry', () => {
  it('reports the server ID, version, heap size and members', async () => {
    using pod = createPod();
    // With data and ZK_WAIT_FOR_QUORUM=false, the server starts although it has no peers.
    writeData({ dataDir: join(pod.directory, 'data'), dataLogDir: join(pod.directory, 'log') });
    writeFileSync(join(pod.directory, 'data/myid'), '2\n');
    const { stderr } = await pod.runEntrypoint([], {
      ZK_REPLICAS: '3',
      ZK_HOST_NAME: 'zk-1.zk.lan',
      ZK_HEAP_SIZE: '300m',
      ZK_LOG_FORMAT: 'json',
      ZK_WAIT_FOR_QUORUM: 'false',
      // Otherwise the server waits for its own name to resolve.
      ZK_QUORUM_LISTEN_ON_ALL_IPS: 'true',
    });
    expect(findHandoverEntry(stderr)).toMatchObject({
      level: 'INFO',
      program: 'zk-entrypoint',
      id: 2,
      version: '3.9.4',
      heap: '300m',
      members: [0, 1, 2].map((ordinal) => expect.stringContaining(`zk-${ordinal}.zk.lan:2888:3888`)),
    });
  });

  it('hides secrets', async () => {
    using pod = createPod();
    const { stdout, stderr } = await pod.runEntrypoint([], {
      ZK_JVM_FLAGS: '-Dapp.token=hunter2 -Dapp.secret=a"hunter2',
      ZK_EXTRA_CONFIG: 'DigestAuthenticationProvider.superDigest=super:hunter2',
      ZK_LOG_FORMAT: 'json',
    });
    expect(findHandoverEntry(stderr)).toMatchObject({ id: 1 });
    expect(stdout + stderr).not.toContain('hunter2');
  });

  it('reports an unknown ZooKeeper version', async () => {
    using pod = createPod();
    rmSync(join(pod.home, 'lib/zookeeper-3.9.4.jar'));
    expect(findHandoverEntry((await pod.runEntrypoint([], { ZK_LOG_FORMAT: 'json' })).stderr).version).toBe(
      'unknown',
    );
  });
});

describe('zk-entrypoint refuses to start the server', () => {
  /** Returns a PATH that contains only the commands that the launcher needs. */
  function barePath(directory: string): string {
    const bin = join(directory, 'bare');
    mkdirSync(bin);
    for (const name of ['readlink', 'sh', 'env']) symlinkSync(`/usr/bin/${name}`, join(bin, name));
    symlinkSync(process.execPath, join(bin, 'node'));
    return bin;
  }

  it.each([
    [
      'without ZooKeeper in ZK_HOME',
      { ZK_HOME: '/nowhere' },
      69,
      'zookeeper-not-found',
      '/nowhere/bin/zkServer.sh',
    ],
    ['without Java in JAVA_HOME', { JAVA_HOME: '/nowhere' }, 69, 'java-not-found', '/nowhere/bin/java'],
    ['with an invalid ZK_VERSION', { ZK_VERSION: 'latest' }, 78, 'invalid-value', 'ZK_VERSION: '],
    ['with an invalid setting', { ZK_REPLICAS: 'many' }, 78, 'invalid-value', 'ZK_REPLICAS: '],
  ])('%s', async (_description, environment, status, id, expectedText) => {
    using pod = createPod();
    const result = await pod.runEntrypoint([], environment);
    expect(printedIds(result.stderr)).toEqual([id]);
    expect(result.stderr).toContain(expectedText);
    expect(result.stderr).toMatch(/\n {2}fix: \S/);
    expect({ status: result.status, stdout: result.stdout }).toEqual({ status, stdout: '' });
  });

  it('without ZooKeeper and Java on PATH', async () => {
    using pod = createPod();
    const environment = { ZK_HOME: undefined, JAVA_HOME: undefined, PATH: barePath(pod.directory) };
    const { status, stderr } = await pod.runEntrypoint([], environment);
    expect(printedIds(stderr)).toEqual(['zookeeper-not-found', 'java-not-found']);
    expect(stderr).toMatch(/\n {2}fix: .*ZK_HOME[\s\S]*\n {2}fix: .*JAVA_HOME/);
    expect(status).toBe(69);
  });

  it('without Java on PATH', async () => {
    using pod = createPod();
    const { status, stderr } = await pod.runEntrypoint([], {
      JAVA_HOME: undefined,
      PATH: barePath(pod.directory),
    });
    expect({ status, ids: printedIds(stderr) }).toEqual({ status: 69, ids: ['java-not-found'] });
    expect(stderr).toMatch(/\n {2}fix: .*JAVA_HOME/);
  });

  it.skipIf(!isRoot)('with an invalid port, no Java and an unknown user, and reports all three', async () => {
    using pod = createPod();
    const invalid = { ZK_CLIENT_PORT: '0', JAVA_HOME: '/nowhere', ZK_USER: 'stranger-of-this-system' };
    const { status, stderr } = await pod.runEntrypoint([], invalid);
    expect({ status, ids: printedIds(stderr) }).toEqual({
      status: 78,
      ids: ['invalid-value', 'java-not-found', 'unknown-user'],
    });
  });

  it('with an unknown flag', async () => {
    using pod = createPod();
    const { status, stdout, stderr } = await pod.runEntrypoint(['--tick-tiem=1']);
    expect({ status, stdout, ids: printedIds(stderr) }).toEqual({
      status: 64,
      stdout: '',
      ids: ['unknown-flag'],
    });
  });

  it('with a warning if --strict is set', async () => {
    using pod = createPod();
    const withWarning = { ZK_PURGE_INTERVAL: '0' };
    const strict = await pod.runEntrypoint(['--strict'], withWarning);
    expect({ status: strict.status, stdout: strict.stdout, ids: printedIds(strict.stderr) }).toEqual({
      status: 78,
      stdout: '',
      ids: ['purging-disabled', 'warnings-refused'],
    });
    expect(existsSync(join(pod.directory, 'conf'))).toBe(false);
    const lenient = await pod.runEntrypoint([], withWarning);
    expect({ status: lenient.status, ids: printedIds(lenient.stderr) }).toEqual({
      status: 0,
      ids: ['purging-disabled'],
    });
  });

  it('while another server holds the volume lock, and leaves the volume unchanged', async () => {
    using pod = createPod();
    const data = join(pod.directory, 'data');
    mkdirSync(data);
    using _lock = await holdLock(join(data, 'zk-bootstrap.lock'));
    const { status, stdout, stderr } = await pod.runEntrypoint();
    expect({ status, stdout, ids: printedIds(stderr) }).toEqual({
      status: 78,
      stdout: '',
      ids: ['volume-in-use'],
    });
    expect(readdirSync(data)).toEqual(['zk-bootstrap.lock']);
  });
});

it.each(['--help', '--version'])('prints %s on stdout', async (flag) => {
  const { status, stdout, stderr } = await run('zk-entrypoint', [flag]);
  expect({ status, stderr }).toEqual({ status: 0, stderr: '' });
  expect(stdout).not.toBe('');
});

it('exits on SIGTERM during startup', async () => {
  await using server = await startServer();
  await until('the handover to zkServer.sh', () => server.output.includes('launching') || undefined);
  server.signal('SIGTERM');
  const { exitCode: status, signal } = await server.exited;
  expect([143, 'SIGTERM']).toContain(status ?? signal);
});
