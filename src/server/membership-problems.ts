// Builds the errors and notes about an ensemble's members, for startup, zk-gen-config and the zk-member command.
// With static membership, the settings list the members. With dynamic membership, ZooKeeper stores the list, and zk-member
// changes it with reconfig to match the "desired members", such as the pods of the StatefulSet.

import { pauseSync } from '../base/gitops.ts';
import type { Problem } from '../base/problem.ts';
import { settingsTable } from '../settings/table.ts';
import type { Member } from '../zookeeper/member.ts';
import type { DesiredMembers } from './desired-members.ts';

/**
 * Rejects the removal of members that the StatefulSet still has pods for.
 * @param stillDesired the IDs in `removed` that still have a pod at the current number of replicas
 */
export function removalRejected(removed: readonly number[], stillDesired: readonly number[]): Problem {
  const subject = `--remove=${removed.join(',')}`;
  return {
    id: 'removed-member-wanted',
    severity: 'error',
    subject,
    message: `${subject}: the StatefulSet still includes ${stillDesired.join(', ')}, which would rejoin`,
    fix: `${pauseSync} and scale the StatefulSet down instead; a server that lost its volume resyncs automatically and does not need to be removed`,
  };
}

/** Rejects `zk-member forget`, which abandons an interrupted scale-up of a one-server ensemble. */
export function forgetRejected(subject: string, reason: string, fix: string): Problem {
  return { id: 'change-not-forgotten', severity: 'error', subject, message: `${subject} ${reason}`, fix };
}

/** @param reason why the member list cannot be changed through this server, for example `answers NoAuth` */
export function membersNotChangeable(server: string, reason: string): Problem {
  const subject = `server ${server}`;
  return {
    id: 'members-not-changeable',
    severity: 'error',
    subject,
    message: `${subject} ${reason}; its members cannot be changed from here`,
    fix: `start the server with zk-entrypoint and ${settingsTable.membership.env}=dynamic, and run zk-member in its container with the same ${settingsTable.confDir.env}`,
  };
}

/** @param setting the setting that makes the membership static, as the user wrote it */
export function membersAreStatic(setting: string): Problem {
  return {
    id: 'members-are-static',
    severity: 'error',
    subject: setting,
    message: `${setting}: this ensemble uses static membership, which zk-member cannot change`,
    fix: `switch to ${settingsTable.membership.env}=dynamic first; or change ${settingsTable.replicas.env} or ${settingsTable.members.env} by one voter per rolling restart (docs/scaling.md)`,
  };
}

/** Rejects `zk-member recover`, which rebuilds an ensemble from the data on one surviving volume. */
export function recoveryRejected(subject: string, reason: string, fix: string): Problem {
  return { id: 'volume-not-chosen', severity: 'error', subject, message: `${subject} ${reason}`, fix };
}

/** Printed while a server can get its member list only from a serving peer. */
export function waitingForMembers(desired: DesiredMembers, peers: readonly Member[]): Problem {
  const isUnknown = desired.kind === 'unknown' || desired.kind === 'shutting-down';
  const reason = isUnknown ? `; the desired members are unknown too: ${desired.why}` : '';
  const queried = peers.map(({ id, host }) => `server ${id} (${host})`).join(', ') || 'none';
  return {
    id: 'waiting-for-members',
    severity: 'note',
    subject: 'members',
    message: `the members are not known yet, because no peer is serving (queried: ${queried})${reason}`,
    fix: 'start the other servers; this one joins as soon as they are serving; if there are none, restore a backup with zk-restore',
  };
}

/**
 * Explains why a bootstrap, the creation of a new and empty ensemble, is waiting. Suppose that ZK_REPLICAS (`size`) is 3,
 * but the StatefulSet has one replica, whose volume is empty. The PVCs of the two missing pods may still hold data, which an
 * empty ensemble could replace. So the bootstrap waits until all three servers report empty volumes.
 */
export function bootstrapSizeTooLarge(subject: string, size: number, replicas: number): Problem {
  return {
    id: 'bootstrap-size-exceeds-replicas',
    severity: 'note',
    subject,
    message: `${subject} is ${size}, but the StatefulSet has ${replicas} replicas; a bootstrap waits for all ${size} servers, because unmounted PVCs may have data`,
    fix: `${pauseSync} and scale to ${size}; or, to start a new, empty ensemble, set ${subject}=${replicas} (bootstrapServers in the chart) and delete the pods`,
  };
}

/** @param assignment ZK_MEMBERSHIP and its value, as the user wrote them */
export function needsEntrypoint(assignment: string, hasStoredList = false): Problem {
  // A volume keeps its stored list even with static membership.
  const cause = hasStoredList ? 'the member list that ZooKeeper has stored on this volume' : assignment;
  const alternative = hasStoredList ? '' : `, or set ${settingsTable.membership.env}=static`;
  return {
    id: 'dynamic-needs-entrypoint',
    severity: 'error',
    subject: settingsTable.membership.env,
    message: `${cause} needs zk-entrypoint: zk-gen-config generates only static configurations`,
    fix: `start the server with zk-entrypoint${alternative}`,
  };
}
