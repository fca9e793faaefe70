// The data that a restore would replace. It may be corrupt, so nothing here requires it to load.
import { readText } from '../../system/files.ts';
import { epochFiles, epochPath } from '../../volume/contents.ts';
import { readLastWrite } from '../../volume/last-write.ts';
import { listDataFiles } from '../../zookeeper/data/files.ts';
import { epochOf, maxZxid } from '../../zookeeper/data/zxid.ts';
import { epochPattern } from '../archive/manifest.ts';
import { describeFolders, eachOf, type Folders } from '../folders.ts';
import { unreadable } from '../problems.ts';

/** The highest zxid in a file name or in the newest log; undefined without data files. */
export function lastZxidOn(folders: Folders): bigint | undefined {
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
  const stored = epochFiles.flatMap((name) => {
    try {
      const text = readText(epochPath(folders.dataDir, name));
      return epochPattern.test(text) ? [Number(text)] : [];
    } catch {
      return [];
    }
  });
  return [epochOf(lastZxidOn(folders) ?? 0n), ...stored];
}
