// Starts a server, without a JVM, on a volume where one file belongs to another user.
import { execFileSync } from 'node:child_process';
import {
  chmodSync,
  chownSync,
  closeSync,
  existsSync,
  mkdirSync,
  mkdtempDisposableSync,
  openSync,
  statSync,
  writeFileSync,
} from 'node:fs';
import { dirname, join } from 'node:path';
import { afterAll, describe, expect, it, onTestFinished } from 'vitest';
import * as paths from '../../src/volume/paths.ts';
import { extract, findFix } from '../support/fixes/printed-fix.ts';
import { unpackRecording } from '../support/last-release/volumes.ts';
import { freePort } from '../support/process/free-port.ts';
import { copyToolkitForAllUsers, printedIds, run, temporaryDirectory } from '../support/process/run.ts';
import { createFakeHome, serverEnvironment } from '../support/server/one-shot-server.ts';

const serverUid = 65_534;
const otherUid = 1_001;
const lock = paths.lockPath('data');
const record = paths.guardRecordPath('log');

/** Prints what a second server would find locked. */
const fakeServer = `#!/bin/sh
flock -n -E 78 "$ZK_DATA_DIR/zk-bootstrap.lock" true 2>/dev/null; [ $? != 78 ] || echo file
flock -n "$ZK_DATA_LOG_DIR" true || echo directory
`;

const toolkit = copyToolkitForAllUsers();
afterAll(() => toolkit[Symbol.dispose]());
// A build without a JDK has no guard, and startup would then not check its record.
mkdirSync(join(toolkit.path, 'dist/guard/bin'), { recursive: true });
writeFileSync(join(toolkit.path, 'dist/guard/bin/java'), '#!/bin/sh\n', { mode: 0o755 });

/** Creates a standalone server's volume, and the named file if the volume lacks it. Only that file has another owner. */
async function createVolume(name: string, access: 'readable' | 'private' = 'readable', settings = {}) {
  const directory = temporaryDirectory();
  onTestFinished(() => directory[Symbol.dispose]());
  unpackRecording('7f9e93b8', 'start-failed', directory.path);
  const root = join(directory.path, 'zk-0');
  const path = join(root, name);
  mkdirSync(name.endsWith('/') ? path : dirname(path), { recursive: true });
  if (!existsSync(path)) writeFileSync(path, '');
  const environment = {
    ...serverEnvironment(root),
    ZK_HOME: createFakeHome(directory.path, fakeServer),
    ZK_USER: `${serverUid}:${serverUid}`,
    ZK_CLIENT_PORT: String(await freePort()),
    ZK_STRICT: 'true',
    ZK_VERSION: '3.9.7',
    NODE_COMPILE_CACHE: undefined,
    ...settings,
  };
  execFileSync('chown', ['-R', environment.ZK_USER, directory.path]);
  chmodSync(directory.path, 0o755);
  chownSync(path, otherUid, otherUid);
  chmodSync(path, (name.endsWith('/') ? 0o755 : 0o644) & (access === 'private' ? 0o700 : 0o777));
  const start = (...flags: readonly string[]) =>
    run('', [], environment, [process.execPath, ...flags, join(toolkit.path, 'dist/zk-entrypoint.cjs')]);
  return {
    path: path.replace(/\/$/, ''),
    logDir: join(root, 'log'),
    dataDir: join(root, 'data'),
    listOwners: () =>
      execFileSync('sh', ['-c', 'find data log -printf "%p %U\\n" | sort'], { cwd: root, encoding: 'utf8' }),
    runAs: (user: string, command: string, ...args: readonly string[]) =>
      run('', args, { ...environment, ZK_USER: user }, [join(toolkit.path, 'bin', command)]),
    startAsRoot: () => start(),
    startWithoutRoot: () =>
      start(
        '--import',
        `data:text/javascript,process.setgroups([]);process.setgid(${serverUid});process.setuid(${serverUid})`,
      ),
  };
}

/** Holds a lock until the test ends. */
function holdLock(path: string): void {
  const descriptor = openSync(path, 'r');
  onTestFinished(() => closeSync(descriptor));
  execFileSync('flock', ['0'], { stdio: [descriptor] });
}

const notWritable = 'volume-file-not-writable';
const unreadable = 'volume-unreadable';

// Columns: the path, and the problem without root if the path is readable, and if it is private.
const files: readonly (readonly [string, string | undefined, string | undefined])[] = [
  [lock, notWritable, 'volume-not-locked'],
  [record, notWritable, notWritable],
  ['data/version-2/', notWritable, unreadable],
  ['log/version-2/', notWritable, unreadable],
  ['data/version-2/snapshot.0', notWritable, unreadable],
  ['log/version-2/log.1', notWritable, unreadable],
  ['data/membership/', notWritable, unreadable],
  [paths.zooCfgPath('data'), undefined, unreadable],
  [paths.epochPath('data', 'acceptedEpoch'), undefined, unreadable],
  [paths.myIdPath('data'), undefined, unreadable],
  [paths.historyPath('data'), undefined, unreadable],
  [paths.logVolumeIdPath('log'), undefined, unreadable],
  [paths.markerPath('log'), undefined, unreadable],
  [paths.resyncRequestPath('data'), undefined, unreadable],
  ['data/zk-restore/', undefined, unreadable],
  [paths.restoreExpiryPath('data'), undefined, undefined],
  [paths.legacyGuardRecordPath('log'), undefined, undefined],
  [paths.seenRecordPath('data'), undefined, undefined],
  [paths.adoptedLayoutPath('data'), undefined, undefined],
  [paths.sharedLogsPath('data'), undefined, undefined],
  [paths.restoreLockPath('data'), undefined, undefined],
  [paths.pidPath('data'), undefined, undefined],
  [paths.undoCleanupPath('data'), undefined, unreadable],
  [paths.cutOverRecordPath('data'), undefined, undefined],
];

describe.runIf(process.getuid?.() === 0)("with another user's file on the volume", () => {
  describe.each(files)('%s', (name, ifReadable, ifPrivate) => {
    it('starts as root, with both locks and no warning', async () => {
      const volume = await createVolume(name, 'private');
      const { status, stdout, stderr } = await volume.startAsRoot();
      expect([status, stdout, printedIds(stderr)], stderr).toEqual([0, 'file\ndirectory', []]);
      expect(statSync(volume.path, { throwIfNoEntry: false })?.uid).not.toBe(otherUid);
    });

    it.each([
      ['readable', ifReadable],
      ['private', ifPrivate],
    ] as const)('starts without root, or names the %s file', async (access, id) => {
      const volume = await createVolume(name, access);
      const { status, stderr } = await volume.startWithoutRoot();
      expect([status === 0, printedIds(stderr)[0]], stderr).toEqual([id !== unreadable, id]);
      if (!id) return;
      expect(stderr).toContain(`[${id}]: ${volume.path} `);
      expect(findFix(stderr, id)).toContain('start the container as root');
    });
  });

  it.each([paths.setAsideIntentPath('data'), paths.undoIntentPath('data')])(
    'names the private intent %s',
    async (name) => {
      const volume = await createVolume(name, 'private');
      const { stderr } = await volume.startWithoutRoot();
      expect(stderr).toContain(`[${unreadable}]: ${volume.path} `);
    },
  );

  it.each([
    [lock, 'readable', 'file\ndirectory'],
    [lock, 'private', 'directory'],
    [record, 'readable', 'file\ndirectory'],
  ] as const)(
    'takes the possible locks and prints a working fix if %s is %s',
    async (name, access, locks) => {
      const volume = await createVolume(name, access);
      const { ino } = statSync(volume.path);
      const { stdout, stderr } = await volume.startWithoutRoot();
      expect([stdout, statSync(volume.path).ino]).toEqual([locks, ino]);
      execFileSync('sh', ['-c', extract(findFix(stderr, 'volume-[a-z-]+'), /as root, run: (.*?);/)]);
      const fixed = await volume.startWithoutRoot();
      expect([fixed.stdout, printedIds(fixed.stderr)]).toEqual(['file\ndirectory', []]);
    },
  );

  it.each([
    ["root's files", 'true'],
    ["root's private files", 'chmod -R go= data log'],
    ["root's empty directories", 'find data log -mindepth 1 -delete'],
    ["root's files behind a symbolic link", 'mv data target && ln -s target data'],
  ])('prints one chown that is enough for %s', async (_, prepare) => {
    const volume = await createVolume(lock);
    execFileSync('sh', ['-c', `chown -R 0:0 data log && ${prepare}`], { cwd: dirname(volume.dataDir) });
    const { status, stderr } = await volume.startWithoutRoot();
    expect(status).not.toBe(0);
    const fixes = stderr.split('\n').filter((line) => line.includes('chown'));
    const commands = fixes.map((fix) => extract(fix, /as root, run: (chown [^;&]*[^;& ])/));
    expect(new Set(commands).size).toBe(1);
    execFileSync('sh', ['-c', commands[0] ?? '']);
    const fixed = await volume.startWithoutRoot();
    expect([fixed.status, printedIds(fixed.stderr)], fixed.stderr).toEqual([0, []]);
  });

  it("prints one command that is enough if the log directory is missing on root's volume", async () => {
    // Only a file system other than the root's is treated as a volume.
    using mount = mkdtempDisposableSync('/dev/shm/zk-bootstrap-');
    chmodSync(mount.path, 0o755);
    const volume = await createVolume(lock, 'readable', { ZK_DATA_LOG_DIR: join(mount.path, 'log') });
    execFileSync('sh', ['-c', 'rm -r log data && mkdir data'], { cwd: dirname(volume.dataDir) });
    const { stderr } = await volume.startWithoutRoot();
    execFileSync('sh', ['-c', extract(stderr, /as root, run: (.*)/)]);
    const fixed = await volume.startWithoutRoot();
    expect([fixed.status, printedIds(fixed.stderr)], fixed.stderr).toEqual([0, []]);
    expect(statSync(mount.path).uid).toBe(0);
  });

  it('prints no recursive chown of a data directory that all users share', async () => {
    const volume = await createVolume(lock);
    chmodSync(volume.dataDir, 0o1777);
    const { stderr } = await volume.startWithoutRoot();
    const targets = extract(findFix(stderr, notWritable), /chown -R \S+ (.*?);/).split(' ');
    expect(targets).toEqual([volume.path, volume.logDir]);
  });

  it.each([
    ['readable', 'path'],
    ['private', 'logDir'],
  ] as const)('rejects a second server if the lock file is %s', async (access, held) => {
    const volume = await createVolume(lock, access);
    holdLock(volume[held]);
    const { status, stderr } = await volume.startWithoutRoot();
    expect([status, printedIds(stderr)]).toEqual([78, ['volume-in-use']]);
    expect(stderr).not.toContain('launching');
  });

  it('does not chown a file that is mounted from the same file system', async () => {
    using directory = temporaryDirectory();
    const [source, target] = [join(directory.path, 'myid'), join(directory.path, 'data/myid')];
    chmodSync(directory.path, 0o755);
    mkdirSync(dirname(target));
    for (const path of [source, target]) writeFileSync(path, '1\n');
    const { status, stderr } = await run(
      '',
      [source, target, join(toolkit.path, 'bin/zk-gen-config')],
      { ...serverEnvironment(directory.path), ZK_USER: `${serverUid}:${serverUid}` },
      ['unshare', '--mount', 'sh', '-c', 'mount --bind "$0" "$1" && "$2"'],
    );
    expect([status, statSync(source).uid], stderr).toEqual([0, 0]);
  });
});

describe.runIf(process.getuid?.() === 0)('as root, on a volume that is in use', () => {
  const otherUser = `${otherUid}:${otherUid}`;
  const backup = join(import.meta.dirname, '../support/last-release/volumes/7f9e93b8-backup.tar');
  const restore = ['zk-restore', '--replace=0xffff', backup] as const;

  async function createLockedVolume(held: 'path' | 'logDir', name = lock) {
    const volume = await createVolume(name);
    chownSync(volume.path, serverUid, serverUid);
    holdLock(volume[held]);
    return volume;
  }

  describe.each([
    ['lock file', 'path'],
    ['log directory', 'logDir'],
  ] as const)('with a locked %s', (_, held) => {
    it.each([
      [['zk-entrypoint'], 78],
      [['zk-gen-config', '--wait'], 78],
      [restore, 78],
      [['zk-gen-config'], 0],
    ] as const)('changes no owner in %j with another user', async ([command, ...args], expected) => {
      const volume = await createLockedVolume(held);
      const before = volume.listOwners();
      const { status, stderr } = await volume.runAs(otherUser, command, ...args);
      expect([status, stderr.includes('[volume-in-use]')], stderr).toEqual([expected, expected !== 0]);
      expect(stderr).not.toContain('chown');
      expect(volume.listOwners()).toBe(before);
    });
  });

  it.each([otherUser, '0:0'])("stages a restore only as the server's user, not as %s", async (user) => {
    const volume = await createLockedVolume('path');
    for (const path of [volume.dataDir, volume.logDir]) chmodSync(path, 0o777);
    const before = volume.listOwners();
    const { stderr } = await volume.runAs(user, ...restore);
    expect(volume.listOwners()).toBe(before);
    const fixed = await volume.runAs(extract(findFix(stderr, 'volume-in-use'), /ZK_USER=(\S+)/), ...restore);
    expect(fixed.status, fixed.stderr).toBe(0);
    expect(statSync(paths.restoreRequestPath(volume.dataDir)).uid).toBe(serverUid);
  });

  it.each([
    [0, '755'],
    [otherUid, '777'],
  ])('stages a restore as user %i for a root server with the directory mode %s', async (uid, mode) => {
    const volume = await createLockedVolume('path');
    execFileSync('chown', ['-R', '0:0', volume.dataDir, volume.logDir]);
    execFileSync('chmod', [mode, volume.dataDir, volume.logDir]);
    const { status, stderr } = await volume.runAs(otherUser, ...restore);
    expect(status, stderr).toBe(0);
    expect(statSync(paths.restoreRequestPath(volume.dataDir)).uid).toBe(uid);
  });

  it('changes no owner while another restore is running', async () => {
    const volume = await createLockedVolume('path', paths.restoreLockPath('data'));
    const before = volume.listOwners();
    const { status, stderr } = await volume.runAs(otherUser, ...restore);
    expect([status, volume.listOwners()], stderr).toEqual([78, before]);
  });
});
