// Stops a command before it exhausts its container's memory. The kernel would then kill the largest process, the server.
import { readFileSync } from 'node:fs';
import { hostname } from 'node:os';
import { ignoreErrors } from '../../../base/files.ts';
import { readMemoryCeiling } from '../../../base/memory-limit.ts';
import type { Problem } from '../../../base/problem.ts';
import { readNamespace } from '../../../kubernetes.ts';
import type { Settings } from '../../../settings/resolve.ts';
import type { Scanner } from '../../../zookeeper/data/scanner.ts';
import { rejection } from '../problems.ts';
import { type LocalPod, notEnoughMemory } from './problems.ts';

/** Covers what this process and the server allocate between two checks. */
const marginBytes = 16 * 1024 ** 2;
const pollIntervalMs = 20;
/** How many copies of a znode's data the log scanner can hold at once. */
const maxCopies = 3;

/**
 * During a long scan, V8 otherwise grows its space for short-lived objects to more than 64 MiB, and lets the rest of the heap
 * reach several times its live size.
 */
export function keepHeapSmall(): void {
  const flags = '--semi-space-growth-factor=1 --heap-growing-percent=20';
  process.getBuiltinModule('node:v8').setFlagsFromString(flags);
}

/** Returns the limit of the cgroup that is mounted at `cgroups`. `MemoryGuard` reads the usage of that same cgroup. */
function readMountedCgroupLimit(cgroups: string): number | undefined {
  // The second argument names this process's cgroup beneath the mount. If it is empty, only the mount's root is read.
  return readMemoryCeiling(cgroups, '');
}

export function readLocalPod({ values }: Settings): LocalPod {
  // The host name has a domain if the pod sets setHostnameAsFQDN.
  return { name: hostname().replace(/\..*/, ''), namespace: readNamespace(), clientPort: values.clientPort };
}

export class MemoryGuard {
  readonly #pod: LocalPod | undefined;
  readonly #cgroups: string;
  readonly #limit: number | undefined;
  /** A budget is the total memory that this process may occupy. */
  readonly #budgetAtStart: number;
  #nextPollMs = 0;

  constructor(cgroups = '/sys/fs/cgroup', pod?: LocalPod) {
    this.#pod = pod;
    this.#cgroups = cgroups;
    this.#limit = readMountedCgroupLimit(cgroups);
    // This process has allocated little so far, so the free memory is its whole budget.
    this.#budgetAtStart = this.#readFree();
  }

  /** @throws {OperationalError} unless this process can grow by `bytes` */
  assertCanGrowBy(bytes: number): void {
    const shortage = this.#findShortage(bytes);
    if (shortage) throw rejection(shortage);
  }

  canGrowBy(bytes: number): boolean {
    return this.#findShortage(bytes) === undefined;
  }

  #findShortage(bytes: number): Problem | undefined {
    if (this.#limit === undefined) return undefined;
    const resident = process.memoryUsage.rss();
    const budgetNow = this.#readFree() + resident;
    // Each estimate can be too high, so the lower one is used:
    // - `#budgetAtStart` ignores the memory that the server, or files in a memory-backed TMPDIR, have taken since.
    // - `budgetNow` counts Node's code twice: as resident memory, and as page cache, which counts as free.
    const budget = Math.min(this.#budgetAtStart, budgetNow);
    const needed = resident + bytes + marginBytes;
    return needed > budget ? notEnoughMemory(needed, Math.max(0, budget), this.#limit, this.#pod) : undefined;
  }

  /** Checks the current usage, unless that has just been done. It is cheap enough to call for every record. */
  readonly poll = (): void => {
    if (performance.now() < this.#nextPollMs) return;
    this.assertCanGrowBy(0);
    this.#nextPollMs = performance.now() + pollIntervalMs;
  };

  /**
   * Returns a scanner that checks before each chunk.
   * @param isBuffering returns true while the scanner collects a znode's data. The copies of that data need memory too
   */
  watch<Result>(scanner: Scanner<Result>, isBuffering = (): boolean => false): Scanner<Result> {
    let bufferedBytes = 0;
    const write = (chunk: Buffer): boolean => {
      bufferedBytes = isBuffering() ? bufferedBytes + chunk.length : 0;
      const copiedBytes = maxCopies * bufferedBytes;
      // The margin covers a small value, so the cheaper periodic check is enough for it.
      if (copiedBytes > marginBytes / 2) this.assertCanGrowBy(copiedBytes);
      else this.poll();
      return scanner.write(chunk);
    };
    return { write, end: () => scanner.end() };
  }

  /** The page cache counts as free, because the kernel reclaims it before it kills a process. */
  #readFree(): number {
    const read = (...names: readonly string[]): string =>
      names
        .map((name) => ignoreErrors(() => readFileSync(`${this.#cgroups}/${name}`, 'utf8')))
        .find(Boolean) ?? '';
    // The first file is cgroup v2's, and the second v1's. In v1, only the `total_` values include nested cgroups.
    const usage = Number(read('memory.current', 'memory/memory.usage_in_bytes'));
    const lines = read('memory.stat', 'memory/memory.stat').split('\n');
    const stats = Object.fromEntries(lines.map((line) => line.split(' ')));
    const stat = (name: string): number => Number(stats[`total_${name}`] ?? stats[name] ?? 0);
    return (this.#limit ?? 0) - usage + stat('active_file') + stat('inactive_file');
  }
}
