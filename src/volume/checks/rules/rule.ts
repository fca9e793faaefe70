// Defines the input and the shape of a volume rule.

import type { Mount } from '../../../base/mounts.ts';
import type { CustomConfig } from '../../../compat/custom-config/index.ts';
import type { TrustObstacle } from '../../../config/jvm/snapshot-trust.ts';
import { displayName, type Settings } from '../../../settings/resolve.ts';
import type { Servers } from '../../../zookeeper/member-list.ts';
import type { VolumeProblem } from '../../problems.ts';
import type { VolumeState } from '../../state.ts';
import type { DataDirs, Volume } from '../../volume.ts';
import type { Membership } from '../redundancy.ts';
import type { OtherDirectory } from './other-directories.ts';

export interface VolumeRuleInput extends Membership {
  readonly volume: Volume;
  readonly state: VolumeState;
  readonly settings: Settings;
  /** The servers of the stored list, if the volume has one. */
  readonly stored?: Servers | undefined;
  /** Set if the user supplied zoo.cfg. */
  readonly customConfig?: CustomConfig | undefined;
  /** Set if ZooKeeper would not get snapshot.trust.empty=true, should it need that. */
  readonly trustObstacle?: TrustObstacle | undefined;
  readonly containerMounts?: readonly Mount[];
  readonly resolvedDirs?: DataDirs;
  readonly otherDirectoriesWithData?: readonly OtherDirectory[];
  /** The ZooKeeper version; undefined if it could not be determined. */
  readonly version: string | undefined;
}

export type VolumeRule = (input: VolumeRuleInput) => VolumeProblem | undefined;

/**
 * True if the settings list only this server and cannot gain members through reconfiguration. Unlike
 * `Server.isStandalone`, this includes a single server that keeps a stored member list: it has no peer to copy from
 * either.
 */
export function isSoleMember({ ensemble, mode }: VolumeRuleInput): boolean {
  return ensemble.members.length === 1 && mode !== 'dynamic';
}

/**
 * True if the configured members must be compared with the members that the volume last served with. A volume without data
 * cannot mix anything in, and the volume that the operator chose to recover from may use any member list.
 */
export function mustCompareMembers({ content, isRecoverySource }: VolumeState): boolean {
  return content === 'data' && !isRecoverySource;
}

/** Returns the name of the setting that defines the members. */
export function membersSettingName(settings: Settings): string {
  return displayName(settings, settings.values.members ? 'members' : 'replicas');
}
