// A plain model of the znode tree: what clients saw after each operation. It knows nothing of snapshots or replays.
import { parentOf, type ZnodeMode } from '../../../src/zookeeper/znode.ts';

export type Kind = ZnodeMode['kind'];

/** An ACL is a name. The one open session owns every ephemeral znode, and `close` replaces it with a new session. */
export type Operation =
  | { readonly name: 'create'; readonly path: string; readonly kind: Kind; readonly acl: string }
  | { readonly name: 'setACL'; readonly path: string; readonly acl: string }
  | { readonly name: 'setData' | 'delete'; readonly path: string }
  | { readonly name: 'close' };

export interface ModelZnode {
  readonly data: string;
  readonly acl: string;
  readonly kind: Kind;
  /** The session of an ephemeral znode, or 0. */
  readonly owner: number;
  readonly czxid: number;
  readonly mzxid: number;
  readonly pzxid: number;
  readonly version: number;
  readonly aclVersion: number;
  readonly sequenceCounter: number;
}

export interface Model {
  readonly znodes: ReadonlyMap<string, ModelZnode>;
  readonly zxid: number;
  readonly session: number;
  readonly steps: readonly Step[];
}

/** Steps with the same zxid form a multi. */
export interface Step {
  readonly zxid: number;
  readonly operation: Operation;
  readonly before: Model;
  /** The operation as a leader would log it, in the notation of ReplayHistories.java. */
  readonly logged: string;
}

const root: ModelZnode = {
  ...{ data: '', acl: 'anyone', kind: 'persistent', owner: 0 },
  ...{ czxid: 0, mzxid: 0, pzxid: 0, version: 0, aclVersion: 0, sequenceCounter: 0 },
};

export const emptyModel: Model = { znodes: new Map([['/', root]]), zxid: 0, session: 1, steps: [] };

/** True if the operation would succeed and change the tree. */
export function isValid({ znodes }: Model, operation: Operation): boolean {
  if (operation.name === 'close') return [...znodes.values()].some(({ owner }) => owner !== 0);
  const { name, path } = operation;
  if (name === 'create') return !znodes.has(path) && znodes.get(parentOf(path))?.owner === 0;
  return (
    znodes.has(path) &&
    (name !== 'delete' || ![...znodes.keys()].some((other) => other.startsWith(`${path}/`)))
  );
}

export function apply(before: Model, operation: Operation, zxid = before.zxid + 1): Model {
  const znodes = new Map(before.znodes);
  const fields = change(znodes, operation, zxid, before);
  const logged = [zxid, before.session, operation.name, ...fields].join(' ');
  const session = before.session + (operation.name === 'close' ? 1 : 0);
  return { znodes, zxid, session, steps: [...before.steps, { zxid, operation, before, logged }] };
}

/** Changes the znodes, and returns the fields to log. */
function change(
  znodes: Map<string, ModelZnode>,
  operation: Operation,
  zxid: number,
  { session, steps }: Model,
): readonly (string | number)[] {
  const update = (path: string, changes: (old: ModelZnode) => Partial<ModelZnode>): ModelZnode => {
    const old = znodes.get(path);
    if (!old) throw new Error(`${path} does not exist`);
    const updated = { ...old, ...changes(old) };
    znodes.set(path, updated);
    return updated;
  };
  const remove = (path: string): string => {
    znodes.delete(path);
    update(parentOf(path), () => ({ pzxid: zxid }));
    return path;
  };
  if (operation.name === 'close')
    return [...znodes].filter(([, { owner }]) => owner === session).map(([path]) => remove(path));
  const { path } = operation;
  // Each write has its own length, so that a size identifies it.
  const data = 'x'.repeat(steps.length + 1);
  switch (operation.name) {
    case 'delete':
      return [remove(path)];
    case 'setData':
      return [path, update(path, (old) => ({ data, mzxid: zxid, version: old.version + 1 })).version, data];
    case 'setACL': {
      const { acl } = operation;
      return [path, update(path, (old) => ({ acl, aclVersion: old.aclVersion + 1 })).aclVersion, acl];
    }
    case 'create': {
      const { acl, kind } = operation;
      const owner = kind === 'ephemeral' ? session : 0;
      znodes.set(path, { ...root, data, acl, kind, owner, czxid: zxid, mzxid: zxid, pzxid: zxid });
      const parent = update(parentOf(path), (old) => ({
        pzxid: zxid,
        sequenceCounter: old.sequenceCounter + 1,
      }));
      return [path, parent.sequenceCounter, data, acl, kind];
    }
  }
}

/** Returns the model after an earlier transaction. */
export function modelAt(model: Model, zxid: number): Model {
  return model.steps.find((step) => step.zxid > zxid)?.before ?? model;
}

/** Lists the znodes as ReplayHistories.java does. */
export function describeTree({ znodes }: Model): string {
  const lines = [...znodes].map(([path, znode]) => {
    const { data, acl, kind, owner, czxid, mzxid, pzxid, version, aclVersion, sequenceCounter } = znode;
    return [path, data, acl, kind, owner, czxid, mzxid, pzxid, version, aclVersion, sequenceCounter].join(
      ' ',
    );
  });
  return lines.sort().join(',');
}
