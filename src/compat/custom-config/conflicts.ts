// Reports the flags and variables that a user-supplied zoo.cfg leaves without effect.
//
// - A native value (zk-bootstrap's own flag or variable, such as ZK_TICK_TIME) that differs from the file's is an error.
// - Another image's variable, such as ZOO_TICK_TIME, gets only a note, because that image ignored it too.

import { hasSecret, isProblem, type Problem } from '../../base/problem.ts';
import { formatAssignment, type SettingDefinition } from '../../settings/definition.ts';
import { findNativeOrigin, type SettingSources } from '../../settings/sources.ts';
import { type SettingName, settingEntries, settingsTable } from '../../settings/table.ts';
import type { Dialect } from '../images/dialects/dialect.ts';
import { findOtherImagesVariables, findVariablesWithoutDialect } from '../images/ineffective-variables.ts';
import type { ImageVariables } from '../images/read-variables.ts';
import type { ConfiguredVariable } from '../images/variables.ts';
import type { Origins } from '../origins.ts';

/** The files that are not generated if the user supplies zoo.cfg. */
const omittedFiles = ['zoo.cfg', 'jaas.conf', 'java.security'];

/** These settings still work, because their keys (db.autocreate and snapshot.trust.empty) are passed as JVM flags. */
const passedAsFlags: readonly SettingName[] = ['ensembleState', 'snapshotTrustEmpty'];

/** The settings that would be written to one of `omittedFiles`, so that only the user's zoo.cfg can supply their values. */
export const fileControlledSettings: ReadonlySet<SettingName> = new Set(
  settingEntries
    .filter(
      ([name, { writtenTo }]) =>
        omittedFiles.includes(writtenTo?.file ?? '') && !passedAsFlags.includes(name),
    )
    .map(([name]) => name),
);

/** The settings without a zoo.cfg key. Another image's variables, such as ZOO_MY_ID, still supply their values. */
export const variableControlledSettings: readonly SettingName[] = [
  'myId',
  'confDir',
  'logDir',
  'logLevel',
  'user',
  'heapSize',
];

/** Never a conflict, because ZK_DATA_DIR and ZK_DATA_LOG_DIR may come from the Dockerfile instead of the operator. */
const directorySettings: readonly SettingName[] = ['dataDir', 'dataLogDir'];

/** @param fromFile the settings that were read from the zoo.cfg at `path`, each with its unparsed text */
export function checkConflicts(path: string, sources: SettingSources, fromFile: Origins): readonly Problem[] {
  const conflicts = findConflicts(sources, fromFile);
  if (conflicts.length === 0) return [];
  return [
    {
      id: 'existing-zoo-cfg',
      severity: 'error',
      subject: path,
      message: `${conflicts.join(', ')} ${conflicts.length > 1 ? 'conflict' : 'conflicts'} with the user-supplied ${path}, where the value is missing or different`,
      fix: `add the value to ${path} and unset the variable, or remove the file so that it is generated, which drops its other entries, including any for TLS and authentication`,
    },
  ];
}

/** Lists the native settings whose value is missing from the file or differs from it. Secrets are listed by name only. */
function findConflicts(sources: SettingSources, fromFile: Origins): readonly string[] {
  return [...fileControlledSettings].flatMap((name) => {
    const native = findNativeOrigin(name, sources);
    if (native === undefined || directorySettings.includes(name)) return [];
    // A value that cannot be read, such as a missing NAME_FILE, cannot be shown to match.
    if (isProblem(native)) return [native.subject];
    const definition: SettingDefinition = settingsTable[name];
    if (isSameValue(definition, native.text, fromFile.get(name)?.text ?? '')) return [];
    const isSecret = definition.isSecret || hasSecret(native.text);
    return [isSecret ? native.displayName : formatAssignment(native.displayName, native.text)];
  });
}

function isSameValue({ parser }: SettingDefinition, a: string, b: string): boolean {
  const first = parser.parse(a);
  const second = parser.parse(b);
  return first.ok && second.ok && JSON.stringify(first.value) === JSON.stringify(second.value);
}

/**
 * Reports a zoo.cfg that is combined with the variables of an image that always overwrote that file. It is unclear which
 * of the two the operator wants to apply.
 */
export function conflictsWithImage(
  path: string,
  { title }: Dialect,
  imageVariables: readonly string[],
): Problem {
  // The list is empty if the operator selected the image with ZK_DIALECT, which is then the conflicting variable.
  const names = imageVariables.length > 0 ? imageVariables.slice(0, 3).join(', ') : settingsTable.dialect.env;
  return {
    id: 'existing-zoo-cfg',
    severity: 'error',
    subject: path,
    message: `the user-supplied ${path} conflicts with ${names}: the ${title} image always generated its configuration from variables`,
    fix: `if the server has run with this file, unset the ${title} variables; only if it has run in the ${title} image, remove ${path}`,
  };
}

/** Notes that the file is used unchanged, and lists the variables that it leaves without effect. */
export function usedUnchangedNote(path: string, image: ImageVariables, fromFile: Origins): Problem {
  const ignored = [...findIgnoredImageVariables(image), ...findIgnoredDirectories(image.sources, fromFile)];
  const verb = ignored.length > 1 ? 'have' : 'has';
  const suffix = ignored.length > 0 ? `; ${ignored.join(', ')} ${verb} no effect` : '';
  return {
    id: 'zoo-cfg-adopted',
    severity: 'note',
    subject: path,
    message: `using the user-supplied ${path} unchanged, with -Dzookeeper.db.autocreate=false${suffix}`,
    fix: 'none needed; zk-gen-config --explain shows the settings read from the file',
  };
}

function findIgnoredImageVariables({
  dialect,
  sources,
  configuredVariables,
}: ImageVariables): readonly string[] {
  if (dialect === undefined) return findVariablesWithoutDialect(sources);
  const hasEffect = ({ definition }: ConfiguredVariable) =>
    definition.treatedAs === 'zkServer.sh variable' ||
    (definition.treatedAs === 'setting' && variableControlledSettings.includes(definition.setting));
  return [
    ...configuredVariables.filter((variable) => !hasEffect(variable)).map(({ displayName }) => displayName),
    ...findOtherImagesVariables(dialect, sources),
  ];
}

/** Lists the native directory settings that have no effect, because the file names another directory. */
function findIgnoredDirectories(sources: SettingSources, fromFile: Origins): readonly string[] {
  return directorySettings.flatMap((name) => {
    const native = findNativeOrigin(name, sources);
    return native && !isProblem(native) && native.text !== fromFile.get(name)?.text
      ? [formatAssignment(native.displayName, native.text)]
      : [];
  });
}
