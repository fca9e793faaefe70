// Runs the wait in which a starting server exchanges states with its peers until it can decide how to start. peers/wait.ts
// has the loop, and this file gives it access to the volume and the Kubernetes API.
//
// The wait has no deadline, so its input can become outdated: an operator may request a resync, a recovery or a restore, or
// scale the StatefulSet. The wait then ends early, and the startup pipeline starts over.

import { poll } from '../base/poll.ts';
import type { DesiredMembers } from '../server/desired-members.ts';
import { isStartOverRequested } from '../server/runtime-files.ts';
import type { MemberServer, Server } from '../server/server.ts';
import { isRestoreOverdue } from '../volume/records/expiry.ts';
import { renderRequest } from '../volume/records/marker.ts';
import { readResyncRequest } from '../volume/records/resync-request.ts';
import { proposeIdentity } from './decision/outcome.ts';
import type { PeerState, PeerStates } from './decision/peer-state.ts';
import { allowStartOver } from './decision/served-record.ts';
import type { Announcements } from './peers/announcements.ts';
import type { EarlierPeers } from './peers/earlier-peers.ts';
import type { WaitResult } from './peers/finish.ts';
import type { StartingServer } from './peers/wait.ts';
import { recordSuperseded, writeProgress } from './progress.ts';
import { rejectUnprotectedBootstrap } from './root-acl.ts';
import { createRecordCheck, explainUncheckableRecord } from './served-record.ts';
import { createPeerIo, fetchDesiredMembers, listenAddress } from './survey.ts';
import { buildQuorumPortFallback, buildSurveyInput } from './survey-input.ts';
import { findLastWrite, verifyVolume } from './verify-volume.ts';

const watchIntervalMs = 2_000;

interface WaitOptions {
  /** True for an ordinary restart: the server has its data, is in the member list, and has no recovery request. */
  readonly isIntactMember: boolean;
  /** True to write the configured voters into the recovery request first, so that a later change of voters cancels it. */
  readonly addsVotersToRequest: boolean;
  /** The replies to the single round of queries before the wait, if there was one. */
  readonly peers: PeerStates | undefined;
  /** Closes the listener that an earlier volume error may have left on the client port, because the wait needs that port. */
  readonly freeClientPort: () => Promise<void>;
  readonly announcements: Announcements;
  readonly earlierPeers: EarlierPeers;
}

export interface InputChanged {
  readonly kind: 'input-changed';
}

/** Interrupts the wait from within its loop. */
class InputChangedError extends Error {}

export async function waitForPeers(
  program: string,
  server: MemberServer,
  { isIntactMember, addsVotersToRequest, peers, freeClientPort, announcements, earlierPeers }: WaitOptions,
): Promise<WaitResult | InputChanged> {
  const { waitToStart } = await import('./peers/wait.ts');
  const io = await createPeerIo(server);
  // An intact member must not depend on the API server, which may be down too after a power failure.
  const watch = isIntactMember ? noWatch : await watchDesiredMembers(server);
  try {
    if (addsVotersToRequest) writeProgress(program, server, { kind: 'requested' });
    await freeClientPort();
    const checkServedRecord = createRecordCheck(program, server, io);
    announcements.keepOnlyFor(server.volumeState.request);
    const starting = buildStartingServer(program, server, watch, isIntactMember);
    const onReply = (id: number, reply: PeerState): void =>
      earlierPeers.recordReplies(starting.otherMembers, new Map([[id, reply]]));
    return await waitToStart({ ...starting, checkServedRecord, onReply }, io, peers, announcements);
  } catch (error) {
    if (error instanceof InputChangedError) return { kind: 'input-changed' };
    throw error;
  } finally {
    watch.stop();
  }
}

interface DesiredMembersWatch {
  readonly initial: DesiredMembers;
  hasChanged(): boolean;
  stop(): void;
}

const noWatch: DesiredMembersWatch = {
  initial: { kind: 'none' },
  hasChanged: () => false,
  stop() {},
};

async function watchDesiredMembers(server: Server): Promise<DesiredMembersWatch> {
  const initial = await fetchDesiredMembers(server);
  const controller = new AbortController();
  let hasChanged = false;
  const checkForChange = async (elapsedMs: number) => {
    // `poll` makes its first call immediately, when `initial` is still fresh.
    if (elapsedMs >= watchIntervalMs)
      hasChanged = JSON.stringify(await fetchDesiredMembers(server)) !== JSON.stringify(initial);
    return hasChanged;
  };
  void poll(checkForChange, { deadlineMs: Infinity, intervalMs: watchIntervalMs, signal: controller.signal });
  return { initial, hasChanged: () => hasChanged, stop: () => controller.abort() };
}

function buildStartingServer(
  program: string,
  server: MemberServer,
  watch: DesiredMembersWatch,
  isIntactMember: boolean,
): StartingServer {
  const input = buildSurveyInput(server, watch.initial);
  // `zk-member record --start-over` allows a bootstrap despite the served record.
  const overridesRecord = isStartOverRequested(server.settings);
  const isSubjectToRecord = input.self.content === 'empty' && !overridesRecord;
  const recordNotes = isSubjectToRecord ? explainUncheckableRecord(server, watch.initial) : [];
  // The wait calls this for every query. It throws if the volume or any other input has changed.
  const checkInputs = (): void => {
    const current = verifyVolume(server);
    const hasRestoreExpired = isRestoreOverdue(current) && !input.self.isRestoreOverdue;
    const hasStartOverChanged = isStartOverRequested(server.settings) !== overridesRecord;
    if (hasNewRequest(server, current) || hasStartOverChanged || hasRestoreExpired || watch.hasChanged())
      throw new InputChangedError();
  };
  return {
    ...input,
    self: overridesRecord ? allowStartOver(input.self) : input.self,
    notes: [...input.notes, ...recordNotes],
    program,
    address: listenAddress(server),
    // A firewall may block the client port between members, and members with data must still be able to restart.
    quorumPortFallback: isIntactMember ? buildQuorumPortFallback(server, true) : input.quorumPortFallback,
    readLastWrite: () => findLastWrite(server),
    recordSuperseded: (peerId, successor) => recordSuperseded(program, server, peerId, successor),
    prepareBootstrap(preparedVoters) {
      rejectUnprotectedBootstrap(server);
      const proposedIdentity = proposeIdentity(input.self, server.newVolumeId, server.time);
      writeProgress(program, server, { kind: 'prepared', preparedVoters, proposedIdentity });
      return proposedIdentity;
    },
    checkInputs,
  };
}

/** True if an operator has requested a resync, or has added, changed or withdrawn a recovery request. */
function hasNewRequest(before: Server, after: Server): boolean {
  // Startup fills in the voters itself, so they are left out of the comparison.
  const recoveryRequest = ({ volumeState: { request } }: Server) =>
    request && renderRequest({ ...request, voters: undefined });
  return (
    recoveryRequest(before) !== recoveryRequest(after) ||
    readResyncRequest(after.settings.values) !== undefined
  );
}
