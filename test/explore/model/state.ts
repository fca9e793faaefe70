// Defines a state of the model: the deployment, and each server's process and volume.

import type { MembershipMode } from '../../../src/zookeeper/membership-mode.ts';
import { intern } from './intern.ts';

/** The pod template. A pod keeps the template that it was started with. */
export interface Deployment {
  readonly membership: 'static' | 'dynamic' | 'auto';
  /** ZK_REPLICAS: the static list, or the bootstrap size. With `standalone`, each server lists only itself. */
  readonly size: number | 'standalone';
  /** The lowest ID in the static list. The default is 1. */
  readonly firstId?: number;
  readonly weights?: readonly number[];
  readonly startsWithoutQuorum?: boolean;
  readonly domain: string;
  /** Without an API server, as in Compose, the desired members are unknown at startup. */
  readonly hasApiServer: boolean;
  /** True if a proxy accepts and closes the connections to a server that is not listening, as in a service mesh. */
  readonly hasProxies?: boolean;
  /** True if ZK_RESTORE_FROM names the state's backup, and ZK_ENSEMBLE_STATE is `existing`. */
  readonly restoresBackup?: boolean;
  /** Splits the servers into two deployments, each with its own ZK_SERVERS. The source has the lowest IDs. */
  readonly move?: { readonly sourceSize: number; readonly newSize: number };
  /** True if the new deployment has ZK_JOIN_SERVERS. */
  readonly joinsSource?: boolean;
}

/** A member list as ZooKeeper uses it. */
export interface Configuration {
  /** The zxid that committed it; 0 for a list from the settings. */
  readonly version: number;
  readonly voters: readonly number[];
  readonly observers: readonly number[];
  readonly domain: string;
}

/** A set of client writes, represented as a bit mask with one bit per write. */
export type Writes = number;

/** The highest bit that bitwise operators handle as a positive number. */
export const maxWrite: Writes = 2 ** 30;

export interface Transaction {
  readonly zxid: number;
  readonly write: Writes;
  readonly reconfiguration?: Configuration;
}

export interface Disk {
  /** The transactions on the volume. Undefined if there is no snapshot; such a server does not vote. */
  readonly log: readonly Transaction[] | undefined;
  /** The zxid of the newest snapshot. Truncating the log does not remove the snapshot. */
  readonly snapshotZxid: number;
  /** The file currentEpoch, which a standalone server does not write. */
  readonly epoch: number | undefined;
  /** The number of times that currentEpoch was written with this value. Stands in for the file's modification time. */
  readonly syncs: number;
  readonly acceptedEpoch: number;
  readonly isCorrupt: boolean;
  /** The content of the `initialize` file. */
  readonly marker: string | undefined;
  readonly committed: Configuration | undefined;
  /** The file zoo.cfg.dynamic.next. */
  readonly proposal: Configuration | undefined;
  /** The files that only the product reads, by path. */
  readonly files: Readonly<Record<string, string>>;
  /** The volume that a pending restore will put in place. */
  readonly staged?: Disk | undefined;
  /** The volume that an applied restore has replaced, for as long as the restore can be undone. */
  readonly replaced?: Disk | undefined;
}

export interface Jvm {
  readonly mode: 'standalone' | 'static' | 'dynamic';
  readonly configuration: Configuration;
  readonly proposal: Configuration | undefined;
  /** The startup information that the product publishes through the `envi` command. */
  readonly environment: string;
  /** True if the server, as a leader, syncs every follower with a snapshot. */
  readonly forcesSnapshots: boolean;
  /** True until the JVM has opened its ports. */
  readonly isSilent: boolean;
  /** True if the server closes every query without a reply, but keeps its election port open. */
  readonly isAtConnectionLimit?: boolean;
}

export interface Server {
  readonly id: number;
  readonly disk: Disk;
  /** The template of the running pod. Undefined while the pod is down. */
  readonly pod: Deployment | undefined;
  /** The template for the next startup, if it is not the deployment's current template, as during a rolling update. */
  readonly pinnedTemplate: Deployment | undefined;
  /** Why the last startup failed. The container is restarted, so it may still succeed. */
  readonly error: string | undefined;
  /** The membership mode that a waiting startup has adopted from its peers. */
  readonly mode: MembershipMode | undefined;
  /** The peers whose state a waiting startup sees differently from the real state; see views.ts. */
  readonly staleView: readonly Server[];
  readonly jvm: Jvm | undefined;
  /** The leader's ID. Set only while the server is serving. */
  readonly leader: number | undefined;
  /** Used by the invariants: the writes that this volume lacks although a reachable peer had them during a startup. */
  readonly knownMissingWrites: Writes;
  /** Used by the invariants: set on a recovery source to the IDs of the servers whose data the operator discarded. */
  readonly discardedIds: readonly number[] | undefined;
  /** Used by the invariants: true if the deadline of an accepted request has passed, so `discardedIds` ends at the next write. */
  readonly isDiscardExpiring: boolean;
}

export interface State {
  /** Indexed by server ID minus 1. */
  readonly servers: readonly Server[];
  readonly deployment: Deployment;
  readonly replicas: number;
  /** In a move, the target of the last cut-over. */
  readonly requestedVoters?: readonly number[];
  /** True if a JVM opens its ports in a separate step, rather than as it starts. */
  readonly hasSlowJvms: boolean;
  /** False while no client writes. Otherwise, every election is followed by a write. */
  readonly hasClients: boolean;
  readonly acknowledged: Writes;
  /** True if `loseAndTrack` destroyed the last copy of an acknowledged write. */
  readonly hasDestroyedWrites: boolean;
  readonly nextWrite: Writes;
  /** Advances when an ensemble identity is created, because the product compares times only with an identity's creation time. */
  readonly clock: number;
  readonly backup: Disk['log'];
  /** A volume that is not attached to any server. */
  readonly retainedDisk: Disk | undefined;
  /** The servers whose volumes were cloned. They keep serving in their own domain. */
  readonly originals: readonly Server[];
  /** An unrelated standalone server that answers the queries to a member's address. */
  readonly stranger: { readonly id: number; readonly kind: 'empty' | 'used' | 'recreated' } | undefined;
}

export const emptyDisk: Disk = {
  log: undefined,
  snapshotZxid: 0,
  epoch: undefined,
  syncs: 0,
  acceptedEpoch: 0,
  isCorrupt: false,
  marker: undefined,
  committed: undefined,
  proposal: undefined,
  files: {},
};

export const stopped = {
  pod: undefined,
  error: undefined,
  mode: undefined,
  staleView: [],
  jvm: undefined,
  leader: undefined,
} as const;

export const initialState: State = intern({
  servers: idsUpTo(5).map((id) => ({
    id,
    disk: emptyDisk,
    ...stopped,
    pinnedTemplate: undefined,
    knownMissingWrites: 0,
    discardedIds: undefined,
    isDiscardExpiring: false,
  })),
  deployment: { membership: 'static', size: 1, domain: 'prod.test', hasApiServer: true },
  replicas: 0,
  hasSlowJvms: false,
  hasClients: true,
  acknowledged: 0,
  hasDestroyedWrites: false,
  nextWrite: 1,
  clock: 0,
  backup: undefined,
  retainedDisk: undefined,
  originals: [],
  stranger: undefined,
});

export function idsUpTo(count: number): readonly number[] {
  return Array.from({ length: count }, (_, index) => index + 1);
}

export function getServer({ servers }: State, id: number): Server {
  const server = servers[id - 1];
  if (!server) throw new Error(`the model has no server ${id}`);
  return server;
}

/** Returns the template with which the server's pod starts next. */
export function nextTemplate(state: State, id: number): Deployment {
  return getServer(state, id).pinnedTemplate ?? state.deployment;
}

export function update(state: State, id: number, changes: Partial<Server>): State {
  return { ...state, servers: state.servers.with(id - 1, { ...getServer(state, id), ...changes }) };
}

export function updateDisk(state: State, id: number, changes: Partial<Disk>): State {
  return update(state, id, { disk: { ...getServer(state, id).disk, ...changes } });
}

export function writesOn(servers: readonly Server[]): Writes {
  let writes = 0;
  for (const { disk } of servers) for (const { write } of disk.log ?? []) writes |= write;
  return writes;
}

export function lastZxid({ log }: Pick<Disk, 'log'>): number {
  return log?.at(-1)?.zxid ?? 0;
}

export const zxidsPerEpoch = 2 ** 32;

export function epochOf(disk: Disk): number {
  return disk.epoch ?? Math.floor(lastZxid(disk) / zxidsPerEpoch);
}
