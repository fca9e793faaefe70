// Builds the notes and errors that a server reports while it waits for its peers.

import { pauseSync } from '../../base/gitops.ts';
import type { Advice, Problem } from '../../base/problem.ts';
import { repairBeforeUpdate, restartTogether } from '../../base/rollout.ts';
import { identityMismatchError } from '../../volume/checks/identity-mismatch.ts';
import { descendsFrom } from '../../zookeeper/ensemble-id.ts';
import type { Member } from '../../zookeeper/member.ts';
import type { BlockCause, Blocker } from '../decision/blocker.ts';
import type { Decision } from '../decision/decision.ts';
import { findStandaloneData } from '../decision/evidence.ts';
import type { PeerState, PeerStates } from '../decision/peer-state.ts';
import type { WaitingPeer } from '../decision/state.ts';
import { buildRestoreFix } from './restore-fix.ts';

/** Docker forwards the name of a stopped container, so without an upstream DNS server, its lookup fails in the same way. */
export const dnsFix =
  'check DNS: the nameserver lines in /etc/resolv.conf, and on Kubernetes the DNS pods in kube-system and the network policies; if DNS works, start the servers that do not resolve';

/** In a healthy first startup, the peers' names are unknown until their pods have addresses and the DNS cache has expired. */
const missingPodsAfterMs = 60_000;
const parallelPodsFix = `if their pods do not exist, set podManagementPolicy: Parallel, which cannot be edited in place: ${pauseSync}, delete the StatefulSet with --cascade=orphan, and apply it again`;
const headlessServiceFix =
  "check that the headless Service exists, is the StatefulSet's serviceName and has publishNotReadyAddresses: true";
const extendListFix = `set the same member list on every server and ${restartTogether}`;
const conflictingDataFix =
  'choose the server whose data to keep, and run zk-member resync --force on the others, which discards their writes';
const missingMembersFix =
  "if they are running, correct their addresses in the member list or in DNS; if a majority of the volumes is lost, run zk-member recover on the server with the newest data, which discards the writes that it lacks; to start without waiting, set ZK_WAIT_FOR_QUORUM=false, which lets another ensemble's volume overwrite this ensemble's data";

/** The causes of waiting, in order of priority. A note shows only the fix for the first cause that applies. */
const causesByPriority = [
  'source-standalone',
  'source-list-unusable',
  'source-retired',
  'voters-unreachable',
  'elected-without-source',
  'different-ensemble',
  'ensemble-still-running',
  'unknown-standalone',
  'running-standalone',
  'smaller-member-list',
  'different-member-list',
  'added-with-data',
  'conflicting-data',
  'has-newer-data',
  // Precedes the advice to restart or recover, because the unresolved peers may be serving.
  'dns-failure',
  'unsupported-peer',
  'unidentified',
  'running-quorum',
  'running-with-stored-list',
  'not-starting-over',
  'may-have-newer-data',
  'running-observer',
  'on-hold-during-restore',
  'not-declared-lost',
  'different-last-config',
  'on-hold',
  'may-have-data',
  'name-not-found',
  'unexpected-process',
  'tls-failed',
  'too-few-members',
  // Follows 'too-few-members', because a member that has not replied may have the newest data.
  'too-few-volumes',
  'down',
  'serving',
  'also-waiting',
  'no-data',
] as const satisfies readonly BlockCause[];

type RankedCause = (typeof causesByPriority)[number];

/** @param servers how a fix refers to the peers that have its cause */
const buildFixes = (servers: string, mayLackPods: boolean): Record<RankedCause, string | Advice> => ({
  'source-standalone': 'move its data with zk-backup and zk-restore instead of attaching to it',
  'source-list-unusable':
    'run the source on ZooKeeper 3.5 or later, with conf in 4lw.commands.whitelist, one host name and no TLS port in every server line, and no groups or weights',
  'source-retired': "start this deployment's other servers, which have the votes",
  'voters-unreachable': `check that ${servers} are serving, that their IDs and hosts match their own server lines, and that their client port admits this server (firewall, NetworkPolicy, TLS); if they are permanently gone, see docs/moving.md`,
  'elected-without-source':
    "to keep this volume's data and discard what those servers have accepted since, run zk-member resync --force on them and restart them",
  'different-ensemble':
    'wait until one ensemble is serving; or choose the ensemble to keep, and discard the writes of the other: run zk-member resync --force on its members',
  'ensemble-still-running':
    'to complete a rename, restart all other members; to keep the serving ensemble and discard the writes that only this volume has, run zk-member resync here',
  'unknown-standalone':
    'check which server answers at that address: if it is unrelated, stop it or correct the address, and this server continues; if it is a member, give it its member list and its own volume; otherwise choose the data to keep, and run zk-member resync --force on the servers whose writes to discard',
  'running-standalone':
    "restart that server with this server's member list; its data is kept and copied to the others",
  'smaller-member-list': {
    fix: `the ensemble has static membership: restore the previous ZK_REPLICAS or member list, and stop the added servers; or ${extendListFix}`,
    inPod: {
      fix: `the ensemble has static membership: ${pauseSync}, restore the previous ZK_REPLICAS or member list, and scale back; or ${extendListFix}`,
      hasRestartSteps: true,
    },
  },
  'different-member-list':
    'set the same member list on every server and restart them; remove only one voter at a time (docs/scaling.md)',
  'added-with-data':
    'add one voter at a time, or run zk-member resync --force on the added servers, which discards the writes that only they have',
  'conflicting-data': conflictingDataFix,
  'has-newer-data':
    'run zk-member recover on that server instead; or, to discard the writes that only it has, run zk-member recover --discard-newer here',
  'dns-failure': dnsFix,
  'unsupported-peer': `restart ${servers} with this server's image`,
  unidentified: `check that ${servers} are below ZK_MAX_CLIENT_CNXNS, list this server as a member, and accept its certificate; or restart them, so that they report their data`,
  'running-quorum': `wait for an election; if there is none, restart ${servers}, so that they report their data`,
  'running-with-stored-list': `restart ${servers} together, because a recovery with static membership replaces that list`,
  'not-starting-over': `to start over with no data, run zk-member record --start-over on ${servers} too`,
  'may-have-newer-data': `restart ${servers}, so that they report their last write; or, to discard any newer writes, run zk-member recover --discard-newer here`,
  'running-observer':
    'restart these observers, so that they report their last write; or back them up, and discard any newer writes: run zk-member recover --discard-newer here',
  'on-hold-during-restore': `run zk-member resync --force on ${servers}; the restore replaces their data anyway`,
  'not-declared-lost': `start ${servers} or repair their DNS, because they may have newer data; if their volumes are lost, discard the writes that only they had: zk-member recover --lost=IDS`,
  'different-last-config':
    'wait until the ensemble is serving; if it cannot, run zk-member recover on the server with the newest data, which discards the writes that it lacks',
  'on-hold': `run the fix that ${servers} print in their logs`,
  'may-have-data':
    'wait for an election; if a majority of the volumes is lost, run zk-member recover on the server with the newest data and restart it, which discards the writes that it lacks',
  'name-not-found': withPodSteps(
    `start ${servers}, or correct their host names in the member list`,
    headlessServiceFix,
    ...(mayLackPods ? [parallelPodsFix] : []),
  ),
  'unexpected-process': withPodSteps(
    'check what listens on the client port at these addresses, and the hosts and ports in the member list',
    repairBeforeUpdate,
  ),
  'tls-failed': withPodSteps(
    `check that ${servers} use TLS, and that their certificates and this server's trust each other`,
    repairBeforeUpdate,
  ),
  'too-few-members': {
    fix: `start ${servers}; ${missingMembersFix}`,
    inPod: {
      fix: `start ${servers}, or ${pauseSync} and scale the StatefulSet up to its previous size, with podManagementPolicy: Parallel; ${missingMembersFix}; ${repairBeforeUpdate}`,
    },
  },
  'too-few-volumes': `unless you can reattach the original volumes of ${servers}, run zk-member recover on the server with the newest data, which discards the writes that it lacks (docs/recovery.md)`,
  down: `start ${servers}, with empty volumes if theirs are lost`,
  serving: 'check that every server has the same member list; to change it, see docs/scaling.md',
  'also-waiting': `check the logs of ${servers} to see what they are waiting for`,
  'no-data': `if no server has data, restore a backup with zk-restore; otherwise check the logs of ${servers} to see what they are waiting for`,
});

const volumeDescriptions = {
  empty: 'is empty',
  lost: 'has lost its data',
  data: 'has data, but it is not safe to start yet',
} as const;

/** Returns the note that is logged regularly while this server waits. */
export function waitingForPeers(
  blockers: readonly Blocker[],
  self: WaitingPeer,
  peers: PeerStates,
  members: readonly Member[],
  waitedMs = 0,
): Problem {
  const reasons = blockers.map(({ id, reason }) => `${serverName(id, members)}: ${reason}`);
  return {
    id: 'waiting-for-peers',
    severity: 'note',
    subject: 'volume',
    message: `volume ${volumeDescriptions[self.content]}; waiting for ${reasons.join('; ')}`,
    ...chooseAdvice(blockers, self, peers, members, waitedMs),
  };
}

function chooseAdvice(
  blockers: readonly Blocker[],
  self: WaitingPeer,
  peers: PeerStates,
  members: readonly Member[],
  waitedMs: number,
): Advice {
  // The type makes the compiler reject a cause that has no priority.
  const causes: readonly RankedCause[] = blockers.map(({ cause }) => cause);
  const cause = causesByPriority.find((candidate) => causes.includes(candidate));
  if (cause === undefined) return { fix: '' };
  const ids = blockers.filter((blocker) => blocker.cause === cause).map(({ id }) => id);
  const names = new Map(ids.map((id) => [id, serverName(id, members)]));
  const restoreFix = cause === 'ensemble-still-running' && buildRestoreFix(self, peers, names);
  if (restoreFix) return { fix: restoreFix };
  // The message also lists peers that need no action, or another one.
  const subset = ids.length < blockers.length ? ` (${ids.map((id) => `server ${id}`).join(', ')})` : '';
  const advice = buildFixes(`these servers${subset}`, waitedMs >= missingPodsAfterMs)[cause];
  if (typeof advice === 'string') return { fix: advice };
  const isNotFound = (state?: PeerState): boolean =>
    state?.kind === 'absent' && state.cause === 'name-not-found';
  if (cause !== 'too-few-members' || !ids.some((id) => isNotFound(peers.get(id)))) return advice;
  // The peers may only be unpublished, so this harmless check precedes the steps that can discard writes.
  return { ...advice, inPod: { fix: `${headlessServiceFix}; if so, ${advice.inPod?.fix}` } };
}

function withPodSteps(fix: string, ...steps: readonly string[]): Advice {
  return { fix, inPod: { fix: [fix, ...steps].join('; ') } };
}

export function unknownPeer(id: number): Problem {
  const subject = `server ${id}`;
  return {
    id: 'unknown-peer',
    severity: 'note',
    subject,
    message: `${subject} queried this server but is not in its member list, and gets no reply`,
    fix: 'set the same member list on every server, unless the list is being changed',
  };
}

/** Returns the error for a volume whose peers are serving a different ensemble. */
export function identityMismatch(
  { id, identity, isSuperseded }: Extract<Decision, { kind: 'reject-identity' }>,
  self: WaitingPeer,
  members: readonly Member[],
): Problem {
  // Ancestry is not enough for a volume without an ensemble ID, which may come from an unrelated deployment.
  const replacingPeer = isSuperseded && descendsFrom(identity, self.identity) ? 'peer' : undefined;
  return identityMismatchError({
    peer: serverName(id, members),
    verb: 'serves',
    peerEnsemble: identity,
    localEnsemble: self.identity,
    descendant: descendsFrom(self.identity, identity) ? 'local' : replacingPeer,
  });
}

/** Returns the error for a conflict with standalone data, or for a bootstrap with different member lists. */
export function incompatiblePeer(
  decision: Extract<Decision, { kind: 'reject-standalone' | 'reject-member-list' }>,
  self: WaitingPeer,
  peers: PeerStates,
  members: readonly Member[],
): Problem {
  const subject = serverName(decision.id, members);
  const state = peers.get(decision.id);
  // If the standalone data is not the peer's, it is this server's.
  if (decision.kind === 'reject-standalone' && !findStandaloneData(state)) {
    return {
      id: 'standalone-volume-in-ensemble',
      severity: 'error',
      subject,
      message: `${subject} has data, and this volume comes from a standalone server; ZooKeeper would mix the two`,
      fix: conflictingDataFix,
    };
  }
  if (decision.kind === 'reject-standalone') {
    return {
      id: 'peer-ran-alone',
      severity: 'error',
      subject,
      message: `${subject} ran as a standalone server, and this server has different data; ZooKeeper would mix the two`,
      fix: conflictingDataFix,
    };
  }
  const peerConfig = state?.kind === 'waiting' ? state.peer.configuredList : self.configuredList;
  const hasGroups = [self.configuredList, peerConfig].some(({ quorumLines }) => quorumLines.length > 0);
  return {
    id: 'peer-members-differ',
    severity: 'error',
    subject,
    message: `${subject} has a different member list than this server; here: ${formatMembers(self.configuredList)}, there: ${formatMembers(peerConfig)}`,
    fix: `set the same member list, replicas, ${hasGroups ? 'groups and weights' : 'domain and ports'} on every server`,
  };
}

function formatMembers({ voters, observers, quorumLines }: WaitingPeer['configuredList']): string {
  const servers = `voters ${voters.join(' ')}${observers.length > 0 ? ` and observers ${observers.join(' ')}` : ''}`;
  return quorumLines.length > 0 ? `${servers} with ${quorumLines.join(' ')}` : servers;
}

/** Formats a server's ID and host for a message, such as `server 2 (zk-1)`. */
export function serverName(id: number, members: readonly Member[]): string {
  const host = members.find((member) => member.id === id)?.host;
  return host === undefined ? `server ${id}` : `server ${id} (${host})`;
}
