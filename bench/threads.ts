// Reads the CPU time and context switches of the servers' threads. Unlike a rate, they show where a request's time goes.
import { readdirSync, readFileSync } from 'node:fs';
import { formatTable } from '../scripts/document.ts';
import { ignoreErrors } from '../src/base/files.ts';

interface ThreadUsage {
  /** The thread's name without its number. Linux truncates names to 15 characters. */
  readonly pool: string;
  readonly cpuMicros: number;
  readonly switches: number;
}

export type UsageByThread = ReadonlyMap<string, ThreadUsage>;

export function readThreads(pids: readonly number[]): UsageByThread {
  const threads = new Map<string, ThreadUsage>();
  // A thread can exit at any time.
  for (const path of pids.flatMap((pid) =>
    readdirSync(`/proc/${pid}/task`).map((id) => `/proc/${pid}/task/${id}`),
  ))
    ignoreErrors(() => {
      const pool = readFileSync(`${path}/comm`, 'utf8')
        .trim()
        .replace(/[-:#([].*/, '');
      const [cpuNanos = 0, , switches = 0] = readFileSync(`${path}/schedstat`, 'utf8').split(' ').map(Number);
      threads.set(path, { pool, cpuMicros: cpuNanos / 1000, switches });
    });
  return threads;
}

/** Returns the fraction of the threads' CPU time that the JIT compilers have used. */
export function measureCompilerShare(before: UsageByThread, after: UsageByThread): number {
  const sum = (pools: RegExp): number =>
    [...after]
      .filter(([, { pool }]) => pools.test(pool))
      .reduce((total, [id, { cpuMicros }]) => total + cpuMicros - (before.get(id)?.cpuMicros ?? 0), 0);
  return sum(/^C[12] Compiler/) / sum(/^/);
}

/** Formats each pool's usage per request. It omits threads that have exited, such as those that write snapshots. */
export function formatThreads(before: UsageByThread, after: UsageByThread, requests: number): string {
  const pools = Map.groupBy(after, ([, { pool }]) => pool).set('All', [...after]);
  const rows = [...pools]
    .map(([pool, threads]) => {
      const perRequest = (field: 'cpuMicros' | 'switches'): number =>
        threads.reduce((sum, [id, usage]) => sum + usage[field] - (before.get(id)?.[field] ?? 0), 0) /
        requests;
      return { pool, cpuMicros: perRequest('cpuMicros'), switches: perRequest('switches') };
    })
    .filter(({ cpuMicros }) => cpuMicros >= 0.5)
    .sort((a, b) => b.cpuMicros - a.cpuMicros)
    .map(({ pool, cpuMicros, switches }) => [pool, cpuMicros.toFixed(1), switches.toFixed(2)]);
  return formatTable(['Threads', 'CPU, µs/request', 'Switches/request'], rows);
}
