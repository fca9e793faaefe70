// The snapshots and transaction logs of one server, whether on a volume (files.ts) or in an archive.
import type { LogScan } from './log.ts';
import type { SnapshotScan, ValidSnapshot } from './snapshot.ts';

export interface DataFile {
  readonly kind: 'snapshot' | 'log';
  readonly path: string;
  readonly name: string;
  /** From the name: the first transaction of a log, or the last one before a snapshot was started. */
  readonly zxid: bigint;
}

/** Both lists are sorted oldest first. */
export interface DataSet {
  readonly snapshots: readonly DataFile[];
  readonly logs: readonly DataFile[];
  readSnapshot(file: DataFile): SnapshotScan;
  readLog(file: DataFile): LogScan;
}

export type Snapshot = DataFile & ValidSnapshot;
export type Log = DataFile & LogScan;

/** A `.tmp` snapshot is an interrupted sync whose content was never acknowledged (Learner.syncWithLeader). */
export function parseFileName(path: string): DataFile | undefined {
  const name = path.slice(path.lastIndexOf('/') + 1);
  const [, snapshot, log] = /^(?:snapshot\.([0-9a-f]+)(?:\.gz|\.snappy)?|log\.([0-9a-f]+))$/.exec(name) ?? [];
  const digits = snapshot ?? log;
  return digits ? { kind: log ? 'log' : 'snapshot', path, name, zxid: BigInt(`0x${digits}`) } : undefined;
}

export function sortedByZxid(files: readonly DataFile[], kind: DataFile['kind']): readonly DataFile[] {
  return files.filter((file) => file.kind === kind).sort((one, other) => Number(one.zxid - other.zxid));
}

/** Newest first, each read only when it is requested. The server loads the first one. */
export function* validSnapshots(data: DataSet): Generator<Snapshot> {
  for (const file of data.snapshots.toReversed()) {
    const scan = data.readSnapshot(file);
    if (scan.isValid) yield { ...file, ...scan };
  }
}

/** The logs that the server opens after it has loaded the snapshot with this zxid. */
export function logsFrom(logs: readonly DataFile[], snapshotZxid: bigint): readonly DataFile[] {
  const first = logs.findLastIndex(({ zxid }) => zxid <= snapshotZxid);
  return logs.slice(Math.max(0, first));
}
