// Estimates the memory that an undelete's requests need, and checks before the first write that it is available.
//
// Restoring a znode's data version takes one setData per version, all in the transaction that creates the znode. A "high
// version" is one for which that transaction exceeds the normal size. Such versions are restored only if memory allows.
import { normalTransactionBytes } from './apply.ts';
import type { MemoryGuard } from './memory.ts';
import type { Tree } from './plan.ts';
import { requestLimitFor } from './versions.ts';

/** The memory that the survey and the plan use for each znode. */
const planBytesPerZnode = 45;
/** Sent requests stay in memory until V8 collects them. In measurements, it did so before either of these limits. */
const maxUncollectedRequests = 100;
const maxUncollectedBytes = 64 * 1024 ** 2;
/** The memory needed per byte of version increments. The request's objects and the reply are much larger than its encoding. */
const memoryPerVersionByte = 16;
const largestVersionBytes = maxUncollectedBytes / memoryPerVersionByte;

export interface RequestSizes {
  /** A server with this request limit accepts everything that the undelete may send. */
  readonly desiredLimit: number;
  /** The most bytes of version increments that one znode may need. A znode that needs more restarts at version 0. */
  readonly maxVersionBytes: number;
}

/**
 * This is the last check that can refuse for lack of memory. It precedes the first write, so a refusal never leaves half a
 * subtree.
 * @throws {OperationalError} if there is not enough memory even without the high versions
 */
export function reserveRequestMemory(tree: Tree, memory: MemoryGuard): RequestSizes {
  const requiredBytes = measureRequiredMemory(tree);
  memory.reserve(requiredBytes);
  let highVersionBytes = 0;
  for (const row of tree.rows) {
    const { versionBytes } = tree.original(row);
    if (versionBytes > normalTransactionBytes && versionBytes <= largestVersionBytes)
      highVersionBytes += versionBytes;
  }
  const optionalBytes = Math.min(memoryPerVersionByte * highVersionBytes, maxUncollectedBytes);
  const maxVersionBytes = memory.canGrowBy(requiredBytes + optionalBytes)
    ? largestVersionBytes
    : normalTransactionBytes;
  return { desiredLimit: findDesiredLimit(tree, maxVersionBytes), maxVersionBytes };
}

function measureRequiredMemory(tree: Tree): number {
  let [largestBytes, totalBytes, planBytes] = [normalTransactionBytes, 0, 0];
  for (const row of tree.rows) {
    const { createBytes } = tree.original(row);
    largestBytes = Math.max(largestBytes, createBytes);
    totalBytes += createBytes;
    planBytes += planBytesPerZnode;
  }
  // Each value is held as read and as encoded, while the next one is read.
  const heldBytes = 3 * largestBytes;
  const uncollectedBytes = Math.min(
    2 * totalBytes,
    maxUncollectedRequests * largestBytes,
    maxUncollectedBytes,
  );
  return planBytes + heldBytes + uncollectedBytes;
}

function findDesiredLimit(tree: Tree, maxVersionBytes: number): number {
  let limit = 2 * normalTransactionBytes;
  for (const row of tree.rows) {
    const original = tree.original(row);
    const mayKeepVersion = original.versionBytes <= maxVersionBytes;
    limit = Math.max(limit, mayKeepVersion ? requestLimitFor(original) : original.createBytes);
  }
  return limit;
}
