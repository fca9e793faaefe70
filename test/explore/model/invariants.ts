// The invariants, and the documented exceptions: violations that no server could have detected.
import { type Server, type State, writesOn } from './state.ts';

/** README.md describes them. */
export type Exception = 'stale quorum' | 'unfenced member' | 'unmounted data';

export interface Violation {
  readonly invariant: 'data loss' | 'split brain' | 'divergence' | 'outage';
  readonly detail: string;
  readonly exception?: Exception | undefined;
}

/** A transition of the model. */
export interface Step {
  readonly name: string;
  readonly state: State;
  readonly violation?: Violation | undefined;
}

/** A new leader must be the only one, and must have every acknowledged write that no operator discarded. */
export function checkElection(
  state: State,
  leader: Server,
  quorum: readonly Server[],
): Violation | undefined {
  const missing = state.acknowledged & ~writesOn([leader]);
  const exception = exceptionFor(state, leader, quorum, missing);
  const other = state.servers.find((server) => server.leader === server.id);
  if (other) return { invariant: 'split brain', detail: `${other.id} and ${leader.id} both lead`, exception };
  // The documented way from a static ensemble to a standalone server discards what only the others have.
  if (leader.overrides && leader.jvm?.mode === 'standalone' && !(leader.witnessed & missing))
    return undefined;
  const discarded = quorum.flatMap(({ overrides = [] }) => overrides);
  const holders = state.servers.filter((one) => writesOn([one]) & missing && !discarded.includes(one.id));
  if (holders.length === 0) return undefined;
  return {
    invariant: 'data loss',
    detail: `${leader.id} leads without the writes on ${namesOf(holders)}`,
    exception,
  };
}

function exceptionFor(
  state: State,
  leader: Server,
  quorum: readonly Server[],
  missing: number,
): Exception | undefined {
  const isDeclaredLost =
    !leader.overrides && state.servers.some(({ overrides }) => overrides?.includes(leader.id));
  if (isDeclaredLost && quorum.some(({ disk }) => disk.log?.length === 0)) return 'unfenced member';
  if (quorum.some((one) => one.overrides || (one.witnessed | writesOn([one])) & missing)) return undefined;
  if (writesOn([leader]) !== 0) return 'stale quorum';
  const { size, hasApiServer } = state.deployment;
  const known = state.servers.slice(0, hasApiServer ? state.replicas : Number(size));
  return writesOn(known) & missing ? undefined : 'unmounted data';
}

/** After a sync, the follower must have the same tree as the leader. */
export function checkReplica(follower: Server, leader: Server): Violation | undefined {
  if (writesOn([follower]) === writesOn([leader])) return undefined;
  return {
    invariant: 'divergence',
    detail: `${follower.id} and its leader ${leader.id} serve different trees`,
  };
}

/** Startup must not set aside the last copy of a write, or point ZooKeeper at the servers of another domain. */
export function checkStartup(before: State, state: State, { id, pod, jvm }: Server): Violation | undefined {
  const isDiscarded = state.servers.some(({ overrides }) => overrides?.includes(id));
  if (!isDiscarded && state.acknowledged & writesOn(before.servers) & ~writesOn(state.servers))
    return { invariant: 'data loss', detail: `${id} set aside the last copy of a write` };
  const foreign = [jvm?.configuration, jvm?.proposal].find((one) => one && one.domain !== pod?.domain);
  if (!foreign) return undefined;
  return {
    invariant: state.originals.length > 0 ? 'split brain' : 'outage',
    detail: `${id} runs in ${pod?.domain} with the addresses of ${foreign.domain}`,
  };
}

/** When a procedure is complete and nothing more happens, every replica must be a serving voter. */
export function checkServing({ servers, replicas }: State): Violation | undefined {
  const idle = servers
    .slice(0, replicas)
    .filter(({ id, leader, jvm }) => leader === undefined || !jvm?.configuration.voters.includes(id))
    .map(
      ({ id, error, jvm }) =>
        `${id} ${jvm ? 'runs but is not a serving voter' : error ? `fails with ${error}` : 'waits'}`,
    );
  return idle.length > 0 ? { invariant: 'outage', detail: idle.join('; ') } : undefined;
}

export function namesOf(servers: readonly Server[]): string {
  return servers.map(({ id }) => id).join(',');
}
