// A layout is the pair of directories in which a ZooKeeper image keeps its snapshots and transaction logs. This file lists
// the layouts of the images that zk-bootstrap can replace, and detects from data and volumes which one a container uses.
// It does no I/O: server/read-storage.ts inspects the directories.

import type { Mount } from '../../base/mounts.ts';
import type { DialectName } from './dialects/dialect.ts';

export interface Layout {
  readonly dataDir: string;
  readonly dataLogDir: string;
}

/** The volume of the zk-bootstrap image. */
export const defaultVolume = '/var/lib/zookeeper';
export const defaultLayout: Layout = { dataDir: `${defaultVolume}/data`, dataLogDir: `${defaultVolume}/log` };

export const layouts: Readonly<Record<DialectName, Layout>> = {
  confluent: defaultLayout,
  bitnami: { dataDir: '/bitnami/zookeeper/data', dataLogDir: '/bitnami/zookeeper/data' },
  official: { dataDir: '/data', dataLogDir: '/datalog' },
};

export interface Directory {
  readonly mount: Mount;
  /** True if the directory contains snapshots, transaction logs or a pending restore. */
  readonly hasData: boolean;
  /** True if zk-bootstrap has started a server on the directory. */
  readonly isManaged: boolean;
  /** True if zk-bootstrap has written any file to the directory, even if no server has started on it yet. */
  readonly isClaimed: boolean;
  /** True if the directory contains unrelated files, so that it may be mounted for another purpose. */
  readonly hasOtherFiles: boolean;
}

/** A function that inspects the directory at a path and returns its state. */
export type Storage = (path: string) => Directory;

/** A container without data and without volumes. */
export const emptyStorage: Storage = () => ({
  mount: { path: '/', kind: 'none' },
  hasData: false,
  isManaged: false,
  isClaimed: false,
  hasOtherFiles: false,
});

export interface DetectedLayout {
  readonly layout: Layout;
  /** The evidence for messages, such as "the data in /data". */
  readonly reason: string;
}

/**
 * Selects the layout that zk-bootstrap already uses, else a layout with data, else a layout with a mounted volume.
 * @param suggested the layouts that the environment variables suggest, which win a tie
 */
export function detectLayout(inspect: Storage, suggested: readonly Layout[]): DetectedLayout | undefined {
  const candidates = [...new Set([...suggested, ...Object.values(layouts)])];
  const withData = candidates.filter((layout) => directoryWithData(layout, inspect) !== undefined);
  const inUse = withData.find(({ dataDir }) => inspect(dataDir).isManaged) ?? withData[0];
  if (inUse) return { layout: inUse, reason: `the data in ${directoryWithData(inUse, inspect)}` };
  // A volume at /data with unrelated files may serve another purpose. It counts only if the variables point there too.
  const mounted = candidates.find((layout) => {
    const { mount, hasOtherFiles } = inspect(layout.dataDir);
    return mount.kind === 'explicit' && (suggested.includes(layout) || !hasOtherFiles);
  });
  return mounted && { layout: mounted, reason: `the volume at ${inspect(mounted.dataDir).mount.path}` };
}

/** Returns the first directory with data. Both are checked, because ZooKeeper 3.4 can have logs but no snapshot. */
export function directoryWithData({ dataDir, dataLogDir }: Layout, inspect: Storage): string | undefined {
  return [dataDir, dataLogDir].find((path) => inspect(path).hasData);
}
