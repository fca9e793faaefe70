// Formats the output of zk-ok for an ensemble: as a table, as a log of changes (--watch without a terminal), or as JSON.
// A poll is one round of queries to all members. A member's `ready` and `synced` hold the results of those two checks.
import { formatColumns } from '../../base/format.ts';
import { zxidText } from '../../zookeeper/data/zxid.ts';
import { encodeCheckResult } from '../check.ts';
import type { EnsembleHealth } from './health.ts';
import {
  isVoter,
  lagBehind,
  lastEpoch,
  type MemberState,
  modeOf,
  nameOf,
  ratesBetween,
  readMetric,
} from './status.ts';

export interface Poll {
  readonly states: readonly MemberState[];
  /** The states of the previous poll, with --watch. */
  readonly previous: readonly MemberState[] | undefined;
  readonly leader: MemberState | undefined;
}

export interface ReportedPoll {
  readonly poll: Poll;
  readonly health: EnsembleHealth;
  /** The outcome of the requested check. `text` explains it in one line. */
  readonly isHealthy: boolean;
  readonly text: string;
  /** True for a hierarchical quorum, which needs a majority of groups instead of voters. */
  readonly hasGroups: boolean;
  /** The number of polls so far. */
  readonly attempts: number;
}

interface Column {
  readonly header: string;
  /** When the column appears: always, with --watch, with --wide, or if any server has a value for it. */
  readonly shown: 'always' | 'watching' | 'wide' | 'if-known';
  readonly cell: (state: MemberState, poll: Poll) => string | number | undefined;
}

const columns: readonly Column[] = [
  {
    header: 'zxid',
    shown: 'always',
    cell: ({ ready: { serverStatus } }) =>
      serverStatus?.zxid === undefined ? undefined : zxidText(serverStatus.zxid),
  },
  { header: 'clients', shown: 'always', cell: ({ ready }) => ready.serverStatus?.connections },
  { header: 'requests/s', shown: 'watching', cell: (state, poll) => round(ratesOf(state, poll).requests) },
  { header: 'writes/s', shown: 'watching', cell: (state, poll) => round(ratesOf(state, poll).writes) },
  {
    header: 'latency',
    shown: 'always',
    cell: ({ ready }) => ready.serverStatus?.latencyMs && `${round(ready.serverStatus.latencyMs.avg)} ms`,
  },
  { header: 'outstanding', shown: 'always', cell: ({ counters }) => counters?.outstanding },
  { header: 'serving since', shown: 'always', cell: (state) => servingSince(state)?.replace('T', ' ') },
  { header: 'version', shown: 'always', cell: ({ ready }) => ready.serverStatus?.version },
  { header: 'epoch', shown: 'wide', cell: (state) => lastEpoch(state) },
  { header: 'watches', shown: 'wide', cell: (state) => readMetric(state, 'zk_watch_count') },
  { header: 'znodes', shown: 'wide', cell: ({ counters }) => counters?.znodes },
  {
    header: 'data size',
    shown: 'wide',
    cell: (state) => formatDataSize(readMetric(state, 'zk_approximate_data_size')),
  },
  { header: 'synced followers', shown: 'wide', cell: (state) => readMetric(state, 'zk_synced_followers') },
  { header: 'lag', shown: 'wide', cell: (state, { leader }) => lagBehind(leader, state) },
  { header: 'ensemble', shown: 'if-known', cell: ({ identity }) => identity?.id },
];

/** Formats a header and one row per server. The row of a server that is not serving shows the reason. */
export function formatEnsembleTable(poll: Poll, { isWide = false, isWatching = false } = {}): string {
  const isShown = ({ shown, cell }: Column): boolean => {
    if (shown === 'if-known') return poll.states.some((state) => cell(state, poll) !== undefined);
    return { always: true, wide: isWide, watching: isWatching }[shown];
  };
  const shownColumns = columns.filter(isShown);
  const rows = poll.states.map((state) => {
    const mode = modeOf(state);
    if (mode === undefined) return [nameOf(state), state.ready.reason, state.ready.explanation];
    return [nameOf(state), mode, ...shownColumns.map(({ cell }) => String(cell(state, poll) ?? '-'))];
  });
  return formatColumns([['server', 'mode', ...shownColumns.map(({ header }) => header)], ...rows]);
}

/** Returns a line for each server whose mode or failure reason has changed. The first poll lists every server. */
export function formatChanges(poll: Poll): readonly string[] {
  const { states, previous = [] } = poll;
  const statusOf = (state: MemberState | undefined) => state && (modeOf(state) ?? state.ready.reason);
  const changed = states.filter((state) => statusOf(state) !== statusOf(findPreviousState(state, poll)));
  const ids = new Set(states.map(({ member }) => member.id));
  const removed = previous.filter(({ member }) => !ids.has(member.id));
  return [...changed.map(formatStatus), ...removed.map((state) => `${nameOf(state)} is no longer a member`)];
}

function formatStatus(state: MemberState): string {
  const status = modeOf(state) ?? `${state.ready.reason}: ${state.ready.explanation}`;
  return `${nameOf(state)} ${status}`;
}

/** Formats the ensemble's rates: the sum of all servers' requests, and the leader's writes. */
export function formatRates(poll: Poll): string {
  const requests = poll.states.flatMap((state) => ratesOf(state, poll).requests ?? []);
  const writes = poll.leader && ratesOf(poll.leader, poll).writes;
  const rates: string[] = [];
  if (requests.length > 0) rates.push(`${round(requests.reduce((sum, rate) => sum + rate, 0))} requests/s`);
  if (writes !== undefined) rates.push(`${round(writes)} writes/s`);
  return rates.join(', ');
}

/** Encodes the output of `zk-ok --json` for an ensemble. The keys are a released interface. */
export function encodeEnsemble({ health, isHealthy, text, hasGroups, poll, attempts }: ReportedPoll) {
  const { condition, voters, serving, needed } = health;
  return {
    healthy: isHealthy,
    condition,
    text,
    voters,
    serving,
    needed,
    neededOf: hasGroups ? 'groups' : 'voters',
    leader: poll.leader ? nameOf(poll.leader) : null,
    servers: poll.states.map((state) => encodeServer(state, poll, attempts)),
  };
}

function encodeServer(state: MemberState, poll: Poll, attempts: number) {
  const { member, address, ready, synced, counters, metrics } = state;
  const { requests, writes } = ratesOf(state, poll);
  return {
    server: nameOf(state),
    id: member.id ?? null,
    address,
    voter: isVoter(state),
    ensemble: state.identity?.id ?? null,
    ...encodeCheckResult('ready', ready, attempts),
    synced: synced.reason === 'ok',
    peerState: metrics?.get('zk_peer_state') ?? null,
    clients: ready.serverStatus?.connections ?? null,
    outstanding: counters?.outstanding ?? null,
    received: counters?.received ?? null,
    sent: counters?.sent ?? null,
    servingSince: servingSince(state) ?? null,
    epoch: lastEpoch(state) ?? null,
    watches: readMetric(state, 'zk_watch_count') ?? null,
    znodes: counters?.znodes ?? null,
    dataBytes: readMetric(state, 'zk_approximate_data_size') ?? null,
    syncedFollowers: readMetric(state, 'zk_synced_followers') ?? null,
    lag: lagBehind(poll.leader, state) ?? null,
    requestsPerSecond: round(requests) ?? null,
    writesPerSecond: round(writes) ?? null,
  };
}

function ratesOf(state: MemberState, poll: Poll) {
  return ratesBetween(findPreviousState(state, poll), state);
}

/**
 * Finds the same server in the previous poll: by ID, because members can change, or by position for hosts from
 * the command line.
 */
function findPreviousState(state: MemberState, { states, previous }: Poll): MemberState | undefined {
  const { id } = state.member;
  return id === undefined
    ? previous?.[states.indexOf(state)]
    : previous?.find(({ member }) => member.id === id);
}

/** Returns the time at which the server began serving in its current mode. Servers before 3.6 do not report it. */
function servingSince(state: MemberState): string | undefined {
  const uptime = readMetric(state, 'zk_uptime');
  if (uptime === undefined) return undefined;
  const seconds = Math.round((state.queriedAt - uptime) / 1000);
  return new Date(seconds * 1000).toISOString().replace('.000Z', 'Z');
}

function formatDataSize(bytes: number | undefined): string | undefined {
  if (bytes === undefined) return undefined;
  const units = ['B', 'KiB', 'MiB', 'GiB'];
  const log1024 = Math.log2(Math.max(bytes, 1)) / 10;
  const power = Math.min(Math.floor(log1024), units.length - 1);
  return `${round(bytes / 1024 ** power)} ${units[power]}`;
}

function round(number: number): number;
function round(number: number | undefined): number | undefined;
function round(number: number | undefined): number | undefined {
  return number === undefined ? undefined : Number(number.toFixed(1));
}
