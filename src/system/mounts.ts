// Finds the kind of volume that a path is on, from the mount table of this process.
import { readFileSync } from 'node:fs';

/**
 * An `explicit` volume was mounted by the operator. An `anonymous` one was created by the container runtime for a
 * VOLUME instruction, and is usually lost with the container.
 */
export type VolumeKind = 'explicit' | 'anonymous' | 'none';

export interface Mount {
  readonly path: string;
  readonly kind: VolumeKind;
}

/** Docker, Podman and containerd name an anonymous volume with 64 random hexadecimal digits. */
const anonymousSource = /\/[0-9a-f]{64}(?:\/_data)?$/;
const systemPartitions = ['/', '/var', '/var/lib', '/tmp'];

/** Empty on systems without /proc. */
export function readMounts(): readonly Mount[] {
  try {
    return parseMounts(readFileSync('/proc/self/mountinfo', 'utf8'));
  } catch {
    return [];
  }
}

/** Parses the format of proc_pid_mountinfo(5). A read-only mount cannot store data and has the kind `none`. */
export function parseMounts(mountinfo: string): readonly Mount[] {
  return mountinfo.split('\n').flatMap((line): readonly Mount[] => {
    const [, , , source = '', escaped, options = ''] = line.split(' ');
    if (escaped === undefined || systemPartitions.includes(escaped)) return [];
    const path = escaped.replace(/\\([0-7]{3})/g, (_, octal) =>
      String.fromCharCode(Number.parseInt(octal, 8)),
    );
    if (options.split(',').includes('ro')) return [{ path, kind: 'none' }];
    return [{ path, kind: anonymousSource.test(source) ? 'anonymous' : 'explicit' }];
  });
}

/** The innermost mount that contains the directory. */
export function mountOf(directory: string, mounts: readonly Mount[]): Mount {
  const containing = mounts.filter(({ path }) => `${directory}/`.startsWith(`${path}/`));
  return containing.sort((a, b) => a.path.length - b.path.length).at(-1) ?? { path: '/', kind: 'none' };
}
