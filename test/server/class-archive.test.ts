// Tests zk-class-archive, which records the classes that a server loads in training runs so that the JVM starts faster.
// Also tests startup with an archive that no longer matches. Unless zk-gen-config rejects such an archive, the JVM
// crashes, fails to start or runs classes from an outdated jar.
import {
  closeSync,
  copyFileSync,
  cpSync,
  existsSync,
  openSync,
  readdirSync,
  readFileSync,
  rmSync,
  truncateSync,
  utimesSync,
  writeFileSync,
  writeSync,
} from 'node:fs';
import { join } from 'node:path';
import { promisify } from 'node:util';
import { execa } from 'execa';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { findInstallation } from '../../src/zookeeper/installation.ts';
import { withSession } from '../support/client/clients.ts';
import { freePorts } from '../support/process/free-port.ts';
import { launcherPath, run, temporaryDirectory } from '../support/process/run.ts';
import { findLocalZooKeeper } from '../support/server/installed-zookeeper.ts';
import { javaRuntimes } from '../support/server/java.ts';
import { memberStarter, type OneShotServer, startServer } from '../support/server/one-shot-server.ts';
import { Pods } from '../support/server/pods.ts';
import { current } from '../support/server/zookeeper-jars.ts';

const supportsArchive = (release = 0) => release >= 13;
const runtimes = javaRuntimes().filter(({ release }) => supportsArchive(release));

it('finds a Java runtime that can create a class archive', () => {
  expect(runtimes).not.toEqual([]);
});

/** True if the server's JVM has memory-mapped the file. */
function hasMapped({ pid }: OneShotServer, path: string): boolean {
  return readFileSync(`/proc/${pid}/maps`, 'utf8').includes(` ${path}\n`);
}

/** Returns the IDs of the notes that zk-entrypoint printed. */
function printedNoteIds(server: OneShotServer): readonly string[] {
  return [...server.output.matchAll(/^zk-entrypoint: note\[([\w-]+)\]/gm)].map(([, id = '']) => id);
}

describe.each(runtimes)('a class archive for Java $release', ({ home: javaHome, release }) => {
  const file = release >= 25 ? 'classes.aot' : 'classes.jsa';
  const directory = temporaryDirectory();
  let home: string;
  let archive: string;
  beforeAll(async () => {
    home = findLocalZooKeeper(process.env, directory.path);
    archive = join(home, 'class-archive');
    // Training runs three JVMs, which takes minutes on a busy machine.
    await execa(launcherPath('zk-class-archive'), {
      env: { PATH: process.env.PATH, ZK_HOME: home, JAVA_HOME: javaHome },
      extendEnv: false,
      timeout: 240_000,
    });
  }, 300_000);
  afterAll(() => directory[Symbol.dispose]());

  const start = (overrides: Readonly<Record<string, string>> = {}) =>
    startServer({ ZK_HOME: home, JAVA_HOME: javaHome, ...overrides });

  /** Copies the archive with its timestamps, applies a change, and returns the copy's directory. */
  function changedArchive(name: string, change: (path: string) => void): string {
    const copy = join(directory.path, name);
    cpSync(archive, copy, { recursive: true, preserveTimestamps: true });
    change(join(copy, file));
    return copy;
  }

  it('is loaded by a standalone server', async () => {
    await using server = await start();
    await server.untilReady();
    expect(hasMapped(server, join(archive, file))).toBe(true);
    expect(printedNoteIds(server)).toEqual([]);
  });

  it('works with the fast exit flag, which is set on Java 25 and later', async () => {
    await using server = await start();
    await server.untilReady();
    const flags = readFileSync(`/proc/${server.pid}/cmdline`, 'utf8').split('\0');
    expect(flags.includes('-XX:UserThreadWaitAttemptsAtExit=0')).toBe(release >= 25);
    server.signal('SIGTERM');
    expect(await server.exited).toMatchObject({ exitCode: 143 });
  });

  it('is loaded by ensemble members, whose class path also encodes the voters', async () => {
    const starter = memberStarter(await freePorts(2), { ZK_HOME: home, JAVA_HOME: javaHome });
    await using first = await starter(0);
    await using second = await starter(1);
    for (const server of [first, second]) {
      await server.untilReady();
      expect(readFileSync(`/proc/${server.pid}/cmdline`, 'utf8')).toMatch(
        /:\/zk-bootstrap\/voters\/1,2\/new\/static\/[0-9a-f]{16},[^:\0]+:[^:\0]+\/zk-bootstrap-guard\.jar\0/,
      );
      expect(hasMapped(server, join(archive, file))).toBe(true);
    }
  });

  it('leaves no files from training except the archive and its manifest', () => {
    expect(readdirSync(archive).sort()).toEqual([file, 'manifest']);
  });

  it('is not loaded with ZK_CLASS_ARCHIVE=off', async () => {
    await using server = await start({ ZK_CLASS_ARCHIVE: 'off' });
    await server.untilReady();
    expect(hasMapped(server, join(archive, file))).toBe(false);
    expect(printedNoteIds(server)).toEqual([]);
  });

  it.each<[what: string, id: string, given: () => Readonly<Record<string, string>>]>([
    [
      'the archive is truncated',
      'class-archive-outdated',
      () => ({ ZK_CLASS_ARCHIVE: changedArchive('cut', (path) => truncateSync(path, 12_000_000)) }),
    ],
    [
      'the archive was modified',
      'class-archive-outdated',
      () => ({
        ZK_CLASS_ARCHIVE: changedArchive('written', (path) => {
          const descriptor = openSync(path, 'r+');
          writeSync(descriptor, Buffer.alloc(4096, 0xff), 0, 4096, 8_000_000);
          closeSync(descriptor);
        }),
      }),
    ],
    [
      'the archive is missing',
      'class-archive-outdated',
      () => ({ ZK_CLASS_ARCHIVE: changedArchive('gone', (path) => rmSync(path)) }),
    ],
    [
      'another Java runtime created the archive',
      'class-archive-outdated',
      () => ({
        ZK_CLASS_ARCHIVE: changedArchive('other', (path) => {
          const manifest = join(path, '..', 'manifest');
          writeFileSync(manifest, readFileSync(manifest, 'utf8').replace(/^jvm \d+/m, 'jvm 1'));
        }),
      }),
    ],
    [
      'a jar was replaced',
      'class-archive-outdated',
      () => {
        const patched = join(directory.path, 'patched');
        cpSync(home, patched, { recursive: true, preserveTimestamps: true, verbatimSymlinks: true });
        const jar = readdirSync(join(patched, 'lib')).find((name) => name.startsWith('zookeeper-')) ?? '';
        rmSync(join(patched, 'lib', jar));
        copyFileSync(join(home, 'lib', jar), join(patched, 'lib', jar));
        utimesSync(join(patched, 'lib', jar), 1_700_000_000, 1_700_000_000);
        return { ZK_HOME: patched };
      },
    ],
    ['JVMFLAGS has -Xshare:auto', 'class-archive-excluded', () => ({ JVMFLAGS: '-Xshare:auto' })],
    [
      'JAVA_TOOL_OPTIONS has -Xshare:off',
      'class-archive-excluded',
      () => ({ JAVA_TOOL_OPTIONS: '-Xshare:off' }),
    ],
    [
      'compressed pointers are disabled',
      'class-archive-excluded',
      () => ({ JVMFLAGS: '-XX:-UseCompressedOops' }),
    ],
  ])('is skipped with a note if %s', async (_description, id, overrides) => {
    await using server = await start(overrides());
    await server.untilReady();
    expect(printedNoteIds(server)).toEqual([id]);
    expect(readFileSync(`/proc/${server.pid}/maps`, 'utf8')).not.toContain(
      file === 'classes.aot' ? file : '/class-archive/',
    );
  });
});

it('shares a cached archive with the servers of other tests, if their Java supports one', async () => {
  await using pods = await Pods.create(1, { JVMFLAGS: '-verbose:class' }, current);
  pods.pod(1).start();
  await pods.untilAllServe();
  const isShared = pods.pod(1).output.includes('server.ZooKeeperServer source: shared objects file');
  expect(isShared).toBe(supportsArchive(findInstallation(undefined, process.env).java?.release));
});

it('sends training requests that a real server accepts', async () => {
  await using server = await startServer({ ZK_EXTRA_CONFIG: 'forceSync=no' });
  await server.untilReady();
  const lastZnode = () =>
    withSession(`127.0.0.1:${server.port}`, (client) => promisify(client.exists.bind(client))('/t/29999'));
  const send = (operation: string) =>
    execa(launcherPath('internal/send-training-requests'), [String(server.port), operation]);
  await send('create');
  expect(await lastZnode()).toMatchObject({ version: 0, dataLength: 200 });
  await send('update');
  expect(await lastZnode()).toMatchObject({ version: 1, dataLength: 200 });
  await send('get');
  const { stdout } = await run('zk-metrics', [String(server.port)]);
  // The server has counted the 20,000 training reads under /t, plus the few reads by this test.
  expect(stdout).toMatch(/^zk_cnt_t_read_per_namespace\t2000[1-9]$/m);
});

describe('zk-class-archive when it cannot create an archive', () => {
  /** Creates a ZooKeeper installation with corrupt jars. */
  function createBrokenRelease(directory: string): string {
    const home = findLocalZooKeeper(process.env, directory);
    for (const jar of readdirSync(join(home, 'lib'))) {
      rmSync(join(home, 'lib', jar));
      writeFileSync(join(home, 'lib', jar), 'no jar');
    }
    return home;
  }

  it.each([
    ['fails', [], 1, 'error'],
    ['only warns with --optional', ['--optional'], 0, 'warning'],
  ])('%s, reports the cause and leaves no files', async (_description, args, expected, severity) => {
    using directory = temporaryDirectory();
    const home = createBrokenRelease(directory.path);
    const { status, stderr } = await run('zk-class-archive', args, { ZK_HOME: home });
    expect(status).toBe(expected);
    expect(stderr).toMatch(/: no class archive: training server \d exited$/);
    expect(stderr).toContain(`zk-class-archive: ${severity}: `);
    expect(existsSync(join(home, 'class-archive', 'manifest'))).toBe(false);
    expect(readdirSync(join(home, 'class-archive'))).toEqual([]);
  });

  it('reports a missing ZooKeeper installation', async () => {
    const { status, stderr } = await run('zk-class-archive', [], { ZK_HOME: '/nowhere' });
    expect(status).toBe(1);
    expect(stderr).toBe(
      'zk-class-archive: error: no class archive: /nowhere/bin/zkServer.sh is not an executable file',
    );
  });
});
