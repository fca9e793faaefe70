// Collects the snapshots and logs of a backup while it is read. The backup is read only once, so each file is parsed, and
// optionally extracted, as it streams past.

import { dirname } from 'node:path';
import { exitCodes, OperationalError } from '../../../base/problem.ts';
import {
  type DataFile,
  type DataSet,
  readLog,
  readSnapshot,
  sortedByZxid,
} from '../../../zookeeper/data/files.ts';
import { type LogScan, logScanner, type VisitTransaction } from '../../../zookeeper/data/log.ts';
import { type SnapshotScan, snapshotScanner, type ValidSnapshot } from '../../../zookeeper/data/snapshot.ts';
import { maxZxid, zxidToHex } from '../../../zookeeper/data/zxid.ts';
import { ContentCounter } from '../contents.ts';
import { lastPossibleZxidByDigest } from '../fuzzy-snapshot.ts';
import { multipleDataSets } from '../problems.ts';
import { discard, tap } from './byte-stream.ts';
import { extractFile } from './extract.ts';

/** One directory for the snapshots, and one for the logs. */
export type DirectoryByKind = Partial<Record<DataFile['kind'], string>>;

/** When to parse an extracted file. A file that is not extracted can be parsed only while it is read. */
type Parsing = 'while-reading' | 'on-demand';

export class DataFileCollector {
  /**
   * Maps each snapshot's earliest restorable zxid to the time of that transaction, for `zk-backup verify`. Only the logs have
   * times, so `addSnapshot` adds the zxid, and `addLog` fills in the time. zk-backup writes the snapshots first. If another
   * tool has put the logs first, the time stays undefined.
   */
  readonly restorePointTimesMs = new Map<bigint, number | undefined>();
  readonly contents = new ContentCounter();
  readonly #archive: string;
  readonly #extractTo: DirectoryByKind;
  readonly #parsing: Parsing;
  /** The directory in the archive that each kind of file came from. */
  readonly #sourceDirectories: DirectoryByKind = {};
  readonly #files = new Map<string, DataFile>();
  readonly #snapshots = new Map<string, SnapshotScan>();
  readonly #logs = new Map<string, LogScan>();

  constructor(archive: string, extractTo: DirectoryByKind, parsing: Parsing) {
    this.#archive = archive;
    this.#extractTo = extractTo;
    this.#parsing = parsing;
  }

  async addLog(entry: DataFile, content: AsyncIterable<Buffer>): Promise<void> {
    if (this.#isParsedOnDemand(entry)) return this.#addUnparsed(entry, content);
    const visit: VisitTransaction = (transaction) => {
      const { zxid, timeMs } = transaction;
      this.contents.visit(transaction);
      // A log can have millions of transactions, so only the times that `addSnapshot` has requested are kept.
      if (this.restorePointTimesMs.has(zxid)) this.restorePointTimesMs.set(zxid, timeMs);
    };
    const scanner = logScanner('full', visit, { isSummary: true });
    const file = await this.#consume(entry, tap(content, scanner.write));
    this.#logs.set(file.path, scanner.end());
    this.#files.set(file.path, file);
  }

  async addSnapshot(
    entry: DataFile,
    content: AsyncIterable<Buffer>,
    { isBareSnapshot = false },
  ): Promise<void> {
    // A bare snapshot is a backup that consists of one snapshot file. It is parsed now, because its content determines its name.
    if (this.#isParsedOnDemand(entry) && !isBareSnapshot) return this.#addUnparsed(entry, content);
    const scanner = snapshotScanner(entry.name);
    const consumed = await this.#consume(entry, tap(content, scanner.write));
    const scan = scanner.end();
    const file = scan.isValid && isBareSnapshot ? withZxidFromContent(consumed, scan) : consumed;
    this.#snapshots.set(file.path, scan);
    this.#files.set(file.path, file);
    if (!scan.isValid) return;
    const snapshot = { ...file, ...scan };
    // A snapshot cannot be restored to a point before the last transaction that it may contain.
    const earliestRestoreZxid = lastPossibleZxidByDigest(snapshot);
    if (earliestRestoreZxid) this.restorePointTimesMs.set(earliestRestoreZxid, undefined);
  }

  toDataSet(): DataSet {
    const files = [...this.#files.values()];
    return {
      snapshots: sortedByZxid(files, 'snapshot'),
      logs: sortedByZxid(files, 'log'),
      readSnapshot: (file) => this.#snapshots.get(file.path) ?? readSnapshot(file),
      readLog: (file) => this.#logs.get(file.path) ?? readLog(file, 'full'),
    };
  }

  #isParsedOnDemand({ kind }: DataFile): boolean {
    return this.#parsing === 'on-demand' && this.#extractTo[kind] !== undefined;
  }

  async #addUnparsed(entry: DataFile, content: AsyncIterable<Buffer>): Promise<void> {
    const file = await this.#consume(entry, content);
    this.#files.set(file.path, file);
  }

  /** Reads the content to its end. If this kind of file is to be extracted, returns the extracted copy. */
  async #consume(file: DataFile, content: AsyncIterable<Buffer>): Promise<DataFile> {
    this.#rejectSecondDirectory(file);
    const directory = this.#extractTo[file.kind];
    if (directory === undefined) {
      await discard(content);
      return file;
    }
    const path = `${directory}/${file.name}`;
    await extractFile(path, content);
    return { ...file, path };
  }

  /** Files of one kind from two directories would mix the data of different servers. */
  #rejectSecondDirectory({ kind, path }: DataFile): void {
    const directory = dirname(path);
    const first = this.#sourceDirectories[kind] ?? directory;
    if (first !== directory)
      throw new OperationalError(exitCodes.files, multipleDataSets(this.#archive, [first, directory]));
    this.#sourceDirectories[kind] = first;
  }
}

/**
 * A bare snapshot arrives under the placeholder name snapshot.0. This replaces the 0 with the highest zxid in the content:
 * snapshot.0.snappy becomes, for example, snapshot.1a2b.snappy.
 */
function withZxidFromContent(
  file: DataFile,
  { statZxid, digestZxid, processedZxid }: ValidSnapshot,
): DataFile {
  const zxid = maxZxid(statZxid, digestZxid, processedZxid);
  return { ...file, zxid, name: file.name.replace('0', zxidToHex(zxid)) };
}
