// The data directories of each supported image, and which of them a container uses according to its data and mounts.
// generate/read-storage.ts inspects the directories.
import type { Mount } from '../system/mounts.ts';
import type { DialectName } from './dialect.ts';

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
  /** It contains snapshots, transaction logs or a pending restore. */
  readonly hasData: boolean;
  /** zk-bootstrap has started a server on it. */
  readonly isManaged: boolean;
  /** It contains unrelated files, so it may be mounted for another purpose. */
  readonly hasOtherFiles: boolean;
}

/** Returns the state of a directory. */
export type Storage = (path: string) => Directory;

export const noStorage: Storage = () => ({
  mount: { path: '/', kind: 'none' },
  hasData: false,
  isManaged: false,
  hasOtherFiles: false,
});

export interface DetectedLayout {
  readonly layout: Layout;
  /** The evidence, as it completes "because of". */
  readonly reason: string;
}

/**
 * Selects the layout that is already in use, else one with data, else one with a mounted volume.
 * @param expected the layouts that the variables suggest, which win a tie
 */
export function detectLayout(storage: Storage, expected: readonly Layout[]): DetectedLayout | undefined {
  const all = [...new Set([...expected, ...Object.values(layouts)])];
  const withData = all.filter((layout) => directoryWithData(layout, storage) !== undefined);
  const used = withData.find(({ dataDir }) => storage(dataDir).isManaged) ?? withData[0];
  if (used) return { layout: used, reason: `the data in ${directoryWithData(used, storage)}` };
  const mounted = all.find((layout) => {
    const { mount, hasOtherFiles } = storage(layout.dataDir);
    return mount.kind === 'explicit' && (expected.includes(layout) || !hasOtherFiles);
  });
  return mounted && { layout: mounted, reason: `the volume at ${storage(mounted.dataDir).mount.path}` };
}

/** ZooKeeper 3.4 may have written transaction logs and no snapshot. */
export function directoryWithData({ dataDir, dataLogDir }: Layout, storage: Storage): string | undefined {
  return [dataDir, dataLogDir].find((path) => storage(path).hasData);
}
