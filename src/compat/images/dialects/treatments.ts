// zk-bootstrap can replace the official, Bitnami or Confluent ZooKeeper image, and keep reading that image's environment
// variables. This file defines the ways in which such a variable can be treated, and the functions with which
// official.ts, bitnami.ts and confluent.ts list their variables.

import type { ParseResult } from '../../../base/parsers.ts';
import type { SettingName } from '../../../settings/table.ts';
import type { ConfigEntry } from '../../../zookeeper/zoo-cfg.ts';

/** An optional conversion to the setting's syntax, with a valid input to show in error messages. */
interface Conversion {
  readonly convert?: (text: string) => ParseResult<string>;
  readonly example?: string;
}

/** What zk-bootstrap does with a variable. */
type Treatment =
  /** The value configures one of zk-bootstrap's settings. */
  | (Conversion & { readonly treatedAs: 'setting'; readonly setting: SettingName })
  /** The image writes the value to this zoo.cfg key. */
  | (Conversion & { readonly treatedAs: 'zoo.cfg value'; readonly key: string })
  /** The value expands to any number of zoo.cfg lines. */
  | {
      readonly treatedAs: 'zoo.cfg lines';
      readonly parse: (text: string) => ParseResult<readonly ConfigEntry[]>;
      readonly example: string;
    }
  /** The value is a list of JVM flags. */
  | { readonly treatedAs: 'jvm flags' }
  /** zkServer.sh reads the variable itself, under the name `passedAs` if the two names differ. */
  | { readonly treatedAs: 'zkServer.sh variable'; readonly passedAs?: string }
  /** The variable enables authentication or encryption, which is not translated. Startup fails unless it is off. */
  | {
      readonly treatedAs: 'security switch';
      /** The effect for messages, such as "enables TLS for clients". */
      readonly effect: string;
      /** The settings that give the same protection, for the fix. */
      readonly replacement: string;
      /** True if the value requests no security, so that startup may continue. */
      readonly isOff: (text: string) => boolean;
      /** The value that turns the feature off. */
      readonly offValue: string;
      /** If true, startup also continues when client authentication is configured, whatever the variable's value. */
      readonly isMetByClientAuth?: true;
      /** If the value is a Java class name and the image's variables are read, it becomes this zoo.cfg key instead. */
      readonly classKey?: string;
    }
  /** The switch that enables SASL for clients, or a list of usernames or passwords, which applies only if the switch is on. */
  | { readonly treatedAs: 'client authentication' }
  /** The variable names the file that zkServer.sh reads. Startup fails unless that is the generated file. */
  | { readonly treatedAs: 'config file name'; readonly generatedName: string }
  /** The variable has no effect in zk-bootstrap, or had none in the original image. */
  | { readonly treatedAs: 'ignored' };

interface Defaults {
  /** The value of ENV in the image's Dockerfile. Derived images inherit it, so it does not count as set by the user. */
  readonly dockerfileValue?: string;
  /** A keyword that sets no value, so that the variable is treated as unset. */
  readonly unsetKeyword?: string;
  /** The image's value for an unset variable, if zk-bootstrap keeps it. Otherwise zk-bootstrap's own default applies. */
  readonly default?: string;
}

export type VariableDefinition = Treatment & Defaults;

export type SecuritySwitch = Extract<Treatment, { readonly treatedAs: 'security switch' }>;

/** Variables by name. */
export type VariableTable = Readonly<Record<string, VariableDefinition>>;

/** A variable that configures one of zk-bootstrap's settings. */
export function setting(name: SettingName, options: Conversion & Defaults = {}): VariableDefinition {
  return { treatedAs: 'setting', setting: name, ...options };
}

/** A variable that the image writes to a zoo.cfg key. */
export function zooCfgValue(key: string, options: Conversion & Defaults = {}): VariableDefinition {
  return { treatedAs: 'zoo.cfg value', key, ...options };
}

/** A variable that the image expands to any number of zoo.cfg lines. */
export function zooCfgLines(
  parse: (text: string) => ParseResult<readonly ConfigEntry[]>,
  example: string,
): VariableDefinition {
  return { treatedAs: 'zoo.cfg lines', parse, example };
}

/** A variable that turns on authentication or encryption. `isOff` recognizes the values that leave it off. */
export function securitySwitch(
  effect: string,
  replacement: string,
  offValue: string,
  isOff: (text: string) => boolean,
): SecuritySwitch {
  return { treatedAs: 'security switch', effect, replacement, offValue, isOff };
}

/** Returns the definition that applies to a value if the image's variables are read. */
export function resolveTreatment(definition: VariableDefinition, text: string): VariableDefinition {
  const key = definition.treatedAs === 'security switch' ? definition.classKey : undefined;
  return key !== undefined && /^(?:[A-Za-z_][\w$]*\.)+[A-Za-z_][\w$]*$/.test(text)
    ? zooCfgValue(key)
    : definition;
}

/** Variables that have no effect. */
export function ignored(...names: readonly string[]): VariableTable {
  return Object.fromEntries(names.map((name) => [name, { treatedAs: 'ignored' }]));
}

/** The variables that zkServer.sh reads, which therefore work in every image that runs it. */
export const zkServerVariables: VariableTable = Object.fromEntries(
  [
    'JVMFLAGS',
    'SERVER_JVMFLAGS',
    'JMXDISABLE',
    'JMXPORT',
    'JMXAUTH',
    'JMXSSL',
    'JMXLOCALONLY',
    'JMXHOSTNAME',
    'JMXLOG4J',
    'ZOO_LOG_FILE',
    'ZOOPIDFILE',
    'ZOO_DATADIR_AUTOCREATE_DISABLE',
  ].map((name) => [name, { treatedAs: 'zkServer.sh variable' }]),
);

/** Accepts only true and false. ZooKeeper would silently read any other value as false. */
export const javaBoolean = {
  convert(text) {
    const value = text.toLowerCase();
    return value === 'true' || value === 'false'
      ? { ok: true, value }
      : { ok: false, expected: 'true or false' };
  },
  example: 'true',
} satisfies Conversion;

/** Converts a number of MiB to a JVM size, such as `512m`. */
export function parseMebibytes(text: string): ParseResult<string> {
  return /^[1-9][0-9]{0,6}$/.test(text)
    ? { ok: true, value: `${text}m` }
    : { ok: false, expected: 'a number of MiB' };
}

/** Matches an IPv6 address in brackets, a hostname or an IPv4 address. */
export const hostPattern = String.raw`(?:\[[0-9a-f:.]+\]|[\w.-]{1,253})`;

/** Matches HOST:SERVER_PORT:ELECTION_PORT and an optional role. */
export const serverAddressPattern = String.raw`${hostPattern}:\d{1,5}:\d{1,5}(?::(?:participant|observer))?`;
