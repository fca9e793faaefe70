// Defines the fields of a setting, derives its variable names and flag names, and formats it for messages.

import type { Parser } from '../base/parsers.ts';
import { quoteForShell } from '../base/shell.ts';

/** One entry of the settings table. Entries list their fields in this order. */
export interface SettingDefinition<T = unknown> {
  /** The environment variable. The flag name is derived from it: ZK_TICK_TIME becomes --tick-time. */
  readonly env: string;
  readonly envAliases?: readonly string[];
  /** Overrides the derived flag name. */
  readonly flag?: string;
  readonly flagAliases?: readonly string[];
  /** A repeatable flag. Each occurrence appends a line to the variable's value. */
  readonly lineFlag?: string;
  /** The text in the help and in the settings reference. */
  readonly description: string;
  /** Validates the text that the operator specified, and determines the type of the value. */
  readonly parser: Parser<T>;
  /** Printed with the description, such as `ms`. It is not part of the value. */
  readonly unit?: string;
  readonly default?: Default;
  /** A conditional default: `text` is the default only while the setting named by `setting` has a value. */
  readonly defaultWith?: { readonly setting: string; readonly text: string };
  /** A valid value to suggest in fixes, for settings whose default is not a usable example. */
  readonly example?: string;
  /** A secret is never printed. It has no flag, because flags are visible in the process list. */
  readonly isSecret?: true;
  /**
   * Joins two values, if the operator sets both this setting and its equivalent in another ZooKeeper image (such as a ZOO_*
   * variable). The other image's value comes first. Without a separator, that value is ignored.
   */
  readonly separator?: string;
  /** Where the value goes in the generated files. Absent if the setting has no entry of its own in them. */
  readonly writtenTo?: Destination;
  /**
   * With dynamic membership, the value's place in the dynamic configuration file. `--explain` prints it instead of
   * `writtenTo`.
   */
  readonly dynamicLocation?: string;
  /** The first ZooKeeper version that supports the setting, with one entry per release line if it was backported. */
  readonly since?: readonly string[];
  /** The heading in the help and in the settings reference. `inGroup` sets it. */
  readonly group: string;
}

/** The entries under one heading, by setting name. */
export type SettingGroup = Readonly<Record<string, Omit<SettingDefinition, 'group'>>>;

export function inGroup<T extends SettingGroup>(group: string, settings: T) {
  const entries = Object.entries(settings).map(([name, setting]) => [name, { ...setting, group }]);
  // Object.fromEntries loses the type of each entry, from which the types of the values are derived.
  return Object.fromEntries(entries) as { readonly [N in keyof T]: T[N] & { readonly group: string } };
}

/**
 * The generated file that receives a setting's value. A `key` is written to zoo.cfg automatically. A `location` is only a
 * label, and code elsewhere writes the value.
 */
export type Destination =
  | {
      readonly file: 'zoo.cfg';
      readonly key: string;
      /** Written instead of the setting's value. For example, every ZK_ENSEMBLE_STATE needs db.autocreate=false. */
      readonly fixedValue?: string;
      /** Additional zoo.cfg entries that are written when the setting has a value. */
      readonly entriesIfSet?: Readonly<Record<string, string>>;
      /** zoo.cfg entries that are written when the setting has no value. */
      readonly entriesIfUnset?: Readonly<Record<string, string>>;
      /** True if ZooKeeper copies the key to the system property zookeeper.KEY, which a JVM flag can also set. */
      readonly isProperty?: true;
    }
  | {
      readonly file: 'zoo.cfg' | 'java.env' | 'java.security' | 'jaas.conf' | 'myid' | 'log configuration';
      /** The place in the file, as `--explain` and the settings reference print it. */
      readonly location: string;
    };

export const zooCfg = (key: string) => ({ file: 'zoo.cfg', key }) as const;

/** A literal value, or a multiple of another setting. */
export type Default = string | { readonly times: number; readonly setting: string };

/** Returns the setting's variable and its aliases, without their NAME_FILE forms. */
export function variableNames(definition: SettingDefinition): readonly string[] {
  return [definition.env, ...(definition.envAliases ?? [])];
}

export function flagName(definition: SettingDefinition): string {
  return definition.flag ?? definition.env.replace(/^ZK_/, '').toLowerCase().replaceAll('_', '-');
}

/** Returns the setting's flag and its aliases, without leading dashes. `lineFlag` is not included. */
export function flagNames(definition: SettingDefinition): readonly string[] {
  return definition.isSecret ? [] : [flagName(definition), ...(definition.flagAliases ?? [])];
}

/** Returns a valid value: the example if there is one, otherwise the default. */
export function exampleValue({ example, default: defaultValue }: SettingDefinition): string {
  return example ?? (typeof defaultValue === 'string' ? defaultValue : '');
}

/**
 * Splits the display name of an entry in a variable or file, such as `-Dzookeeper.maxCnxns in JVMFLAGS`, into the entry's
 * name and its container. Any other display name has no container.
 */
function splitDisplayName(displayName: string): {
  readonly name: string;
  readonly container?: string | undefined;
} {
  const match = /^(\S+) in (.+)$/.exec(displayName);
  return { name: match?.[1] ?? displayName, container: match?.[2] };
}

/** Formats a setting with a value, such as `ZK_TICK_TIME=2000` or `-Xmx4G in KAFKA_OPTS`. */
export function formatSetting(displayName: string, text: string): string {
  const { name, container } = splitDisplayName(displayName);
  const separator = name.startsWith('-X') ? '' : '=';
  return `${name}${separator}${text}${container === undefined ? '' : ` in ${container}`}`;
}

/** Like `formatSetting`, but quotes the value for a shell if necessary. No shell reads an entry in a variable or file. */
export function formatAssignment(displayName: string, text: string): string {
  const isEntry = splitDisplayName(displayName).container !== undefined;
  return formatSetting(displayName, isEntry ? text : quoteForShell(text));
}

/** Returns the instruction that unsets a setting, or removes its entry from the enclosing variable or file. */
export function formatRemoval(displayName: string): string {
  const { name, container } = splitDisplayName(displayName);
  return container === undefined ? `unset ${displayName}` : `remove ${name} from ${container}`;
}
