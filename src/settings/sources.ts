// Finds the unparsed text of each setting. "Native" sources are zk-bootstrap's own: a flag, else a ZK_ variable, else the
// file that ZK_NAME_FILE names. "Translated" values come from another ZooKeeper image's variables or from a user-supplied
// zoo.cfg, and normally rank below native values. This module does no I/O; the caller reads the files.

import { convertDuration, isTimeUnit } from '../base/duration.ts';
import { isServiceLink } from '../base/parsers.ts';
import { isProblem, type Problem, quote } from '../base/problem.ts';
import { flagNames, type SettingDefinition, variableNames } from './definition.ts';
import { quoteFilePath, type ReadFailure } from './misplaced-secrets.ts';
import { type SettingName, settingEntries, settingsTable } from './table.ts';

/** The unparsed value of a setting, and where it came from. */
export interface Origin {
  readonly source: 'flag' | 'variable' | 'file' | 'default';
  /** The name as the operator wrote it, such as `--tick-time` or `tickTime in /conf/zoo.cfg`. */
  readonly displayName: string;
  readonly text: string;
  /** What the operator wrote, if a translation has replaced it with a placeholder in `text`. */
  readonly originalText?: string;
  /** True for the client address in this server's member line (server/listed-client-address.ts). */
  readonly isFromMemberLine?: true;
  /** The title of the image that defines the variable or default, if it is not zk-bootstrap. */
  readonly image?: string;
  /** The translated value with which `text` begins, if a native value was appended to one. */
  readonly appendedTo?: Origin;
}

/** Settings that compat/ translated from another image's variables or from a user-supplied zoo.cfg. */
export interface TranslatedSettings {
  readonly settings: ReadonlyMap<SettingName, Origin>;
  /** The settings that could not be translated. An error takes precedence over a value in `settings`. */
  readonly errors: ReadonlyMap<SettingName, Problem>;
  /** The name of each setting in that image or file. */
  readonly variables: Readonly<Partial<Record<SettingName, string>>>;
  /** The settings that only a user-supplied zoo.cfg can set. Their ZK_ variables and flags are ignored. */
  readonly controlledByFile?: ReadonlySet<SettingName>;
}

/** The contents of a file, or the error code from reading it, such as `ENOENT`. */
export type FileText = { readonly path: string; readonly text: string } | ReadFailure;

export type Environment = Readonly<Record<string, string | undefined>>;

export interface SettingSources {
  /** The values of every occurrence of each flag, by flag name without dashes. */
  readonly flags: ReadonlyMap<string, readonly string[]>;
  readonly environment: Environment;
  /** The files that NAME_FILE variables point to, by variable name. */
  readonly files: ReadonlyMap<string, FileText>;
  readonly translated?: TranslatedSettings;
}

/** Returns the origin or read error of each configured setting, and warnings about variables that are ignored. */
export function findOrigins(sources: SettingSources): {
  readonly origins: ReadonlyMap<SettingName, Origin | Problem>;
  readonly problems: readonly Problem[];
} {
  const origins = settingEntries.flatMap(([name]) => {
    const origin = chooseOrigin(name, sources);
    return origin ? [[name, origin] as const] : [];
  });
  return {
    origins: new Map(origins),
    problems: [...shadowedFileWarnings(sources), ...serviceLinkWarnings(sources.environment)],
  };
}

/** Prefers the native value to the translated value, or concatenates them if the setting has a separator. */
function chooseOrigin(name: SettingName, sources: SettingSources): Origin | Problem | undefined {
  const translated = sources.translated?.errors.get(name) ?? sources.translated?.settings.get(name);
  if (sources.translated?.controlledByFile?.has(name)) return translated;
  const native = findNativeOrigin(name, sources);
  if (native === undefined || translated === undefined) return native ?? translated;

  const { separator, parser }: SettingDefinition = settingsTable[name];
  if (separator === undefined || isProblem(native)) return native;
  if (isProblem(translated)) return translated;
  const joined = { ...native, text: `${translated.text}${separator}${native.text}`, appendedTo: translated };
  // An invalid part stays separate, so that the error and its fix refer to one variable.
  const isInvalid = ({ text }: Origin): boolean => !parser.parse(text).ok;
  return isInvalid(joined) ? ([translated, native].find(isInvalid) ?? joined) : joined;
}

export function isSetNatively(name: SettingName, sources: SettingSources): boolean {
  return findNativeOrigin(name, sources) !== undefined;
}

/** Looks up a setting in zk-bootstrap's own flags, variables and files. Returns a problem if its file cannot be read. */
export function findNativeOrigin(name: SettingName, sources: SettingSources): Origin | Problem | undefined {
  const definition: SettingDefinition = settingsTable[name];
  const origin = findFlagOrVariable(definition, sources);
  if (definition.lineFlag === undefined || (origin && isProblem(origin))) return origin;
  // Each use of a repeatable flag, such as --set KEY=VALUE, appends a line to the value.
  const lines = sources.flags.get(definition.lineFlag)?.join('\n').trim();
  // An invalid value keeps its own name, so that the error does not blame the flag.
  if (!lines || (origin && !definition.parser.parse(origin.text).ok)) return origin;
  const text = origin ? `${origin.text}\n${lines}` : lines;
  return { source: 'flag', displayName: `--${definition.lineFlag}`, text };
}

function findFlagOrVariable(
  definition: SettingDefinition,
  sources: SettingSources,
): Origin | Problem | undefined {
  for (const flag of flagNames(definition)) {
    const text = sources.flags.get(flag)?.at(-1)?.trim();
    if (text) return { source: 'flag', displayName: `--${flag}`, text: inSettingUnit(text, definition) };
  }
  for (const env of variableNames(definition)) {
    const origin = findVariableOrFile(env, definition, sources);
    if (origin) return origin;
  }
  return undefined;
}

/** Converts a duration, as in --tick-time=2s. Text that would not be valid stays as typed, for the error message. */
function inSettingUnit(text: string, { unit, parser }: SettingDefinition): string {
  const value = isTimeUnit(unit) ? convertDuration(text, unit) : undefined;
  return value !== undefined && parser.parse(String(value)).ok ? String(value) : text;
}

/** Reads NAME, or else NAME_FILE. Values are trimmed, but a secret loses only its trailing newline. */
function findVariableOrFile(
  env: string,
  { isSecret }: SettingDefinition,
  { environment, files }: SettingSources,
): Origin | Problem | undefined {
  const strip = (text: string) => (isSecret ? text.replace(/\r?\n$/, '') : text.trim());
  const text = strip(environment[env] ?? '');
  if (text.trim() !== '' && !isServiceLink(text)) return { source: 'variable', displayName: env, text };

  const file = files.get(`${env}_FILE`);
  if (file === undefined) return undefined;
  if ('code' in file) return fileUnreadable(env, file);
  const content = strip(file.text);
  // An empty secret file must fail validation. Treating it as unset would disable authentication.
  if (content === '' && !isSecret) return undefined;
  return { source: 'file', displayName: `${env}_FILE`, text: content };
}

/** Warns about each variable that shadows its NAME_FILE form. */
function shadowedFileWarnings(sources: SettingSources): readonly Problem[] {
  return settingEntries.flatMap(([, definition]) => {
    const origin = findFlagOrVariable(definition, sources);
    if (!origin || isProblem(origin) || !sources.files.has(`${origin.displayName}_FILE`)) return [];
    const { displayName: env } = origin;
    return [
      {
        id: 'setting-given-twice',
        severity: 'warning',
        subject: env,
        message: `${env} and ${env}_FILE are both set; ${env} is used, and the file is not read`,
        fix: `keep only one: unset ${env} or ${env}_FILE`,
      } as const,
    ];
  });
}

export function fileUnreadable(env: string, file: ReadFailure): Problem {
  return {
    id: 'file-unreadable',
    severity: 'error',
    subject: `${env}_FILE`,
    message: `${env}_FILE points to ${quoteFilePath(env, file)}, which cannot be read: ${file.code}`,
    fix: `mount a file there that this user can read, or unset ${env}_FILE and set ${env}`,
  };
}

/**
 * Warns about variables that Kubernetes set, not the operator. For a Service named zk-client, it injects
 * ZK_CLIENT_PORT=tcp://IP:PORT, which collides with a setting.
 */
function serviceLinkWarnings(environment: Environment): readonly Problem[] {
  return settingEntries
    .flatMap(([, definition]) => variableNames(definition))
    .map((env) => [env, environment[env] ?? ''] as const)
    .filter(([, text]) => isServiceLink(text))
    .map(([env, text]) => ({
      id: 'service-link-ignored',
      severity: 'warning',
      subject: env,
      message: `${env} is ignored: ${quote(text)} is a Kubernetes service link for the Service ${serviceName(env)}`,
      fix: `set enableServiceLinks: false in the pod spec, or set ${env} in the manifest, which overrides the link`,
    }));
}

function serviceName(env: string): string {
  return env
    .replace(/_PORT$/, '')
    .toLowerCase()
    .replaceAll('_', '-');
}
