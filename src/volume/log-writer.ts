// Finds out whether a process is writing to a transaction log in a directory.
import { constants, lstatSync, readdirSync, readlinkSync, realpathSync, statSync } from 'node:fs';
import { ignoreErrors, isSameFile } from '../base/files.ts';

/** Detects a server that holds no lock, because zk-entrypoint did not start it. It opens a log at its first transaction. */
export function hasLogWriter(directory: string): boolean {
  const logPrefix = ignoreErrors(() => `${realpathSync(`${directory}/version-2`)}/log.`);
  if (logPrefix === undefined) return false;
  const list = (path: string): readonly string[] =>
    ignoreErrors(() => readdirSync(path).map((name) => `${path}/${name}`)) ?? [];
  // Another container can have other files at the same path. The mode of a descriptor's link shows how it was opened.
  const writesLog = (link: string): boolean => {
    const path = readlinkSync(link);
    return (
      path.startsWith(logPrefix) &&
      isSameFile(statSync(link), statSync(path)) &&
      (lstatSync(link).mode & constants.S_IWUSR) !== 0
    );
  };
  return list('/proc').some((process) =>
    list(`${process}/fd`).some((link) => ignoreErrors(() => writesLog(link))),
  );
}
