// Describes the data that a restore would replace on this volume. That data may be corrupt, so it is never loaded: only the
// file names, the newest transaction log and the toolkit's own files are read.
import { ignoreErrors, readText } from '../../../base/files.ts';
import { epochFiles, epochPath, historyPath, markerPath } from '../../../volume/paths.ts';
import { readLastWrite } from '../../../volume/read.ts';
import { parseHistory } from '../../../volume/records/history-json.ts';
import { parseRequest, type RecoveryRequest } from '../../../volume/records/marker.ts';
import { type DataDirs, distinctDirs } from '../../../volume/volume.ts';
import { listDataFiles } from '../../../zookeeper/data/files.ts';
import { epochOf, maxZxid } from '../../../zookeeper/data/zxid.ts';
import { noIdentity, parseIdentity } from '../../../zookeeper/ensemble-id.ts';
import { epochPattern } from '../archive/manifest.ts';
import { formatDirs } from '../directories.ts';
import { attemptRead } from '../problems.ts';

export interface ExistingData {
  readonly dataDir: string;
  readonly lastZxid: bigint;
  /** The ensemble that this data belongs to. The operator passes this ID to --replace-ensemble to replace the data. */
  readonly ensembleId: string;
}

/** Returns undefined if the volume has no data files. */
export function readExistingData(dirs: DataDirs): ExistingData | undefined {
  const lastZxid = readLastZxid(dirs);
  if (lastZxid === undefined) return undefined;
  return { dataDir: dirs.dataDir, lastZxid, ensembleId: readEnsembleId(dirs) };
}

function readEnsembleId(dirs: DataDirs): string {
  const history = parseHistory(tryRead(historyPath(dirs.dataDir)));
  const identity = parseIdentity(history?.ensemble);
  if (identity) return identity.id;
  // Restored data has no ID until the server starts with it. After a restore with --replace-ensemble=A, the other members
  // still belong to A. A second restore before that startup must therefore name A again.
  return readRecoveryRequest(dirs)?.replaces ?? noIdentity;
}

/** Returns the instructions that an earlier zk-restore or `zk-member recover` has left for the next startup. */
export function readRecoveryRequest({ dataLogDir }: DataDirs): RecoveryRequest | undefined {
  return parseRequest(tryRead(markerPath(dataLogDir)) || undefined);
}

/** Returns the epoch of the last transaction, and the values in the epoch files that are intact. */
export function readEpochs(dirs: DataDirs): readonly number[] {
  const texts = epochFiles.map((name) => tryRead(epochPath(dirs.dataDir, name)) ?? '');
  const storedEpochs = texts.filter((text) => epochPattern.test(text)).map(Number);
  return [epochOf(readLastZxid(dirs) ?? 0n), ...storedEpochs];
}

/** Returns undefined if there are no data files. */
function readLastZxid(dirs: DataDirs): bigint | undefined {
  const zxids = attemptRead(formatDirs(dirs), () => distinctDirs(dirs).flatMap(listZxids));
  return zxids.length === 0 ? undefined : maxZxid(...zxids);
}

/** Returns the zxid in the newest log's name, and the last write: the newest snapshot or logged transaction. */
function listZxids(directory: string): readonly bigint[] {
  const newestSnapshot = listDataFiles(directory, 'snapshot').at(-1)?.zxid ?? null;
  const newestLog = listDataFiles(directory, 'log').at(-1);
  const lastWrite = readLastWrite(directory, newestSnapshot);
  return [newestLog?.zxid, lastWrite?.zxid].filter((zxid) => zxid !== undefined);
}

function tryRead(path: string): string | undefined {
  return ignoreErrors(() => readText(path));
}
