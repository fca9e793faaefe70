// If the user supplies a zoo.cfg, the server runs with that file, and zk-bootstrap never modifies it. This file translates it
// into settings, so that validation and the startup checks see the values that the server will use. The file takes
// precedence over ZK_ variables, and over the variables of the image that zk-bootstrap replaces, as it did in that image.

import type { ConfigEntry } from '../../zookeeper/zoo-cfg.ts';
import { buildServerEnvironment } from '../images/jvm-variables.ts';
import type { ImageVariables } from '../images/read-variables.ts';
import type { Machine } from '../machine.ts';
import type { Origins } from '../origins.ts';
import { mapSettingsToVariables } from '../setting-keys.ts';
import type { Translation } from '../translation.ts';
import {
  checkConflicts,
  conflictsWithImage,
  fileControlledSettings,
  usedUnchangedNote,
  variableControlledSettings,
} from './conflicts.ts';
import { checkEntries, checkValues } from './entries.ts';
import { displayNamesInFile, type EffectiveZooCfg, isMembershipEntry, readFileSettings } from './settings.ts';

export interface CustomZooCfg {
  readonly path: string;
  readonly entries: readonly ConfigEntry[];
  /** The file that dynamicConfigFile points to, which then holds the members, or the error code from reading it. */
  readonly dynamic?:
    | { readonly path: string; readonly entries: readonly ConfigEntry[] }
    | { readonly path: string; readonly code: string }
    | undefined;
}

export function translateZooCfg(file: CustomZooCfg, image: ImageVariables, machine: Machine): Translation {
  const { path } = file;
  const { dialect } = image;
  const { settings, errors, problems } = readAndCheck(mergeDynamicConfig(file), image, machine);
  // If the image always overwrote zoo.cfg, the file may be a leftover, so its content is not worth reporting on.
  const fileProblems = dialect?.overwritesConfig
    ? [conflictsWithImage(path, dialect, image.evidence)]
    : problems;
  // The server ID has no zoo.cfg key, so messages keep calling it by the image's variable.
  const idVariable = dialect && { myId: mapSettingsToVariables(dialect).myId };
  return {
    dialectName: dialect?.name,
    settings,
    errors,
    variables: { ...displayNamesInFile(path), ...idVariable },
    controlledByFile: fileControlledSettings,
    problems: [...image.unsupportedErrors, ...fileProblems],
    serverEnvironment: dialect ? buildServerEnvironment(dialect, image.configuredVariables) : {},
  };
}

/** A dynamic configuration file replaces the members in zoo.cfg. */
function mergeDynamicConfig({ path, entries, dynamic }: CustomZooCfg): EffectiveZooCfg {
  if (dynamic === undefined) return { path, entries: trimEntries(entries) };
  const staticEntries = entries.filter((entry) => !isMembershipEntry(entry));
  if ('code' in dynamic) return { path, entries: trimEntries(staticEntries), unreadableDynamicFile: dynamic };
  return { path, entries: trimEntries([...staticEntries, ...dynamic.entries.filter(isMembershipEntry)]) };
}

function trimEntries(entries: readonly ConfigEntry[]): readonly ConfigEntry[] {
  return entries.map(([key, text]) => [key.trim(), text.trim()]);
}

function readAndCheck(
  zooCfg: EffectiveZooCfg,
  image: ImageVariables,
  machine: Machine,
): Pick<Translation, 'settings' | 'errors' | 'problems'> {
  const fromVariables = new Map(
    [...image.origins].filter(([name]) => variableControlledSettings.includes(name)),
  );
  const fromFile = readFileSettings(zooCfg, image, fromVariables, machine);
  const { errorBySetting, otherErrors } = checkValues(zooCfg);
  const fileSettings = errorBySetting.has('dataDir')
    ? withoutCopiedDataDir(fromFile.settings, zooCfg)
    : fromFile.settings;
  return {
    settings: new Map([...fromVariables, ...fileSettings]),
    errors: new Map([...errorBySetting, ...image.valueErrors]),
    problems: [
      ...otherErrors,
      ...checkConflicts(zooCfg.path, image.sources, fromFile.settings),
      ...checkEntries(zooCfg, fromFile.settings),
      ...fromFile.problems,
      usedUnchangedNote(zooCfg.path, image, fromFile.settings),
    ],
  };
}

/** dataLogDir defaults to a copy of dataDir. If dataDir is invalid, the copy would cause a second error for the same line. */
function withoutCopiedDataDir(settings: Origins, { entries }: EffectiveZooCfg): Origins {
  const hasDataLogDir = entries.some(([key]) => key === 'dataLogDir');
  return hasDataLogDir ? settings : new Map([...settings].filter(([name]) => name !== 'dataLogDir'));
}
