// Formats the report of zk-member status as text or as JSON.

import { formatColumns } from '../../../base/format.ts';
import { zxidToHex } from '../../../zookeeper/data/zxid.ts';
import { noIdentity } from '../../../zookeeper/ensemble-id.ts';
import { explainMissingQuorum } from '../plan.ts';
import type { MemberReport, MembershipChange, StatusReport } from './report.ts';

export function formatStatus(report: StatusReport): string {
  const { membershipMode, pendingRequest, setAsideDirectories, isServing, hasQuorum } = report;
  const lines = [formatEnsembleId(report), `membership: ${membershipMode}`];
  if (pendingRequest) lines.push(`pending request: ${pendingRequest}`);
  if (report.expiryReason) lines.push(`the next startup will discard this request: ${report.expiryReason}`);
  if (setAsideDirectories.length > 0)
    lines.push(`earlier data, set aside by a resync or a restore: ${setAsideDirectories.join(', ')}`);
  if (!isServing) lines.push('this server is not serving; these are its last known members');
  lines.push(formatMembers(report.members), compareWithDesired(report));
  if (report.obstacle) lines.push(report.obstacle);
  if (report.members.some(({ isUnresolved }) => isUnresolved))
    lines.push('the DNS lookup failed for the unknown members: check DNS before you restart anything');
  else if (!hasQuorum && !report.mayHaveQuorum)
    lines.push('there is no quorum: no member is serving; zk-ok --all shows the reason for each');
  else if (report.members.some(({ isUnqueried }) => isUnqueried))
    lines.push(
      'the unknown members are running and may be serving, but cannot be queried on their client ports: run zk-ok --all, or zk-ok --ready on each',
    );
  return `${lines.join('\n')}\n`;
}

function formatEnsembleId({ ensembleId = noIdentity, otherEnsembleIds }: StatusReport): string {
  const line = `ensemble ID: ${ensembleId}`;
  if (otherEnsembleIds.length === 0) return line;
  return `${line}; MISMATCH: other members serve ${otherEnsembleIds.join(' and ')}`;
}

function formatMembers(members: readonly MemberReport[]): string {
  const rows = members.map((member) => [
    String(member.id),
    describeMembership(member),
    member.role,
    member.serving?.mode ?? (member.isUnresolved || member.isUnqueried ? 'unknown' : 'not serving'),
    member.line ?? '-',
  ]);
  return formatColumns([['id', 'state', 'role', 'mode', 'line'], ...rows]).trimEnd();
}

function describeMembership({ isMember, isDesired }: MemberReport): string {
  if (!isMember) return 'to be added';
  return isDesired ? 'member' : 'member, to be removed';
}

function compareWithDesired(report: StatusReport): string {
  const { members, desiredMembersError, isSettled, nextChange, isServing } = report;
  if (desiredMembersError !== undefined) return `the desired members are unknown: ${desiredMembersError}`;
  if (report.hasOnlyForeignVoters)
    return 'another deployment has all votes; zk-member cut-over moves them to this one';
  if (isSettled) return 'the members match the desired members';
  if (nextChange) return `the next change is to ${describeChange(nextChange, members)}: zk-member settle`;
  const blocked = 'the members differ from the desired members, and no change is possible now';
  const current = members.filter(({ isMember }) => isMember);
  const desired = members.filter(({ isDesired }) => isDesired);
  const reason = isServing ? undefined : explainMissingQuorum(current, desired, report.isPod);
  return reason === undefined ? blocked : `${blocked}: ${reason}`;
}

/** A current member joins again in order to change its role. */
function describeChange({ join, leave }: MembershipChange, members: readonly MemberReport[]): string {
  const rejoining = members.filter(({ id, isMember }) => isMember && join.includes(id));
  const addedIds = join.filter((id) => !rejoining.some((member) => member.id === id));
  const parts = rejoining.map(
    ({ id, role }) => `make ${id} ${role === 'observer' ? 'a voter' : 'an observer'}`,
  );
  if (addedIds.length > 0) parts.push(`add ${addedIds.join(', ')}`);
  if (leave.length > 0) parts.push(`remove ${leave.join(', ')}`);
  return parts.join(' and ');
}

/** Encodes the output of `zk-member status --json`. The keys are a released interface. */
export function encodeStatus(report: StatusReport) {
  const { version, nextChange } = report;
  return {
    id: report.myId,
    version: version === undefined ? null : zxidToHex(version),
    from: report.source,
    members: report.members.map((member) => ({
      id: member.id,
      role: member.role,
      line: member.line ?? null,
      isMember: member.isMember,
      isWanted: member.isDesired,
      mode: member.serving?.mode ?? null,
    })),
    unknown: report.desiredMembersError ?? null,
    next: nextChange ? { join: nextChange.join, leave: nextChange.leave } : null,
    isSettled: report.isSettled ?? null,
    ensemble: report.ensembleId ?? null,
    otherEnsembles: report.otherEnsembleIds,
    request: report.pendingRequest ?? null,
    setAside: report.setAsideDirectories,
    membership: report.membershipMode,
    hasQuorum: report.hasQuorum,
    hasOnlyForeignVoters: report.hasOnlyForeignVoters,
    obstacle: report.obstacle ?? null,
  };
}
