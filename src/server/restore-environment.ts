// Passes startup's data and log directories to the zk-restore that it runs. That command cannot always resolve them itself,
// because it may run without the root privileges that were needed to read the settings.
import { forwardingEnvironment } from '../settings/cli/used-settings.ts';
import type { Environment } from '../settings/sources.ts';
import type { DataDirs } from '../volume/volume.ts';

export function buildRestoreEnvironment({ dataDir, dataLogDir }: DataDirs): Environment {
  return { ...forwardingEnvironment, _ZK_STARTUP_DATA_DIR: dataDir, _ZK_STARTUP_LOG_DIR: dataLogDir };
}

/** Only this pair marks a restore as startup's, because a user's script can inherit `forwardingEnvironment`. */
export function readRestoreDirs(environment: Environment): DataDirs | undefined {
  const { _ZK_STARTUP_DATA_DIR: dataDir, _ZK_STARTUP_LOG_DIR: dataLogDir } = environment;
  return dataDir && dataLogDir ? { dataDir, dataLogDir } : undefined;
}
