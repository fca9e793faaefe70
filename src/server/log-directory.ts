// Chooses where the transaction logs go if the operator has set no log directory: to the default one, or to the data directory.
//
// Invariant: a server with data keeps its layout, whatever is mounted later. If it switched to the data directory after its
// logs were lost, it would start from its last snapshot, and nothing would reveal the loss.

import { existsSync } from 'node:fs';
import { ignoreErrors, removeFile, writeFile } from '../base/files.ts';
import type { Layout, Storage } from '../compat/images/index.ts';
import { defaultOrigin } from '../compat/origins.ts';
import type { Settings } from '../settings/resolve.ts';
import type { Environment } from '../settings/sources.ts';
import { settingsTable } from '../settings/table.ts';
import { sharedLogsPath, stagingPath } from '../volume/paths.ts';
import { readVolume } from '../volume/read.ts';
import { parseHistory } from '../volume/records/history-json.ts';
import { hasData, type Volume } from '../volume/volume.ts';
import { listDataFiles } from '../zookeeper/data/files.ts';
import { resolveLayout } from './read-storage.ts';

/** Replaces a default log directory with the data directory, if the logs belong there. */
export function withLogDirectory(settings: Settings, environment: Environment, storage: Storage): Settings {
  const { values, origins, translatedNames } = settings;
  const origin = origins.dataLogDir;
  // The official target sets ZK_DATA_LOG_DIR itself, and repeats the value in IMAGE_DATA_LOG_DIR.
  const isFromImage =
    origin?.source === 'variable' &&
    origin.displayName === settingsTable.dataLogDir.env &&
    origin.text === environment.IMAGE_DATA_LOG_DIR;
  const isDefault = origin?.source === 'default' || isFromImage;
  if (!isDefault || values.dataLogDir === values.dataDir) return settings;
  if (!keepsLogsWithSnapshots(values, storage)) return settings;
  // The image's variable overrides another image's, so a fix must not suggest ZOO_DATA_LOG_DIR.
  const { dataLogDir: _, ...otherNames } = translatedNames;
  return {
    ...settings,
    values: { ...values, dataLogDir: values.dataDir },
    origins: { ...origins, dataLogDir: defaultOrigin('dataLogDir', values.dataDir, origin?.image) },
    translatedNames: isFromImage ? otherNames : translatedNames,
    unusedLogDir: values.dataLogDir,
  };
}

/** True if the transaction logs belong in the data directory instead of the layout's separate log directory. */
export function keepsLogsWithSnapshots(layout: Layout, storage: Storage): boolean {
  const { dataDir, dataLogDir } = resolveLayout(layout);
  const logDir = storage(dataLogDir);
  if (logDir.hasData) return false;
  // The volume is read with the separate directory, so `misplaced` is not an error here. It only shows where the logs are.
  const { volume } = readVolume(dataDir, dataLogDir, 'names');
  if (volume.misplaced === 'transaction logs') return true;
  // Neither directory has logs, so the volume is either new or has lost them. If a server or a staged restore has used the
  // log directory, keep it.
  if (logDir.isClaimed) return false;
  if (hasData(volume)) return ranWithoutLogDir(volume, dataDir);
  if (volume.hasPendingRestore && hasStagedLogs(dataDir)) return true;
  // If the user has mounted a volume for the data only, logs elsewhere would be lost with the container.
  return storage(dataDir).mount.kind === 'explicit' && logDir.mount.kind !== 'explicit';
}

/** True only if a record rules out that the data was written with a separate log directory. */
function ranWithoutLogDir(volume: Volume, dataDir: string): boolean {
  const history = parseHistory(volume.history);
  // Without a volume ID, the history says nothing about the log directory. See `recordLogDirectory`.
  if (!history?.volumeId) return existsSync(sharedLogsPath(dataDir));
  // A fingerprint has the log directory's modification time only if that directory is separate.
  return history.started.before.logDirModifiedMs === null;
}

/**
 * For zk-gen-config, which writes no history. A server has no log until its first write, so without this record, its next
 * startup could not tell that no logs were lost.
 */
export function recordLogDirectory({ values: { dataDir, dataLogDir }, unusedLogDir }: Settings): void {
  const path = sharedLogsPath(dataDir);
  if (unusedLogDir !== undefined) writeFile(path, '');
  else if (dataLogDir !== dataDir && existsSync(path)) removeFile(path);
}

function hasStagedLogs(dataDir: string): boolean {
  return ignoreErrors(() => listDataFiles(stagingPath(dataDir), 'log').length > 0) ?? false;
}
