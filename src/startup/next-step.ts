// Chooses what startup does next, once the volume has passed validation: start ZooKeeper, query the peers, wait for them,
// or change the volume first. decide-startup.ts performs the step. This file must stay free of I/O, because the simulation
// tests in test/explore run it against simulated peers.

import type { Server } from '../server/server.ts';
import type { Prerequisite } from '../volume/changes/next-state.ts';
import type { StartupOutcome } from '../zookeeper/startup-outcome.ts';
import { decide } from './decision/decide.ts';
import { buildOutcome, proposeIdentity } from './decision/outcome.ts';
import { hasAnyMemberStarted } from './decision/own-quorum.ts';
import { identityOf, type PeerStates } from './decision/peer-state.ts';
import type { LocalState } from './decision/state.ts';

export type NextStep =
  | { readonly kind: 'start'; readonly outcome: StartupOutcome }
  /** Record a new ensemble ID in the recovery request, then run the pipeline again. */
  | { readonly kind: 'accept-recovery' }
  /** Restore the backup that ZK_RESTORE_FROM names, then run the pipeline again. */
  | { readonly kind: 'restore-backup' }
  /** Record that the ensemble in ZK_JOIN_SERVERS exists, then run the pipeline again. */
  | { readonly kind: 'forbid-bootstrap' }
  /** Query each peer once, then choose again with the replies. */
  | { readonly kind: 'query-peers' }
  /** Keep querying the peers, and answer their queries, until the decision rules reach a result. */
  | {
      readonly kind: 'wait-for-peers';
      /** True to write the current voters into the recovery request first, so that a later change of voters cancels it. */
      readonly addsVotersToRequest: boolean;
    };

export interface StartupProgress {
  readonly server: Pick<Server, 'mode' | 'newVolumeId' | 'time'>;
  /** What the volume needs before ZooKeeper may start on it. */
  readonly prerequisite: Prerequisite;
  readonly self: LocalState;
  /** The replies to `query-peers`; undefined before that step. */
  readonly peers?: PeerStates | undefined;
}

/** @param rules the decision rules; tests pass deliberately broken rules to verify that the simulation finds the data loss */
export function chooseNextStep(progress: StartupProgress, rules = { decide, buildOutcome }): NextStep {
  const { self, peers } = progress;
  if (!needsPeersOrServedRecord(progress)) return decideWithoutPeers(progress);

  // `foreignIds` is set if another deployment, such as the one in ZK_JOIN_SERVERS, holds all the votes. An empty volume must
  // record that this ensemble exists. Otherwise, removing the setting later could cause a bootstrap.
  if (self.foreignIds !== undefined && self.content === 'empty') return { kind: 'forbid-bootstrap' };

  const waitForPeers: NextStep = { kind: 'wait-for-peers', addsVotersToRequest: self.isRecoverySource };
  const isRestart = self.content === 'data' && !self.isRecoverySource;
  if (!isRestart) return waitForPeers;

  // Most restarts need only one round of queries. `wait-for-peers` would also open a port, query Kubernetes and scan the log.
  if (peers === undefined) return { kind: 'query-peers' };
  const decision = rules.decide(self, peers);
  if (decision.kind !== 'join' && decision.kind !== 'start') return waitForPeers;
  if (decision.kind === 'start' && isAwaitedByPeer(self, peers)) return waitForPeers;
  if (needsLastWrite(self, peers)) return waitForPeers;
  return { kind: 'start', outcome: rules.buildOutcome(decision, self, peers) };
}

function needsPeersOrServedRecord({ server, prerequisite, self }: StartupProgress): boolean {
  // An ensemble that is or was dynamic may have grown beyond the configured list.
  const mayHaveUnlistedPeers = server.mode !== 'static';
  if (mayHaveUnlistedPeers || prerequisite === 'consult-peers') return true;
  // Even a server without peers must read the served record before it bootstraps, and only `wait-for-peers` reads it.
  const { mayHaveServed: hasUnreadRecord = false, content, queriedIds } = self;
  const hasNoPeers = queriedIds.length === 0;
  return hasUnreadRecord && content === 'empty' && hasNoPeers;
}

/**
 * True if this server could start, but should first show itself to a peer that is waiting for a quorum.
 *
 * Suppose that servers 1 to 3 are down. Server 1 returns and waits. Server 2 returns and sees server 1, which makes a quorum.
 * If server 2 started now, server 1 would not see it until its JVM is up. In `wait-for-peers`, it answers server 1 first.
 */
function isAwaitedByPeer(self: LocalState, peers: PeerStates): boolean {
  if (self.startsWithoutQuorum || hasAnyMemberStarted(self, peers)) return false;
  return [...peers.values()].some((state) => state.kind === 'waiting' && state.peer.content === 'data');
}

/**
 * True if this server must read its last transaction from the log, which only `wait-for-peers` does. A volume that another
 * image wrote has no record of its ensemble. Only its last write can show that it is older than the peers' ensemble.
 */
function needsLastWrite(self: LocalState, peers: PeerStates): boolean {
  // `startedMs` comes from the volume history, which only this toolkit writes.
  const hasVolumeHistory = self.startedMs !== undefined;
  return !hasVolumeHistory && [...peers.values()].some((state) => identityOf(state) !== undefined);
}

/** Decides for a standalone server, or for an empty server before ZooKeeper 3.6, which cannot be kept from voting. */
function decideWithoutPeers({ server, prerequisite, self }: StartupProgress): NextStep {
  if (prerequisite === 'bootstrap-alone') {
    if (self.isRestoreFromSet) return { kind: 'restore-backup' };
    const identity = proposeIdentity(self, server.newVolumeId, server.time);
    return { kind: 'start', outcome: { kind: 'bootstrapped', identity } };
  }
  if (self.isRecoverySource) {
    // A recovery takes two passes. The first accepts the request, which records the new ensemble's identity.
    if (!self.proposedIdentity) return { kind: 'accept-recovery' };
    return { kind: 'start', outcome: { kind: 'recovered', identity: self.proposedIdentity } };
  }
  // `joined` is the outcome of every startup that creates no new ensemble, including the restart of a standalone server.
  return { kind: 'start', outcome: { kind: 'joined' } };
}
