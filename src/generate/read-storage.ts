// Inspects the directories in which an image may keep its data. Only file names are read.

import { existsSync } from 'node:fs';
import type { Directory, Storage } from '../dialects/layout.ts';
import { type Mount, mountOf, readMounts } from '../system/mounts.ts';
import { historyPath, logVolumeIdPath, restoreOrderPath } from '../volume/contents.ts';
import { namesIn } from '../zookeeper/installation.ts';

/** What a file system, ZooKeeper or zk-bootstrap creates on a data volume. */
const expectedName =
  /^(?:\.|zk-|version-2|(?:lost\+found|myid|initialize|conf|data|log|zookeeper_server\.pid)$)/;

/** Reads each directory once, on first use. */
export function readStorage(): Storage {
  const directories = new Map<string, Directory>();
  let mounts: readonly Mount[] | undefined;
  return (path) => {
    mounts ??= readMounts();
    const directory = directories.get(path) ?? readDirectory(path, mounts);
    directories.set(path, directory);
    return directory;
  };
}

function readDirectory(path: string, mounts: readonly Mount[]): Directory {
  const hasDataFiles = namesIn(`${path}/version-2`).some((name) => /^(?:snapshot|log)\./.test(name));
  return {
    mount: mountOf(path, mounts),
    hasData: hasDataFiles || existsSync(restoreOrderPath(path)),
    isManaged: existsSync(historyPath(path)) || existsSync(logVolumeIdPath(path)),
    hasOtherFiles: namesIn(path).some((name) => !expectedName.test(name)),
  };
}
