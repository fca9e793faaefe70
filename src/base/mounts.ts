// Parses the mount table, and classifies each mount by how long it keeps data.

/**
 * - `explicit`: the operator mounted the volume.
 * - `anonymous`: the container runtime created it for a VOLUME instruction. It is usually lost with the container.
 * - `none`: there is no writable volume.
 */
export type VolumeKind = 'explicit' | 'anonymous' | 'none';

export interface Mount {
  readonly path: string;
  readonly kind: VolumeKind;
  /** Set for a volume that is created empty for each container (`tmpfs`) or for each pod (`emptyDir`). */
  readonly scratch?: 'tmpfs' | 'emptyDir' | undefined;
}

/** Docker, Podman and containerd name an anonymous volume with 64 random hexadecimal digits. */
const anonymousVolumePath = /\/[0-9a-f]{64}(?:\/_data)?$/;
/** These mounts belong to the system's own layout, so they do not count as data volumes. */
const systemPartitions = ['/', '/var', '/var/lib', '/tmp'];

/** Parses the format of proc_pid_mountinfo(5). A read-only mount cannot store data and has the kind `none`. */
export function parseMounts(mountinfo: string, skipped = systemPartitions): readonly Mount[] {
  return mountinfo.split('\n').flatMap((line): readonly Mount[] => {
    // The fourth field is the mounted directory's path within its own file system, and the fifth is the mount point.
    const [, , , sourcePath = '', escapedPath, options = ''] = line.split(' ');
    if (escapedPath === undefined || skipped.includes(escapedPath)) return [];
    // The kernel writes whitespace and backslashes as octal escapes, such as \040.
    const path = escapedPath.replace(/\\([0-7]{3})/g, (_, octal) =>
      String.fromCharCode(Number.parseInt(octal, 8)),
    );
    if (options.split(',').includes('ro')) return [{ path, kind: 'none' }];
    const kind = anonymousVolumePath.test(sourcePath) ? 'anonymous' : 'explicit';
    if (sourcePath.includes('/kubernetes.io~empty-dir/')) return [{ path, kind, scratch: 'emptyDir' }];
    // A subdirectory of a tmpfs is a bind mount from the host, which outlives the container and is not scratch space.
    const isWholeTmpfs = sourcePath === '/' && line.includes(' - tmpfs ');
    return [isWholeTmpfs ? { path, kind, scratch: 'tmpfs' } : { path, kind }];
  });
}

/** Returns the path, within its own file system, of the last mount at `mountPoint`. */
export function findMountSource(mountinfo: string, mountPoint: string): string | undefined {
  const mounts = mountinfo.split('\n').map((line) => line.split(' '));
  return mounts.findLast(([, , , , path]) => path === mountPoint)?.[3];
}

/** True if the root directory is on a file system that container runtimes assemble from an image. */
export function hasContainerRoot(mountinfo: string): boolean {
  return /^(?:\S+ ){4}\/ .* - (?:overlay|fuse\.fuse-overlayfs|tmpfs) /m.test(mountinfo);
}

/** True if the mount keeps its data when the container or the pod is replaced. */
export function isPersistent({ kind, scratch }: Mount): boolean {
  return kind === 'explicit' && scratch === undefined;
}

/** Returns the innermost mount that contains the directory. */
export function findMount(directory: string, mounts: readonly Mount[]): Mount {
  const containing = mounts.filter(({ path }) => `${directory}/`.startsWith(`${path}/`));
  return containing.sort((a, b) => a.path.length - b.path.length).at(-1) ?? { path: '/', kind: 'none' };
}
