// Remembers where each znode's data is in the snapshots and logs, so that it is in memory only while it is written.
import { closeSync, openSync, readSync, writeFileSync } from 'node:fs';
import { attemptWrite } from '../../../base/files.ts';
import { adler32 } from '../../../zookeeper/data/adler32.ts';
import type { DataFile } from '../../../zookeeper/data/files.ts';
import { scratchDirectory } from '../archive/extract.ts';
import { attemptRead, rejection } from '../problems.ts';
import { Column, type Row, SharedColumn, uint32Column } from './columns.ts';
import { historyIncomplete } from './problems.ts';

interface OpenFile {
  readonly path: string;
  readonly descriptor: number;
}

/** Keeps the files open, so that they stay readable even if the server purges them during the undelete. */
export class ZnodeDataStore implements Disposable {
  readonly #openFiles = new Map<string, OpenFile>();
  /** Undefined for null data. */
  readonly #files = new SharedColumn<OpenFile | undefined>(undefined, { keyOf: (file) => file?.path ?? '' });
  readonly #offsets = new Column(Float64Array, 0);
  readonly #lengths = uint32Column();
  readonly #checksums = uint32Column();
  #scratch: OpenFile | undefined;
  #scratchBytes = 0;

  /** @param offset the position of the data in the uncompressed file */
  set(row: Row, data: Uint8Array | null, source: DataFile, offset: number): void {
    this.#lengths.set(row, data?.length ?? 0);
    if (data === null) {
      this.#files.set(row, undefined);
      return;
    }
    this.#checksums.set(row, adler32(data));
    // A compressed snapshot cannot be read from an offset, so its values are copied to a scratch file.
    const isCompressed = /\.(?:gz|snappy)$/.test(source.name);
    this.#offsets.set(row, isCompressed ? this.#scratchBytes : offset);
    this.#files.set(row, isCompressed ? this.#appendToScratch(data) : this.#open(source.path));
  }

  length(row: Row): number {
    return this.#lengths.get(row);
  }

  /** @throws {OperationalError} if the file has changed, as when the server truncates a log to follow a new leader */
  read(row: Row): Buffer | null {
    const file = this.#files.get(row);
    if (!file) return null;
    const data = Buffer.allocUnsafe(this.length(row));
    const offset = this.#offsets.get(row);
    const count = attemptRead(file.path, () => readSync(file.descriptor, data, 0, data.length, offset));
    if (count === data.length && adler32(data) === this.#checksums.get(row)) return data;
    throw rejection(historyIncomplete(file.path, 'the file changed during the undelete'));
  }

  [Symbol.dispose](): void {
    for (const { descriptor } of this.#openFiles.values()) closeSync(descriptor);
  }

  #open(path: string, flags = 'r'): OpenFile {
    const file = this.#openFiles.get(path) ?? { path, descriptor: openSync(path, flags) };
    this.#openFiles.set(path, file);
    return file;
  }

  #appendToScratch(data: Uint8Array): OpenFile {
    if (!this.#scratch) {
      // The file loses its name immediately, so no znode data is left behind if the process is killed.
      using directory = scratchDirectory();
      const path = `${directory.path}/values`;
      this.#scratch = attemptWrite(path, () => this.#open(path, 'w+'));
    }
    const { path, descriptor } = this.#scratch;
    attemptWrite(path, () => writeFileSync(descriptor, data));
    this.#scratchBytes += data.length;
    return this.#scratch;
  }
}
