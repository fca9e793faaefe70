// Changes the members of a running ensemble until they are the desired members (desired.ts). This is the loop behind
// zk-member join, leave and settle. Each round reads the current members, plans at most one reconfiguration (plan.ts),
// and sends it through the local server. Several servers may run the loop at the same time.

import { poll } from '../../base/poll.ts';
import { errorCode } from '../../base/problem.ts';
import { matchLineFormat } from '../../volume/membership/client-addresses.ts';
import { readDynamicConfig } from '../../volume/membership/files.ts';
import { listMembers, toDynamicServer } from '../../volume/membership/format.ts';
import { listVoters, type Servers } from '../../zookeeper/member-list.ts';
import { resolveDesiredMembers } from './desired.ts';
import { explainMissingSync } from './foreign-voters.ts';
import { type LocalMember, resolveMember, withSyncedSession } from './local-member.ts';
import {
  type AddPolicy,
  type Change,
  explainMissingQuorum,
  membersToAdd,
  planStep,
  type Step,
} from './plan.ts';
import { findReadyMembers, queryLocalServing, queryNewestConfiguration, queryReports } from './query.ts';
import { throwUnlessRetryable } from './retry.ts';
import { explainStaticVoter } from './server-report.ts';

export interface ReconcileOptions {
  readonly addPolicy: AddPolicy;
  /** These members are removed even if they are desired. */
  readonly idsToRemove?: readonly number[];
  /** How long to wait for other new servers, so that all are added together. It begins when this server starts serving. */
  readonly gracePeriodMs?: number;
  /** A time on the clock of `performance.now()`. */
  readonly deadlineMs: number;
  isCancelled?(): boolean;
  log(text: string): void;
}

const minIntervalMs = 250;
/** Polling backs off to this interval, because the server logs every poll. */
const maxIntervalMs = 5_000;
const backOff = (elapsedMs: number) => Math.min(maxIntervalMs, minIntervalMs + elapsedMs / 20);
/** Startup and a leader election normally finish within this time. */
const normalElectionMs = 20_000;
const notServingMessage = 'waiting for this server to start serving';

interface Round {
  readonly epoch: number;
  /** True during the grace period, in which an addition may wait for other new servers. */
  readonly mayDelay: boolean;
  /** The servers that earlier rounds removed. An observer that cannot be promoted is removed, and then added as a voter. */
  readonly removedIds: number[];
}

/** Returns true once this server has nothing left to change, or false at the deadline or on cancellation. */
export async function reconcile(local: LocalMember, options: ReconcileOptions): Promise<boolean> {
  const { deadlineMs, gracePeriodMs = 0 } = options;
  const log = withoutRepeats(options.log);
  // These times count from the start of polling, like `elapsedMs`.
  let lastServingMs = 0;
  let gracePeriodStartMs = 0;
  let lastExplainedMs = 0;
  const removedIds: number[] = [];

  async function runRound(elapsedMs: number): Promise<'done' | 'cancelled' | undefined> {
    if (options.isCancelled?.()) return 'cancelled';
    const serving = await queryLocalServing(local);
    if (serving === undefined) {
      // The grace period does not begin until this server is serving.
      gracePeriodStartMs = elapsedMs;
      const mayBeElecting = elapsedMs - lastServingMs <= normalElectionMs;
      // Explanations are spaced out, because probing the peers' election ports delays their other connections.
      const isExplanationDue = elapsedMs - lastExplainedMs > normalElectionMs;
      if (mayBeElecting) log(notServingMessage);
      else if (isExplanationDue) {
        lastExplainedMs = elapsedMs;
        log(await explainNotServing(local));
      }
      return undefined;
    }
    lastServingMs = elapsedMs;
    const mayDelay = elapsedMs < gracePeriodStartMs + gracePeriodMs;
    try {
      const step = await planAndApplyStep(local, options, { epoch: serving.epoch, mayDelay, removedIds });
      if (step.kind === 'done') return 'done';
      log(step.kind === 'wait' ? `waiting: ${step.why}` : describeChange(step));
    } catch (error) {
      throwUnlessRetryable(error, local);
      log(`retrying after ${errorCode(error)}`);
    }
    return undefined;
  }

  return (await poll(runRound, { deadlineMs, intervalMs: backOff })) === 'done';
}

/**
 * The order of the reads matters. Suppose that this server read 3 replicas, the StatefulSet then grew to 5, and another
 * server added servers 4 and 5. If this server read the configuration only now, it would remove them again. It
 * therefore reads the configuration first, and sends that version with its change. If another server has changed the
 * members in the meantime, ZooKeeper rejects the outdated version.
 */
function planAndApplyStep(
  local: LocalMember,
  { addPolicy, idsToRemove = [], log }: ReconcileOptions,
  { epoch, mayDelay, removedIds }: Round,
): Promise<Step> {
  return withSyncedSession(local, async (session) => {
    const configuration = await queryNewestConfiguration(local);
    if (configuration === undefined) return { kind: 'wait', why: 'this server stopped serving' };
    const { servers: committed, version } = configuration;
    const resolved = await resolveDesiredMembers(local, committed);
    if (resolved.kind === 'unknown') return { kind: 'wait', why: resolved.why };

    const desired = resolved.members.filter(({ id }) => !idsToRemove.includes(id));
    const membership = { committed, desired, myId: local.myId, addPolicy };
    const readyIds = await findReadyMembers(local, membersToAdd(membership), configuration, epoch);
    const step = planStep({ ...membership, readyIds, mayDelay, removedIds });
    const absentIds = idsToRemove.filter((id) => !committed.has(id) && !removedIds.includes(id));
    if (step.kind === 'done')
      for (const id of absentIds)
        log(`server ${id} is not a member; the members are ${[...committed.keys()].join(', ')}`);
    if (step.kind !== 'change') return step;
    // A voter with static membership would ignore the change.
    const why = explainStaticVoter(await queryReports(local, listVoters(committed)));
    if (why !== undefined) return { kind: 'wait', why };
    // Record the removals first, because the request may commit even if its reply is lost.
    removedIds.push(...step.leave.filter((id) => !removedIds.includes(id)));
    await session.reconfigure({ servers: buildNextServers(local, committed, step), from: version });
    return step;
  });
}

/** Builds the complete member list after a change. New lines have a client address only if the existing lines do. */
function buildNextServers(local: LocalMember, committed: Servers, { join, leave }: Change): Servers {
  const servers = new Map([...committed].filter(([id]) => !leave.includes(id)));
  const newMembers = join.flatMap((member) => resolveMember(local, member) ?? []);
  for (const member of newMembers) {
    const line = toDynamicServer(member, local.instance.settings.values);
    servers.set(member.id, matchLineFormat(committed, line));
  }
  return servers;
}

async function explainNotServing(local: LocalMember): Promise<string> {
  const stored = readDynamicConfig(local.instance.settings.values.dataDir).storedList?.servers;
  const why =
    stored && ((await explainMissingSync(local, stored)) ?? (await findMissingQuorum(local, stored)));
  if (why !== undefined) return `waiting: ${why}`;
  const { quorumPassword, extraConfig } = local.instance.settings.values;
  const usesQuorumSasl =
    quorumPassword !== undefined || new Map(extraConfig).get('quorum.auth.enableSasl') === 'true';
  return usesQuorumSasl
    ? `${notServingMessage}; if it logs "Failed to authenticate using SASL", see docs/troubleshooting.md#quorum-authentication-fails`
    : notServingMessage;
}

/** Returns an explanation if a scale-down has left too few of the voters listed on this volume to form a quorum. */
async function findMissingQuorum(local: LocalMember, stored: Servers): Promise<string | undefined> {
  const desired = await resolveDesiredMembers(local, stored);
  return desired.kind === 'known'
    ? explainMissingQuorum(listMembers(stored), desired.members, local.instance.host.isPod)
    : undefined;
}

function describeChange({ join, leave }: Change): string {
  const parts: string[] = [];
  if (join.length > 0) parts.push(`added ${join.map(({ id }) => id).join(', ')}`);
  if (leave.length > 0) parts.push(`removed ${leave.join(', ')}`);
  return parts.join(', ');
}

function withoutRepeats(log: (text: string) => void): (text: string) => void {
  let lastText = '';
  return (text) => {
    if (text !== lastText) log(text);
    lastText = text;
  };
}
