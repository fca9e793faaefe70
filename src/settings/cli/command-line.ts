// Parses a command line that may contain setting flags. This is separate from parse.ts, so that zk-ok does not load the
// settings table. The values of settings are validated later, in settings/resolve.ts.

import { settingEntries } from '../table.ts';
import type { CommandSpec } from './command.ts';
import { type CommandLine, parseCommandLine } from './parse.ts';

/**
 * @param width the terminal width in columns, if stdout is a terminal
 * @throws {OperationalError} with every problem in the command line
 */
export function readCommandLine(
  argv: readonly string[],
  command: CommandSpec,
  width?: number,
): Promise<CommandLine> {
  const settings = command.takesSettings ? settingEntries : [];
  return parseCommandLine(argv, command, settings, width);
}
