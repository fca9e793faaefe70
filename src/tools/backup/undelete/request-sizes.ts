// Estimates the memory that an undelete's requests need, and checks before the first write that it is available.
//
// Restoring a znode's data version takes one setData per version, all in the transaction that creates the znode. A "high
// version" is one for which that transaction exceeds the normal size. Such versions are restored only if memory allows.
import { normalTransactionBytes } from './apply.ts';
import type { MemoryGuard } from './memory.ts';
import type { Tree } from './plan.ts';
import { requestLimitFor } from './versions.ts';

/** The memory per znode for its state in the serving ensemble (survey.ts), and for its planned writes (plan.ts). */
const planBytesPerZnode = 45;
/** Sent requests stay in memory until V8 collects them. In measurements, the garbage stayed below both of these limits. */
const maxUncollectedRequests = 100;
const maxUncollectedBytes = 64 * 1024 ** 2;
/** The memory needed per byte of version increments. The request's objects and the reply are much larger than its encoding. */
const memoryPerVersionByte = 16;
/** The memory budget for restoring high versions. */
const maxHighVersionMemoryBytes = maxUncollectedBytes;
/** The size of the largest transaction of version increments that fits in that budget. */
const highVersionCeilingBytes = maxHighVersionMemoryBytes / memoryPerVersionByte;

export interface RequestSizes {
  /** A server with this request limit accepts everything that the undelete may send. */
  readonly desiredLimit: number;
  /** The most request bytes that one znode's version increments may take. A znode that needs more restarts at version 0. */
  readonly maxVersionIncrementBytes: number;
}

/**
 * This is the last check that can refuse for lack of memory. It precedes the first write, so a refusal never leaves half a
 * subtree.
 * @throws {OperationalError} if there is not enough memory even without the high versions
 */
export function checkRequestMemory(tree: Tree, memory: MemoryGuard): RequestSizes {
  const requiredBytes = measureRequiredMemory(tree);
  memory.assertCanGrowBy(requiredBytes);
  const maxVersionIncrementBytes = memory.canGrowBy(requiredBytes + measureHighVersionMemory(tree))
    ? highVersionCeilingBytes
    : normalTransactionBytes;
  return { desiredLimit: findDesiredLimit(tree, maxVersionIncrementBytes), maxVersionIncrementBytes };
}

/** Leaves out the versions above the ceiling, which are never restored. */
function measureHighVersionMemory(tree: Tree): number {
  let totalBytes = 0;
  for (const row of tree.rows) {
    const bytes = tree.original(row).versionIncrementBytes;
    const isHighVersion = bytes > normalTransactionBytes;
    if (isHighVersion && bytes <= highVersionCeilingBytes) totalBytes += bytes;
  }
  return Math.min(memoryPerVersionByte * totalBytes, maxHighVersionMemoryBytes);
}

function measureRequiredMemory(tree: Tree): number {
  let [largestBytes, totalBytes, planBytes] = [normalTransactionBytes, 0, 0];
  for (const row of tree.rows) {
    const { createBytes } = tree.original(row);
    largestBytes = Math.max(largestBytes, createBytes);
    totalBytes += createBytes;
    planBytes += planBytesPerZnode;
  }
  // Each value is in memory twice: as read from its file, and encoded in a request.
  const copiesPerValue = 2;
  // The next value is read while both copies of the current value are still held.
  const heldBytes = (copiesPerValue + 1) * largestBytes;
  const uncollectedBytes = Math.min(
    copiesPerValue * totalBytes,
    maxUncollectedRequests * largestBytes,
    maxUncollectedBytes,
  );
  return planBytes + heldBytes + uncollectedBytes;
}

function findDesiredLimit(tree: Tree, maxVersionIncrementBytes: number): number {
  // A batch of writes may fill only half of the server's request limit. A single create may fill all of it.
  let limit = 2 * normalTransactionBytes;
  for (const row of tree.rows) {
    const original = tree.original(row);
    const mayKeepVersion = original.versionIncrementBytes <= maxVersionIncrementBytes;
    limit = Math.max(limit, mayKeepVersion ? requestLimitFor(original) : original.createBytes);
  }
  return limit;
}
