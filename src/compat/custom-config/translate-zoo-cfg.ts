// Translates a user-supplied zoo.cfg into settings, and collects the problems in it. The file takes precedence over ZK_ variables
// and over another image's variables, which still supply the few settings that have no zoo.cfg key.

import type { Problem } from '../../base/problem.ts';
import { buildServerEnvironment } from '../images/jvm-variables.ts';
import { defaultLayout, layouts } from '../images/layout.ts';
import type { ImageVariables } from '../images/read-variables.ts';
import type { Machine } from '../machine.ts';
import type { Origins } from '../origins.ts';
import { mapSettingsToVariables } from '../setting-keys.ts';
import type { Translation } from '../translation.ts';
import { checkEntries, checkValues } from './check-entries.ts';
import {
  checkConflicts,
  conflictsWithImage,
  fileControlledSettings,
  usedUnchangedNote,
  variableControlledSettings,
} from './conflicts.ts';
import { type EffectiveZooCfg, mergeDynamicConfig, type ParsedZooCfg } from './file.ts';
import { displayNamesInFile, readFileSettings } from './read-settings.ts';

export function translateZooCfg(file: ParsedZooCfg, image: ImageVariables, machine: Machine): Translation {
  const { path } = file;
  const { dialect } = image;
  const { settings, errorBySetting, problems } = readAndCheck(mergeDynamicConfig(file), image, machine);
  // An image that generates zoo.cfg at every startup never used this file. Report that conflict instead of the file's content.
  const fileProblems = dialect?.overwritesConfig
    ? [conflictsWithImage(path, dialect, image.evidence)]
    : problems;
  // Messages name each setting by its key in the file. The server ID has no key, so it keeps a name such as ZOO_MY_ID.
  const idVariable = dialect && { myId: mapSettingsToVariables(dialect).myId };
  return {
    dialectName: dialect?.name,
    settings,
    errors: errorBySetting,
    variables: { ...displayNamesInFile(path), ...idVariable },
    controlledByFile: fileControlledSettings,
    problems: [...image.unsupportedErrors, ...fileProblems],
    serverEnvironment: dialect ? buildServerEnvironment(dialect, image.configuredVariables) : {},
  };
}

interface CheckedSettings {
  readonly settings: Origins;
  /** One error for each setting with an invalid value. */
  readonly errorBySetting: Translation['errors'];
  /** All remaining errors, warnings and notes. */
  readonly problems: readonly Problem[];
}

function readAndCheck(zooCfg: EffectiveZooCfg, image: ImageVariables, machine: Machine): CheckedSettings {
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
    errorBySetting: new Map([...errorBySetting, ...image.errorBySetting]),
    problems: [
      ...otherErrors,
      ...checkConflicts(zooCfg.path, image.sources, fromFile.settings),
      ...checkEntries(zooCfg, fromFile.settings, suggestDataDir(image)),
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

/** Suggests a dataDir for a file that lacks one: the directory with the data or a volume, or else the image's default. */
function suggestDataDir({ detectedLayout, dialect }: ImageVariables): string {
  return (detectedLayout ?? (dialect ? layouts[dialect.name] : defaultLayout)).dataDir;
}
