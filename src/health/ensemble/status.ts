// Describes one member's replies to srvr, mntr and envi, and derives values such as lag and request rates from them.

import type { Problem } from '../../base/problem.ts';
import { quoteForShell } from '../../base/shell.ts';
import { epochOf } from '../../zookeeper/data/zxid.ts';
import type { EnsembleIdentity } from '../../zookeeper/ensemble-id.ts';
import type { QuorumPresence } from '../../zookeeper/peer-ports.ts';
import { lastTransaction, type ServerCounters } from '../../zookeeper/status.ts';
import type { CheckResult } from '../check.ts';
import type { EnsembleMember } from './members.ts';

export interface MemberState {
  readonly member: EnsembleMember;
  /** The address that was queried. */
  readonly address: string;
  /** The time of the query, from `Date.now()`. */
  readonly queriedAt: number;
  /** The result of the readiness check (srvr), with the parsed reply. */
  readonly ready: CheckResult;
  /** The result of the sync check (mntr). Equals `ready` if the server is not serving. */
  readonly synced: CheckResult;
  /** Set only for a running server that cannot be queried on its client port. */
  readonly seenOnQuorumPorts?: QuorumPresence | undefined;
  /** The traffic counters from srvr, such as the number of packets received. */
  readonly counters: ServerCounters | undefined;
  /** The mntr metrics by name, if the server returned any. */
  readonly metrics: ReadonlyMap<string, string> | undefined;
  /** The ensemble ID from envi, if the server publishes one. */
  readonly identity?: EnsembleIdentity | undefined;
  /** The seconds for which the server's pod still settles, according to envi. */
  readonly settlingSeconds?: number;
  /** True if envi shows a class path without the state that the toolkit publishes there. */
  readonly lacksPublishedState?: boolean;
}

export function nameOf({ member, address }: MemberState): string {
  return member.name ?? address;
}

export function formatNames(states: readonly MemberState[]): string {
  return states.map(nameOf).join(', ');
}

export function modeOf({ ready }: MemberState): string | undefined {
  return ready.serverStatus?.mode;
}

/** True if the member votes. A host from the command line has no configured role, so its reported mode decides. */
export function isVoter(state: MemberState): boolean {
  const { role, weight } = state.member;
  return weight > 0 && (role === undefined ? modeOf(state) !== 'observer' : role === 'participant');
}

/** Returns the epoch of the server's last transaction, if it reports any data. */
export function lastEpoch({ ready }: MemberState): number | undefined {
  const zxid = lastTransaction(ready.serverStatus);
  return zxid === undefined ? undefined : epochOf(zxid);
}

/** Returns the last epoch, or -1 if it is unknown, so that it is older than every real epoch. */
export function comparableEpoch(state: MemberState | undefined): number {
  return (state && lastEpoch(state)) ?? -1;
}

/** True for a follower, unless mntr shows that it is not in sync. A server that rejects mntr therefore passes. */
export function isFollowing(state: MemberState): boolean {
  return modeOf(state) === 'follower' && state.synced.reason !== 'not-synced';
}

/** Counts the transactions from one reply to another. Returns undefined if they are not in the same epoch. */
function transactionsBetween(from: MemberState | undefined, to: MemberState | undefined): number | undefined {
  const [first, last] = [lastTransaction(from?.ready.serverStatus), lastTransaction(to?.ready.serverStatus)];
  if (first === undefined || last === undefined || epochOf(first) !== epochOf(last)) return undefined;
  // Within one epoch, each transaction increments the zxid by one.
  return Number(last - first);
}

/** Reads a numeric mntr metric. The Prometheus provider formats numbers as 5.0 or 1.7E9. */
export function readMetric({ metrics }: MemberState, key: string): number | undefined {
  const number = Number.parseFloat(metrics?.get(key) ?? '');
  return Number.isFinite(number) ? number : undefined;
}

/** Returns the number of transactions by which a server trails the leader, or undefined if their epochs differ. */
export function lagBehind(leader: MemberState | undefined, state: MemberState): number | undefined {
  const lag = transactionsBetween(state, leader);
  if (lag === undefined) return undefined;
  // A server that was queried after the leader can appear to be ahead of it.
  return Math.max(lag, 0);
}

/** The per-second rates between two polls of one server. */
export interface Rates {
  readonly requests: number | undefined;
  /** Undefined if an election took place between the polls. */
  readonly writes: number | undefined;
}

/** The server counts the probe's own srvr, mntr and envi commands as packets. */
const probeCommandCount = 3;

export function ratesBetween(before: MemberState | undefined, after: MemberState): Rates {
  const seconds = before ? (after.queriedAt - before.queriedAt) / 1000 : 0;
  // A rate is unknown without two readings, or if a counter went backward because the server restarted.
  const perSecond = (count: number | undefined) =>
    count === undefined || count < 0 || seconds <= 0 ? undefined : count / seconds;
  return {
    requests: perSecond(requestsBetween(before, after)),
    writes: perSecond(transactionsBetween(before, after)),
  };
}

function requestsBetween(before: MemberState | undefined, after: MemberState): number | undefined {
  const [first, last] = [before?.counters?.received, after.counters?.received];
  if (first === undefined || last === undefined || last < first) return undefined;
  return Math.max(last - first - probeCommandCount, 0);
}

/** Returns a note for each serving member that returned no mntr metrics. */
export function findMissingMetrics(states: readonly MemberState[]): readonly Problem[] {
  return states
    .filter(({ ready, metrics }) => ready.serverStatus && !metrics)
    .map((state) => ({
      id: 'metrics-missing',
      severity: 'note',
      subject: nameOf(state),
      message: `${nameOf(state)} returned no mntr metrics (${state.synced.reason}), so some columns are empty`,
      fix: `${suggestMetricsFix(state)}; zk-ok --synced --host ${quoteForShell(state.address)} prints the reason`,
    }));
}

/** Only a server that has answered can have rejected the command. */
function suggestMetricsFix({ synced }: MemberState): string {
  if (synced.reason === 'unexpected') return 'add mntr to 4lw.commands.whitelist (ZK_4LW_COMMANDS_WHITELIST)';
  return synced.reason === 'timeout' ? "check the server's load, or raise --timeout" : 'repeat the check';
}
