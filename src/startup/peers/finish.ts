// Ends the wait for peers. Before this server closes its port, it passes on what the peers need for their own decisions:
// that it is starting, or that their data conflicts. It waits only briefly for them to fetch that state.

import { infoEntry } from '../../base/log.ts';
import { exitCodes, OperationalError } from '../../base/problem.ts';
import type { EnsembleIdentity } from '../../zookeeper/ensemble-id.ts';
import type { StartupOutcome } from '../../zookeeper/startup-outcome.ts';
import type { RejectDecision, RerunPipelineDecision, StartDecision } from '../decision/decision.ts';
import { buildOutcome } from '../decision/outcome.ts';
import { hasAnyMemberStarted } from '../decision/own-quorum.ts';
import { configuredPeerIds, type WaitingPeer } from '../decision/state.ts';
import type { Exchange, WaitingServer } from './exchange.ts';
import type { PeerIo } from './io.ts';
import { identityMismatch, incompatiblePeer, serverName } from './problems.ts';

/** How long the first members of a simultaneous restart keep their ports open for the remaining members. */
const latePeerTimeoutMs = 250;

export type WaitResult = StartupOutcome | RerunPipelineDecision;

export interface FinishingServer extends WaitingServer {
  /**
   * Durably records that the data on this volume is obsolete, because the peer has served without it.
   * @param successor the peer's ensemble, if it replaced this volume's ensemble
   * @returns the error with which this and every later startup rejects the volume
   */
  recordSuperseded(peerId: number, successor?: EnsembleIdentity): Error;
}

/** @throws {OperationalError} if the decision rejects this server */
export async function finishWait(
  decision: StartDecision | RejectDecision | RerunPipelineDecision,
  server: FinishingServer,
  exchange: Exchange,
  { print }: PeerIo,
): Promise<WaitResult> {
  switch (decision.kind) {
    case 'start':
    case 'join':
    case 'vote-for-peer':
    case 'recover': {
      const outcome = buildOutcome(decision, exchange.self, exchange.peers);
      const message = describeStart(decision, server);
      if (message) print(infoEntry(server.program, message));
      await announceStart(decision, exchange);
      return outcome;
    }
    case 'superseded':
    case 'reject-identity':
    case 'reject-standalone':
    case 'reject-member-list':
      throw await reject(decision, server, exchange);
    case 'authorize-voters':
      // This server's port closes while it records the decision. It would miss an earlier voter that announces its start then.
      await exchange.waitUntilInformed(exchange.self.authorizedVoters ?? [], isStartingOrObserver);
      return decision;
    default:
      return decision;
  }
}

/**
 * Tells the peers that are waiting for this server's vote that it is starting. This server is unreachable from the end of
 * the wait until its JVM opens the client port. Without the announcement, the peers would keep waiting until then.
 */
async function announceStart({ kind }: StartDecision, exchange: Exchange): Promise<void> {
  // The ensemble is already serving, so no peer is waiting for this vote.
  if (kind === 'join') return;
  // The voters of a recovery have either started already, or wait until ZooKeeper runs on this server.
  if (kind === 'recover') return;
  const { self, peers } = exchange;
  const configuredIds = configuredPeerIds(self);
  exchange.announce({ isStarting: true });
  if (kind === 'vote-for-peer') return exchange.waitUntilInformed(configuredIds);
  const isBootstrap = self.content !== 'data';
  // A voter needs every other voter's reply to bootstrap, so this server keeps replying until all voters are starting.
  if (isBootstrap) return exchange.waitUntilInformed(configuredIds, isStartingOrObserver);
  const isFirstToStart = !hasAnyMemberStarted(self, peers);
  // In a simultaneous restart, a member that opens its port a moment later would otherwise miss the announcement.
  if (isFirstToStart) await exchange.waitForAbsentPeers(configuredIds, latePeerTimeoutMs);
  // A dynamic ensemble can have members beyond the configured ones, and they may be waiting too.
  await exchange.waitUntilInformed(self.queriedIds);
}

function isStartingOrObserver({ id, configuredList, isStarting }: WaitingPeer): boolean {
  return isStarting === true || configuredList.observers.includes(id);
}

/** Returns the error with which the startup fails. */
async function reject(decision: RejectDecision, server: FinishingServer, exchange: Exchange): Promise<Error> {
  const { self, peers } = exchange;
  const { otherMembers } = server;
  switch (decision.kind) {
    case 'superseded': {
      const error = server.recordSuperseded(decision.id);
      // The peer with the newer data counts these announcements. It waits until the servers that have not announced are too
      // few to form a quorum (`rejectOncePeersAreSuperseded`).
      exchange.announce({ supersededByPeer: decision.id });
      await exchange.waitUntilInformed([decision.id]);
      return error;
    }
    case 'reject-identity':
      // Without this record, a quorum of obsolete volumes could start while the newer ensemble is down.
      if (decision.isSuperseded) server.recordSuperseded(decision.id, decision.identity);
      return new OperationalError(exitCodes.configuration, identityMismatch(decision, self, otherMembers));
    case 'reject-standalone':
    case 'reject-member-list':
      // The peer must see this server's state in order to report the same conflict.
      await exchange.waitUntilInformed([decision.id]);
      return new OperationalError(
        exitCodes.configuration,
        incompatiblePeer(decision, self, peers, otherMembers),
      );
  }
}

/** Returns the log message for a decision to start, or undefined for an ordinary startup. */
function describeStart(decision: StartDecision, { self, otherMembers }: WaitingServer): string | undefined {
  if (decision.kind === 'recover')
    return `continuing from this volume as ensemble ${self.proposedIdentity?.id}`;
  if (self.isRecoverySource) return 'dropping the recovery request: the ensemble continues without it';
  if (decision.kind === 'start') return undefined;
  const peer = serverName(decision.id, otherMembers);
  if (decision.kind === 'vote-for-peer') return `starting alongside ${peer}, which has the data`;
  const volume = self.content === 'data' ? "this volume's data" : 'an empty volume';
  return `${peer} serves as ${decision.mode}; joining the ensemble with ${volume}`;
}
