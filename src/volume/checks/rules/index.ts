// Validates a volume against the configuration that is about to start on it, so that no data is lost, hidden or mixed.

import type { VolumeProblem } from '../../problems.ts';
import {
  checkDataLoss,
  checkEnsembleState,
  checkExistingStandalone,
  checkVolumeLossProtection,
} from './empty-start.ts';
import { checkEphemeralLogs } from './ephemeral-logs.ts';
import {
  checkLogsWithoutSnapshot,
  checkPendingRestore,
  checkSnapshotTrust,
  checkTornSnapshot,
} from './files.ts';
import { checkDowngrade, checkHistory, checkVolumeId } from './history.ts';
import { checkLogLocation } from './log-location.ts';
import { checkChangedHosts, checkIncompleteBootstrap, checkMembershipChange } from './members.ts';
import { checkMyId } from './myid-file.ts';
import { checkOtherEnsemble, checkSuperseded } from './other-ensemble.ts';
import type { VolumeRule, VolumeRuleInput } from './rule.ts';
import { checkUnusedSource } from './source.ts';

/** The rules, in the order in which their problems are reported. */
const rules: readonly VolumeRule[] = [
  checkPendingRestore,
  checkMyId,
  checkHistory,
  checkVolumeId,
  checkLogLocation,
  checkEphemeralLogs,
  checkSnapshotTrust,
  checkTornSnapshot,
  checkLogsWithoutSnapshot,
  checkExistingStandalone,
  checkDataLoss,
  checkOtherEnsemble,
  checkUnusedSource,
  checkSuperseded,
  checkMembershipChange,
  checkIncompleteBootstrap,
  checkChangedHosts,
  checkEnsembleState,
  checkVolumeLossProtection,
  checkDowngrade,
];

export function checkVolume(input: VolumeRuleInput): readonly VolumeProblem[] {
  return rules.flatMap((check) => check(input) ?? []);
}
