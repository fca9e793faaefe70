// Defines the interface of a zk-member subcommand, and the parts that several subcommands share.

import { dropPrivileges } from '../../base/accounts.ts';
import { duration } from '../../base/duration.ts';
import { logInfo } from '../../base/log.ts';
import { quoteForShell } from '../../base/shell.ts';
import { readNamespace } from '../../kubernetes.ts';
import { kubectl } from '../../server/served-record.ts';
import type { MemberServer, Server } from '../../server/server.ts';
import type { CommandOptions, CommandSpec } from '../../settings/cli/command.ts';
import type { OptionValues } from '../../settings/cli/option-values.ts';
import type { SettingName } from '../../settings/table.ts';
import type { Network } from '../../startup/peers/query.ts';
import type { LocalMember } from './local-member.ts';

export interface Subcommand<Options extends CommandOptions = CommandOptions>
  extends Pick<CommandSpec, 'examples' | 'isDestructive'> {
  /** One line for the overview in `zk-member --help`. */
  readonly about: string;
  /** The description in the subcommand's help. */
  readonly details: string;
  readonly options: Options;
  /** By default, a subcommand needs dynamic membership. */
  readonly supportsStaticMembership?: true;
  /** Saves the time to parse snapshots and transaction logs, for a subcommand that works through the running server. */
  readonly skipsDataParsing?: true;
  readonly writesVolume?: true;
  /** The settings that it reads, in addition to those that locate the volume and the peers. */
  readonly extraSettings?: readonly SettingName[];
  /** Returns the exit code. */
  run(local: LocalMember, options: OptionValues<Options>, context: SubcommandContext): Promise<number>;
}

export interface SubcommandContext {
  readonly server: MemberServer;
  readonly network: Network;
}

/** Infers the types of the option values that `run` receives. */
export function defineSubcommand<Options extends CommandOptions>(
  subcommand: Subcommand<Options>,
): Subcommand<Options> {
  return subcommand;
}

export const commandName = 'zk-member';

export function log(text: string): void {
  logInfo(commandName, text);
}

export function timeoutOption(defaultSeconds: number) {
  return {
    about: 'Timeout in seconds, or with a unit such as 2m',
    value: 'SECONDS',
    parser: duration(1, 86_400, 'seconds'),
    default: String(defaultSeconds),
    example: `--timeout=${defaultSeconds}`,
  };
}

/** Drops root privileges. `docker exec` runs as root, but the server's user must own the files on the volume. */
export function becomeServerUser({ account }: Server): void {
  if (account) dropPrivileges(account);
}

export function restartAdvice({ host }: Server): string {
  const command = host.isPod
    ? ` (${kubectl({ namespace: readNamespace() })} delete pod ${quoteForShell(host.name)})`
    : '';
  return `restart this server${command}, unless it is still waiting in startup`;
}
