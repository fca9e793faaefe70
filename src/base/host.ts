// Reads information about the host from the operating system: its names and mounts, and random IDs.
import { existsSync, readFileSync } from 'node:fs';
import { hostname } from 'node:os';
import { ignoreErrors } from './files.ts';
import { findMount, findMountSource, hasContainerRoot, type Mount, parseMounts } from './mounts.ts';
import { runsInPod } from './pod.ts';

export interface Host {
  /** The output of `hostname`. */
  readonly name: string;
  /** The fully qualified name in the hosts file. The kubelet writes it before the DNS record exists. */
  readonly fullName?: string;
  readonly isPod: boolean;
}

export function readHost(environment: NodeJS.ProcessEnv, hostsFile = '/etc/hosts'): Host {
  const name = hostname();
  const fullName = findFullName(readSystemFile(hostsFile), name);
  const isPod = runsInPod(environment);
  return { name, isPod, ...(fullName ? { fullName } : {}) };
}

/** Returns the first name in the hosts file that consists of the short hostname and a domain. */
export function findFullName(hosts: string, name: string): string | undefined {
  const short = name.split('.')[0]?.toLowerCase();
  return parseHosts(hosts)
    .flatMap(({ names }) => names)
    .find((candidate) => candidate.toLowerCase().startsWith(`${short}.`));
}

/** Returns the addresses that the hosts file lists for a name. It sends no DNS query. */
export function readListedAddresses(name: string): readonly string[] {
  return parseHosts(readSystemFile('/etc/hosts'))
    .filter(({ names }) => names.some((candidate) => candidate.toLowerCase() === name.toLowerCase()))
    .map(({ address }) => address);
}

function parseHosts(
  hosts: string,
): readonly { readonly address: string; readonly names: readonly string[] }[] {
  return hosts.split('\n').map((line) => {
    const [address = '', ...names] = line.replace(/#.*/, '').trim().split(/\s+/);
    return { address, names };
  });
}

/** Returns an empty string if the file cannot be read, as on systems without /proc. */
function readSystemFile(path: string): string {
  return ignoreErrors(() => readFileSync(path, 'utf8')) ?? '';
}

export function readMounts(): readonly Mount[] {
  return parseMounts(readMountInfo());
}

/** Returns no mounts outside a container, where a mount can belong to any program on the machine. */
export function readContainerMounts({ isPod }: Host): readonly Mount[] {
  const mountinfo = readMountInfo();
  return isPod || isContainer(mountinfo) ? parseMounts(mountinfo) : [];
}

/** Returns the mounts that can be data volumes. A container has no system partitions, so a mount at /tmp counts there. */
export function readVolumeMounts(): readonly Mount[] {
  const mountinfo = readMountInfo();
  return isContainer(mountinfo) ? parseMounts(mountinfo, ['/']) : parseMounts(mountinfo);
}

function isContainer(mountinfo: string): boolean {
  return hasContainerRoot(mountinfo) || runtimeMarkers.some((path) => existsSync(path));
}

/** True if the operator has mounted no volume for the directory. A container has no system partitions, so a mount at /tmp counts. */
export function lacksMountedVolume(directory: string): boolean {
  const { kind, path } = findMount(directory, parseMounts(readMountInfo(), ['/']));
  return path === '/' || kind === 'anonymous';
}

/** Docker and Podman create these files, whatever their storage driver. */
const runtimeMarkers = ['/.dockerenv', '/run/.containerenv'];

/** Returns the path, within its own file system, of what is mounted at `mountPoint`. */
export function readMountSource(mountPoint: string): string | undefined {
  return findMountSource(readMountInfo(), mountPoint);
}

/** Returns an ID that changes when the machine restarts. */
export function readBootId(): string {
  return readSystemFile('/proc/sys/kernel/random/boot_id').trim();
}

const readMountInfo = () => readSystemFile('/proc/self/mountinfo');

/** Returns a random UUID. On Linux it comes from the kernel, because loading node:crypto would slow down every startup. */
export function randomId(): string {
  try {
    return readFileSync('/proc/sys/kernel/random/uuid', 'latin1').trim();
  } catch {
    return process.getBuiltinModule('node:crypto').randomUUID();
  }
}
