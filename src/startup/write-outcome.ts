// The last startup stage: writes the files that depend on how the server enters its ensemble.

import { existsSync, readlinkSync, renameSync, rmSync, symlinkSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { makeDirectory } from '../base/directories.ts';
import { removeFile } from '../base/files.ts';
import { logInfo, logProblems } from '../base/log.ts';
import { errorCode } from '../base/problem.ts';
import type { Plan } from '../server/render.ts';
import { selectErrors, toOperationalError } from '../server/report.ts';
import { removeStartOverRequest, removeStartupDirs, writePassword } from '../server/runtime-files.ts';
import type { MemberServer } from '../server/server.ts';
import { buildPlan } from '../server/validate.ts';
import { writeFiles } from '../server/write.ts';
import { protectSecrets } from '../volume/membership/protect-secrets.ts';
import { zooCfgPath } from '../volume/paths.ts';
import { removeLegacyGuardRecord } from '../volume/records/guard-record.ts';
import { removeSeenRecord } from '../volume/records/seen-record.ts';
import type { StartupOutcome } from '../zookeeper/startup-outcome.ts';
import { chooseBindAddress, rejectRemoteClientAddress } from './bind-address.ts';
import type { Configured } from './configure.ts';
import { rejectTakenId } from './taken-id.ts';
import { checkQuorumTls } from './tls.ts';
import { verifyVolume } from './verify-volume.ts';

/** Everything is written, and ZooKeeper may start. */
export interface PreparedServer extends Pick<Configured, 'server' | 'lockFile'> {
  /** Includes what the outcome determines, such as the ensemble ID in java.env. */
  readonly plan: Plan;
}

/** @throws {OperationalError} if the volume has changed since it was loaded */
export async function writeOutcome(
  program: string,
  { server, lockFile, writtenFiles }: Configured,
  outcome: StartupOutcome,
): Promise<PreparedServer> {
  await rejectTakenId(server, outcome);
  await rejectRemoteClientAddress(server);
  const listensOnAllAddresses = (await chooseBindAddress(program, server)) === 'all-addresses';
  const { plan, problems } = buildPlan(verifyVolume(server), outcome, { listensOnAllAddresses });
  if (plan === undefined) throw toOperationalError(selectErrors(problems));
  const changedFiles = plan.files.filter(({ path, text }) => text !== writtenFiles.get(path));
  writeFiles(program, changedFiles);
  updateVolume(program, plan, outcome);
  removeLegacyGuardRecord(server.settings.values.dataLogDir);
  logProblems(program, protectSecrets(server.settings.values.dataDir));
  // The wait for a bootstrap is over. Remove the two files that applied to it: the volume's copy of the served record, and
  // the operator's request to bootstrap despite that record.
  removeSeenRecord(server.settings.values);
  removeStartOverRequest(server.settings);
  if (server.mode !== 'static') prepareStoredMemberList(program, server);
  await checkQuorumTls(program, server);
  return { server, plan, lockFile };
}

function updateVolume(program: string, { volumeFiles, removedFiles }: Plan, outcome: StartupOutcome): void {
  // An empty server that votes for a recovery gets an epoch file, in a directory that ZooKeeper has not created yet.
  if (outcome.kind === 'voting-for-peer')
    for (const { path } of volumeFiles) makeDirectory(dirname(path), undefined);
  writeFiles(program, volumeFiles);
  for (const path of removedFiles.filter(existsSync)) removeFile(path);
}

/**
 * With a stored member list, zoo.cfg is on the volume. This links it into the configuration directory, where zkCli.sh expects
 * it. It also writes the superuser's password, which zk-member needs in order to change the list.
 */
function prepareStoredMemberList(program: string, { settings, superUser }: MemberServer): void {
  const { dataDir, confDir } = settings.values;
  const link = join(confDir, 'zoo.cfg');
  try {
    ensureSymlink(zooCfgPath(dataDir), link);
    // The link dangles once the volume is gone, and the saved directories would then redirect a restore.
    removeStartupDirs(settings);
  } catch (error) {
    // Startup can continue, because ZooKeeper is passed the path on the volume.
    const advice = `run zk-ok --all and zkServer.sh with ZK_CONF_DIR and ZOOCFGDIR set to ${dirname(zooCfgPath(dataDir))}`;
    logInfo(program, `${link}: cannot be linked to the volume (${errorCode(error)}); ${advice}`);
  }
  writePassword(settings, superUser);
}

/** Creates or atomically replaces the symlink at `path`. */
function ensureSymlink(target: string, path: string): void {
  try {
    if (readlinkSync(path) === target) return;
  } catch (error) {
    // A missing path (ENOENT) or a regular file (EINVAL) gets the link below.
    if (!['ENOENT', 'EINVAL'].includes(errorCode(error))) throw error;
  }
  const temporaryPath = `${path}.new`;
  rmSync(temporaryPath, { force: true });
  symlinkSync(target, temporaryPath);
  renameSync(temporaryPath, path);
}
