// Validates ZK_EXTRA_CONFIG, the operator's raw `key=value` lines for zoo.cfg, and divides them into zoo.cfg lines and JVM
// flags. ZooKeeper silently ignores a key that it does not read, so each key is looked up for the server's version.

import { type Problem, quote } from '../base/problem.ts';
import type { ExtraLine } from '../settings/extra-config.ts';
import { displayName, type Settings } from '../settings/resolve.ts';
import { checkValue } from '../zookeeper/key-values.ts';
import { type KeyLookUp, lookUpKey } from '../zookeeper/known-keys.ts';
import { checkManagedKey } from './managed-keys.ts';
import { suggestRequiredAuth } from './require-auth.ts';

export interface ExtraKeys {
  readonly lines: readonly ExtraLine[];
  /** The entries that ZooKeeper reads only as system properties. */
  readonly jvmFlags: readonly string[];
  readonly problems: readonly Problem[];
}

interface Entry {
  readonly line: ExtraLine;
  /** Whether and how this ZooKeeper version reads the key. */
  readonly lookup: KeyLookUp;
  /** The variable or flag that holds the entry, for messages. */
  readonly subject: string;
  readonly isRepeated: boolean;
}

export function classifyExtraKeys(settings: Settings, version: string | undefined): ExtraKeys {
  const lines: ExtraLine[] = [];
  const jvmFlags: string[] = [];
  const problems: Problem[] = [];
  for (const entry of lookUpEntries(settings, version)) {
    const { line, lookup, subject, isRepeated } = entry;
    const [key, value] = line;
    const conflict = isRepeated ? duplicateKey(key, subject) : checkManagedKey(line, subject, settings);
    // An earlier entry or a setting already writes the key, so drop the entry even if the conflict is only a warning.
    if (conflict) {
      problems.push(conflict);
      continue;
    }
    const problem = checkSupported(entry, settings, version);
    if (problem) problems.push(problem);
    if (problem?.severity === 'error') continue;
    if (lookup.kind === 'jvm') jvmFlags.push(`-D${lookup.property}=${value}`);
    else lines.push(line);
  }
  return { lines, jvmFlags, problems };
}

/** Only this many unknown keys are checked for typos, because the search is slow. So many keys probably belong to a plugin. */
const maxSuggestions = 100;

function lookUpEntries(settings: Settings, version: string | undefined): readonly Entry[] {
  const subject = displayName(settings, 'extraConfig');
  const seenKeys = new Set<string>();
  let unknownCount = 0;
  return (settings.values.extraConfig ?? []).map((line) => {
    const [key] = line;
    const lookup = lookUpKey(key, version, { suggest: unknownCount < maxSuggestions });
    if (lookup.kind === 'unknown') unknownCount += 1;
    const isRepeated = seenKeys.has(key);
    seenKeys.add(key);
    return { line, lookup, subject, isRepeated };
  });
}

function duplicateKey(key: string, subject: string): Problem {
  const message = `${subject} sets ${key} more than once; the server would use the last value`;
  return { id: 'duplicate-extra-key', severity: 'error', subject, message, fix: 'keep only one' };
}

/** Reports a key that this ZooKeeper version does not read, or a value that it would ignore. */
function checkSupported(
  { line, lookup, subject }: Entry,
  settings: Settings,
  version: string | undefined,
): Problem | undefined {
  const [key, value] = line;
  const label = `${key} in ${subject}`;
  // Other images write this key to require SASL from clients, but no ZooKeeper version reads it.
  if (key === 'requireClientAuthScheme') {
    const message = `ZooKeeper ignores ${label}; unauthenticated clients can still connect`;
    const fix = `remove the line; to reject them, ${suggestRequiredAuth(settings, version, value)}`;
    return { id: 'client-auth-scheme-ignored', severity: 'warning', subject, message, fix };
  }
  switch (lookup.kind) {
    case 'known':
      return checkValue(label, line, version);
    case 'newer': {
      const message = `${label} needs ZooKeeper ${lookup.since} or newer; this is ${version}`;
      const fix = `use ZooKeeper ${lookup.since} or newer, or remove the line to run without that feature`;
      return { id: 'key-needs-newer-zookeeper', severity: 'error', subject, message, fix };
    }
    case 'gone': {
      const message = `${label} has no effect since ZooKeeper ${lookup.until}; this is ${version}`;
      return { id: 'key-of-older-zookeeper', severity: 'error', subject, message, fix: 'remove the line' };
    }
    case 'jvm':
      return checkJvmFlagValue(line, subject) ?? checkValue(label, line, version);
    case 'unknown':
      return unknownKey(key, subject, version, lookup.nearest);
  }
}

function checkJvmFlagValue([key, value]: ExtraLine, subject: string): Problem | undefined {
  if (!/\s/.test(value)) return undefined;
  const message = `${key} in ${subject} is passed as a JVM flag, which cannot contain whitespace: ${quote(value)}`;
  return { id: 'blanks-in-jvm-flag', severity: 'error', subject, message, fix: 'remove the whitespace' };
}

/** A key that resembles a known key is probably a typo. Any other key may belong to a plugin, and is only a warning. */
function unknownKey(key: string, subject: string, version?: string, similarKey?: string): Problem {
  const release = version === undefined ? 'any ZooKeeper version' : `ZooKeeper ${version}`;
  const finding = `${key} in ${subject} is unknown to ${release}`;
  if (similarKey !== undefined) {
    const message = `${finding}; the server would ignore it`;
    return { id: 'misspelt-key', severity: 'error', subject, message, fix: `did you mean ${similarKey}?` };
  }
  const message = `${finding}; it becomes the system property zookeeper.${key}`;
  const fix = "check its spelling in ZooKeeper's administrator guide";
  return { id: 'unknown-key', severity: 'warning', subject, message, fix };
}
