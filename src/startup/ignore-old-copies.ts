// Startup stage: lets an empty server start although another directory has ZooKeeper data, which is normally an error. If the
// ensemble is serving, the server copies the current data from the leader, so the other data is only an old copy.

import { logInfo } from '../base/log.ts';
import { findMount, isPersistent } from '../base/mounts.ts';
import { hasEnsemble, type Server } from '../server/server.ts';
import { findVolumeErrors, hasConfigurationErrors } from '../server/validate.ts';
import { hasData } from '../volume/volume.ts';
import { surveyMembers } from './survey.ts';

/** Returns the server with `otherDirectoriesWithData` cleared, or undefined if no data can safely be ignored. */
export async function ignoreOldCopies(program: string, server: Server): Promise<Server | undefined> {
  if (!hasEnsemble(server) || server.isStandalone || hasData(server.volume)) return undefined;
  const paths = findVolumeErrors(server).flatMap(({ id, subject }) =>
    id === 'data-in-other-folder' ? subject : [],
  );
  if (paths.length === 0 || abandonsPersistentStorage(server, paths) || hasConfigurationErrors(server))
    return undefined;
  const { peers } = await surveyMembers(server);
  const isServing = [...peers.values()].some((peer) => peer.kind === 'serving' && peer.mode === 'leader');
  if (!isServing) return undefined;
  logInfo(program, `ignoring the data in ${paths.join(' and ')}, because the ensemble is serving`);
  return { ...server, otherDirectoriesWithData: [] };
}

/**
 * True if the old data is on a volume and the configured directory is not. That is probably a mistake, and a rolling update
 * would repeat it on every server, until all data is lost with the containers.
 */
function abandonsPersistentStorage({ containerMounts, settings }: Server, paths: readonly string[]): boolean {
  const isOnVolume = (path: string): boolean => isPersistent(findMount(path, containerMounts));
  return paths.some(isOnVolume) && !isOnVolume(settings.values.dataDir);
}
