// Builds the problems for corrupt data files. Messages quote ZooKeeper's own error, which is what operators search for.

import { settingsTable } from '../../../settings/table.ts';
import type { Damage, DataState } from '../../../zookeeper/data/state.ts';
import type { VolumeProblem } from '../../problems.ts';

export function buildLoadFailure(
  id: VolumeProblem['id'],
  path: string,
  description: string,
  serverError: string,
  fix: string,
): VolumeProblem {
  const message = `${path} ${description}; ZooKeeper would fail with "Unable to load database on disk" ("${serverError}")`;
  return { id, severity: 'error', subject: path, message, fix };
}

/**
 * ZooKeeper's error for each kind of damage. `bad-record` is omitted: its checksum is valid, so it may be a newer
 * transaction type.
 */
const logErrors: Readonly<Partial<Record<Damage['kind'], string>>> = {
  'truncated-header': 'java.io.EOFException',
  'zero-filled': 'has invalid magic number 0 != 1514884167',
  'bad-magic': 'has invalid magic number',
  crc: 'CRC check failed',
  'bad-length': 'Unreasonable length',
};

export function checkLogsForCorruption({ damage }: DataState, fix: string): readonly VolumeProblem[] {
  return damage.flatMap(({ kind, file, description }) => {
    const error = logErrors[kind];
    return error ? buildLoadFailure('transaction-log-corrupt', file.path, description, error, fix) : [];
  });
}

export function checkRecordSizes({ damage, largestRecordBytes }: DataState): VolumeProblem | undefined {
  const oversized = damage.find(({ kind }) => kind === 'oversized-record');
  if (!oversized) return undefined;
  const fix = `add -Djute.maxbuffer=${largestRecordBytes} or more to ${settingsTable.jvmFlags.env} on every server, or raise it where it is already set; the data is not corrupt`;
  return buildLoadFailure(
    'record-exceeds-maxbuffer',
    oversized.file.path,
    oversized.description,
    'Unreasonable length',
    fix,
  );
}
