// Corrupts volumes in known ways, each with the expected problem ID and ZooKeeper's own error.
import {
  closeSync,
  openSync,
  readdirSync,
  readFileSync,
  statSync,
  truncateSync,
  writeFileSync,
  writeSync,
} from 'node:fs';
import { basename } from 'node:path';
import type { ProblemId } from '../../../src/base/problem-ids.ts';
import { type EpochFile, epochPath, guardRecordPath } from '../../../src/volume/paths.ts';
import type { DataDirs } from '../../../src/volume/volume.ts';
import { listDataFiles } from '../../../src/zookeeper/data/files.ts';
import { logHeaderBytes } from '../../../src/zookeeper/data/log.ts';

interface Corruption {
  readonly id: ProblemId;
  readonly serverError: string;
  /** True if only the full scan detects the corruption. */
  readonly isHidden?: true;
  apply(directories: DataDirs): void;
}

export const writeEpoch = (file: EpochFile, text: string) => (directories: DataDirs) =>
  writeFileSync(epochPath(directories.dataDir, file), text);

export function lastLog({ dataLogDir }: DataDirs): string {
  return listDataFiles(dataLogDir, 'log').at(-1)?.path ?? 'no log';
}

export function recordGuardedRun(directories: DataDirs): void {
  writeFileSync(guardRecordPath(directories.dataLogDir), `${basename(lastLog(directories))}\n`);
}

function overwrite(path: string, offset: number, text: string): void {
  const file = openSync(path, 'r+');
  writeSync(file, text, offset);
  closeSync(file);
}

export const corruptions = {
  'a stale currentEpoch': {
    id: 'current-epoch-stale',
    serverError: 'The current epoch, 0, is older than the last zxid',
    apply: writeEpoch('currentEpoch', '0'),
  },
  'an empty currentEpoch': {
    id: 'epoch-file-corrupt',
    serverError: 'Found null in',
    apply: writeEpoch('currentEpoch', ''),
  },
  'a low acceptedEpoch': {
    id: 'accepted-epoch-stale',
    serverError: 'The accepted epoch, 0 is less than the current epoch',
    apply: writeEpoch('acceptedEpoch', '0'),
  },
  'a zero-filled log': {
    id: 'transaction-log-corrupt',
    serverError: 'has invalid magic number 0 != 1514884167',
    apply(directories) {
      const path = lastLog(directories);
      for (const size of [0, statSync(path).size]) truncateSync(path, size);
    },
  },
  'a CRC error': {
    id: 'transaction-log-corrupt',
    serverError: 'CRC check failed',
    isHidden: true,
    // A quick scan validates the first record, so this changes the session ID of the second.
    apply(directories) {
      const path = lastLog(directories);
      overwrite(path, logHeaderBytes + 13 + readFileSync(path).readInt32BE(logHeaderBytes + 8) + 14, 'rot');
    },
  },
} as const satisfies Record<string, Corruption>;

export const allCorruptions = Object.entries<Corruption>(corruptions);

/** Inserts the start of a record before that record, as a failed and repeated write does. */
export function withTornRecord(log: Buffer, index: number): Buffer {
  const recordBytes = (start: number) => 13 + log.readInt32BE(start + 8);
  let offset = logHeaderBytes;
  for (let count = 0; count < index; count += 1) offset += recordBytes(offset);
  // Make sure that no byte that equals the end marker lands where the reader expects the torn record to end.
  let kept = 20;
  while (log[offset + recordBytes(offset) - 1 - kept] === 0x42) kept += 1;
  return Buffer.concat([log.subarray(0, offset + kept), log.subarray(offset)]);
}

/** Lists the paths of everything that was set aside. */
export function listSetAside({ dataDir, dataLogDir }: DataDirs): readonly string[] {
  return [dataDir, dataLogDir].flatMap((directory) =>
    readdirSync(directory).flatMap((name) => (name.includes('.aside-') ? `${directory}/${name}` : [])),
  );
}
