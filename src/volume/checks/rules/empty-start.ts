// Validates the conditions under which a server may start without data. The operator controls them with ZK_ENSEMBLE_STATE:
// `new` accepts an empty start, `existing` promises that data exists, and `auto` leaves the decision to startup.

import { displayName, suggestSetting } from '../../../settings/resolve.ts';
import { isAtLeast } from '../../../zookeeper/version.ts';
import type { VolumeProblem } from '../../problems.ts';
import { hasData, hasUsableData } from '../../volume.ts';
import { isSoleMember, type VolumeRuleInput } from './rule.ts';

/**
 * A standalone server that once had data must not start empty without confirmation. It has no leader to copy the data
 * from, so clients would see an empty tree.
 */
export function checkDataLoss(input: VolumeRuleInput): VolumeProblem | undefined {
  const { state, settings } = input;
  const { ensembleState, dataDir } = settings.values;
  if (state.content !== 'lost' || !isSoleMember(input) || ensembleState !== 'auto') return undefined;
  return {
    id: 'data-missing',
    severity: 'error',
    subject: dataDir,
    message: `${dataDir} has no data, but its history or epoch file shows that it was in use; the server would start with an empty tree`,
    fix: `attach or restore the volume with the data; to accept the data loss and start empty, set ${suggestSetting(settings, 'ensembleState', 'new')} for one startup`,
  };
}

/**
 * ZK_ENSEMBLE_STATE=existing promises that data exists. An empty standalone server would break that promise: it has no
 * leader to copy from. ZK_RESTORE_FROM keeps the promise, because it supplies the data.
 */
export function checkExistingStandalone(input: VolumeRuleInput): VolumeProblem | undefined {
  const { volume, state, settings } = input;
  const { ensembleState, restoreFrom, dataDir } = settings.values;
  if (restoreFrom !== undefined && state.content === 'empty') return undefined;
  // ZooKeeper skips truncated snapshots. That loses nothing only if the server never had a write.
  const keepsPromise = state.content === 'lost' ? hasUsableData(volume) : hasData(volume);
  if (keepsPromise || !isSoleMember(input) || ensembleState !== 'existing') return undefined;
  const subject = displayName(settings, 'ensembleState');
  return {
    id: 'existing-standalone-empty',
    severity: 'error',
    subject,
    message: `${subject} is existing, but ${dataDir}/version-2 has no data, and a standalone server has no leader to copy it from`,
    fix: `attach or restore the volume; for a new server that never had data, set ${suggestSetting(settings, 'ensembleState', 'new')} for one startup`,
  };
}

/**
 * ZK_ENSEMBLE_STATE=new does not let an ensemble member vote with an empty volume. All members share the setting and keep
 * it, so a member that later lost its volume would vote too, which can discard committed writes.
 */
export function checkEnsembleState(input: VolumeRuleInput): VolumeProblem | undefined {
  const { ensemble, settings, volume, otherDirectoriesWithData = [] } = input;
  if (ensemble.members.length < 2 || settings.values.ensembleState !== 'new') return undefined;
  // Here `new` has an effect: it confirms an empty start although another directory has data (`data-in-other-folder`). A
  // warning would block that start under ZK_STRICT.
  if (!hasData(volume) && otherDirectoriesWithData.length > 0) return undefined;
  const subject = displayName(settings, 'ensembleState');
  return {
    id: 'new-counts-as-auto',
    severity: 'warning',
    subject,
    message: `${subject}=new is treated as auto in an ensemble, so that a server cannot vote after losing its volume`,
    fix: `unset ${subject}`,
  };
}

/** Warns that before ZooKeeper 3.6, empty servers can vote, and so can elect a leader that lacks committed writes. */
export function checkVolumeLossProtection(input: VolumeRuleInput): VolumeProblem | undefined {
  const { ensemble, settings, version } = input;
  if (ensemble.members.length < 2 || version === undefined || isAtLeast(version, '3.6.0')) return undefined;
  const subject = settings.values.dataDir;
  return {
    id: 'volume-loss-unprotected',
    severity: 'warning',
    subject,
    message: `${subject} is not protected by ZooKeeper ${version}: before 3.6, servers that lost their volumes can outvote one that has its data`,
    fix: 'use ZooKeeper 3.6 or newer',
  };
}
