// Performs the last stage of startup. It writes the files that depend on the outcome.

import { readlinkSync, renameSync, rmSync, symlinkSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { makeDirectory } from '../base/directories.ts';
import { errorCode } from '../base/problem.ts';
import type { Plan, RenderOptions } from '../server/render.ts';
import { selectErrors, toOperationalError } from '../server/report.ts';
import { writePassword } from '../server/runtime-files.ts';
import type { MemberServer } from '../server/server.ts';
import { buildPlan } from '../server/validate.ts';
import { writeFiles } from '../server/write.ts';
import { zooCfgPath } from '../volume/dynamic-config/directory.ts';
import type { StartupOutcome } from '../zookeeper/startup-state.ts';
import { verifyVolume } from './verify-volume.ts';

/**
 * Returns the plan that the server starts with.
 * @param initialPlan the configuration that was written before the peers were queried
 * @throws {OperationalError} if the volume has changed since it was loaded
 */
export function writeOutcome(
  program: string,
  server: MemberServer,
  initialPlan: Plan,
  outcome: StartupOutcome,
  options: RenderOptions,
): Plan {
  const { plan, problems } = buildPlan(verifyVolume(server), outcome, options);
  if (plan === undefined) throw toOperationalError(selectErrors(problems));
  updateConfiguration(program, initialPlan, plan);
  updateVolume(program, plan, outcome);
  if (server.mode !== 'static') prepareStoredMemberList(server);
  return plan;
}

/** Rewrites the files that have changed. For example, java.env contains the ensemble ID, which is known only now. */
function updateConfiguration(program: string, initialPlan: Plan, { files }: Plan): void {
  const changedFiles = files.filter(({ text }, index) => text !== initialPlan.files[index]?.text);
  writeFiles(program, changedFiles);
}

function updateVolume(program: string, { volumeFiles, removedFiles }: Plan, outcome: StartupOutcome): void {
  // An empty server that votes for a recovery gets an epoch file, in a directory that ZooKeeper has not created yet.
  if (outcome.kind === 'voting-for-peer')
    for (const { path } of volumeFiles) makeDirectory(dirname(path), undefined);
  writeFiles(program, volumeFiles);
  for (const path of removedFiles) rmSync(path, { force: true });
}

/**
 * If ZooKeeper stores the member list, zoo.cfg is on the volume. zkCli.sh expects it in the configuration directory, and
 * zk-member needs the password of ZooKeeper's superuser in order to change the list.
 */
function prepareStoredMemberList({ settings, superUser }: MemberServer): void {
  const { dataDir, confDir } = settings.values;
  ensureSymlink(zooCfgPath(dataDir), join(confDir, 'zoo.cfg'));
  writePassword(settings, superUser);
}

/** Creates or atomically replaces the symlink at `path`. */
function ensureSymlink(target: string, path: string): void {
  try {
    if (readlinkSync(path) === target) return;
  } catch (error) {
    if (!['ENOENT', 'EINVAL'].includes(errorCode(error))) throw error;
  }
  const temporaryPath = `${path}.new`;
  rmSync(temporaryPath, { force: true });
  symlinkSync(target, temporaryPath);
  renameSync(temporaryPath, path);
}
