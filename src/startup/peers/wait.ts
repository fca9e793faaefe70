// Waits until the peers' replies show that this server can safely start ZooKeeper. The server queries its peers and answers
// their queries (exchange.ts), runs the data-safety rules (`decide`) after every reply, and regularly logs why it is waiting.

import { problemEntry } from '../../base/log.ts';
import type { Problem } from '../../base/problem.ts';
import type { LastWrite } from '../../zookeeper/data/zxid.ts';
import type { EnsembleIdentity } from '../../zookeeper/ensemble-id.ts';
import type { Blocker } from '../decision/blocker.ts';
import { decide } from '../decision/decide.ts';
import { rememberStandalone } from '../decision/incompatible-peers.ts';
import { noReply, type PeerState, type PeerStates } from '../decision/peer-state.ts';
import { rememberStartedVoters } from '../decision/recovery-election.ts';
import { rememberRestore, silentSourceTimeoutMs, yieldToRestore } from '../decision/restore.ts';
import { rememberLaterEnsemble } from '../decision/sole-voter.ts';
import { Announcements } from './announcements.ts';
import { Exchange } from './exchange.ts';
import { type FinishingServer, finishWait, type WaitResult } from './finish.ts';
import type { PeerIo } from './io.ts';
import { waitingForPeers } from './problems.ts';

/** A normal startup finishes before the first note is due. */
const firstNoteAfterMs = 2_000;
const noteIntervalMs = 10_000;

export interface StartingServer extends FinishingServer {
  /** Reads the last transaction from the newest log. Returns undefined if the volume has no data. */
  readLastWrite(): LastWrite | undefined;
  /** Durably records the agreement to bootstrap, and returns the identity that this server proposes for the ensemble. */
  prepareBootstrap(preparedVoters: readonly number[]): EnsembleIdentity;
  /** Called with each reply to this server's queries. */
  onReply?(id: number, reply: PeerState): void;
  /** Undefined if no served record is configured. */
  readonly checkServedRecord?: RecordCheck | undefined;
}

/** Reads the served record. The check logs `problem` itself, and returns it so that probes can show it too. */
export type RecordCheck = () => Promise<{
  readonly allowsBootstrap: boolean;
  readonly problem: Problem | undefined;
}>;

/**
 * The wait has no deadline, because only the peers can show that starting is safe.
 * @param survey the replies to a single round of queries just before the wait
 * @param announcements from this process's earlier waits; this wait updates them
 * @throws {OperationalError} if this server conflicts with a peer, or if the client port cannot be opened
 */
export async function waitToStart(
  server: StartingServer,
  io: PeerIo,
  survey?: PeerStates,
  announcements = new Announcements(),
): Promise<WaitResult> {
  const self = { ...server.self, lastWrite: server.readLastWrite() };
  let reasons: readonly Problem[] = [];
  const exchange = new Exchange(
    {
      ...server,
      self,
      listReasons: () => reasons,
      onReply: (id, reply) => {
        announcements.recordReply(id, reply);
        server.onReply?.(id, reply);
      },
    },
    io,
    findPeersMissedBySurvey(server, survey),
  );
  const startedMs = io.nowMs();
  const logWait = createWaitLog(server, io);
  const readPeers = createPeerReader(exchange, io, survey);
  await exchange.open();
  try {
    for (;;) {
      const decision = decide(exchange.self, rememberStartedVoters(self, announcements.byVoter, readPeers()));
      if (decision.kind === 'prepare-bootstrap') {
        prepareBootstrap(server, exchange, decision.preparedVoters);
      } else if (decision.kind === 'wait' && decision.needsServedRecord) {
        // Only the served record still blocks the bootstrap. Clearing `mayHaveServed` lets the next decision proceed.
        const record = await server.checkServedRecord?.();
        reasons = record?.problem ? [record.problem] : [];
        if (record?.allowsBootstrap) exchange.announce({ mayHaveServed: false });
        else await exchange.waitForNextReply();
      } else if (decision.kind === 'wait') {
        reasons = explainWait(server, decision.waitingFor, exchange.peers, io.nowMs() - startedMs);
        logWait(reasons);
        await exchange.waitForNextReply();
      } else {
        const result = await finishWait(decision, server, exchange, io);
        const isWithdrawn = withdrawStartForRestore(exchange);
        if (!isWithdrawn) return result;
      }
    }
  } finally {
    await exchange.close();
  }
}

/** The wait initially treats these peers as absent. Otherwise, the server would wait for their timeouts a second time. */
function findPeersMissedBySurvey(
  { otherMembers }: StartingServer,
  survey: PeerStates | undefined,
): PeerStates {
  if (!survey) return new Map();
  const states = otherMembers.map(({ id }): [number, PeerState] => [id, survey.get(id) ?? noReply]);
  return new Map(states.filter(([, { kind }]) => kind === 'absent'));
}

/**
 * Returns a function that reads the peers' latest replies. A peer's port is briefly closed while it reruns its startup or
 * launches its JVM. If that peer was the reason to wait, treating it as absent would let this server start with obsolete
 * data. The previous reply therefore stays in effect for three kinds of silent peer:
 * - The restore source, whose backup is to replace this ensemble's data: for up to `silentSourceTimeoutMs`.
 * - A peer that ran standalone and has client data: for the same time.
 * - A member of a later ensemble that has this server as a voter: without a time limit. This applies if this server is the sole
 *   voter of its stored list, because it would otherwise start alone and serve the earlier ensemble's data.
 */
function createPeerReader(exchange: Exchange, { nowMs }: PeerIo, survey: PeerStates = new Map()) {
  let previous = survey;
  let restoreSourceSeenMs = nowMs();
  let standaloneSeenMs = nowMs();
  return (): PeerStates => {
    const { self, peers: replies } = exchange;
    if (hasRestoreSource(exchange)) restoreSourceSeenMs = nowMs();
    if ([...replies.values()].some(({ kind }) => kind === 'standalone')) standaloneSeenMs = nowMs();
    const isRecent = (seenMs: number) => nowMs() - seenMs < silentSourceTimeoutMs;
    let current = replies;
    if (isRecent(restoreSourceSeenMs)) current = rememberRestore(self, previous, current);
    if (isRecent(standaloneSeenMs)) current = rememberStandalone(self, previous, current);
    current = rememberLaterEnsemble(self, previous, current);
    previous = current;
    return current;
  };
}

function hasRestoreSource({ self, peers }: Exchange): boolean {
  return yieldToRestore(self, peers) !== undefined;
}

/** Agrees to create a new ensemble. That is recorded first, so that no peer relies on a state that a crash could undo. */
function prepareBootstrap(
  server: StartingServer,
  exchange: Exchange,
  preparedVoters: readonly number[],
): void {
  server.checkInputs();
  const proposedIdentity = server.prepareBootstrap(preparedVoters);
  exchange.announce({ isPrepared: true, preparedVoters, proposedIdentity });
}

/**
 * Withdraws the start that `finishWait` announced if a restore source has appeared meanwhile, and returns true if so. The
 * source may already have seen this server waiting, and proceeded. Starting now would revive the ensemble that it replaces.
 */
function withdrawStartForRestore(exchange: Exchange): boolean {
  if (!exchange.self.isStarting || !hasRestoreSource(exchange)) return false;
  exchange.announce({ isStarting: false });
  return true;
}

function explainWait(
  { self, otherMembers, notes }: StartingServer,
  blockers: readonly Blocker[],
  peers: PeerStates,
  waitedMs: number,
): readonly Problem[] {
  return blockers.length > 0
    ? [waitingForPeers(blockers, self, peers, otherMembers, waitedMs), ...notes]
    : notes;
}

/** Returns a function that logs why the server is waiting, if a note is due. */
function createWaitLog({ program }: StartingServer, { nowMs, print }: PeerIo) {
  let nextNoteMs = nowMs() + firstNoteAfterMs;
  return (reasons: readonly Problem[]): void => {
    if (nowMs() < nextNoteMs) return;
    nextNoteMs = nowMs() + noteIntervalMs;
    for (const reason of reasons) print(problemEntry(program, reason));
  };
}
