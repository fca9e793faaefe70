// Prepares the reconstructed znodes for the plan: their order, their sequence numbers and the size of their requests.
//
// An undelete restores a data version with one "increment" per version: a setData without data, in the multi of the create.
import { measureRequests } from '../../../zookeeper/requests.ts';
import { type Column, type Row, uint32Column } from './columns.ts';
import { rootRow } from './paths.ts';
import type { Original, Tree } from './plan.ts';
import type { Reconstruction } from './reconstruct.ts';

export function buildTree(reconstruction: Reconstruction): Tree {
  const { paths, deleted, originals } = reconstruction;
  const { acls, modes, values, versions, sequenceCounters } = originals;
  const minParentCounters = uint32Column();
  const createBytes = uint32Column();
  // Data that is too large for a create is written in two steps: an empty create, then a setData.
  // `twoStepBytes` is the size of the larger of those two requests.
  const twoStepBytes = uint32Column();
  const bytesPerIncrement = uint32Column();
  for (let row = rootRow + 1; row < paths.size; row += 1) {
    const path = paths.path(row);
    minParentCounters.set(row, minParentCounter(path, sequenceCounters.get(paths.parent(row))));
    const withoutData = measureRequests({ path, acl: acls.get(row), mode: modes.get(row) });
    createBytes.set(row, withoutData.create + values.length(row));
    bytesPerIncrement.set(row, withoutData.setDataInMulti);
    twoStepBytes.set(row, Math.max(withoutData.create, withoutData.setData + values.length(row)));
  }
  const original = (row: Row): Original => ({
    parent: paths.parent(row),
    isDeleted: deleted.has(row),
    kind: modes.get(row).kind,
    sequenceCounter: sequenceCounters.get(row),
    minParentCounter: minParentCounters.get(row),
    createBytes: createBytes.get(row),
    twoStepBytes: twoStepBytes.get(row),
    version: versions.get(row),
    versionIncrementBytes: versions.get(row) * bytesPerIncrement.get(row),
  });
  return { rows: orderDepthFirst(reconstruction, minParentCounters), original };
}

/**
 * Returns the lowest sequence counter at which the parent cannot issue this name again: the name's number plus one, or 0 if
 * the name is not sequential. A sequential name ends in ten digits. If the parent's counter never reached that number, the
 * application chose it, for example as a timestamp.
 */
function minParentCounter(path: string, parentCounter: number): number {
  const suffix = path.slice(-10);
  return /^\d{10}$/.test(suffix) && Number(suffix) < parentCounter ? Number(suffix) + 1 : 0;
}

/**
 * Returns the rows in depth-first order. Siblings keep the order in which they were created, so that a running consumer
 * receives a queue's items in order.
 *
 * To save memory, no child lists are built. Instead, the size of each subtree determines the position of the next sibling.
 */
function orderDepthFirst(
  { paths, originals }: Reconstruction,
  minParentCounters: Column<number>,
): Uint32Array {
  const { czxids } = originals;
  // Count each znode's descendants. A child's row is higher than its parent's.
  const descendants = uint32Column();
  for (let row = paths.size - 1; row > rootRow; row -= 1) {
    const parent = paths.parent(row);
    descendants.set(parent, descendants.get(parent) + descendants.get(row) + 1);
  }
  // List all rows but the root, sorted by parent row. Rows ascend from parent to child, so a parent is positioned first.
  // Siblings from the same transaction share a czxid, so the sequence numbers in `minParentCounters` decide.
  const byParent = new Uint32Array(paths.size - 1)
    .map((_, index) => index + 1)
    .sort(
      (a, b) =>
        paths.parent(a) - paths.parent(b) ||
        Number(czxids.get(a) - czxids.get(b)) ||
        minParentCounters.get(a) - minParentCounters.get(b),
    );
  const ordered = new Uint32Array(paths.size);
  ordered[0] = rootRow;
  // The last position that is taken in each row's subtree. A child takes the next one, and reserves room for its descendants.
  const lastPositions = uint32Column();
  for (const row of byParent) {
    const parent = paths.parent(row);
    const position = lastPositions.get(parent) + 1;
    ordered[position] = row;
    lastPositions.set(row, position);
    lastPositions.set(parent, position + descendants.get(row));
  }
  return ordered;
}
