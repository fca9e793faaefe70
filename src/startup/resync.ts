// Checks whether a resync is safe: setting this server's data aside, so that it copies the leader's data instead.
//
// Each check returns the reason against the resync, or undefined if there is none. It first inspects this server, and then
// queries the peers; decision/resync.ts evaluates their replies. The callers run no check for `zk-member resync --force`.

import { basename } from 'node:path';
import { setTimeout as pause } from 'node:timers/promises';
import { formatSize } from '../base/format.ts';
import { deadlineAfter } from '../base/poll.ts';
import type { Problem } from '../base/problem.ts';
import { hasEnsemble, type MemberServer, type Server } from '../server/server.ts';
import { listSetAsideCopies } from '../volume/changes/set-aside.ts';
import { findRedundancy, replaceDataFixes } from '../volume/checks/redundancy.ts';
import { measureSnapshotShortfall } from '../volume/checks/space.ts';
import { newestFileZxid } from '../volume/volume.ts';
import { maxZxid } from '../zookeeper/data/zxid.ts';
import { isAtLeast } from '../zookeeper/version.ts';
import { decideResync, type ResyncDecision, type ResyncRequest } from './decision/resync.ts';
import { dnsFix } from './peers/problems.ts';
import type { Network } from './peers/query.ts';
import { surveyMembers } from './survey.ts';

/** How long startup waits for the peers to elect a leader, in case this server was the previous leader. */
const electionTimeoutMs = 15_000;

const fixes = {
  force:
    'verify with zk-ok --all that all other members are serving; then, to give up any writes that only this volume has, run: zk-member resync --force',
  noSpace: 'expand the volume, or replace it with an empty one while all other members are serving',
  repeatedCorruption:
    'check the storage, then run: zk-member resync; archive and remove the set-aside data to re-enable automatic resync',
  noPeer: `if the data is corrupt and no other fix is shown, ${replaceDataFixes.none}`,
  neededForQuorum: `if the data is corrupt and no other fix is shown, ${replaceDataFixes.minority}`,
  othersAreDown:
    'start the other members; if a majority of the volumes is corrupt or lost, run zk-member resync --force on the corrupt ones and zk-member recover on the newest intact one, which gives up the writes that it lacks; if none is intact and no other fix is shown, restore a backup with zk-restore, which discards every write that is not in it, or see "Accept a loss" in docs/repair.md',
};

/** Checks a resync that startup chooses automatically, because the data is corrupt. */
export async function checkAutomaticResync(server: MemberServer): Promise<Problem | undefined> {
  return (
    checkLocalPreconditions(server) ?? checkRepeatedCorruption(server) ?? checkPeersAfterElection(server, {})
  );
}

/** Checks the request that `zk-member resync` has left on the volume, just before startup carries it out. */
export async function checkRequestedResync(
  server: MemberServer,
  request: ResyncRequest,
): Promise<Problem | undefined> {
  return checkLocalPreconditions(server) ?? checkPeersAfterElection(server, request);
}

/**
 * Checks a request before `zk-member resync` records it. This server may still be the leader, so it is enough that the
 * peers could elect another leader.
 */
export async function checkNewResyncRequest(
  server: MemberServer,
  request: ResyncRequest,
  network: Network,
): Promise<Problem | undefined> {
  const problem = checkLocalPreconditions(server);
  if (problem) return problem;
  const decision = await surveyAndDecide(server, request, network);
  return decision.kind === 'electing' ? undefined : toResyncProblem(server, decision);
}

function checkLocalPreconditions(server: MemberServer): Problem | undefined {
  const { version, settings, isStandalone } = server;
  if (isStandalone)
    return resyncRefused(server, 'a standalone server has no peer to copy from', fixes.noPeer);
  if (version !== undefined && !isAtLeast(version, '3.6.0'))
    return resyncRefused(server, `ZooKeeper ${version} lets an empty volume vote`, fixes.force);
  const [unreadable] = server.unreadable;
  if (unreadable)
    return resyncRefused(
      server,
      `${unreadable.path} cannot be read and compared with the leader`,
      fixes.force,
    );
  const missingBytes = measureSnapshotShortfall(settings.values.dataDir);
  if (missingBytes === 0) return undefined;
  const reason = `a new snapshot needs ${formatSize(missingBytes)} more than is free`;
  return resyncRefused(server, reason, fixes.noSpace);
}

/** Allows one automatic resync per volume, because repeated corruption suggests failing storage. */
function checkRepeatedCorruption(server: Server): Problem | undefined {
  const copies = listSetAsideCopies(server.settings.values);
  // Each resync leaves a copy in the data directory and a copy with the same name in the log directory.
  const earlierResyncs = new Set(copies.map((path) => basename(path))).size;
  // A server that is killed while it copies the leader's data has a snapshot, but its epoch is still -1. That looks like
  // corruption, although the storage is not at fault, so it gets a second attempt.
  const wasKilledWhileCopying = server.volume.epochFilesAtMinusOne.includes('currentEpoch');
  const allowedResyncs = wasKilledWhileCopying ? 2 : 1;
  if (earlierResyncs < allowedResyncs) return undefined;
  const reason = `data was already set aside in ${copies.join(' and ')}; unless that was for a restore, a recovery or a manual resync, the storage may be failing`;
  return resyncRefused(server, reason, fixes.repeatedCorruption);
}

/** Queries the peers repeatedly while they are electing a leader, and evaluates their last replies. */
async function checkPeersAfterElection(
  server: MemberServer,
  request: ResyncRequest,
): Promise<Problem | undefined> {
  const deadlineMs = deadlineAfter(electionTimeoutMs);
  let decision = await surveyAndDecide(server, request);
  while (['electing', 'unverifiable'].includes(decision.kind) && performance.now() < deadlineMs) {
    await pause(500);
    decision = await surveyAndDecide(server, request);
  }
  return toResyncProblem(server, decision);
}

async function surveyAndDecide(
  server: MemberServer,
  request: ResyncRequest,
  network?: Network,
): Promise<ResyncDecision> {
  const { self, peers } = await surveyMembers(server, network);
  // A corrupt file cannot be read, but its name still shows a zxid that this volume has reached.
  const zxid = maxZxid(self.lastWrite?.zxid ?? 0n, newestFileZxid(server.volume));
  return decideResync({ ...self, lastWrite: { zxid, time: null } }, peers, request);
}

/** Returns undefined if the decision allows the resync. */
export function toResyncProblem(server: Server, decision: ResyncDecision): Problem | undefined {
  switch (decision.kind) {
    case 'resync':
      return undefined;
    case 'electing':
    case 'no-quorum':
      return refuseWithoutQuorum(server, decision.reason);
    case 'unverifiable':
      return resyncRefused(server, decision.reason, fixes.force);
    case 'dns-failure':
      return resyncRefused(server, decision.reason, dnsFix);
    case 'other-data': {
      const fix = `to give up the writes that only this volume has, run: zk-member resync --ensemble=${decision.ensemble}`;
      return resyncRefused(server, decision.reason, fix);
    }
  }
}

function refuseWithoutQuorum(server: Server, reason: string): Problem {
  // The fix depends on what the other voters amount to without this server: a quorum, a minority, or none.
  // If the members are unknown, assume a quorum, whose fix is the general one: start the other members.
  const otherVoters = hasEnsemble(server) ? findRedundancy(server) : 'quorum';
  switch (otherVoters) {
    case 'none':
      return resyncRefused(server, 'the only voter has no peer to copy from', fixes.noPeer);
    case 'minority':
      return resyncRefused(server, reason, fixes.neededForQuorum);
    case 'quorum':
      return resyncRefused(server, reason, fixes.othersAreDown);
  }
}

function resyncRefused({ settings }: Server, reason: string, fix: string): Problem {
  const subject = settings.values.dataDir;
  const message = `${subject} cannot be resynced: ${reason}`;
  return { id: 'resync-refused', severity: 'error', subject, message, fix };
}
