// Determines where a server can get its data back from, so that a fix fits the number of voters.
import type { Ensemble } from '../../settings/members.ts';
import type { MembershipMode } from '../../zookeeper/membership-mode.ts';
import { configuredQuorum, hasQuorum, toQuorumConfig, without } from '../../zookeeper/quorum.ts';
import type { DynamicConfigState } from '../membership/directory.ts';

/** The other voters: enough to serve without this server, too few for that (as in an ensemble of two), or none. */
export type Redundancy = 'quorum' | 'minority' | 'none';

export interface Membership {
  readonly ensemble: Ensemble;
  readonly mode: MembershipMode;
  readonly dynamicConfig?: DynamicConfigState;
}

/** The stored member list takes precedence, because the settings keep the initial size when a dynamic ensemble is scaled. */
export function findRedundancy({ ensemble, mode, dynamicConfig }: Membership): Redundancy {
  const stored = mode === 'static' ? undefined : dynamicConfig?.storedList;
  const quorum = stored ? toQuorumConfig(stored, ensemble.myId) : configuredQuorum(ensemble);
  const others = without(quorum.voters, [ensemble.myId]);
  if (others.length === 0) return 'none';
  return hasQuorum(quorum, others) ? 'quorum' : 'minority';
}

export const replaceDataFixes: Readonly<Record<Redundancy, string>> = {
  quorum: 'copy the data from the other members: zk-member resync',
  minority:
    'continue from an intact member, which gives up any writes that it lacks: run zk-member resync --force here, and zk-member recover there',
  none: 'restore a backup, which discards every write that is not in it: run zk-restore FILE, and repeat it with the flag that it prints',
};

/** For a sign that does not show which member is wrong. A resync would copy a wrong leader's tree over an intact one. */
export const compareMembersFix =
  'this copy may be the intact one, so back up every member, and compare them before you replace any data: see docs/troubleshooting.md#digest-mismatch';

/** Precedes the fix if such a sign prevents startup. */
export const verifyPeersFirst =
  "this copy may be the intact one, so check the application's data on the other members, and restore a backup if it is incomplete; otherwise, ";

/** For a volume that has lost some of its writes. Without peers, the remaining writes may be newer than any backup. */
export const lostWritesFixes: Readonly<Record<Redundancy, string>> = {
  ...replaceDataFixes,
  none: `${replaceDataFixes.none}; or accept the loss, which gives up every write from the first missing one onward: zk-restore --salvage`,
};
