// Describes the content of a znode, and relates znode paths to each other.

export interface AclEntry {
  readonly permissions: number;
  readonly scheme: string;
  readonly id: string;
}

export type Acl = readonly AclEntry[];

/** All permissions for every client. */
export const openAcl: Acl = [{ permissions: 31, scheme: 'world', id: 'anyone' }];

/** A container is deleted once its last child is deleted. A TTL znode without children expires `ttlMs` after its last write. */
export type ZnodeMode =
  | { readonly kind: 'persistent' | 'ephemeral' | 'container' }
  | { readonly kind: 'ttl'; readonly ttlMs: bigint };

export interface Znode {
  readonly path: string;
  /** ZooKeeper distinguishes null from empty data. */
  readonly data: Uint8Array | null;
  readonly acl: Acl;
  readonly mode: ZnodeMode;
  /** The transaction that created the znode. It distinguishes the znode from earlier and later ones with the same path. */
  readonly czxid: bigint;
  /** The number of children ever created, which the server appends to the name of the next sequential child. */
  readonly sequenceCounter: number;
}

/** The parent of the root is the root. */
export function parentOf(path: string): string {
  return path.slice(0, path.lastIndexOf('/')) || '/';
}

export function childPath(parent: string, name: string): string {
  return parent === '/' ? `/${name}` : `${parent}/${name}`;
}

/** True if `path` is `top` or one of its descendants. */
export function isInSubtree(path: string, top: string): boolean {
  return path === top || path.startsWith(childPath(top, ''));
}

export function commonAncestor(a: string, b: string): string {
  let ancestor = a;
  while (ancestor !== '/' && !isInSubtree(b, ancestor)) ancestor = parentOf(ancestor);
  return ancestor;
}
