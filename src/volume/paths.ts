// Names every file that the toolkit keeps on a volume; docs/volume.md describes them. Other releases use the same volume after an
// upgrade or a rollback, so no name may change. zookeeper/data/files.ts names ZooKeeper's snapshots and logs, and
// config/logging.ts the logging configuration for a custom zoo.cfg, which is generated at every startup.

// Records

export const myIdPath = (dataDir: string): string => `${dataDir}/myid`;
export const historyName = 'zk-bootstrap.json';
export const historyPath = (dataDir: string): string => `${dataDir}/${historyName}`;
export const logVolumeIdPath = (dataLogDir: string): string => `${dataLogDir}/zk-bootstrap-volume`;
/** The name sorts before version-2, so that a file backup of a running server copies the record before the logs. */
export const guardRecordPath = (dataLogDir: string): string => `${dataLogDir}/guard-record`;
export const legacyGuardRecordPath = (dataLogDir: string): string => `${dataLogDir}/zk-bootstrap.guard`;
export const seenRecordPath = (dataDir: string): string => `${dataDir}/zk-seen-record`;
export const adoptedLayoutPath = (dataDir: string): string => `${dataDir}/zk-bootstrap.adopted`;
export const sharedLogsPath = (dataDir: string): string => `${dataDir}/zk-bootstrap.shared-logs`;
/** ZooKeeper looks for the marker in the transaction log directory, not in the data directory. */
export const markerPath = (dataLogDir: string): string => `${dataLogDir}/initialize`;
export const epochFiles = ['acceptedEpoch', 'currentEpoch'] as const;
export type EpochFile = (typeof epochFiles)[number];
export const epochPath = (dataDir: string, file: EpochFile): string => `${dataDir}/version-2/${file}`;

// Running processes

export const lockPath = (dataDir: string): string => `${dataDir}/zk-bootstrap.lock`;
export const restoreLockPath = (dataDir: string): string => `${dataDir}/zk-restore.lock`;
export const pidPath = (dataDir: string): string => `${dataDir}/zookeeper_server.pid`;

// Requests to the next startup, and intents, which let it complete an interrupted change

export const resyncRequestPath = (dataDir: string): string => `${dataDir}/zk-resync`;
export const setAsideIntentPath = (dataDir: string): string => `${dataDir}/zk-set-aside`;
/** A restore is staged on the same file system as the data, so that a rename moves it into place. */
export const stagingPath = (directory: string): string => `${directory}/zk-restore`;
export const restoreRequestPath = (dataDir: string): string => `${stagingPath(dataDir)}/order`;
/** The expiry has its own file, because earlier releases expect only a timestamp in the request file. */
export const restoreExpiryPath = (dataDir: string): string => `${stagingPath(dataDir)}/expiry`;
export const undoIntentPath = (dataDir: string): string => `${dataDir}/zk-restore-undo`;
/** The name of the undo's intent after all paths are back. */
export const undoCleanupPath = (dataDir: string): string => `${dataDir}/zk-restore-undo-cleanup`;

// Dynamic membership

export const dynamicConfigDirName = 'membership';
export const dynamicConfigDir = (dataDir: string): string => `${dataDir}/${dynamicConfigDirName}`;
export const zooCfgPath = (dataDir: string): string => `${dynamicConfigDir(dataDir)}/zoo.cfg`;
export const pendingListPath = (dataDir: string): string => `${zooCfgPath(dataDir)}.dynamic.next`;
export const pendingListCopyPath = (dataDir: string): string => `${zooCfgPath(dataDir)}.next-kept`;
export const cutOverRecordPath = (dataDir: string): string => `${dynamicConfigDir(dataDir)}/before-cut-over`;

// Earlier data: what a repair has set aside, what a restore has replaced, and a restore that is being undone

export const asidePath = (path: string, stamp: string): string => `${path}.aside-${stamp}`;
export const replacedPath = (path: string, stamp: string): string => `${path}.before-${stamp}`;
export const undonePath = (path: string, stamp: string): string => `${path}.undone-${stamp}`;
