// Defines operator actions and faults. Explorations combine them into setups, procedures and budgets.
import { propagate } from './election.ts';
import type { Step } from './invariants.ts';
import type { Product, RecoverOptions } from './product.ts';
import { leadersIn } from './replication.ts';
import {
  type Deployment,
  emptyDisk,
  getServer,
  idsUpTo,
  lastZxid,
  nextTemplate,
  type Server,
  type State,
  stopped,
  update,
  updateDisk,
  writesOn,
} from './state.ts';
import { runStartup } from './steps.ts';
import { withDelayedQuery, withUnreachablePeer } from './views.ts';

/** Returns the possible outcomes, or an empty list if the action is not possible in this state. */
export type Action = (state: State, product: Product) => readonly Step[];

type ServerAction = (...ids: readonly number[]) => Action;

function action(name: string, apply: (state: State, product: Product) => State | undefined): Action {
  return (before, product) => {
    const state = apply(before, product);
    return state ? [{ name, state }] : [];
  };
}

/** Builds an action that applies to all the specified servers together or, without IDs, to any single server. */
function onServers(
  name: string,
  apply: (state: State, server: Server, product: Product) => State | undefined,
): ServerAction {
  const on = (id: number) =>
    action(`${name} ${id}`, (state, product) => apply(state, getServer(state, id), product));
  return (...ids) => (ids.length > 0 ? together(...ids.map(on)) : anyOf(...idsUpTo(5).map(on)));
}

export function anyOf(...actions: readonly Action[]): Action {
  return (state, product) => actions.flatMap((alternative) => alternative(state, product));
}

/** Runs the actions with no other step between them. */
export function together(...actions: readonly Action[]): Action {
  return actions.reduce(
    (first, second) => (state, product) =>
      first(state, product).flatMap((step) =>
        second(propagate(step.state), product).map((next) => ({
          ...next,
          name: `${step.name}, ${next.name}`,
        })),
      ),
  );
}

export const start = onServers('start', (state, { id, pod }) =>
  update(state, id, { pod: pod ?? nextTemplate(state, id) }),
);

export const startAll: Action = (state, product) => start(...idsUpTo(state.replicas))(state, product);

export const stop = onServers('stop', (state, { id, pod }) => pod && update(state, id, stopped));

export const stopAll = action('stop all', (state) => ({
  ...state,
  servers: state.servers.map((server) => ({ ...server, ...stopped })),
}));

/** Kills a startup after any file that it writes. A kill after the last file models a JVM that fails to start. */
export const killStartup: Action = (before, product) =>
  before.servers.slice(0, before.replicas).flatMap(({ id, jvm, pod = nextTemplate(before, id) }) => {
    if (jvm) return [];
    const state = update(before, id, { pod });
    const { decision, disks, createsIdentity } = product.start(state, getServer(state, id));
    return disks.map((disk, index) => ({
      name: `${id}: ${decision}, killed after file ${index + 1} of ${disks.length}`,
      state: update({ ...state, clock: state.clock + (createsIdentity ? 1 : 0) }, id, { ...stopped, disk }),
    }));
  });

/**
 * Runs a startup whose survey is incomplete: any peer may be unreachable, and any serving peer may appear to be in an
 * election.
 */
export const partialSurvey: Action = (state, product) =>
  state.servers
    .filter(({ pod, jvm }) => pod && !jvm)
    .flatMap((server) =>
      partialViews(state, server.id).flatMap(({ view, notes }) =>
        runStartup(state, product, server, view).map((step) => ({
          ...step,
          name: `${step.name} (${notes.join(', ')})`,
        })),
      ),
    );

/** Returns every state that a server's survey could report, except the actual state. */
function partialViews(state: State, observerId: number) {
  let views = [{ view: state, notes: [] as readonly string[] }];
  for (const { id, pod, leader } of state.servers) {
    if (id === observerId || !pod) continue;
    const distort = (note: string, changes: Partial<Server>) =>
      views.map(({ view, notes }) => ({
        view: update(view, id, changes),
        notes: [...notes, `${id} ${note}`],
      }));
    const electing = leader ? distort('in an election', { leader: undefined }) : [];
    views = [...views, ...distort('unreachable', stopped), ...electing];
  }
  return views.slice(1);
}

/** Runs one pass of a waiting server's startup. */
export const continueStartup = onServers(
  'continue the startup of',
  (state, server, product) => runStartup(state, product, server)[0]?.state,
);

/** Starts a server while it cannot reach any peer. That requires ZK_WAIT_FOR_QUORUM=false. */
export const startIsolated = onServers('start isolated', (before, { id }, product) => {
  const pod = nextTemplate(before, id);
  const state = update(before, id, { pod: { ...pod, startsWithoutQuorum: true } });
  const view = {
    ...state,
    servers: state.servers.map((peer) => (peer.id === id ? peer : { ...peer, ...stopped })),
  };
  const [step] = runStartup(state, product, getServer(state, id), view);
  return step && update(step.state, id, { pod });
});

/** Hides peers from a waiting server until its view is refreshed. */
export function hide(peerIds: readonly number[], { from }: { readonly from: number }): Action {
  return action(`hide ${peerIds} from ${from}`, (before) => {
    if (!isWaiting(getServer(before, from))) return undefined;
    return peerIds.reduce((state, id) => withUnreachablePeer(state, getServer(state, from), id), before);
  });
}

/** Delays any waiting server's next query to any peer, so that the server keeps acting on the peer's current reply. */
export const delayQuery: Action = (state) =>
  state.servers.filter(isWaiting).flatMap((observer) =>
    idsUpTo(state.replicas)
      .filter((id) => id !== observer.id)
      .map((id) => ({
        name: `delay the query from ${observer.id} to ${id}`,
        state: withDelayedQuery(state, observer, id),
      })),
  );

function isWaiting({ pod, jvm }: Server): boolean {
  return pod !== undefined && jvm === undefined;
}

export const slowDownJvms = action('slow down the JVMs', (state) => ({ ...state, hasSlowJvms: true }));

export const reachConnectionLimit = onServers(
  'reach the connection limit on',
  (state, { id, jvm }) => jvm && update(state, id, { jvm: { ...jvm, isAtConnectionLimit: true } }),
);

export const stopClients = action('stop the clients', (state) => ({ ...state, hasClients: false }));

export const takeSnapshot = onServers(
  'take a snapshot on',
  (state, { id, jvm, disk }) => jvm && updateDisk(state, id, { snapshotZxid: lastZxid(disk) }),
);

/** Detaches a server's volume and keeps it, as a retained PVC does. The server gets an empty volume. */
export const retainVolume = onServers('retain the volume of', (state, { id, disk }) =>
  replaceData({ ...state, retainedDisk: disk }, id, { disk: emptyDisk }),
);

export const attachRetainedVolume = onServers(
  'attach the retained volume to',
  (state, { id }) => state.retainedDisk && replaceData(state, id, { disk: state.retainedDisk }),
);

export function configure(changes: Partial<Deployment>): Action {
  const name = Object.entries(changes).map(([key, value]) => `${key}=${value}`);
  return action(`set ${name.join(' ')}`, (state) => ({
    ...state,
    deployment: { ...state.deployment, ...changes },
  }));
}

/** Changes the number of replicas. The PVCs of removed replicas are retained. */
export function scale(replicas: number): Action {
  return action(`scale to ${replicas}`, (state) =>
    state.replicas === replicas ? undefined : { ...state, replicas },
  );
}

/** Changes a static list. The removed servers stop first, and the others get the list when they restart. */
export function resize(size: number): Action {
  const stopRemoved = action('stop removed servers', (state) =>
    state.servers.slice(size).reduce((all, { id }) => update(all, id, stopped), state),
  );
  return together(scale(size), configure({ size }), stopRemoved);
}

export const lose = onServers('lose volume', (state, { id, disk }) =>
  disk.log || disk.marker !== undefined || Object.keys(disk.files).length > 0
    ? replaceData(state, id, { disk: emptyDisk })
    : undefined,
);

export const moveAside = onServers(
  'move version-2 aside on',
  (state, { id, disk }) =>
    disk.log &&
    replaceData(state, id, {
      disk: { ...disk, log: undefined, epoch: undefined, syncs: 0, acceptedEpoch: 0, isCorrupt: false },
    }),
);

/** Like `lose`, but if the last copy of a write is destroyed, the remaining servers must not resume serving. */
export const loseAndTrack: ServerAction =
  (...ids) =>
  (before, product) =>
    lose(...ids)(before, product).map((step) =>
      step.state.acknowledged === before.acknowledged
        ? step
        : { ...step, state: { ...step.state, hasDestroyedWrites: true } },
    );

/** Removes the files that only the product writes, as on a volume that ZooKeeper used without the toolkit. */
export const loseHistory = onServers('lose the history on', (state, { id, disk }) =>
  disk.log && Object.keys(disk.files).length > 0
    ? update(state, id, { ...stopped, disk: { ...disk, files: {} } })
    : undefined,
);

/** Removes the marker from a volume on which ZooKeeper has not started yet. */
export const loseMarker = onServers('lose the marker on', (state, { id, disk }) =>
  !disk.log && disk.marker !== undefined
    ? update(state, id, { ...stopped, disk: { ...disk, marker: undefined } })
    : undefined,
);

export const corrupt = onServers('corrupt volume', (state, { id, disk }) =>
  disk.log?.length && !disk.isCorrupt
    ? update(state, id, { ...stopped, disk: { ...disk, isCorrupt: true } })
    : undefined,
);

/** Creates the marker by hand, on a stopped server that has no data or every write. */
export const touchMarker = onServers('touch initialize on', (state, server) => {
  const { id, pod, disk } = server;
  if (pod || id > state.replicas || disk.marker !== undefined) return undefined;
  if (!disk.log) return updateDisk(state, id, { marker: '' });
  if (state.acknowledged & ~writesOn([server])) return undefined;
  return update(state, id, { disk: { ...disk, marker: '' }, discardedIds: [] });
});

/** Creates the marker to confirm new addresses. */
export const confirmRename = onServers('touch initialize on', (state, { id }) =>
  updateDisk(state, id, { marker: '' }),
);

export function recover(options: RecoverOptions = {}): ServerAction {
  const { lost = [], discardsNewer } = options;
  const flags = `${lost.length > 0 ? ` --lost ${lost}` : ''}${discardsNewer ? ' --discard-newer' : ''}`;
  return onServers(`recover${flags} on`, (state, server, product) => {
    const disk = server.pod && product.recover(state, server, options);
    return (
      disk &&
      update(state, server.id, {
        disk,
        discardedIds: discardsNewer ? idsUpTo(5) : [...lost, ...(server.discardedIds ?? [])],
      })
    );
  });
}

export function resync({ confirmsEnsemble = false } = {}): ServerAction {
  return onServers(`resync${confirmsEnsemble ? ' --ensemble' : ''} on`, (state, server, product) => {
    const disk = server.pod && product.resync(state, server, confirmsEnsemble);
    return disk && update(state, server.id, { ...stopped, disk });
  });
}

export const forget = onServers('forget on', (state, server, product) => {
  const disk = server.pod && product.forget(server);
  return disk && update(state, server.id, { ...stopped, disk });
});

export const backUp = action('back up', (state) => ({ ...state, backup: leadersIn(state)[0]?.disk.log }));

/** Restores the backup. This discards the data on retained PVCs, and with `replacesEnsemble` also on the other replicas. */
export function restore({ replacesEnsemble = false } = {}): ServerAction {
  return onServers(
    replacesEnsemble ? 'replace the ensemble from' : 'restore on',
    (state, server, product) => {
      if (server.id > state.replicas) return undefined;
      const discardedIds = idsUpTo(5).slice(replacesEnsemble ? 0 : state.replicas);
      return replaceData(state, server.id, {
        disk: product.restore(state, server, replacesEnsemble),
        discardedIds,
      });
    },
  );
}

export const rename = together(stopAll, configure({ domain: 'new.test' }));

/** Continues with copies of the volumes in another namespace, from which the original servers are reachable. */
export const clone = together(
  action('clone the volumes', (state) => ({ ...state, originals: state.servers })),
  rename,
);

/** Another image's volume has no identity, and neither has a volume in one of the first stored formats. */
export const dropIdentity = onServers(
  'remove the identity of',
  (state, server, product) => server.jvm && update(state, server.id, product.withoutIdentity(server)),
);

/** Stops a server and replaces its data. A write whose last copy is destroyed no longer counts as acknowledged. */
function replaceData(before: State, id: number, changes: Partial<Server>): State {
  const state = update(before, id, {
    ...stopped,
    knownMissingWrites: 0,
    discardedIds: undefined,
    ...changes,
  });
  return { ...state, acknowledged: state.acknowledged & writesOn(state.servers) };
}
