// Reads the settings from flags, variables and files. If the container was set up for another ZooKeeper image, or has a
// user-supplied zoo.cfg, that image's variables and that file are translated into settings too.

import type { Host } from '../base/host.ts';
import type { Problem } from '../base/problem.ts';
import type { CustomConfig } from '../compat/custom-config/index.ts';
import {
  checkLayout,
  emptyStorage,
  type ImageVariables,
  readVariables,
  type Storage,
  withPodList,
} from '../compat/images/index.ts';
import { type Machine, unknownMachine } from '../compat/machine.ts';
import { translate } from '../compat/translate.ts';
import type { Translation } from '../compat/translation.ts';
import { fullNameOf, resolveHostname, withSingleServer } from '../settings/hostname.ts';
import { resolveSettings, type Settings } from '../settings/resolve.ts';
import type { SettingSources } from '../settings/sources.ts';
import { type CustomConfigFile, readCustomConfig } from './read-custom-config.ts';
import { readSettingFiles } from './read-setting-files.ts';
import { createStorageReader, inspectDataDirectory } from './read-storage.ts';

export interface LoadedSettings {
  readonly settings: Settings;
  /** The settings from zk-bootstrap's own flags and variables only. */
  readonly untranslatedSettings: Settings;
  readonly translation: Translation;
  readonly customConfig: CustomConfig | undefined;
}

/** The configuration that is not written in zk-bootstrap's own terms, and so has to be translated. */
interface ForeignConfiguration {
  readonly image: ImageVariables;
  readonly zooCfg: CustomConfigFile | undefined;
}

export function readSettings(
  flags: ReadonlyMap<string, readonly string[]>,
  environment: NodeJS.ProcessEnv,
  host: Host,
): LoadedSettings {
  const sources = { flags, environment, files: readSettingFiles(environment) };
  const storage = createStorageReader();

  const foreign = findForeignConfiguration(sources, host, storage);
  const machine = inspectMachine(foreign, sources, host, storage);
  const translation = translate(foreign.image, foreign.zooCfg, machine);
  const resolved = resolveSettings({ ...sources, translated: translation });
  const settings = withSingleServer(
    withPodList(resolved, environment, resolveHostname(host, resolved)),
    host,
  );

  const isTranslated = translation.settings.size > 0 || translation.errors.size > 0;
  const problems = [...settings.problems, ...checkDefaultDataDir(settings, foreign, storage)];
  return {
    settings: { ...settings, problems },
    untranslatedSettings: isTranslated ? resolveSettings(sources) : settings,
    translation,
    customConfig: foreign.zooCfg,
  };
}

/** Detects the image that the container was set up for, and looks for a zoo.cfg in that image's configuration directory. */
function findForeignConfiguration(
  sources: SettingSources,
  host: Host,
  storage: Storage,
): ForeignConfiguration {
  const image = readVariables(sources, host, storage);
  const zooCfg = findZooCfg(image, sources);
  if (zooCfg || !image.isInferred) return { image, zooCfg };

  // The image was only guessed from the location of the data, and the guess may hide a zoo.cfg. For example, data in
  // /bitnami suggests Bitnami's configuration directory, although the user has mounted /conf/zoo.cfg.
  const imageIgnoringData = readVariables(sources, host, emptyStorage);
  const hiddenZooCfg = findZooCfg(imageIgnoringData, sources);
  return hiddenZooCfg ? { image: imageIgnoringData, zooCfg: hiddenZooCfg } : { image, zooCfg: undefined };
}

function findZooCfg(image: ImageVariables, sources: SettingSources): CustomConfigFile | undefined {
  const translated = { settings: image.origins, errors: new Map(), variables: {} };
  const { confDir } = resolveSettings({ ...sources, translated }).values;
  return readCustomConfig(confDir, image);
}

/** Reads the hostname and the data directory, from which the translation determines the server ID. */
function inspectMachine(
  { image, zooCfg }: ForeignConfiguration,
  sources: SettingSources,
  host: Host,
  storage: Storage,
): Machine {
  const hasNothingToTranslate = image.dialect === undefined && zooCfg === undefined;
  if (hasNothingToTranslate) return unknownMachine;
  // The path of the data directory is itself a translated setting, but one that does not depend on the machine.
  const settings = resolveSettings({ ...sources, translated: translate(image, zooCfg, unknownMachine) });
  return {
    hostName: fullNameOf(resolveHostname(host, settings)),
    volume: inspectDataDirectory(settings.values, storage),
  };
}

/** If the operator has not chosen the data directory, checks that the default does not miss existing data or a volume. */
function checkDefaultDataDir(
  settings: Settings,
  { image, zooCfg }: ForeignConfiguration,
  storage: Storage,
): readonly Problem[] {
  const isDefault = settings.origins.dataDir?.source === 'default' && zooCfg === undefined;
  const isImageAmbiguous = image.problem !== undefined;
  return isDefault && !isImageAmbiguous ? checkLayout(settings.values, image, storage) : [];
}
