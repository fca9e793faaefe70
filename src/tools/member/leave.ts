// zk-member leave removes this server from the ensemble before it stops permanently. It runs as a preStop hook or by
// hand.
//
// The desired members are those that the StatefulSet's replicas or ZK_SERVERS call for. A preStop hook also runs for an
// ordinary restart, and leaving at every restart would reduce the ensemble's fault tolerance. A pod therefore leaves only
// if the desired members are known and do not include it.

import { deadlineAfter, poll } from '../../base/poll.ts';
import { exitCodes } from '../../base/problem.ts';
import { deferCleanup, stopIfSignaled } from '../../base/signals.ts';
import { type DesiredMembers, queryDesiredMembers } from '../../server/desired-members.ts';
import { acquireReconfigLock, markLeaving, unmarkLeaving } from '../../server/runtime-files.ts';
import { hasOnlyForeignVoters, isForeign } from '../../settings/ownership.ts';
import { readDynamicConfig } from '../../volume/membership/files.ts';
import type { ListedServer, Servers } from '../../zookeeper/member-list.ts';
import { defineSubcommand, log, timeoutOption } from './command.ts';
import { type LocalMember, withSyncedSession } from './local-member.ts';
import { queryLocalConfiguration, queryLocalServing } from './query.ts';
import { type ReconcileOptions, reconcile } from './reconcile.ts';
import { throwUnlessRetryable } from './retry.ts';

const intervalMs = 300;
/** How long to watch a server that has not joined, in case it starts serving and a peer adds it. */
const joinWindowMs = 5_000;
/** Limits retries, so that a deleted ServiceAccount or blocked egress does not delay every pod termination for long. */
const apiServerTimeoutMs = 8_000;
/** How long a restart is delayed for a scale-down in progress. */
const scaleDownTimeoutMs = 20_000;

export const leave = defineSubcommand({
  about: 'Remove this server from the ensemble (preStop hook)',
  details:
    'Removes this server from the ensemble. In a pod, the server leaves only if its ordinal is beyond the StatefulSet replicas. Otherwise it completes any scale-down in progress and stays a member. Outside Kubernetes, the server always leaves. It rejoins the next time it starts.',
  isDestructive: true,
  examples: [
    { about: 'Remove this server before stopping it', command: 'zk-member leave' },
    { about: 'Wait up to two minutes for a quorum', command: 'zk-member leave --timeout=120' },
  ],
  options: { timeout: timeoutOption(45) },
  skipsDataParsing: true,
  async run(local, options) {
    if (isOutsideEnsemble(local)) {
      log(`server ${local.myId} has no vote and can be stopped`);
      return exitCodes.done;
    }
    const deadlineMs = deadlineAfter(options.timeout * 1000);
    return local.instance.host.isPod
      ? leaveUnlessDesired(local, deadlineMs)
      : leaveEnsemble(local, deadlineMs);
  },
});

/** True if another deployment has all votes, as during a move, and has not added this server to its ensemble. */
function isOutsideEnsemble({ instance, myId }: LocalMember): boolean {
  const { storedList } = readDynamicConfig(instance.settings.values.dataDir);
  if (storedList === undefined || !hasOnlyForeignVoters(instance, storedList.servers)) return false;
  // An attached server writes itself into its own stored list at startup. That entry does not show membership if the ensemble
  // has never been reconfigured.
  const wasNeverReconfigured = storedList.version === 0n;
  return wasNeverReconfigured || !storedList.servers.has(myId);
}

async function leaveUnlessDesired(local: LocalMember, deadlineMs: number): Promise<number> {
  const atMost = (timeoutMs: number) => Math.min(deadlineMs, deadlineAfter(timeoutMs));
  const desired = await waitForDesiredMembers(local, atMost(apiServerTimeoutMs));
  // `none` means that there is nothing to query. The other kinds without members carry their own reason.
  if (desired.kind === 'none') return stay(local, 'the desired number of replicas is unknown');
  if (desired.kind !== 'members') return stay(local, desired.why);
  const isDesired = (id: number) => desired.members.some((member) => member.id === id);
  if (!isDesired(local.myId)) return leaveEnsemble(local, deadlineMs);

  // One update can change both the replicas and the pod template, as a rollback does. When it scales from 3 to 1, Kubernetes
  // restarts server 1 while servers 2 and 3 are leaving, and their removal needs its vote. If they stopped without being
  // removed, server 1 could wait forever for a quorum. So finish the scale-down first.
  const isLeaving = (server: ListedServer) => !isDesired(server.id) && !isForeign(local.instance, server);
  // Only the StatefulSet's replicas can show a scale-down, because a configured list is fixed when the pod starts.
  const isScalingDown = !desired.isConfiguredList && [...readStoredServers(local).values()].some(isLeaving);
  if (isScalingDown) await removeUndesiredMembers(local, { deadlineMs: atMost(scaleDownTimeoutMs) });
  return stay(local, 'this is a restart');
}

function stay({ myId }: LocalMember, reason: string): number {
  log(`server ${myId} stays a member: ${reason}`);
  return exitCodes.done;
}

/** Queries the desired members, and retries while the query fails. At the deadline, returns the last failure. */
async function waitForDesiredMembers({ instance }: LocalMember, deadlineMs: number): Promise<DesiredMembers> {
  let desired: DesiredMembers = { kind: 'none' };
  const isFinalAnswer = async () => {
    desired = await queryDesiredMembers(instance);
    return desired.kind !== 'unknown';
  };
  await poll(isFinalAnswer, { deadlineMs, intervalMs });
  return desired;
}

/** The server leaves even if it becomes desired again in the meantime. It then rejoins at its next startup. */
async function leaveEnsemble(local: LocalMember, deadlineMs: number): Promise<number> {
  const { myId, instance } = local;
  await stopIfSignaled();
  // Tell `zk-member join` to stop. It runs alongside the server and would otherwise add it again.
  markLeaving(instance.settings);
  // If leaving fails or is interrupted, remove that mark, so that `zk-member join` can run again.
  let isOutOfEnsemble = false;
  using _ = deferCleanup(() => {
    if (!isOutOfEnsemble) unmarkLeaving(instance.settings);
  });
  const joinWindow = { deadlineMs: deadlineAfter(joinWindowMs), intervalMs };
  const mayHaveJoined = await poll(() => mayBeMember(local), joinWindow);
  if (!mayHaveJoined) {
    isOutOfEnsemble = true;
    log(`server ${myId} has not joined the ensemble and can be stopped`);
    return exitCodes.done;
  }
  const hasLock = await acquireReconfigLock(instance.settings, deadlineMs);
  if (hasLock && (await removeUndesiredMembers(local, { idsToRemove: [myId], deadlineMs }))) {
    isOutOfEnsemble = true;
    log(`server ${myId} has left the ensemble and can be stopped`);
    return exitCodes.done;
  }
  log(`server ${myId} is still a member: timed out waiting for a quorum without it`);
  return exitCodes.unhealthy;
}

async function mayBeMember(local: LocalMember): Promise<boolean> {
  // A joining server lists itself as an observer, so that line shows membership only if it is meant to be an observer.
  const storedRole = readStoredServers(local).get(local.myId)?.role;
  const wasAdded = storedRole === 'participant' || storedRole === local.role;
  // A serving server counts too, because a peer can add it at any moment.
  return wasAdded || (await queryLocalServing(local)) !== undefined;
}

function readStoredServers({ instance }: LocalMember): Servers {
  return readDynamicConfig(instance.settings.values.dataDir).storedList?.servers ?? new Map();
}

/** Removes every member that is no longer desired, and also `idsToRemove`. Returns false at the deadline. */
async function removeUndesiredMembers(
  local: LocalMember,
  { idsToRemove = [], deadlineMs }: Pick<ReconcileOptions, 'idsToRemove' | 'deadlineMs'>,
): Promise<boolean> {
  const removeAndConfirm = async () =>
    (await reconcile(local, { addPolicy: 'none', idsToRemove, deadlineMs, log })) &&
    isRemovalConfirmed(local, idsToRemove);
  // `reconcile` does its own retries, but the confirmation is a single attempt. If that fails, repeat both steps.
  return (await poll(removeAndConfirm, { deadlineMs, intervalMs })) ?? false;
}

/**
 * Confirms that the remaining members have taken over. A removal needs a quorum of the old member list too, so stopping
 * this server too early could leave the change unfinished.
 *
 * A removed server keeps running and forwards client requests to the leader. The check opens a new session, which is a
 * write that a leader must commit. A leader that has been removed commits no more writes. Success therefore proves that
 * the remaining members have a leader, and that this leader has stored the new member list.
 */
async function isRemovalConfirmed(local: LocalMember, removedIds: readonly number[]): Promise<boolean> {
  try {
    const configuration = await withSyncedSession(local, () => queryLocalConfiguration(local));
    return configuration !== undefined && !removedIds.some((id) => configuration.servers.has(id));
  } catch (error) {
    throwUnlessRetryable(error, local);
    return false;
  }
}
