// Chooses the ensemble identity with which a server starts. A bootstrap, restore or recovery proposes a new identity, and
// every other server inherits one from its peers.

import { epochOf } from '../../zookeeper/data/zxid.ts';
import {
  belongsTo,
  type EnsembleIdentity,
  epochGap,
  idOf,
  newIdentity,
} from '../../zookeeper/ensemble-id.ts';
import type { StartupOutcome } from '../../zookeeper/startup-outcome.ts';
import type { StartDecision } from './decision.ts';
import { hideIgnoredPeers } from './ignored-peers.ts';
import { findServingEnsemble, hasInheritedAllWrites } from './lineage.ts';
import { inheritKeptVersion } from './membership-mode.ts';
import { identityOf, type PeerStates, runsZooKeeper } from './peer-state.ts';
import { hasWrites, type LocalState } from './state.ts';

export function buildOutcome(
  decision: StartDecision,
  self: LocalState,
  allPeers: PeerStates,
): StartupOutcome {
  const peers = hideIgnoredPeers(self, allPeers);
  switch (decision.kind) {
    case 'recover':
      return { kind: 'recovered', identity: self.proposedIdentity };
    case 'vote-for-peer':
      return { kind: 'voting-for-peer', identity: identityOfferedBy(decision.id, self, peers) };
    case 'join':
      return {
        kind: 'joined',
        identity: inheritIdentity(self, peers),
        configuration: decision.configuration,
        ...inheritInitLimit(self, peers),
      };
    case 'start':
      // An ordinary restart in the existing ensemble also counts as `joined`.
      return self.content === 'data'
        ? { kind: 'joined', identity: inheritIdentity(self, peers), ...inheritKeptVersion(self, peers) }
        : { kind: 'bootstrapped', identity: chooseBootstrapIdentity(self, peers) };
  }
}

/** Returns the identity of the ensemble that a bootstrap, restore or recovery creates from this volume. */
export function proposeIdentity(self: LocalState, uuid: string, time: string): EnsembleIdentity {
  const { identity, epoch = 0, replacedEnsembleId, lastWrite } = self;
  if (self.proposedIdentity) return self.proposedIdentity;
  if (self.content !== 'data') return newIdentity(uuid, time);
  // A backup's only ancestor is the ensemble that `--replace-ensemble` names. zk-restore has already raised the epoch.
  if (self.holdsRestoredBackup)
    return newIdentity(uuid, time, { epoch, ancestors: replacedEnsembleId ? [replacedEnsembleId] : [] });
  // This is a recovery. `forkZxid` is the last write that the new ensemble inherits from the old one.
  const forkZxid = lastWrite?.zxid ?? 0n;
  return newIdentity(uuid, time, {
    // Skip the epochs that the old ensemble may have used without this volume, so that the two never share a zxid.
    epoch: Math.max(epoch, identity?.epoch ?? 0, epochOf(forkZxid)) + epochGap,
    ancestors: [idOf(identity), ...(identity?.ancestors ?? [])],
    forkZxid,
  });
}

/**
 * Every voter proposes an identity when it agrees to bootstrap, and all adopt the proposal of the lowest server ID. A voter
 * that starts late copies the identity from the peers that are already running.
 */
function chooseBootstrapIdentity(self: LocalState, peers: PeerStates): EnsembleIdentity | undefined {
  if ([...peers.values()].some(runsZooKeeper)) return inheritIdentity(self, peers);
  // `voters` is in ascending order.
  const [lowestId = self.id] = self.configuredList.voters;
  return identityOfferedBy(lowestId, self, peers);
}

/** Returns the identity that server `id` is about to start with. That server is a waiting peer, or else this server. */
function identityOfferedBy(id: number, self: LocalState, peers: PeerStates): EnsembleIdentity | undefined {
  const state = peers.get(id);
  if (state?.kind !== 'waiting') return self.proposedIdentity;
  return state.peer.proposedIdentity ?? state.peer.identity;
}

/** Returns the running peers' identity if this volume may adopt it, and otherwise the volume's current identity. */
function inheritIdentity(self: LocalState, peers: PeerStates): EnsembleIdentity | undefined {
  const serving = findServingEnsemble(peers);
  const reported = serving ? [serving.identity] : [...peers.values()].filter(runsZooKeeper).map(identityOf);
  return reported.find((identity) => identity && mayAdopt(self, identity)) ?? self.identity;
}

/** A volume with writes adopts only the identity of an ensemble that it has synced with, or that has its writes. */
function mayAdopt(self: LocalState, identity: EnsembleIdentity): boolean {
  // Skip the volume's current identity, so that a peer that still reports it cannot hide a peer with a newer one.
  const isAlreadyAdopted = identity.id === self.identity?.id;
  if (isAlreadyAdopted) return false;
  return !hasWrites(self) || belongsTo(self, identity) || hasInheritedAllWrites(identity, self);
}

/** A server without writes must copy a full snapshot, so it takes the largest `initLimit` among the serving peers. */
function inheritInitLimit(self: LocalState, peers: PeerStates): Pick<StartupOutcome, 'initLimit'> {
  if (hasWrites(self)) return {};
  const limits = [...peers.values()].flatMap((peer) =>
    peer.kind === 'serving' && peer.configuration?.initLimit ? [peer.configuration.initLimit] : [],
  );
  return limits.length > 0 ? { initLimit: Math.max(...limits) } : {};
}
