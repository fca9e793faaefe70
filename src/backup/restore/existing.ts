// The data that a restore would replace. It may be corrupt, so nothing here requires it to load.

import { idOf, parseIdentity } from '../../ensemble/lineage.ts';
import { readText } from '../../system/files.ts';
import { epochFiles, epochPath, historyPath, markerPath } from '../../volume/contents.ts';
import { parseHistory } from '../../volume/history.ts';
import { readLastWrite } from '../../volume/last-write.ts';
import { parseRequest, type RecoveryRequest } from '../../volume/marker.ts';
import { listDataFiles } from '../../zookeeper/data/files.ts';
import { epochOf, maxZxid } from '../../zookeeper/data/zxid.ts';
import { epochPattern } from '../archive/manifest.ts';
import { describeFolders, eachOf, type Folders } from '../folders.ts';
import { unreadable } from '../problems.ts';
import type { ExistingData } from './confirm.ts';

/** Undefined for a volume without data files. */
export function readExisting(folders: Folders): ExistingData | undefined {
  const { dataDir } = folders;
  const lastZxid = lastZxidOn(folders);
  const identity = parseIdentity(parseHistory(readOrEmpty(historyPath(dataDir)))?.ensemble);
  // A backup that has not served yet has no identity. It stands in for the ensemble that it is about to replace.
  const replaced = storedRequest(folders)?.replaces;
  const ensembleId = identity?.id ?? replaced ?? idOf(undefined);
  return lastZxid === undefined ? undefined : { dataDir, lastZxid, ensembleId };
}

/** The request that an applied restore has left for startup. */
export function storedRequest({ dataLogDir }: Folders): RecoveryRequest | undefined {
  return parseRequest(readOrEmpty(markerPath(dataLogDir)) || undefined);
}

/** The highest zxid in a file name or in the newest log; undefined without data files. */
function lastZxidOn(folders: Folders): bigint | undefined {
  try {
    const zxids = eachOf(folders).flatMap((directory) => {
      const files = [
        ...listDataFiles(directory, 'snapshot').slice(-1),
        ...listDataFiles(directory, 'log').slice(-1),
      ];
      const logged = readLastWrite(directory, null);
      return [...files.map(({ zxid }) => zxid), ...(logged ? [BigInt(`0x${logged.zxid}`)] : [])];
    });
    return zxids.length === 0 ? undefined : maxZxid(...zxids);
  } catch (error) {
    throw unreadable(describeFolders(folders), error);
  }
}

export function epochsOn(folders: Folders): readonly number[] {
  const texts = epochFiles.map((name) => readOrEmpty(epochPath(folders.dataDir, name)));
  return [epochOf(lastZxidOn(folders) ?? 0n), ...texts.filter((text) => epochPattern.test(text)).map(Number)];
}

function readOrEmpty(path: string): string {
  try {
    return readText(path);
  } catch {
    return '';
  }
}
