// Turns the flags and variables into typed settings: it parses the text of each setting, and applies the defaults. An
// `Origin` is that text and its source, which messages quote. Rules that involve several settings are in config/rules.

import { findIntendedValue } from '../base/intended-value.ts';
import { defaultTimeout, invalidValue } from '../base/parsers.ts';
import { editAdvice, isProblem, type Problem, quote, visiblePart } from '../base/problem.ts';
import { isCustomProviderPort } from './custom-provider.ts';
import { findDependentDefault } from './defaults.ts';
import { formatAssignment, type SettingDefinition } from './definition.ts';
import { parseExtraConfig } from './extra-config.ts';
import { findOrigins, type Origin, type SettingSources, type TranslatedSettings } from './sources.ts';
import { type SettingName, type SettingValues, settingEntries, settingsTable } from './table.ts';

export interface Settings {
  readonly values: SettingValues;
  readonly origins: Readonly<Partial<Record<SettingName, Origin>>>;
  /** Settings that failed validation. They keep their default values, so that the others can still be checked. */
  readonly invalid: ReadonlySet<SettingName>;
  readonly problems: readonly Problem[];
  /**
   * The name under which the user knows each setting, if the settings were translated from the variables of another
   * ZooKeeper image (such as ZOO_TICK_TIME) or from a user-supplied zoo.cfg.
   */
  readonly translatedNames: TranslatedSettings['variables'];
  /** The path of each empty file that a NAME_FILE variable points to, by variable name. */
  readonly emptyFiles: ReadonlyMap<string, string>;
  /** Another image's directories, if they have data or a volume and the default data directory has neither. */
  readonly unusedLayout?: Pick<SettingValues, 'dataDir' | 'dataLogDir'> | undefined;
  /** True if another image's data directory replaces the default, because it has the only volume. */
  readonly isLayoutAdopted?: boolean;
  /** The default log directory, if the logs are in the data directory instead. */
  readonly unusedLogDir?: string;
}

/**
 * Resolves every setting. The precedence is flag, variable, NAME_FILE, another image's variable, default. A blank value
 * is treated as unset.
 */
export function resolveSettings(sources: SettingSources): Settings {
  const configured = findOrigins(sources);
  const extraEntries = indexExtraConfig(configured.origins.get('extraConfig'));
  const values: Partial<Record<string, unknown>> = {};
  const origins: Partial<Record<SettingName, Origin>> = {};
  const errors = new Map<SettingName, Problem>();

  for (const [name, definition] of settingEntries) {
    const input = configured.origins.get(name) ?? findInExtraConfig(definition, extraEntries);
    const { origin, value, problem } = resolveSetting(definition, input);
    // The second pass supplies the default.
    if (value === defaultTimeout) continue;
    if (value !== undefined) values[name] = value;
    if (origin) origins[name] = origin;
    if (problem) errors.set(name, problem);
  }
  for (const [name, definition] of settingEntries) {
    // A default that depends on another setting can be computed only in this second pass.
    const dependent = values[name] === undefined ? findDependentDefault(definition, values) : undefined;
    if (dependent === undefined) continue;
    values[name] = dependent.value;
    origins[name] ??= { source: 'default', displayName: definition.env, text: dependent.text };
  }
  return {
    // The cast is safe because every setting with a default now has a value.
    values: values as SettingValues,
    origins,
    invalid: new Set(errors.keys()),
    problems: [...errors.values(), ...configured.problems],
    translatedNames: sources.translated?.variables ?? {},
    emptyFiles: new Map(
      [...sources.files]
        .filter(([, file]) => 'text' in file && file.text.trim() === '')
        .map(([variable, { path }]) => [variable, path]),
    ),
  };
}

interface ResolvedSetting {
  readonly origin?: Origin;
  readonly value?: unknown;
  readonly problem?: Problem;
}

function resolveSetting(
  definition: SettingDefinition,
  configured: Origin | Problem | undefined,
): ResolvedSetting {
  const defaultValue = resolveLiteralDefault(definition);
  if (configured === undefined) return defaultValue;
  if (isProblem(configured)) return { value: defaultValue.value, problem: configured };
  const result = definition.parser.parse(configured.text);
  if (result.ok) return { origin: configured, value: result.value };
  const problem = invalidValue(
    configured.displayName,
    result.expected,
    definition.isSecret ? '[hidden]' : visiblePart(configured.text, result.part),
    suggestFix(definition, configured),
  );
  return { origin: configured, value: defaultValue.value, problem };
}

/** Returns the last value of each key in ZK_EXTRA_CONFIG. An entry has the source `file`, like any other zoo.cfg line. */
function indexExtraConfig(extraConfig: Origin | Problem | undefined): ReadonlyMap<string, Origin> {
  if (extraConfig === undefined || isProblem(extraConfig)) return new Map();
  const lines = parseExtraConfig(extraConfig.text);
  const entries = new Map<string, Origin>();
  for (const [key, text] of lines.ok ? lines.value : [])
    entries.set(key, { source: 'file', displayName: `${key} in ${extraConfig.displayName}`, text });
  return entries;
}

/** Reads a setting from ZK_EXTRA_CONFIG, so that an entry keeps working after a release adds a setting for its key. */
function findInExtraConfig(
  { writtenTo, parser }: SettingDefinition,
  entries: ReadonlyMap<string, Origin>,
): Origin | undefined {
  // With a `fixedValue`, the zoo.cfg key holds a constant instead of the setting's value.
  const keyHoldsValue = writtenTo !== undefined && 'key' in writtenTo && writtenTo.fixedValue === undefined;
  if (!keyHoldsValue || isCustomProviderPort(writtenTo.key, (key) => entries.get(key)?.text))
    return undefined;
  const origin = entries.get(writtenTo.key);
  // An invalid entry is skipped here, because config/managed-keys.ts reports it.
  return origin?.text && parser.parse(origin.text).ok ? origin : undefined;
}

function resolveLiteralDefault({ env, default: text, parser }: SettingDefinition): ResolvedSetting {
  if (typeof text !== 'string') return {};
  const result = parser.parse(text);
  return result.ok ? { origin: { source: 'default', displayName: env, text }, value: result.value } : {};
}

/** Suggests the intended value, in the form in which the operator specified the setting. */
function suggestFix(definition: SettingDefinition, origin: Origin): string {
  const { assign, correct, remove } = chooseFixPhrases(origin);
  const intended = definition.isSecret
    ? undefined
    : findIntendedValue(origin.text, definition.parser, definition.unit);
  // Pasted into an env file or a manifest, an assignment with a shell's quotes would repeat the mistake.
  if (intended !== undefined && /^["']/.test(origin.text) && assign(intended).endsWith("'"))
    return `set ${origin.displayName} to ${intended} (quotes must not become part of the value)`;
  if (intended !== undefined) return assign(intended);
  if (definition === settingsTable.members) return `${correct}, in the form ${definition.example}`;
  if (definition === settingsTable.myId && origin.source !== 'file')
    return `${correct}, or ${remove} to derive the ID from the host name`;
  return definition.default === undefined ? correct : `${correct}, or ${remove} for the default`;
}

interface FixPhrases {
  readonly assign: (value: string) => string;
  readonly correct: string;
  readonly remove: string;
}

function chooseFixPhrases({ source, displayName }: Origin): FixPhrases {
  // The file is a zoo.cfg, a myid file, or the file that a NAME_FILE variable points to.
  if (source === 'file')
    return {
      assign: (value) => `write ${value} to the file`,
      correct: 'correct the file',
      remove: `unset ${displayName}`,
    };
  return {
    assign: (value) => formatAssignment(displayName, value),
    correct: `correct ${displayName}`,
    remove: source === 'flag' ? 'omit it' : 'unset it',
  };
}

/** An empty file leaves its setting unset. Names that file in a problem that a member list or a replica count would solve. */
export function withEmptyMemberFile({ emptyFiles, origins }: Settings, problem: Problem): Problem {
  for (const name of ['members', 'replicas'] as const) {
    const variable = `${settingsTable[name].env}_FILE`;
    const path = emptyFiles.get(variable);
    if (path === undefined || origins[name] !== undefined) continue;
    return {
      ...problem,
      message: `${problem.message}; ${variable} points to ${quote(path)}, which is empty`,
      ...editAdvice(problem, (fix) => `write the value to that file; or unset ${variable} and ${fix}`),
    };
  }
  return problem;
}

/** Returns the name to use in messages: the flag or variable that the operator set, otherwise the variable to set. */
export function displayName(settings: Settings, name: SettingName): string {
  return settings.origins[name]?.displayName ?? variableFor(settings, name);
}

/**
 * Returns the flag, variable or zoo.cfg key in which a new value takes effect. A flag or ZK_ variable that is already in use
 * comes first, because it would override a translated name such as ZOO_TICK_TIME.
 */
export function variableFor({ origins, translatedNames }: Settings, name: SettingName): string {
  const { env } = settingsTable[name];
  const origin = origins[name];
  const translatedName = translatedNames[name];
  if (origin?.source === 'flag') return origin.displayName;
  const isFromNativeVariable = origin?.source === 'variable' && origin.displayName !== translatedName;
  const isFromNativeFile = origin?.displayName === `${env}_FILE`;
  if (isFromNativeVariable || isFromNativeFile) return env;
  return translatedName ?? env;
}

/** Formats a new value for a fix, such as `ZOO_DATA_DIR=/srv` or `dataDir=/srv in /conf/zoo.cfg`. */
export function suggestSetting(settings: Settings, name: SettingName, text: string): string {
  return formatAssignment(variableFor(settings, name), text);
}

/** Like `variableFor`, but never returns another image's name. Use it if only the ZK_ variable or its flag accepts the value. */
export function nativeName({ origins }: Settings, name: SettingName): string {
  const origin = origins[name];
  return origin?.source === 'flag' ? origin.displayName : settingsTable[name].env;
}
