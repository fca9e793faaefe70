// Reads the CPU limit that cgroup v2 or v1 places on this container.

import { join } from 'node:path';
import { ignoreErrors, readText } from './files.ts';

/**
 * Returns the container's CPU limit, rounded up as the JVM does, or undefined if it has none.
 * `os.availableParallelism` misses a cgroup v1 limit.
 */
export function readCpuLimit(cgroups = '/sys/fs/cgroup'): number | undefined {
  const read = (name: string): string | undefined => ignoreErrors(() => readText(join(cgroups, name)));
  const [quota, period] = read('cpu.max')?.split(' ') ?? [
    read('cpu/cpu.cfs_quota_us'),
    read('cpu/cpu.cfs_period_us'),
  ];
  // Without a limit, the quota is `max` in cgroup v2, and -1 in v1.
  const cpus = Number(quota) / Number(period);
  return cpus > 0 ? Math.ceil(cpus) : undefined;
}
