// Builds the catalog entries of the destination s3://backups/zk/, for the tests of selection and retention. Times are hours
// of one day.
import { exitCodes, OperationalError } from '../../../src/base/problem.ts';
import type { Manifest } from '../../../src/tools/backup/archive/manifest.ts';
import { corruptArchive } from '../../../src/tools/backup/problems.ts';
import { directoryStore } from '../../../src/tools/backup/store/directory.ts';
import type {
  ListedBackup,
  ReadableBackup,
  UnreadableBackup,
} from '../../../src/tools/backup/store/entry.ts';
import { zxidText } from '../../../src/zookeeper/data/zxid.ts';
import type { EnsembleIdentity } from '../../../src/zookeeper/ensemble-id.ts';

export const destination = 's3://backups/zk/';

export function msAt(hour: number): number {
  return Date.UTC(2026, 0, 1, hour);
}

export interface BackupFacts {
  /** The default is the hour. */
  readonly zxid?: bigint;
  readonly lastWriteHour?: number;
  readonly ancestors?: readonly string[];
  /** The default is midnight. Null means unknown. */
  readonly beganHour?: number | null;
  /** For an ensemble that a recovery created: its starting epoch. */
  readonly recoveredAtEpoch?: number;
  /** Without an identity, the ID is the volume's. */
  readonly hasIdentity?: boolean;
  readonly volume?: string;
  /** The default is the ensemble's prefix. */
  readonly prefix?: string;
}

function listed(prefix: string, hour: number): ListedBackup {
  const name = `zookeeper-20260101T${String(hour).padStart(2, '0')}0000Z.tar`;
  return { store: directoryStore(prefix), name, location: prefix + name, bytes: 1 };
}

/** Returns a backup of the ensemble that was taken at the hour. */
export function stored(id: string, hour: number, facts: BackupFacts = {}): ReadableBackup {
  const { zxid = BigInt(hour), lastWriteHour, ancestors = [], beganHour = 0, recoveredAtEpoch } = facts;
  const { hasIdentity = true, volume = hasIdentity ? 'volume' : id, prefix = `${destination}${id}/` } = facts;
  const timeAt = (at: number): string => new Date(msAt(at)).toISOString();
  const manifest: Manifest = {
    format: 1,
    time: timeAt(hour),
    toolkit: '0.1.0',
    zookeeper: null,
    host: 'zk-0',
    id: '1',
    members: [],
    snapshot: null,
    last: { zxid: zxidText(zxid), time: lastWriteHour === undefined ? null : timeAt(lastWriteHour) },
  };
  const beganMs = beganHour === null ? undefined : msAt(beganHour);
  const recovery = recoveredAtEpoch === undefined ? {} : { epoch: recoveredAtEpoch, ancestors, forkZxid: 1n };
  const identity: EnsembleIdentity = { id, createdMs: beganMs ?? 0, epoch: 0, ancestors: [], ...recovery };
  const ids = hasIdentity ? { ensemble: id, identity } : { ensemble: undefined, identity: undefined };
  return {
    ...listed(prefix, hour),
    description: { manifest, origin: { ...ids, volume, ancestors, beganMs } },
  };
}

export function corrupt(id: string, hour: number): UnreadableBackup {
  const backup = listed(`${destination}${id}/`, hour);
  const problem = corruptArchive(backup.location, 'it has no valid manifest');
  return { ...backup, failure: new OperationalError(exitCodes.files, problem) };
}

/** Returns `ID@HOUR`, where ID is the directory that holds the backup. */
export function labelOf({ location }: Pick<ListedBackup, 'location'>): string {
  const [, id, hour] = /(\w+)\/zookeeper-\d+T(\d\d)/.exec(location) ?? [];
  return `${id}@${Number(hour)}`;
}
