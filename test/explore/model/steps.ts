// The steps that need no operator: those of Kubernetes, the product's startup, ZooKeeper and its clients.
import { elections, joins } from './election.ts';
import { checkStartup, type Step } from './invariants.ts';
import type { Product, Startup } from './product.ts';
import { reconfigurations } from './reconfiguration.ts';
import { acknowledgeWrite, leadersIn } from './replication.ts';
import { type Disk, epochOf, type Server, type State, serverOf, stopped, update, writesOn } from './state.ts';

/** The steps of the pods that are up. */
export function progress(state: State, product: Product): readonly Step[] {
  return [
    ...state.servers.flatMap((server) =>
      server.pod && !server.jvm ? runStartup(state, product, server) : [],
    ),
    ...joins(state),
    ...elections(state),
    ...reconfigurations(state, product),
    ...terminations(state),
    ...writes(state),
  ];
}

/** A replica that is down can start at any time, or stay down for any number of steps. */
export function podStarts(state: State, product: Product): readonly Step[] {
  return state.servers.slice(0, state.replicas).flatMap(({ id, pod }) => {
    if (pod) return [];
    const started = update(state, id, { pod: state.deployment });
    const [first = { name: `${id}: wait`, state: started }] = runStartup(
      started,
      product,
      serverOf(started, id),
    );
    return [{ ...first, name: `start ${first.name}` }];
  });
}

/** No step if nothing changes. */
function runStartup(before: State, product: Product, server: Server): readonly Step[] {
  const { id } = server;
  const { decision, disks, jvm, error, mode, createsIdentity } = product.start(before, server);
  // A server that keeps waiting need not record what it sees, unless it has data and a peer is serving without it.
  const isWitness = (peer: Server) =>
    jvm || error ? peer.pod && !peer.error : server.disk.log && peer.leader;
  // A sole voter's bootstrap is final, even if it restarts before its first write.
  const hasBootstrapped = server.disk.log?.length === 0 && server.disk.committed?.voters.length === 1;
  const witnesses = hasBootstrapped ? [] : before.servers.filter(isWitness);
  const witnessed = server.witnessed | (writesOn(witnesses) & before.acknowledged & ~writesOn([server]));
  const disk = disks.at(-1) ?? server.disk;
  if (
    !jvm &&
    disk === server.disk &&
    error === server.error &&
    mode === server.mode &&
    witnessed === server.witnessed
  )
    return [];
  const clock = before.clock + (createsIdentity ? 1 : 0);
  const state = update({ ...before, clock }, id, {
    disk,
    error,
    mode,
    witnessed,
    ...(jvm && launch(disk, jvm)),
  });
  return [{ name: `${id}: ${decision}`, state, violation: checkStartup(before, state, serverOf(state, id)) }];
}

/** ZooKeeper deletes the marker, which lets an empty volume vote. It also deletes a proposal, and keeps it in memory. */
function launch(disk: Disk, jvm: NonNullable<Startup['jvm']>): Partial<Server> {
  if (disk.isCorrupt) return { error: 'Unable to load database on disk' };
  const log = disk.log ?? (disk.marker === undefined ? undefined : []);
  const epoch = log && jvm.mode !== 'standalone' ? epochOf(disk) : disk.epoch;
  const isPending = jvm.mode === 'dynamic' && (disk.proposal?.version ?? 0) > jvm.configuration.version;
  return {
    jvm: { ...jvm, proposal: isPending ? disk.proposal : undefined },
    disk: { ...disk, log, epoch, marker: undefined, proposal: undefined },
  };
}

/** After a scale-down, the preStop hook keeps a pod up while it is a serving voter. */
function terminations(state: State): readonly Step[] {
  return state.servers
    .slice(state.replicas)
    .filter(({ id, pod, jvm, leader }) => pod && !(leader && jvm?.configuration.voters.includes(id)))
    .map(({ id }) => ({ name: `${id} terminates`, state: update(state, id, stopped) }));
}

/** Another write matters only if it leaves a volume behind that was up to date. */
function writes(state: State): readonly Step[] {
  return leadersIn(state)
    .filter((leader) =>
      state.servers.some((one) => one.leader !== leader.id && writesOn([one]) === writesOn([leader])),
    )
    .map(({ id }) => ({ name: `${id} acknowledges a write`, state: acknowledgeWrite(state, id) }));
}
