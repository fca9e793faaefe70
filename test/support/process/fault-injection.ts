// Injects file system faults into a command, which loads this module with `node --import`. It counts the node:fs
// calls that modify one directory tree. At a chosen call it either kills the process, to simulate a power failure,
// sends it a signal, or fails with ENOSPC. The FAULTS variable holds the configuration as JSON.
import fs from 'node:fs';
import { join } from 'node:path';

export interface Faults {
  /** Only calls on paths under this directory are counted. */
  readonly directory: string;
  /** A file that receives one line for each counted call: its name, its path and any target path. */
  readonly trace?: string;
  /** Kills the process before this call, counted from 1. If the call is a write, half of the data is written first. */
  readonly killAt?: number;
  /** Fails this write, counted from 1, and all later writes with ENOSPC. */
  readonly fullAt?: number;
  /** Sends a signal before the first call whose trace line matches the pattern `at`. `read PATH` matches an open for reading. */
  readonly signal?: { readonly name: NodeJS.Signals; readonly at: string };
}

const { directory, trace, killAt, fullAt, signal } = JSON.parse(process.env.FAULTS ?? '{}') as Faults;
const original = { ...fs };
// Open the trace file now, because the command may later drop the privileges needed to open it.
const traceFile = trace === undefined ? undefined : original.openSync(trace, 'a');
const openPaths = new Map<number, string>();
let calls = 0;
let writes = 0;
let hasSignaled = false;

function signalIfDue(name: string, path: string): void {
  if (!signal || hasSignaled || !new RegExp(signal.at).test(`${name} ${path.slice(directory.length)}`))
    return;
  hasSignaled = true;
  process.kill(process.pid, signal.name);
}

function die(): never {
  process.kill(process.pid, 'SIGKILL');
  for (;;);
}

/** Resolves a path of the form /proc/self/fd/N/NAME to the real path. */
function resolvePath(path: fs.PathLike): string {
  const [, handle = '', rest = ''] = /^\/proc\/self\/fd\/(\d+)\/(.*)$/.exec(String(path)) ?? [];
  const opened = openPaths.get(Number(handle));
  return opened === undefined ? String(path) : join(opened, rest);
}

function isWatched(path: string): boolean {
  return `${path}/`.startsWith(`${directory}/`);
}

/** Records a call, and kills the process if it is call number `killAt`. */
function recordCall(name: string, path: string, killHalfway?: () => void): void {
  signalIfDue(name, path);
  calls += 1;
  if (traceFile !== undefined) original.writeSync(traceFile, `${name} ${path.slice(directory.length)}\n`);
  if (calls !== killAt) return;
  killHalfway?.();
  die();
}

Object.assign(fs, {
  openSync(path: fs.PathLike, flags: fs.OpenMode, mode?: fs.Mode) {
    const name = resolvePath(path);
    if (isWatched(name) && isOpenForWriting(flags)) recordCall('open', name);
    else if (isWatched(name)) signalIfDue('read', name);
    const file = original.openSync(path, flags, mode);
    openPaths.set(file, name);
    return file;
  },
  closeSync(file: number) {
    openPaths.delete(file);
    original.closeSync(file);
  },
  writeSync(file: number, data: Uint8Array | string, ...rest: never[]) {
    const path = openPaths.get(file) ?? '';
    if (isWatched(path)) {
      const bytes = Buffer.from(data);
      recordCall('write', path, () => original.writeSync(file, bytes, 0, Math.ceil(bytes.length / 2)));
      writes += 1;
      if (fullAt !== undefined && writes >= fullAt)
        throw Object.assign(new Error('ENOSPC: no space left on device, write'), { code: 'ENOSPC' });
    }
    return original.writeSync(file, data as string, ...rest);
  },
});

/** True if opening a file with these flags can create or modify it. */
function isOpenForWriting(flags: fs.OpenMode | undefined): boolean {
  const { O_CREAT, O_WRONLY, O_RDWR } = fs.constants;
  if (typeof flags === 'number') return (flags & (O_CREAT | O_WRONLY | O_RDWR)) !== 0;
  return flags !== undefined && flags !== 'r';
}

for (const name of ['fsyncSync', 'ftruncateSync', 'fchmodSync', 'fchownSync'] as const) {
  const call = original[name] as (file: number, ...rest: unknown[]) => unknown;
  Object.assign(fs, {
    [name](file: number, ...rest: unknown[]) {
      const path = openPaths.get(file) ?? '';
      if (isWatched(path)) recordCall(name.replace('Sync', ''), path);
      return call(file, ...rest);
    },
  });
}

const pathFunctions = [
  'renameSync',
  'linkSync',
  'rmSync',
  'mkdirSync',
  'chownSync',
  'lchownSync',
  'truncateSync',
] as const;
for (const name of pathFunctions) {
  const call = original[name] as (path: fs.PathLike, ...rest: unknown[]) => unknown;
  Object.assign(fs, {
    [name](path: fs.PathLike, ...rest: unknown[]) {
      const resolved = resolvePath(path);
      const target = typeof rest[0] === 'string' ? ` ${rest[0].slice(directory.length)}` : '';
      if (isWatched(resolved)) recordCall(name.replace('Sync', ''), `${resolved}${target}`);
      return call(path, ...rest);
    },
  });
}
