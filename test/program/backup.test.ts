// Tests zk-backup and zk-restore on prepared data directories, without a running server.
// The sample data (writeData) has the snapshots 0x200000001 and 0x200000006, and transactions up to zxid 0x200000009.
import {
  chmodSync,
  cpSync,
  existsSync,
  mkdirSync,
  readdirSync,
  readFileSync,
  rmSync,
  symlinkSync,
  truncateSync,
  utimesSync,
  writeFileSync,
} from 'node:fs';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { execa } from 'execa';
import { describe, expect, it } from 'vitest';
import { lockPath } from '../../src/volume/paths.ts';
import { parseRequest } from '../../src/volume/records/marker.ts';
import { readResyncRequest, writeResyncRequest } from '../../src/volume/records/resync-request.ts';
import type { DataDirs } from '../../src/volume/volume.ts';
import { recordGuardedRun } from '../support/data-files/damage.ts';
import { settingsOf, writeData, writeHistory } from '../support/data-files/data-directories.ts';
import { snapshotWith } from '../support/data-files/snapshot.ts';
import { logOf, operations } from '../support/data-files/transaction-log.ts';
import { readSectionCode } from '../support/documents/blocks.ts';
import type { Faults } from '../support/process/fault-injection.ts';
import { launcherPath, printedIds, run, temporaryDirectory, withNodeFlags } from '../support/process/run.ts';

const faultInjector = fileURLToPath(new URL('../support/process/fault-injection.ts', import.meta.url));

function dataDirsIn(directory: string): DataDirs {
  return { dataDir: join(directory, 'data'), dataLogDir: join(directory, 'log') };
}

/** Creates data directories with sample data, and a backup of them. */
async function createSampleBackup() {
  const directory = temporaryDirectory();
  const dirs = dataDirsIn(directory.path);
  writeData(dirs);
  const file = join(directory.path, 'backup.tar');
  expect(await run('zk-backup', [`--output=${file}`], settingsOf(dirs))).toMatchObject({ status: 0 });
  return { file, dirs, path: directory.path, [Symbol.dispose]: () => directory[Symbol.dispose]() };
}

/** Returns the content of each file in the version-2 directories by name, or undefined if there are no files. */
function readDataFiles({ dataDir, dataLogDir }: DataDirs): Readonly<Record<string, string>> | undefined {
  const files = [...new Set([dataDir, dataLogDir])].flatMap((directory) => {
    const data = join(directory, 'version-2');
    const names = existsSync(data) ? readdirSync(data) : [];
    return names.map((name) => [name, readFileSync(join(data, name), 'latin1')] as const);
  });
  return files.length === 0 ? undefined : Object.fromEntries(files);
}

/** Checks that the restore's epoch has a log, whose name and content depend on the clock, and returns the other files. */
function readRestoredFiles(dirs: DataDirs): Readonly<Record<string, string>> {
  const files = readDataFiles(dirs) ?? {};
  const { [`log.${Number(files.currentEpoch).toString(16)}00000001`]: closingLog, ...others } = files;
  expect(closingLog).toMatch(/^ZKLG/);
  return others;
}

/** Runs a command and returns its exit code, followed by the problem IDs that it printed. */
async function runForOutcome(
  ...command: Parameters<typeof run>
): Promise<readonly (number | string | undefined)[]> {
  const { status, stderr } = await run(...command);
  return [status, ...printedIds(stderr)];
}

const ensembleId = '3f9c2a7b5d1e4c08';
/** The ensemble identity, as the history file stores it. */
const ensemble = `${ensembleId},created=1,epoch=0`;

/** The files in version-2 that a backup of the sample data contains. */
const expectedFiles = ['acceptedEpoch', 'currentEpoch', 'log.200000005', 'snapshot.200000006'];

describe('zk-backup', () => {
  it('archives the newest snapshot and later logs in a form that tar and sha256sum accept', async () => {
    using backup = await createSampleBackup();
    const target = join(backup.path, 'unpacked');
    mkdirSync(target);
    await execa('tar', ['-xf', backup.file, '-C', target]);
    await execa('sha256sum', ['--check', '--strict', 'SHA256SUMS'], { cwd: target });
    expect(readdirSync(join(target, 'version-2')).sort()).toEqual(expectedFiles);
    expect(readFileSync(join(target, 'myid'), 'utf8')).toBe('1\n');
    expect(JSON.parse(readFileSync(join(target, 'manifest.json'), 'utf8'))).toMatchObject({
      id: '1',
      snapshot: 'snapshot.200000006',
      last: { zxid: '0x200000009' },
    });
  });

  it('falls back to the previous snapshot if the newest is incomplete', async () => {
    using backup = await createSampleBackup();
    truncateSync(join(backup.dirs.dataDir, 'version-2', 'snapshot.200000006'), 50);
    const { stdout } = await run('zk-backup', ['--json', `--output=${backup.file}`], settingsOf(backup.dirs));
    expect(JSON.parse(stdout)).toMatchObject({
      snapshot: 'snapshot.200000001',
      last: { zxid: '0x200000009' },
    });
  });

  it('rejects directories without data, and leaves no output file', async () => {
    using directory = temporaryDirectory();
    const file = join(directory.path, 'backup.tar');
    const { status, stderr } = await run(
      'zk-backup',
      [`--output=${file}`],
      settingsOf(dataDirsIn(directory.path)),
    );
    expect([status, printedIds(stderr)]).toEqual([78, ['backup-without-data']]);
    expect(readdirSync(directory.path)).toEqual([]);
  });

  it('keeps the newest N backups and leaves unrelated files alone', async () => {
    using backup = await createSampleBackup();
    const target = join(backup.path, 'backups');
    mkdirSync(target);
    for (const name of ['zookeeper-20250101T000000Z.tar', 'zookeeper-20250102T000000Z.tar', 'a.tar'])
      writeFileSync(join(target, name), '');
    const result = await run('zk-backup', [`--output=${target}`, '--keep=2'], settingsOf(backup.dirs));
    expect(result).toMatchObject({ status: 0 });
    const names = readdirSync(target).sort();
    expect(names).toEqual(['a.tar', 'zookeeper-20250102T000000Z.tar', expect.stringMatching(/^zookeeper-/)]);
  });

  it("rotates the backups of an ensemble's replaced volume, and lists the rest", async () => {
    using backup = await createSampleBackup();
    using target = temporaryDirectory();
    for (const volumeId of ['first', 'second', 'third']) {
      writeHistory(backup.dirs, { ensemble, volumeId });
      const flags = [`--output=${target.path}`, '--keep=2'];
      expect(await runForOutcome('zk-backup', flags, settingsOf(backup.dirs))).toEqual([0]);
    }
    const { stdout } = await run('zk-backup', ['list', '--json', target.path]);
    expect(stdout.split('\n').map((line) => JSON.parse(line))).toMatchObject([
      { ensemble: ensembleId, volume: 'second' },
      { ensemble: ensembleId, volume: 'third' },
    ]);
  });

  it('keeps a backup with a later name, which a concurrent run may rely on', async () => {
    using backup = await createSampleBackup();
    using target = temporaryDirectory();
    cpSync(backup.file, join(target.path, 'zookeeper-29990101T000000Z.tar'));
    await run('zk-backup', [`--output=${target.path}`, '--keep=1'], settingsOf(backup.dirs));
    expect(readdirSync(target.path)).toHaveLength(2);
  });

  it('rotates a backup of an earlier release, whose manifest is at the end', async () => {
    using directory = temporaryDirectory();
    const [volume, target] = [join(directory.path, 'volume'), join(directory.path, 'backups')];
    const earlier = fileURLToPath(
      new URL('../support/last-release/volumes/1226270-backup.tar', import.meta.url),
    );
    cpSync(earlier, join(target, 'zookeeper-20250101T000000Z.tar'));
    mkdirSync(volume);
    await execa('tar', ['-xf', earlier, '-C', volume]);
    const settings = settingsOf({ dataDir: volume, dataLogDir: volume });
    const { stderr } = await run('zk-backup', [`--output=${target}`, '--keep=1'], settings);
    expect(stderr).toContain('zookeeper-20250101T000000Z.tar: removed');
  });

  // Each row changes the volume after the old backup was taken, so that a new backup does not supersede it.
  it.each<[string, (dirs: DataDirs) => void]>([
    [
      'a higher zxid',
      ({ dataLogDir }) => truncateSync(join(dataLogDir, 'version-2/log.200000005'), logOf(1n, 2n, 3n).length),
    ],
    ['another volume ID', (dirs) => writeHistory(dirs, { volumeId: 'new' })],
    ['another ensemble ID', (dirs) => writeHistory(dirs, { ensemble })],
  ])('never rotates out a backup with %s', async (_, change) => {
    using backup = await createSampleBackup();
    using target = temporaryDirectory();
    const old = 'zookeeper-20250101T000000Z.tar';
    cpSync(backup.file, join(target.path, old));
    change(backup.dirs);
    for (let night = 0; night < 2; night += 1)
      expect(
        await runForOutcome('zk-backup', [`--output=${target.path}`, '--keep=1'], settingsOf(backup.dirs)),
      ).toEqual([0, 'backup-not-rotated']);
    expect(readdirSync(target.path).sort()).toEqual([old, expect.any(String)]);
  });

  it("requires the log directory, and finds it in the server's zoo.cfg", async () => {
    using directory = temporaryDirectory();
    const dirs = dataDirsIn(directory.path);
    const { ZK_USER } = settingsOf(dirs);
    const common = {
      ZK_USER,
      ZK_CONF_DIR: join(directory.path, 'conf'),
      ZK_LOG_DIR: join(directory.path, 'logs'),
      ZK_REPLICAS: '1',
    };
    expect(await run('zk-gen-config', [], { ...settingsOf(dirs), ...common })).toMatchObject({
      status: 0,
    });
    writeData(dirs);
    const output = `--output=${directory.path}/backup.tar`;
    expect(JSON.parse((await run('zk-backup', [output, '--json'], common)).stdout).last.zxid).toBe(
      '0x200000009',
    );
    for (const wrongDirectory of [directory.path, dirs.dataDir])
      expect(await runForOutcome('zk-backup', [output, `--data-log-dir=${wrongDirectory}`], common)).toEqual([
        78,
        'transaction-logs-missing',
      ]);
    // Simulate a backup job that has no zoo.cfg and mounts an empty log volume.
    rmSync(common.ZK_CONF_DIR, { recursive: true });
    const job = { ...common, ...settingsOf({ ...dirs, dataLogDir: directory.path }) };
    expect(await runForOutcome('zk-backup', [output], job)).toEqual([78, 'transaction-logs-missing']);
    mkdirSync(join(directory.path, 'version-2'));
    writeHistory(dirs, { volumeId: 'original' });
    expect(await runForOutcome('zk-backup', [output], job)).toEqual([78, 'transaction-logs-missing']);
  });

  it('warns about a server that has not served recently, or was removed', async () => {
    using backup = await createSampleBackup();
    const { dataDir } = backup.dirs;
    const warnings = async (): Promise<string> =>
      (await run('zk-backup', [`--output=${backup.file}`], settingsOf(backup.dirs))).stderr;
    utimesSync(join(dataDir, 'version-2/currentEpoch'), 1, 1);
    expect(await warnings()).toMatch(/backup-source-stale.*1970/);
    writeHistory(backup.dirs, { membership: 'dynamic' });
    mkdirSync(join(dataDir, 'membership'));
    writeFileSync(join(dataDir, 'membership/zoo.cfg'), 'dynamicConfigFile=zoo.cfg.dynamic.200000003');
    writeFileSync(
      join(dataDir, 'membership/zoo.cfg.dynamic.200000003'),
      'server.2=zk-1:2888:3888:participant',
    );
    expect(await warnings()).toMatch(/backup-source-stale.*not a member/);
  });

  it('extends the restorable range with --all', async () => {
    using backup = await createSampleBackup();
    writeFileSync(
      join(backup.dirs.dataDir, 'version-2/snapshot.200000001'),
      snapshotWith({ digestZxid: 0x2_0000_0002n }),
    );
    const dirs = dataDirsIn(join(backup.path, 'new'));
    const restore = ['--to-time=1970-01-01T01:00:01.003+01:00', backup.file];
    expect(await runForOutcome('zk-restore', restore, settingsOf(dirs))).toEqual([
      78,
      'restore-target-unreachable',
    ]);
    await run('zk-backup', ['--all', `--output=${backup.file}`], settingsOf(backup.dirs));
    expect(JSON.parse((await run('zk-backup', ['verify', '--json', backup.file])).stdout)).toMatchObject({
      znodes: 2,
      restorable: {
        from: { zxid: '0x200000003', time: '1970-01-01T00:00:01.003Z' },
        to: { zxid: '0x200000009' },
      },
    });
    expect(await runForOutcome('zk-restore', restore, settingsOf(dirs))).toEqual([0]);
    const { acceptedEpoch, currentEpoch, ...data } = readRestoredFiles(dirs);
    expect(data).toEqual({
      'snapshot.200000001': expect.any(String),
      'log.200000002': logOf(0x2_0000_0002n, 0x2_0000_0003n).toString('latin1'),
    });
  });

  it('lists a volume or a backup with multi operations expanded, paths escaped and data omitted', async () => {
    using backup = await createSampleBackup();
    const settings = settingsOf(backup.dirs);
    const path = '/app/\x1b[2J\n\x9b';
    const multi = operations.multi(operations.create('/other', 'secret'), operations.delete(path));
    writeFileSync(
      join(backup.dirs.dataLogDir, 'version-2/log.20000000a'),
      logOf({ zxid: 0x2_0000_000an, ...multi }),
    );
    const { stdout } = await run('zk-backup', ['log', '--since=1970-01-01T00:00:01.010Z'], settings);
    expect(stdout.replace(/ +/g, ' ').split('\n')).toEqual([
      'TIME ZXID SESSION OPERATION PATH',
      '1970-01-01T00:00:01.010Z 0x20000000a 0xabc multi:create /other',
      '1970-01-01T00:00:01.010Z 0x20000000a 0xabc multi:delete /app/\\u001b[2J\\u000a\\u009b',
    ]);
    await run('zk-backup', [`--output=${backup.file}`], settings);
    const json = await run('zk-backup', ['log', '--json', '--path=/app', backup.file], settings);
    expect(JSON.parse(json.stdout)).toMatchObject({
      zxid: '0x20000000a',
      operation: 'delete',
      path,
      multi: true,
    });
  });

  it('lists only the transactions between --since and --until', async () => {
    using backup = await createSampleBackup();
    const period = ['--since=1970-01-01 00:00:01.006 UTC', '--until=Thu, 01 Jan 1970 01:00:01.007 +0100'];
    const { stdout } = await run('zk-backup', ['log', ...period], settingsOf(backup.dirs));
    expect(stdout.match(/0x2\w+/g)).toEqual(['0x200000006', '0x200000007']);
  });

  it.each(['log', 'deletes'])('points out a reversed period in %s', async (subcommand) => {
    using backup = await createSampleBackup();
    const result = await run('zk-backup', [subcommand, '--since=10m', '--until=1h'], settingsOf(backup.dirs));
    expect(result).toMatchObject({ status: 0, stderr: expect.stringContaining('swap') });
  });

  it('points out a linked directory that it skips', async () => {
    using backup = await createSampleBackup();
    symlinkSync(backup.dirs.dataLogDir, `${backup.dirs.dataDir}/datalog`);
    const { stderr } = await run('zk-backup', ['verify', backup.dirs.dataDir]);
    expect(stderr).toContain(`symbolic link ${backup.dirs.dataDir}/datalog`);
  });

  it('does not mistake piped credentials for a backup', async () => {
    using backup = await createSampleBackup();
    const line = 'echo app:secret | "$0" undelete --incident=0x1 --path=/absent --digest-file=-';
    const { stderr } = await run('', [launcherPath('zk-backup')], settingsOf(backup.dirs), [
      'sh',
      '-c',
      line,
    ]);
    expect(stderr).toContain(backup.dirs.dataDir);
    expect(stderr).not.toContain('standard input');
  });

  it('counts the znodes that were created after the snapshot, in verify and in a dry run', async () => {
    using backup = await createSampleBackup();
    const creates = operations.multi(
      operations.create('/a'),
      operations.create('/b'),
      operations.create('/c'),
    );
    writeFileSync(
      join(backup.dirs.dataLogDir, 'version-2/log.20000000a'),
      logOf({ zxid: 0x2_0000_000an, ...creates }),
    );
    await run('zk-backup', [`--output=${backup.file}`], settingsOf(backup.dirs));
    const contents = '5 znodes, from snapshot.200000006 and 4 later transactions';
    expect((await run('zk-backup', ['verify', backup.file])).stdout).toContain(contents);
    const empty = settingsOf(dataDirsIn(join(backup.path, 'new')));
    expect((await run('zk-restore', ['--dry-run', backup.file], empty)).stderr).toContain(contents);
  });

  it('does not report empty standard input as a corrupt backup', async () => {
    expect(await runForOutcome('zk-backup', ['verify', '-'])).toEqual([74, 'backup-input-empty']);
  });

  it('fails verification of incomplete data even if the checksums match', async () => {
    using backup = await createSampleBackup();
    using target = temporaryDirectory();
    // Unpack the backup, truncate its snapshot, recompute the checksums and pack it again.
    const script =
      'tar -xf "$0"; truncate -s 50 version-2/snap*; sha256sum version-2/* m* > SHA256SUMS; tar -cf "$0" *';
    await execa('sh', ['-ec', script, backup.file], { cwd: target.path });
    expect(await runForOutcome('zk-backup', ['verify', backup.file])).toEqual([78, 'backup-of-damaged-data']);
  });

  it('verifies an intact backup from a file or standard input, and rejects a truncated backup', async () => {
    using backup = await createSampleBackup();
    expect(await run('zk-backup', ['verify', backup.file])).toMatchObject({
      status: 0,
      stdout: expect.stringContaining('whole'),
    });
    const piped = 'gzip < "$1" | "$0" verify -';
    expect(await execa('sh', ['-c', piped, launcherPath('zk-backup'), backup.file])).toMatchObject({
      exitCode: 0,
    });
    truncateSync(backup.file, 3000);
    const { status, stderr } = await run('zk-backup', ['verify', backup.file]);
    expect([status, printedIds(stderr)]).toEqual([74, ['backup-damaged']]);
  });
});

it.each([
  ['zk-backup', '--output=/nonexistent/backup.tar', '--keep=2'],
  ['zk-backup', '--output=gs://backups/zk', '--keep=2'],
  ['zk-backup', 'list', 's3://key:secret@backups/zk'],
  ['zk-backup', 'log', '--path=app'],
  ['zk-restore', '--to-time=2026-03-01T14:30:00', 'FILE'],
  ['zk-restore', '--to-time=2026-02-30T14:30:00Z', 'FILE'],
  ['zk-restore', '--to-zxid=200000009', 'FILE'],
])('rejects %s %s %s as a usage error', async (name, ...args) => {
  using directory = temporaryDirectory();
  expect(await runForOutcome(name, args, settingsOf(dataDirsIn(directory.path)))).toEqual([
    64,
    'invalid-value',
  ]);
});

describe('zk-restore', () => {
  it('keeps a pending restore until it is canceled', async () => {
    using backup = await createSampleBackup();
    const settings = settingsOf(backup.dirs);
    const before = readDataFiles(backup.dirs);
    const replace = ['--replace=0x2ffffffff', backup.file];
    // Holding the volume lock simulates a running server, so the restore is staged but not applied.
    const whileLocked = ['flock', lockPath(backup.dirs.dataDir), launcherPath('zk-restore')] as const;
    expect(await runForOutcome('zk-restore', replace, settings, whileLocked)).toEqual([0]);
    for (const flags of [[], ['--dry-run']])
      expect(await runForOutcome('zk-restore', [...flags, ...replace], settings)).toEqual([
        78,
        'restore-pending',
      ]);
    expect(await runForOutcome('zk-restore', ['--dry-run'], settings)).toEqual([64, 'argument-missing']);
    expect(await runForOutcome('zk-restore', ['--cancel'], settings)).toEqual([0]);
    expect(readDataFiles(backup.dirs)).toEqual(before);
    for (const directory of Object.values(backup.dirs))
      expect(readdirSync(directory)).not.toContain('zk-restore');
  });

  it('records a request to replace the ensemble only with the right ID', async () => {
    using backup = await createSampleBackup();
    writeHistory(backup.dirs, { ensemble });
    writeResyncRequest(backup.dirs, { force: true });
    const restore = (...flags: readonly string[]) =>
      runForOutcome('zk-restore', [...flags, backup.file], settingsOf(backup.dirs));
    expect(await restore('--replace-ensemble=none')).toEqual([78, 'restore-ensemble-mismatch']);
    expect(await restore('--replace-ensemble=yes')).toEqual([64, 'invalid-value']);
    expect(await restore(`--replace-ensemble=${ensembleId}`, '--lost=zk-2')).toEqual([64, 'invalid-value']);
    expect(await restore(`--replace-ensemble=${ensembleId}`, '--lost=3')).toEqual([0]);
    const marker = readFileSync(join(backup.dirs.dataLogDir, 'initialize'), 'utf8');
    expect(parseRequest(marker)).toMatchObject({ replaces: ensembleId, lost: [3] });
    expect(readResyncRequest(backup.dirs)).toBeUndefined();
    expect(await runForOutcome('zk-restore', ['--cancel'], settingsOf(backup.dirs))).toEqual([
      78,
      'restore-already-applied',
    ]);
    // Until the other members have restarted, a second backup replaces the same ensemble.
    expect(await restore('--replace-ensemble=none')).toEqual([78, 'restore-ensemble-mismatch']);
    expect(await restore(`--replace-ensemble=${ensembleId}`)).toEqual([0]);
  });

  it('leaves no staged files of a truncated archive', async () => {
    using backup = await createSampleBackup();
    truncateSync(backup.file, 3000);
    const dirs = dataDirsIn(join(backup.path, 'new'));
    expect(await runForOutcome('zk-restore', [backup.file], settingsOf(dirs))).toEqual([
      74,
      'backup-damaged',
    ]);
    expect(Object.values(dirs).flatMap((directory) => readdirSync(directory))).toEqual(['zk-restore.lock']);
  });

  // The last column has the exit codes of the writer (seq) and zk-restore. The writer's 0 shows that it got no SIGPIPE.
  it.each([
    ['the volume', '', '0 78'],
    ['the archive', '--replace=0x2ffffffff', '0 74'],
  ])('drains standard input when it rejects %s', async (_, flag, statuses) => {
    using backup = await createSampleBackup();
    const script = `seq 1000000 | "$0" ${flag} -; echo "\${PIPESTATUS[@]}"`;
    const { stdout } = await run('zk-restore', [], settingsOf(backup.dirs), [
      'bash',
      '-c',
      script,
      launcherPath('zk-restore'),
    ]);
    expect(stdout).toBe(statuses);
  });

  it("chooses an epoch above the volume's", async () => {
    using backup = await createSampleBackup();
    writeFileSync(join(backup.dirs.dataDir, 'version-2/acceptedEpoch'), '2000000000');
    await run('zk-restore', ['--replace=0x2ffffffff', backup.file], settingsOf(backup.dirs));
    expect(Number(readDataFiles(backup.dirs)?.currentEpoch)).toBeGreaterThan(2e9);
  });

  it('leaves the data alone if another restore is running, or if no epoch is left', async () => {
    using backup = await createSampleBackup();
    writeFileSync(join(backup.dirs.dataDir, 'version-2/acceptedEpoch'), '2147483647');
    const before = readDataFiles(backup.dirs);
    const restore = ['zk-restore', ['--replace=0x2ffffffff', backup.file], settingsOf(backup.dirs)] as const;
    const whileLocked = [
      'flock',
      join(backup.dirs.dataDir, 'zk-restore.lock'),
      launcherPath('zk-restore'),
    ] as const;
    expect(await runForOutcome(...restore, whileLocked)).toEqual([78, 'restore-in-progress']);
    expect(await runForOutcome(...restore)).toEqual([78, 'restore-epoch-exhausted']);
    expect(readDataFiles(backup.dirs)).toEqual(before);
  });

  it("opens root's backup before it drops privileges", async ({ skip }) => {
    skip(process.getuid?.() !== 0, 'needs root');
    using backup = await createSampleBackup();
    using directory = temporaryDirectory();
    chmodSync(directory.path, 0o755);
    const settings = { ...settingsOf(dataDirsIn(directory.path)), ZK_USER: '1000:1000' };
    expect(await runForOutcome('zk-restore', [backup.file], settings)).toEqual([0]);
  });

  it('restores onto an empty volume with one or two directories, and marks it as the recovery source', async () => {
    using backup = await createSampleBackup();
    const original = readDataFiles(backup.dirs);
    const [restore = ''] = readSectionCode('docs/restore.md', 'Restore a single server');
    const [name = '', ...args] = restore.trim().replace('zookeeper.tar', backup.file).split(' ');
    for (const log of ['new-log', 'new-data']) {
      const dirs = { dataDir: join(backup.path, 'new-data'), dataLogDir: join(backup.path, log) };
      expect(await run(name, args, settingsOf(dirs))).toMatchObject({
        status: 0,
        stderr: expect.stringContaining('stop the client applications'),
      });
      const restored = readRestoredFiles(dirs);
      expect(Object.keys(restored ?? {}).sort()).toEqual(expectedFiles);
      expect(original?.['snapshot.200000006']).toBe(restored?.['snapshot.200000006']);
      expect(original?.['log.200000005']?.startsWith(restored?.['log.200000005'] ?? 'none')).toBe(true);
      expect(readFileSync(join(dirs.dataLogDir, 'initialize'), 'utf8')).toBe('restored\n');
      rmSync(dirs.dataDir, { recursive: true });
    }
  });

  it('replaces existing data only if --replace covers its last zxid, and sets the old data aside', async () => {
    using backup = await createSampleBackup();
    const settings = settingsOf(backup.dirs);
    const before = readDataFiles(backup.dirs);
    for (const [flags, reason] of [
      [[], 'has data'],
      [['--replace=0x200000008'], 'is below'],
      [['--replace=all'], 'prefix 0x'],
    ] as const) {
      const { status, stderr } = await run('zk-restore', [...flags, backup.file], settings);
      expect(stderr).toContain(reason);
      expect([status, printedIds(stderr)]).toEqual([78, ['restore-over-data']]);
    }
    expect(await run('zk-restore', ['--if-empty', backup.file], settings)).toMatchObject({ status: 0 });
    expect(readDataFiles(backup.dirs)).toEqual(before);
    recordGuardedRun(backup.dirs);
    expect(await run('zk-restore', ['--replace=0x200000009', backup.file], settings)).toMatchObject({
      status: 0,
    });
    expect(readdirSync(backup.dirs.dataLogDir)).not.toContain('guard-record');
    const kept = readdirSync(backup.dirs.dataDir).find((name) => name.startsWith('version-2.before-'));
    expect(readdirSync(join(backup.dirs.dataDir, kept ?? ''))).toContain('snapshot.200000001');
  });

  it('writes nothing with --dry-run', async () => {
    using backup = await createSampleBackup();
    const dirs = dataDirsIn(join(backup.path, 'new'));
    const { status, stderr } = await run('zk-restore', ['--dry-run', backup.file], settingsOf(dirs));
    expect([status, stderr]).toEqual([0, expect.stringContaining('0x200000009')]);
    expect(existsSync(dirs.dataDir)).toBe(false);
  });

  it.each([
    ['this toolkit', 'data', 'log'],
    ['the official image', 'data', 'datalog'],
    ['the Bitnami image', 'bitnami/zookeeper/data', 'bitnami/zookeeper/data'],
    ['the Confluent image', 'var/lib/zookeeper/data', 'var/lib/zookeeper/log'],
  ])('accepts a gzipped tar archive of the data directories of %s', async (_image, data, log) => {
    using directory = temporaryDirectory();
    writeData({ dataDir: join(directory.path, data), dataLogDir: join(directory.path, log) });
    const file = join(directory.path, 'plain.tgz');
    await execa('tar', ['-C', directory.path, '-czf', file, ...new Set([data, log])]);
    const dirs = dataDirsIn(join(directory.path, 'new'));
    expect(await run('zk-restore', [file], settingsOf(dirs))).toMatchObject({ status: 0 });
    expect(Object.keys(readDataFiles(dirs) ?? {})).toEqual(expect.arrayContaining(expectedFiles));
    expect(await run('zk-backup', ['verify', file])).toMatchObject({ status: 74 });
  });

  it('rejects an archive with the data of two servers', async () => {
    using backup = await createSampleBackup();
    cpSync(backup.dirs.dataDir, join(backup.path, 'other'), { recursive: true });
    const file = join(backup.path, 'two.tar');
    await execa('tar', ['-C', backup.path, '-cf', file, 'data', 'log', 'other']);
    const dirs = dataDirsIn(join(backup.path, 'new'));
    const { status, stderr } = await run('zk-restore', [file], settingsOf(dirs));
    expect([status, printedIds(stderr)]).toEqual([74, ['backup-of-several-servers']]);
    expect(readDataFiles(dirs)).toBeUndefined();
  });
});

describe('zk-restore with injected faults', { timeout: 300_000 }, () => {
  async function restore(dirs: DataDirs, file: string, faults: Faults) {
    const command = withNodeFlags('zk-restore', '--import', faultInjector);
    return run('zk-restore', [file], { ...settingsOf(dirs), FAULTS: JSON.stringify(faults) }, command);
  }

  it('completes on the next run after being killed at any file system call', async () => {
    using backup = await createSampleBackup();
    const directory = join(backup.path, 'new');
    const dirs = dataDirsIn(directory);
    let expected: ReturnType<typeof readDataFiles>;
    // Counts the kills that came late enough to leave a pending restore or restored data.
    let lateKills = 0;
    for (let killAt = 1; ; killAt += 1) {
      rmSync(directory, { recursive: true, force: true });
      const { status, signal, stderr } = await restore(dirs, backup.file, { directory, killAt });
      if (status === 0) break;
      expect(signal, stderr).toBe('SIGKILL');
      const isPending = existsSync(join(dirs.dataDir, 'zk-restore', 'order'));
      if (!isPending && readDataFiles(dirs) === undefined)
        expect(existsSync(join(dirs.dataLogDir, 'initialize'))).toBe(false);
      else lateKills += 1;
      const next = await run('zk-restore', ['--if-empty', backup.file], settingsOf(dirs));
      expect(next, `after the kill at call ${killAt}`).toMatchObject({ status: 0 });
      // The epoch depends on the clock.
      const { acceptedEpoch, currentEpoch, ...data } = readRestoredFiles(dirs);
      expect(Number(currentEpoch)).toBeGreaterThan(2);
      expect(acceptedEpoch).toBe(currentEpoch);
      expected ??= data;
      expect(Object.keys(readRestoredFiles(dirs)).sort()).toEqual(expectedFiles);
      expect(data, `after the kill at call ${killAt}`).toEqual(expected);
      expect(readFileSync(join(dirs.dataLogDir, 'initialize'), 'utf8')).toBe('restored\n');
    }
    expect(lateKills).toBeGreaterThan(5);
  });

  it('reports a full disk at any write, and leaves the volume empty or the restore pending', async () => {
    using backup = await createSampleBackup();
    const directory = join(backup.path, 'new');
    const dirs = dataDirsIn(directory);
    for (let fullAt = 1; ; fullAt += 1) {
      rmSync(directory, { recursive: true, force: true });
      const { status, stderr } = await restore(dirs, backup.file, { directory, fullAt });
      if (status === 0) break;
      expect([status, printedIds(stderr)], `at write ${fullAt}`).toEqual([74, ['file-not-writable']]);
      const isPending = existsSync(join(dirs.dataDir, 'zk-restore', 'order'));
      expect(isPending || readDataFiles(dirs) === undefined).toBe(true);
    }
  });
});
