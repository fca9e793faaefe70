// Creates the server's directories and, when running as root, chowns them to the server's user.
//
// That user could replace a directory with a symbolic link, to make root chown other files. Root therefore opens a path
// one component at a time without following links, and chowns the open descriptors instead of the paths.
import {
  chmodSync,
  closeSync,
  constants,
  fchownSync,
  fstatSync,
  lstatSync,
  mkdirSync,
  openSync,
  readdirSync,
  readlinkSync,
  statSync,
} from 'node:fs';
import { dirname, join, resolve } from 'node:path';
import { actAs, type Owner } from './accounts.ts';
import { ignoreErrors, readText } from './files.ts';
import { explainWriteFailure } from './permissions.ts';
import { errorCode, exitCodes, OperationalError, type Problem } from './problem.ts';

const directoryFlags = constants.O_RDONLY | constants.O_DIRECTORY | constants.O_NOFOLLOW;
/** Without O_NONBLOCK, opening a FIFO would block until it has a writer. */
const fileFlags = constants.O_RDONLY | constants.O_NONBLOCK | constants.O_NOFOLLOW;
/** The kernel's limit. A path with more symbolic links is treated as a loop. */
const maxLinks = 40;

/** The entries of a directory that must have the directory's owner. Missing entries are skipped. */
export interface OwnedContent {
  readonly files: readonly string[] | 'all';
  readonly directories?: Readonly<Record<string, OwnedContent>>;
}

const noContent: OwnedContent = { files: [] };

/**
 * Creates a directory and its parents. With an owner, which requires root, it also chowns the directory, every parent that
 * it creates, and the listed content.
 * @throws {OperationalError} if the directory cannot be created
 */
export function makeDirectory(path: string, owner: Owner | undefined, content = noContent): void {
  try {
    if (owner === undefined) makeWithParents(path);
    else makeForOwner(path, owner, content);
  } catch (error) {
    throw error instanceof OperationalError ? error : notWritableError(path, error, owner);
  }
}

/** Creates a directory for secrets. A mount point or a share may reject chmod, so each file must be private too. */
export function makePrivateDirectory(path: string): void {
  makeDirectory(path, undefined);
  ignoreErrors(() => chmodSync(path, 0o700));
}

function makeForOwner(path: string, owner: Owner, content: OwnedContent): void {
  try {
    withDescriptors((open) => chownWithContent(openOrCreatePath(path, owner, open), content, owner));
  } catch (error) {
    // Root cannot enter a directory that is private to the owner if it lacks CAP_DAC_OVERRIDE, or if the volume is on
    // NFS. The owner can, so create the directory as the owner instead.
    if (error instanceof OperationalError || errorCode(error) !== 'EACCES') throw error;
    actAs(owner, () => makeWithParents(path));
  }
}

/** Creates one level at a time, because Node's recursive mkdir never returns for a path under /proc. */
function makeWithParents(path: string): void {
  try {
    mkdirSync(path);
  } catch (error) {
    if (isDirectory(path)) return;
    if (errorCode(error) !== 'ENOENT' || isDirectory(dirname(path))) throw error;
    makeWithParents(dirname(path));
    makeWithParents(path);
  }
}

function isDirectory(path: string): boolean {
  return statSync(path, { throwIfNoEntry: false })?.isDirectory() ?? false;
}

/** Opens a path and returns its file descriptor, which `withDescriptors` closes later. */
type OpenDescriptor = (path: string, flags: number) => number;

/** Runs `work`, then closes every descriptor that it opened. */
function withDescriptors(work: (open: OpenDescriptor) => void): void {
  const descriptors: number[] = [];
  try {
    work((path, flags) => {
      const descriptor = openSync(path, flags);
      descriptors.push(descriptor);
      return descriptor;
    });
  } finally {
    for (const descriptor of descriptors) closeSync(descriptor);
  }
}

/** Returns the path of an entry in an open directory. This stands in for openat(2), which Node lacks. */
function entryPath(directory: number, name: string): string {
  return `/proc/self/fd/${directory}/${name}`;
}

/**
 * Opens a directory one component at a time, and returns its descriptor. Missing components are created for the owner.
 * A symbolic link is followed only if root owns it, because the server's user cannot have created such a link.
 */
function openOrCreatePath(path: string, owner: Owner, open: OpenDescriptor): number {
  let directory = open('/', directoryFlags);
  let currentPath = '/';
  let linkCount = 0;
  const components = splitPath(path);
  for (let name = components.shift(); name !== undefined; name = components.shift()) {
    const stats = lstatSync(entryPath(directory, name), { throwIfNoEntry: false });
    if (stats?.isSymbolicLink()) {
      linkCount += 1;
      if (stats.uid !== 0 || linkCount > maxLinks) throw untrustedLinkError(path, join(currentPath, name));
      // Continue from the root directory with the link's target, followed by the remaining components.
      components.unshift(...splitPath(resolve(currentPath, readlinkSync(entryPath(directory, name)))));
      directory = open('/', directoryFlags);
      currentPath = '/';
      continue;
    }
    if (stats === undefined) createAs(owner, entryPath(directory, name));
    directory = open(entryPath(directory, name), directoryFlags);
    currentPath = join(currentPath, name);
    if (stats === undefined) chown(directory, owner);
  }
  return directory;
}

/** Creates the directory as its owner if possible, because root may be unable to chown it (no CAP_CHOWN, or NFS). */
function createAs(owner: Owner, path: string): void {
  try {
    actAs(owner, () => mkdirSync(path));
  } catch {
    mkdirSync(path);
  }
}

function splitPath(path: string): string[] {
  return path.split('/').filter((name) => name !== '');
}

/** A directory's owner says nothing about its files, because root may have copied one into it since the last startup. */
function chownWithContent(directory: number, { files, directories = {} }: OwnedContent, owner: Owner): void {
  const names = files === 'all' ? readdirSync(entryPath(directory, '.')) : files;
  for (const name of names) ignoreErrors(() => chownFile(directory, name, owner));
  // Opening fails for a missing entry and for a symbolic link.
  for (const [name, content] of Object.entries(directories))
    ignoreErrors(() =>
      withDescriptors((open) =>
        chownWithContent(open(entryPath(directory, name), directoryFlags), content, owner),
      ),
    );
  // The directory is last, because root without CAP_DAC_OVERRIDE may be unable to enter it afterward.
  chown(directory, owner);
}

/** Skips hard links and mounted files, because they could be files from elsewhere. */
function chownFile(directory: number, name: string, owner: Owner): void {
  const path = entryPath(directory, name);
  const entry = lstatSync(path, { throwIfNoEntry: false });
  if (!entry?.isFile() || isOwnedBy(entry, owner)) return;
  withDescriptors((open) => {
    // The entry may have been replaced meanwhile, so only the descriptor can show that a chown is safe.
    const file = open(path, fileFlags);
    const stats = fstatSync(file);
    if (stats.isFile() && stats.nlink === 1 && identifyMount(file) === identifyMount(directory))
      chown(file, owner);
  });
}

/** The device is only a fallback, because a bind mount can come from the same device. */
function identifyMount(descriptor: number): string {
  const details = ignoreErrors(() => readText(`/proc/self/fdinfo/${descriptor}`)) ?? '';
  return /^mnt_id:.*/m.exec(details)?.[0] ?? String(fstatSync(descriptor).dev);
}

function chown(descriptor: number, owner: Owner): void {
  if (isOwnedBy(fstatSync(descriptor), owner)) return;
  try {
    fchownSync(descriptor, owner.uid, owner.gid);
  } catch {
    // Some network file systems forbid chown but let every user write. Otherwise, the first write reports the failure.
  }
}

function isOwnedBy({ uid, gid }: Owner, owner: Owner): boolean {
  return uid === owner.uid && gid === owner.gid;
}

function untrustedLinkError(path: string, link: string): OperationalError {
  return new OperationalError(exitCodes.files, {
    id: 'link-not-followed',
    severity: 'error',
    subject: path,
    message: `${path} goes through the symbolic link ${link}, which does not belong to root; root does not follow it`,
    fix: `use the real directory, or start the container as the server's user instead of root`,
  });
}

function notWritableError(path: string, cause: unknown, owner: Owner | undefined): OperationalError {
  const code = errorCode(cause);
  const failure = explainWriteFailure(path, code, owner);
  const fallbackFix = ['EEXIST', 'ENOTDIR'].includes(code)
    ? 'correct the path or its mount: the path or one of its parents exists, but is not a directory'
    : `check the path, and the storage that holds ${dirname(path)}`;
  const problem: Problem = {
    id: 'folder-not-writable',
    severity: 'error',
    subject: path,
    message: `${path} cannot be created as a directory by user ${process.getuid?.()} (${code})${failure?.reason ?? ''}`,
    fix: failure?.fix ?? fallbackFix,
  };
  return new OperationalError(exitCodes.files, problem, { cause });
}
