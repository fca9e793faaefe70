// Stores on an empty volume that its server has seen the served record, the ConfigMap entry which shows that the ensemble has
// served. The ConfigMap can later become unreadable, or be replaced with an empty one, although no operator chose to start
// over. Earlier releases ignore the file.

import { existsSync } from 'node:fs';
import { readTextIfExists, removeFile, writeFile } from '../../base/files.ts';
import { seenRecordPath } from '../paths.ts';
import type { DataDirs } from '../volume.ts';

export interface SeenRecord {
  readonly ensembleId: string;
  /** The ConfigMap's UID, which distinguishes a cleared record from a new ConfigMap of the same name. */
  readonly uid: string;
}

export function writeSeenRecord(directories: DataDirs, { uid, ensembleId }: SeenRecord): void {
  writeFile(seenRecordPath(directories.dataDir), `${uid} ${ensembleId}\n`);
}

/** A corrupt file still shows that the record was seen, and matches no ConfigMap. */
export function readSeenRecord(directories: DataDirs): SeenRecord | undefined {
  const text = readTextIfExists(seenRecordPath(directories.dataDir));
  if (text === undefined) return undefined;
  const [, uid = 'unknown', ensembleId = 'unknown'] = /^([\w-]+) (\w+)\n$/.exec(text) ?? [];
  return { uid, ensembleId };
}

export function removeSeenRecord(directories: DataDirs): void {
  if (existsSync(seenRecordPath(directories.dataDir))) removeFile(seenRecordPath(directories.dataDir));
}
