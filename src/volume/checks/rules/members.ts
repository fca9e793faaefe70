// Validates the configured voters against the voters with which the volume last served, or began to bootstrap. These rules
// prevent a split brain, in which two disjoint majorities serve.

import type { Ensemble } from '../../../settings/members.ts';
import { nativeName } from '../../../settings/resolve.ts';
import { isSafeChange, stepsBetween } from '../../../zookeeper/list-change.ts';
import { listHosts, toMemberList } from '../../../zookeeper/member-list.ts';
import {
  configuredQuorum,
  distance,
  hasQuorum,
  type QuorumConfig,
  toQuorumConfig,
  without,
} from '../../../zookeeper/quorum.ts';
import { isAtLeast } from '../../../zookeeper/version.ts';
import type { VolumeProblem } from '../../problems.ts';
import type { VolumeState } from '../../state.ts';
import { membersSettingName, mustCompareMembers, type VolumeRuleInput } from './rule.ts';

/**
 * Suppose that this server agreed to bootstrap with the voters 1, 2 and 3, never served, and is now configured without 2
 * and 3. Those two are a quorum and may have completed the bootstrap, so this server would form a second ensemble. The
 * voters that are no longer listed must therefore not be a quorum of the incomplete bootstrap.
 */
export function checkIncompleteBootstrap(input: VolumeRuleInput): VolumeProblem | undefined {
  const { state, ensemble, settings } = input;
  const { incompleteBootstrap: bootstrap } = state;
  const current = configuredQuorum(ensemble);
  // With `new`, the operator has confirmed that a new ensemble is intended.
  if (!bootstrap || settings.values.ensembleState === 'new') return undefined;
  const unlisted = without(bootstrap.voters, current.voters);
  if (!hasQuorum(bootstrap, unlisted)) return undefined;
  const subject = membersSettingName(settings);
  const override =
    current.voters.length === 1
      ? `set ${nativeName(settings, 'ensembleState')}=new for one startup`
      : 'start with a new volume';
  return {
    id: 'first-start-may-have-data',
    severity: 'error',
    subject,
    message: `${subject} lists the voters ${current.voters.join(' ')}, but this volume started a bootstrap with the voters ${bootstrap.voters.join(' ')} and never served; the voters ${unlisted.join(' ')} may be serving without it, and this server would form a second ensemble`,
    fix: `start with the voters ${bootstrap.voters.join(' ')}; only if they have no data that you need, ${override}`,
  };
}

/**
 * While a static member list changes, every quorum that can form under the new list must overlap every old quorum.
 * Otherwise servers with the old list and servers with the new list could each elect a leader (split brain).
 *
 * Adding several voters at once is safe, because startup lets only some of them vote before they have copied the data (see
 * `emptyVotersAllowed`).
 */
export function checkMembershipChange(input: VolumeRuleInput): VolumeProblem | undefined {
  const { state, ensemble, settings } = input;
  const change = findQuorumChange(state, ensemble);
  if (!change) return undefined;
  const { before, current } = change;
  if (isSafeChange(before, current)) return undefined;
  const subject = membersSettingName(settings);
  return {
    id: 'members-step-too-large',
    severity: 'error',
    subject,
    message: `${subject} lists the voters ${current.voters.join(' ')}, but this volume last served with the voters ${before.voters.join(' ')}; two disjoint majorities could serve (split brain)`,
    fix: `${suggestSteps(before, current)}${input.customConfig ? '' : suggestDynamicMembership(before, current, input)}`,
  };
}

/** Suggests dynamic membership, which can change any voters in one step but does not support groups or weights. */
function suggestDynamicMembership(
  before: QuorumConfig,
  current: QuorumConfig,
  { settings, version }: VolumeRuleInput,
): string {
  const canBeDynamic = version === undefined || isAtLeast(version, '3.6.0');
  const hasGroupsOrWeights = before.quorumLines.length + current.quorumLines.length > 0;
  if (!canBeDynamic || hasGroupsOrWeights) return '';
  return `; or keep the voters ${before.voters.join(' ')}, set ${nativeName(settings, 'membership')}=dynamic with zk-entrypoint, and then change them in one step`;
}

function suggestSteps(before: QuorumConfig, current: QuorumConfig): string {
  if (current.voters.length === 1)
    return 'to continue as a single server, stop all servers and run zk-member recover on the volume to keep, which gives up the writes that it lacks';
  if (before.quorumLines.join() !== current.quorumLines.join())
    return 'keep the groups and weights, or change them so that every new quorum overlaps every old one';
  const steps = stepsBetween(before, current).map((voters) => voters.join(' '));
  return `change one voter at a time, and wait after each step until all servers are serving: ${steps.join(', then ')}`;
}

/** Notes that some members have new host names. This is safe, because member lists are compared by server ID. */
export function checkChangedHosts({ state, ensemble, settings }: VolumeRuleInput): VolumeProblem | undefined {
  const before = state.lastServed ? listHosts(state.lastServed.members.servers) : [];
  const hosts = listHosts(toMemberList(ensemble).servers);
  const unlisted = before.filter((host) => !hosts.includes(host));
  const change = findQuorumChange(state, ensemble);
  const hasSameVoters = change !== undefined && distance(change.before.voters, change.current.voters) === 0;
  const isPartialRename = unlisted.length > 0 && unlisted.length < before.length;
  // Other rules cover changed voters and entirely different hosts.
  if (!hasSameVoters || !isPartialRename) return undefined;
  const subject = membersSettingName(settings);
  return {
    id: 'member-hosts-changed',
    severity: 'note',
    subject,
    message: `${subject} changes member hosts since the last startup; these are no longer listed: ${unlisted.join(' ')}`,
    fix: 'none needed if the same servers were renamed',
  };
}

/** Returns the last served and the configured quorum, or undefined if they need not be compared. */
function findQuorumChange(
  state: VolumeState,
  ensemble: Ensemble,
): { readonly before: QuorumConfig; readonly current: QuorumConfig } | undefined {
  // ZooKeeper changes a stored list safely itself, regardless of the configured list.
  if (!mustCompareMembers(state) || !state.lastServed || state.hasStoredList) return undefined;
  return {
    before: toQuorumConfig(state.lastServed.members, state.lastServed.id),
    current: configuredQuorum(ensemble),
  };
}
