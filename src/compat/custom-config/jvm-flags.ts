// Passes the few zoo.cfg keys that zk-bootstrap depends on as JVM flags, because it cannot add them to a user-supplied file.
// A line in that file takes precedence over the flag.

import type { Problem } from '../../base/problem.ts';
import type { Settings } from '../../settings/resolve.ts';
import { settingsTable } from '../../settings/table.ts';

export function customConfigFlags({ origins }: Settings): readonly string[] {
  // Stops a server with an empty volume from voting. check-entries.ts rejects a file that overrides it.
  const flags = ['-Dzookeeper.db.autocreate=false'];
  // ZooKeeper's default whitelist lacks the commands that the probes send.
  if (origins.commandWhitelist?.source === 'default') {
    const commands = settingsTable.commandWhitelist.default.replaceAll(' ', '');
    flags.push(`-Dzookeeper.4lw.commands.whitelist=${commands}`);
  }
  return flags;
}

/** Warns that zk-gen-config cannot pass `customConfigFlags`: it neither starts the server nor edits the user's files. */
export function flagsNotPassed(path: string): Problem {
  return {
    id: 'flags-not-given',
    severity: 'warning',
    subject: path,
    message: `${path} is user-supplied, so zk-gen-config cannot pass JVM flags; a server that lost its volume could vote, and an AdminServer could hand out or replace the data`,
    fix: 'start the server with zk-entrypoint instead',
  };
}
