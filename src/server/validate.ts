// Validates a server and, if there are no errors, renders its plan: the text of every file that startup writes. The rules
// live in settings/, config/, tls/ and volume/; this file fixes the order in which their problems are reported. It does no
// I/O, so printing a plan is a dry run.

import type { Problem } from '../base/problem.ts';
import { buildConfiguration, type ServerConfiguration } from '../config/build.ts';
import { checkInstallation } from '../config/installation.ts';
import { findTrustObstacle, withSnapshotTrust } from '../config/jvm/snapshot-trust.ts';
import { validateCertificates } from '../tls/validate.ts';
import { checkReadable } from '../volume/checks/rules/files.ts';
import { checkVolume } from '../volume/checks/rules/index.ts';
import { checkOtherDirectories } from '../volume/checks/rules/other-directories.ts';
import { checkMembers } from '../volume/membership/check.ts';
import type { VolumeProblem } from '../volume/problems.ts';
import type { StartupOutcome } from '../zookeeper/startup-outcome.ts';
import { type DerivedSettings, deriveSettings } from './derived-settings.ts';
import { checkListedLoopback } from './listed-client-address.ts';
import { checkLostRequirements } from './lost-requirements.ts';
import { checkOverriddenFlags } from './overridden-flags.ts';
import { listZooCfgEntries, type Plan, type RenderOptions, renderPlan } from './render.ts';
import { hasEnsemble, type MemberServer, type Server } from './server.ts';

/** All problems, and the plan unless one of them is an error. */
export interface PlanResult {
  readonly plan: Plan | undefined;
  readonly problems: readonly Problem[];
  readonly derived: DerivedSettings;
}

/**
 * @param outcome how the server enters its ensemble, such as `bootstrapped` or `joined`; undefined until decided. A
 * server that is about to receive its peers' data also learns their initLimit from the outcome.
 */
export function buildPlan(server: Server, outcome?: StartupOutcome, options?: RenderOptions): PlanResult {
  const configuration = buildConfiguration(server, server.ensemble, outcome?.initLimit);
  const problems = [...findConfigurationProblems(server, configuration), ...findVolumeProblems(server)];
  const { heap } = configuration;
  const canRender = hasEnsemble(server) && heap !== undefined && !problems.some(isError);
  if (canRender)
    problems.push(...checkOverriddenFlags(server, listZooCfgEntries(server, configuration, options)));
  const plan = canRender ? renderPlan(server, { ...configuration, heap }, outcome, options) : undefined;
  if (canRender && plan) problems.push(...checkLostRequirements(server, plan));
  const hasErrors = problems.some(isError);
  return {
    plan: hasErrors ? undefined : plan,
    problems: hasErrors ? problems.map(deferMovingData) : problems,
    derived: deriveSettings(server, configuration),
  };
}

/** The warning's usual steps need a running server, and would compete with an error's fix, which can change the directories. */
function deferMovingData(problem: Problem): Problem {
  if (problem.id !== 'data-not-on-volume') return problem;
  const { inPod: _, ...warning } = problem;
  const fix =
    'fix the errors first, but copy any data out of the container before you replace it; if this warning remains, follow docs/problems.md#data-not-on-volume';
  return { ...warning, fix };
}

export function findVolumeErrors(server: Server): readonly VolumeProblem[] {
  return findVolumeProblems(server).filter(isError);
}

/** True if anything other than the volume prevents startup. */
export function hasConfigurationErrors(server: Server): boolean {
  return findConfigurationProblems(server, buildConfiguration(server, server.ensemble)).some(isError);
}

function findConfigurationProblems(server: Server, configuration: ServerConfiguration): readonly Problem[] {
  const { settings, installation, version } = server;
  return [
    ...settings.problems,
    ...server.variableProblems,
    ...server.ensembleProblems,
    ...checkListedLoopback(server),
    ...(server.startsServer ? checkInstallation(installation, settings, version) : []),
    ...configuration.problems,
    ...validateCertificates(server),
  ];
}

function findVolumeProblems(server: Server): readonly VolumeProblem[] {
  return [...checkDirectories(server), ...(hasEnsemble(server) ? checkVolumeContent(server) : [])];
}

function checkDirectories(server: Server): readonly VolumeProblem[] {
  const { settings, volume, unreadable, otherDirectoriesWithData } = server;
  // Whether an unreadable volume has data is unknown, so it cannot be compared with the other directories.
  if (unreadable.length > 0) return checkReadable(unreadable, server.uid);
  return checkOtherDirectories(volume, otherDirectoriesWithData, settings, server.ensemble?.myId);
}

/** Checks the volume's files, and the member list that ZooKeeper has stored there, against the settings. */
function checkVolumeContent(server: MemberServer): readonly VolumeProblem[] {
  const { settings, volumeState, dynamicConfig, ensemble, mode } = server;
  // If an operator has requested a recovery from this volume, the stored list is about to be replaced.
  const usesStoredList = volumeState.hasStoredList && !volumeState.isRecoverySource;
  const storedServers = usesStoredList ? dynamicConfig.storedList?.servers : undefined;
  const problems = checkVolume({
    ...server,
    state: volumeState,
    // Treat the JVM flag -Dzookeeper.snapshot.trust.empty=true like ZK_SNAPSHOT_TRUST_EMPTY=true.
    settings: withSnapshotTrust(settings, server.allJvmFlags),
    trustObstacle: findTrustObstacle(server),
    stored: storedServers,
  });
  // A volume from another ensemble always has a different member list, so checking the list would repeat that error.
  if (problems.some(({ id }) => id === 'volume-of-another-ensemble')) return problems;
  return [...problems, ...checkMembers(mode, storedServers, ensemble, settings)];
}

function isError({ severity }: Problem): boolean {
  return severity === 'error';
}
