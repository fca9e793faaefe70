// Provides the building blocks that the explorations share.
import {
  type Action,
  anyOf,
  configure,
  resync,
  scale,
  startAll,
  stop,
  stopAll,
  together,
} from '../model/actions.ts';
import { type Deployment, idsUpTo } from '../model/state.ts';

/** Ends a setup with settled servers. */
export const settled: Action = (state) => [{ name: 'wait', state }];

export const crash = anyOf(stop(), stopAll);

/** Creates a StatefulSet whose pods have not started yet. */
export function install(membership: Deployment['membership'], size: number): Action {
  return together(configure({ membership, size }), scale(size));
}

export function serving(membership: Deployment['membership'], size: number): readonly Action[] {
  return [install(membership, size), startAll, settled];
}

export function scaled(replicas: number): readonly Action[] {
  return [scale(replicas), startAll, settled];
}

export function rollingRestart(replicas: number): readonly Action[] {
  return idsUpTo(replicas)
    .toReversed()
    .map((id) => stop(id));
}

export function firstOf(...actions: readonly Action[]): Action {
  return (state, product) =>
    actions.map((action) => action(state, product)).find((steps) => steps.length > 0) ?? [];
}

/** Resyncs a server that cannot join because its configuration version differs from the elected leader's. */
export const resyncUnready: Action = (state, product) =>
  state.servers.flatMap(({ id, jvm, leader }) => (jvm && !leader ? resync()(id)(state, product) : []));

/** Restarts the members that a waiting restore names in its log: those that run without a quorum. */
export const restartUnready: Action = (state, product) => {
  const ids = state.servers.filter(({ jvm, leader }) => jvm && !leader).map(({ id }) => id);
  return ids.length > 0 ? stop(...ids)(state, product) : [];
};

/** Resyncs a server if its startup fails, which keeps it out of the ensemble. */
export function resyncIfRejected(id: number): Action {
  return (state, product) =>
    state.servers[id - 1]?.error ? resync({ confirmsEnsemble: true })(id)(state, product) : [];
}
