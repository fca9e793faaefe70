// Lists the settings behind the tasks that several commands share, and reports the flags that a command does not use.
import type { Problem } from '../../base/problem.ts';
import { flagNames } from '../definition.ts';
import type { Environment } from '../sources.ts';
import { type SettingName, settingEntries } from '../table.ts';
import { type CommandSpec, usesSetting } from './command.ts';
import type { ParsedArguments } from './parse.ts';

/** Every command that takes settings reads these, to find the volume and to log. */
export const volumeSettings: readonly SettingName[] = [
  'dataDir',
  'dataLogDir',
  'confDir',
  'dialect',
  'extraConfig',
  'logFormat',
];

export const sizeLimitSettings: readonly SettingName[] = ['maxBuffer', 'jvmFlags'];

/** The settings that identify the members, and that a query to them needs. */
export const peerSettings: readonly SettingName[] = [
  'replicas',
  'members',
  'observers',
  'groups',
  'weights',
  'ensembleState',
  'joinServers',
  'membership',
  'myId',
  'hostName',
  'domain',
  'podIndex',
  'ordinalStart',
  'idOffset',
  'clientPort',
  'clientPortAddress',
  'secureClientPort',
  'serverPort',
  'electionPort',
  'jvmFlags',
  'tlsDir',
  'clientTls',
  'tlsClientAuth',
  'quorumTlsDir',
  'quorumTls',
  'quorumTlsNames',
  'tlsPassphrase',
  'user',
  'home',
  'version',
];

/** Marks a command to which zk-entrypoint forwards the server's flags. bin/internal/run-server exports the same variable. */
export const forwardingEnvironment = { STARTED_BY_ENTRYPOINT: 'true' };

export function hasForwardedFlags(environment: Environment): boolean {
  return environment.STARTED_BY_ENTRYPOINT === forwardingEnvironment.STARTED_BY_ENTRYPOINT;
}

/** Returns only warnings, because a script may pass one set of flags to every command. */
export function checkUnusedFlags(command: CommandSpec, flags: ParsedArguments['flags']): readonly Problem[] {
  return settingEntries
    .filter(([name]) => !usesSetting(command, name))
    .flatMap(([, setting]) => flagNames(setting))
    .filter((flag) => flags.has(flag))
    .map((flag) =>
      settingIgnored(
        `--${flag}`,
        `${command.name} does not use it`,
        `remove it; ${command.name} --help-all lists the settings that apply`,
      ),
    );
}

export function settingIgnored(subject: string, reason: string, fix: string): Problem {
  return {
    id: 'setting-ignored',
    severity: 'warning',
    subject,
    message: `${subject} is ignored: ${reason}`,
    fix,
  };
}

/** Rejects a flag because ignoring it would give a wrong result. */
export function flagNotApplicable(subject: string, reason: string, fix: string): Problem {
  return { id: 'flag-not-applicable', severity: 'error', subject, message: `${subject} ${reason}`, fix };
}
