// Sizes the heap of clients that run in the server's container, such as zkCli.sh. At the memory limit, the kernel kills the
// largest process, which is the server, so a client must run out of heap first.

import type { ConfigContext } from '../context.ts';
import type { ServerHeap } from './heap.ts';

const mebibyte = 1024 ** 2;
/** The default of ZK_CLIENT_HEAP in zkEnv.sh. */
const defaultMebibytes = 256;
/** Enough for ordinary commands. A smaller heap would save little of the client's total memory. */
const minMebibytes = 32;
/** The memory outside the two heaps. Measured at 80 MiB for a server, and 64 MiB for zkCli.sh. */
const overheadMebibytes = 80 + 64;
/** The rest is a margin for probes, and for a server with many connections. */
const usableFraction = 0.8;

/** Returns the -Xmx flag, or undefined if the limit leaves room for the default heap. */
export function chooseClientHeapFlag(
  { max }: ServerHeap,
  { memoryCeilingBytes, memoryLimitBytes }: ConfigContext,
): string | undefined {
  const limitBytes = memoryCeilingBytes ?? memoryLimitBytes ?? Infinity;
  const mebibytes = Math.floor(((limitBytes - max.bytes) / mebibyte - overheadMebibytes) * usableFraction);
  return mebibytes < defaultMebibytes ? `-Xmx${Math.max(minMebibytes, mebibytes)}m` : undefined;
}
