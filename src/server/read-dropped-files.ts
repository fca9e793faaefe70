// Reads the files whose content startup does not apply: edited generated files, which it overwrites, and Confluent's template.

import { ignoreErrors, readText } from '../base/files.ts';
import { isPersistent } from '../base/mounts.ts';
import { confluentTemplatePath, readLiteralEntries } from '../compat/images/index.ts';
import { fallbackDirectory, isEdited, scriptNames } from '../config/conf-files.ts';
import { possibleFlags } from '../config/jvm/scripts.ts';
import { requirementsInFlags } from '../config/requirements.ts';
import type { SettingValues } from '../settings/table.ts';
import type { DataDirs } from '../volume/volume.ts';
import { serverIdOf } from '../zookeeper/server-line.ts';
import { type ConfigEntry, isEditedK8szkFile, parseProperties } from '../zookeeper/zoo-cfg.ts';
import { createStorageReader, resolveLayout } from './read-storage.ts';

export interface DroppedFile {
  readonly path: string;
  readonly kind: 'zoo.cfg' | 'script' | 'template';
  /** The zoo.cfg entries, or those that are equivalent to the JVM flags. */
  readonly entries: readonly ConfigEntry[];
  readonly memberCount?: number;
  /** The directories on a persistent volume, if the server needs them in place of its own. */
  readonly volumeDirs?: DataDirs | undefined;
}

/** An unedited generated file is left out, because it only has the previous settings. */
export function readDroppedFiles(values: SettingValues, hasCustomZooCfg: boolean): readonly DroppedFile[] {
  const { confDir } = values;
  const describe = (path: string, kind: DroppedFile['kind'], lines: readonly ConfigEntry[]): DroppedFile => {
    const entries = lines.map(([key, value]) => [key, value.trim()] as const);
    return {
      path,
      kind,
      entries,
      memberCount: countMembers(entries),
      volumeDirs: findVolumeDirs(entries, values),
    };
  };
  const zooCfg = hasCustomZooCfg ? [] : read(`${confDir}/zoo.cfg`);
  const scripts = [
    ...scriptNames.map((name) => `${confDir}/${name}`),
    `${fallbackDirectory(confDir)}/java.env`,
  ];
  return [
    ...zooCfg
      .filter(({ text }) => isEdited(text) || isEditedK8szkFile(text))
      .map(({ path, text }) => describe(path, 'zoo.cfg', parseProperties(text))),
    ...scripts
      .flatMap(read)
      .filter(({ text }) => isEdited(text))
      .map((script) => describe(script.path, 'script', requirementsInFlags(possibleFlags(script)))),
    ...read(confluentTemplatePath).map(({ path, text }) =>
      describe(path, 'template', readLiteralEntries(text)),
    ),
  ];
}

function read(path: string): readonly { readonly path: string; readonly text: string }[] {
  const text = ignoreErrors(() => readText(path));
  return text === undefined ? [] : [{ path, text }];
}

function countMembers(entries: readonly ConfigEntry[]): number {
  const listPath = new Map(entries).get('dynamicConfigFile');
  const list = listPath ? read(listPath).flatMap(({ text }) => parseProperties(text)) : [];
  return new Set([...entries, ...list].flatMap(([key]) => serverIdOf(key) ?? [])).size;
}

/** Returns the file's directories if a new server would start without their data, or would keep its own data off their volume. */
function findVolumeDirs(entries: readonly ConfigEntry[], values: SettingValues): DataDirs | undefined {
  const lines = new Map(entries);
  const dataDir = lines.get('dataDir');
  if (!dataDir?.startsWith('/')) return undefined;
  const dirs = { dataDir, dataLogDir: lines.get('dataLogDir') || dataDir };
  const storage = createStorageReader();
  const [named, used] = [storage(resolveLayout(dirs).dataDir), storage(resolveLayout(values).dataDir)];
  // A directory on which a server has started stays in use, also while a resync has emptied it.
  if (used.hasData || used.isManaged || !isPersistent(named.mount)) return undefined;
  const leavesData = named.hasData && values.ensembleState !== 'new';
  return leavesData || !isPersistent(used.mount) ? dirs : undefined;
}
