// Holds the state of the process that prepares a server. The startup pipeline may run several times in that process, but
// the process drops its root privileges, locks the volume and logs each warning only once.

import { existsSync } from 'node:fs';
import { dropPrivileges } from '../base/accounts.ts';
import { makeDirectory } from '../base/directories.ts';
import { logProblems } from '../base/log.ts';
import { OperationalError, type Problem } from '../base/problem.ts';
import { baseDirectories } from '../server/render.ts';
import { writeStartupFlags } from '../server/runtime-files.ts';
import type { Server } from '../server/server.ts';
import { writeStartupVariables } from '../server/startup-variables.ts';
import { rejectDanglingLinks } from '../volume/dangling-link.ts';
import { findHeldLock, lockVolume, volumeInUse } from '../volume/lock.ts';
import { volumeContent } from '../volume/ownership.ts';
import { distinctDirs } from '../volume/volume.ts';

interface StartupProcessOptions {
  /** Whether to lock the volume. False for zk-gen-config without --wait, which may run alongside the server. */
  readonly shouldLock?: boolean;
  /** The command-line flags to record for later commands in this container. */
  readonly flags?: readonly string[] | undefined;
}

export class StartupProcess {
  readonly program: string;
  readonly flags: readonly string[] | undefined;
  readonly #shouldLock: boolean;
  readonly #loggedMessages = new Set<string>();
  /** True once zk-restore has been run to apply a pending restore, which is attempted only once. */
  hasRunRestore = false;
  hasAcquiredVolume = false;
  hasWrittenConfiguration = false;
  /** True if root has left the volume to the running server that has locked it. */
  hasSkippedChown = false;
  /** Undefined while the volume is not locked. */
  lockFile: string | undefined;

  constructor(program: string, { shouldLock = true, flags }: StartupProcessOptions = {}) {
    this.program = program;
    this.flags = flags;
    this.#shouldLock = shouldLock;
  }

  /**
   * Creates the directories. The first call then switches to the server's user and locks the volume. Nothing after that
   * runs as root, so a symlink that the server's user has planted cannot redirect a privileged write.
   */
  acquireVolume(server: Server, directories = baseDirectories(server)): void {
    rejectDanglingLinks(server.settings.values);
    const isFirstCall = !this.hasAcquiredVolume;
    const willChown = isFirstCall && server.account !== undefined;
    this.#makeDirectories(
      server,
      willChown ? this.#omitLocked(server, directories) : directories,
      isFirstCall,
    );
    if (isFirstCall) {
      this.hasAcquiredVolume = true;
      if (server.account) dropPrivileges(server.account);
      if (this.#shouldLock) this.#lockVolume(server);
    }
    if (this.flags) writeStartupFlags(server.settings, this.flags);
    // Later commands derive the members from these variables. With a user-supplied zoo.cfg, they read that file instead.
    if (this.flags && !server.customConfig) writeStartupVariables(server.settings, process.env);
  }

  /**
   * A chown would take the files from a running server, which then exits at its next snapshot.
   * @throws {OperationalError} if this process needs a lock that another one holds
   */
  #omitLocked({ settings: { values } }: Server, directories: readonly string[]): readonly string[] {
    const heldLock = findHeldLock(values);
    if (heldLock === undefined) return directories;
    if (this.#shouldLock) throw volumeInUse(heldLock);
    this.hasSkippedChown = true;
    const isOnVolume = (path: string): boolean =>
      distinctDirs(values).some((top) => `${path}/`.startsWith(`${top}/`));
    return directories.filter((path) => !(isOnVolume(path) && existsSync(path)));
  }

  /** The server logs to the console, so it can run without its log directory. */
  #makeDirectories(
    { settings, account }: Server,
    directories: readonly string[],
    isFirstCall: boolean,
  ): void {
    const owner = isFirstCall ? account : undefined;
    const { logDir, confDir, dataDir, dataLogDir } = settings.values;
    for (const directory of directories) {
      try {
        makeDirectory(
          directory,
          owner,
          [dataDir, dataLogDir].includes(directory) ? volumeContent : undefined,
        );
      } catch (error) {
        const isOptional = directory === logDir && ![confDir, dataDir, dataLogDir].includes(logDir);
        if (!isOptional || !(error instanceof OperationalError)) throw error;
        // A later call may run as another user and fail with another message, which `logOnce` would not suppress.
        if (isFirstCall) this.logOnce(error.problems.map(logDirectoryUnavailable));
      }
    }
  }

  #lockVolume({ settings }: Server): void {
    const lock = lockVolume(settings.values.dataDir, settings.values.dataLogDir);
    if ('problem' in lock) logProblems(this.program, [lock.problem]);
    else this.lockFile = lock.path;
  }

  logOnce(problems: readonly Problem[]): void {
    const newProblems = problems.filter(({ message }) => !this.#loggedMessages.has(message));
    for (const { message } of newProblems) this.#loggedMessages.add(message);
    logProblems(this.program, newProblems);
  }
}

export function logDirectoryUnavailable(cause: Problem): Problem {
  const message = `${cause.message}; the server logs only to the console`;
  return { ...cause, id: 'log-directory-unavailable', severity: 'warning', message };
}
