// Enumerates the damage to a volume: what a crash leaves, and what an operator or a bad disk does to each file.
import { existsSync, readFileSync, rmSync, utimesSync, writeFileSync } from 'node:fs';
import { dirname } from 'node:path';
import { guardRecordPath } from '../../../src/volume/paths.ts';
import { type DataFile, listDataFiles } from '../../../src/zookeeper/data/files.ts';
import { logHeaderBytes } from '../../../src/zookeeper/data/log.ts';
import { zxidToHex } from '../../../src/zookeeper/data/zxid.ts';
import { flipped } from '../data-files/data-set.ts';
import { logOf, operations } from '../data-files/transaction-log.ts';
import { type LoggedRecord, listRecords, type Setup, type WrittenVolume } from './volumes.ts';

export interface Damage {
  readonly name: string;
  /** True if a crash alone can cause it. */
  readonly isCrash: boolean;
  /** The new content of each file that it changes; null deletes the file. */
  readonly files: Readonly<Record<string, Buffer | null>>;
}

const sectorBytes = 512;

/** Lists the intact volume, each single damage, and each pair that changes different files. */
export function listStates(volume: WrittenVolume, setup: Setup): readonly (readonly Damage[])[] {
  const logs = listDataFiles(volume.dataLogDir, 'log');
  const snapshots = listDataFiles(volume.dataDir, 'snapshot');
  const singles = [
    ...listCrashLeftovers(logs.at(-1) as DataFile, snapshots.at(-1) as DataFile, setup),
    ...listRecordDamage(volume),
    ...listFileDamage(logs, damageLog),
    ...listFileDamage(snapshots, damageSnapshot),
  ];
  const pairs = singles.flatMap((first, index) =>
    singles
      .slice(index + 1)
      .filter(({ files }) => Object.keys(files).every((path) => !(path in first.files)))
      .map((second) => [first, second]),
  );
  return [[], ...singles.map((damage) => [damage]), ...pairs];
}

let changeCount = 0;

export function applyDamage({ files }: Damage): void {
  for (const [path, content] of Object.entries(files)) {
    rmSync(path, { force: true });
    if (!content) continue;
    writeFileSync(path, content);
    // The scan cache tells versions of a file apart by their time, and the file system's clock is coarse.
    const seconds = Date.now() / 1000 + ++changeCount / 1e6;
    utimesSync(path, seconds, seconds);
  }
}

function listCrashLeftovers(log: DataFile, snapshot: DataFile, { server }: Setup): readonly Damage[] {
  const crash = (name: string, path: string, content: Buffer): Damage => ({
    name,
    isCrash: true,
    files: { [path]: content },
  });
  const bytes = readFileSync(log.path);
  const { zxid, endOffset } = listRecords(log).at(-1) as LoggedRecord;
  const pad = (content: Buffer): Buffer => Buffer.concat([content], bytes.length);
  const unacknowledged = (firstZxid: bigint): Buffer =>
    logOf(
      ...Array.from({ length: 4 }, (_, index) => ({
        zxid: firstZxid + BigInt(index),
        ...operations.create(`/unacknowledged-${index}`, 'x'.repeat(2 * sectorBytes)),
      })),
    );
  const flush = unacknowledged(zxid + 1n).subarray(logHeaderBytes);
  const withTail = (tail: Buffer): Buffer => pad(Buffer.concat([bytes.subarray(0, endOffset), tail]));
  const sectorEnd = (Math.floor(endOffset / sectorBytes) + 1) * sectorBytes;

  const unusedLogs = [1n, 9n].flatMap((ahead) =>
    Object.entries({
      'without a header': Buffer.alloc(0),
      'with a header': logOf(),
      'with padding': pad(logOf()),
      'with a partial record': pad(unacknowledged(zxid + ahead).subarray(0, 100)),
    }).map(([form, content]) =>
      crash(`unused log +${ahead} ${form}`, `${dirname(log.path)}/log.${zxidToHex(zxid + ahead)}`, content),
    ),
  );
  // Only a follower applies transactions that it has not logged.
  const tornSnapshots = (server === 'follower' ? [0n, 5n] : [0n]).flatMap((ahead) =>
    [0, 100].map((length) =>
      crash(
        `snapshot +${ahead} torn at ${length}`,
        `${dirname(snapshot.path)}/snapshot.${zxidToHex(zxid + ahead)}`,
        readFileSync(snapshot.path).subarray(0, length),
      ),
    ),
  );
  return [
    crash('partial last record', log.path, withTail(flush.subarray(0, 100))),
    crash('last flush without its first sector', log.path, withTail(flush).fill(0, endOffset, sectorEnd)),
    ...unusedLogs,
    ...tornSnapshots,
  ];
}

function listRecordDamage({ dataLogDir }: WrittenVolume): readonly Damage[] {
  const path = guardRecordPath(dataLogDir);
  if (!existsSync(path)) return [];
  // The bit turns a leading zero into a one.
  const files = { [path]: flipped(readFileSync(path), 3, 0) };
  return [{ name: 'guard record torn', isCrash: false, files }];
}

type Forms = Readonly<Record<string, Buffer>>;

/** The files are numbered from the newest, as in `log[0] deleted`. */
function listFileDamage(files: readonly DataFile[], listForms: (file: DataFile) => Forms): readonly Damage[] {
  const commonForms = { deleted: null, emptied: Buffer.alloc(0) };
  const toEach = files.toReversed().flatMap((file, age) =>
    Object.entries({ ...commonForms, ...listForms(file) }).map(([form, content]) => ({
      name: `${file.kind}[${age}] ${form}`,
      files: { [file.path]: content },
    })),
  );
  const toAll = Object.entries(commonForms).map(([form, content]) => ({
    name: `every ${files[0]?.kind} ${form}`,
    files: Object.fromEntries(files.map(({ path }) => [path, content])),
  }));
  return [...toEach, ...toAll].map((damage) => ({ ...damage, isCrash: false }));
}

function damageLog(log: DataFile): Forms {
  const bytes = readFileSync(log.path);
  const records = listRecords(log);
  const boundary = (records[Math.floor(records.length / 3)] as LoggedRecord).endOffset;
  return {
    ...damageAt(bytes, boundary + 60),
    // The length field follows the 8-byte checksum. This bit adds 16 KiB, so the record ends in the log's padding.
    'with a flipped length': flipped(bytes, boundary + 10, 6),
    'cut at a boundary': bytes.subarray(0, boundary),
    'zeroed from a boundary': Buffer.from(bytes).fill(0, boundary),
  };
}

function damageSnapshot({ path }: DataFile): Forms {
  const bytes = readFileSync(path);
  return damageAt(bytes, Math.floor(bytes.length / 2));
}

function damageAt(bytes: Buffer, offset: number): Forms {
  const sector = offset - (offset % sectorBytes);
  return {
    'cut in a record': bytes.subarray(0, offset),
    'with a blank sector': Buffer.from(bytes).fill(0, sector, Math.min(bytes.length, sector + sectorBytes)),
    'with a flipped bit': flipped(bytes, offset),
  };
}
