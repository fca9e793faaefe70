// Reads the memory limits that cgroup v2 or v1 places on this process.

import { dirname, join } from 'node:path';
import { ignoreErrors, readText } from './files.ts';

const cgroupMount = '/sys/fs/cgroup';

/** Returns the container's own limit in bytes, or undefined if it has none. */
export function readMemoryLimit(cgroups = cgroupMount): number | undefined {
  return lowestLimit([read(cgroups, 'memory.max'), read(cgroups, 'memory/memory.limit_in_bytes')]);
}

/**
 * Returns the lowest limit of this process's cgroup and its ancestors, such as an ECS task or a systemd slice. Unlike the
 * container's own limit, this memory may be shared: on Kubernetes, it can be the whole node's.
 * @param membership the content of /proc/self/cgroup, which names the process's cgroup. In a cgroup namespace, it is `/`.
 */
export function readMemoryCeiling(
  cgroups = cgroupMount,
  membership = read('/proc/self/cgroup'),
): number | undefined {
  const v2Paths = withAncestors(/^0::(\/.*)$/m.exec(membership)?.[1]);
  const v1Paths = withAncestors(/^\d+:memory:(\/.*)$/m.exec(membership)?.[1]);
  return lowestLimit([
    read(cgroups, 'memory/memory.limit_in_bytes'),
    ...v2Paths.map((path) => read(cgroups, path, 'memory.max')),
    // This value includes the ancestors that a container cannot see. cgroup v2 has no equivalent.
    ...v1Paths.map(
      (path) => /^hierarchical_memory_limit (\d+)$/m.exec(read(cgroups, 'memory', path, 'memory.stat'))?.[1],
    ),
  ]);
}

function withAncestors(path = '/'): readonly string[] {
  return dirname(path) === path ? [path] : [path, ...withAncestors(dirname(path))];
}

/** cgroup v2 reports "no limit" as `max`, and v1 as a number near 2^63. */
function lowestLimit(texts: readonly (string | undefined)[]): number | undefined {
  const limits = texts.map(Number).filter((bytes) => bytes > 0 && bytes < 2 ** 60);
  return limits.length > 0 ? Math.min(...limits) : undefined;
}

function read(...path: readonly string[]): string {
  return ignoreErrors(() => readText(join(...path))) ?? '';
}
