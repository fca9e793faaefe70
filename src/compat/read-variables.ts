// The first of two steps that translate another ZooKeeper image's environment variables. It detects the image, reads its
// variables, and converts those that are not written to zoo.cfg, such as ZOO_CONF_DIR. The caller can then look for a
// user-supplied zoo.cfg in that directory. translate.ts is the second step, and converts the rest.

import type { Host } from '../base/host.ts';
import type { Problem } from '../base/problem.ts';
import type { Origin, SettingSources } from '../settings/sources.ts';
import type { SettingName } from '../settings/table.ts';
import { type ClientAuth, readClientAuth, withoutClientAuth } from './bitnami-auth.ts';
import { detectProfile, type ImageDetection } from './detect.ts';
import type { ImageProfile } from './image-profile.ts';
import type { Storage } from './layout.ts';
import { hasOfficialDirectories, withoutInheritedDirectories } from './official-directories.ts';
import { defaultOrigin, isDefault, type Origins, variableOrigin } from './origins.ts';
import { checkUnsupportedVariables, invalidVariable } from './problems.ts';
import { type ConfiguredVariable, readConfiguredVariables } from './variables.ts';

export interface ImageVariables extends ImageDetection {
  readonly sources: SettingSources;
  readonly configuredVariables: readonly ConfiguredVariable[];
  /** Set if Bitnami's client authentication is enabled. Its variables are then absent from the two fields above. */
  readonly clientAuth: ClientAuth | undefined;
  /** The unparsed text and source of each setting outside zoo.cfg, such as `myId` with "2" from ZOO_MY_ID. */
  readonly origins: Origins;
  /** The errors for invalid values of those settings. */
  readonly valueErrors: ReadonlyMap<SettingName, Problem>;
  /** The errors for variables that cannot be honored, such as one that enables the image's TLS support. */
  readonly unsupportedErrors: readonly Problem[];
}

export function readVariables(rawSources: SettingSources, host: Host, storage: Storage): ImageVariables {
  const detection = detectProfile(rawSources, host, storage);
  const { profile, isInferred } = detection;
  const clientAuth = readClientAuth(rawSources);
  // Ignore ZOO_DATA_LOG_DIR=/datalog and the like if the Dockerfile set them, because the operator did not choose them.
  const environment = withoutInheritedDirectories(rawSources.environment, storage);
  const sources = withoutClientAuth({ ...rawSources, environment }, clientAuth);
  const unsupportedErrors = checkUnsupportedVariables(sources, profile, clientAuth !== undefined);
  const common = { ...detection, sources, clientAuth, unsupportedErrors };
  if (!profile) return { ...common, configuredVariables: [], origins: new Map(), valueErrors: new Map() };

  const configuredVariables = readConfiguredVariables(profile, sources);
  const { origins, valueErrors } = convertSettingVariables(profile, configuredVariables);
  // Data in /data suggests the official image, but this container may run another image, which has no /conf or /logs.
  const mayLackImageDirectories = isInferred && !hasOfficialDirectories(rawSources.environment);
  return {
    ...common,
    configuredVariables,
    origins: mayLackImageDirectories ? withoutDefaults(origins, ['confDir', 'logDir']) : origins,
    valueErrors,
  };
}

function convertSettingVariables(
  profile: ImageProfile,
  variables: readonly ConfiguredVariable[],
): Pick<ImageVariables, 'origins' | 'valueErrors'> {
  const origins = imageDefaults(profile);
  const valueErrors = new Map<SettingName, Problem>();
  for (const variable of variables) {
    const { definition, text, displayName } = variable;
    if (definition.treatedAs !== 'setting') continue;
    const result = definition.convert?.(text) ?? { ok: true, value: text };
    if (result.ok) origins.set(definition.setting, variableOrigin(displayName, result.value, profile.title));
    else valueErrors.set(definition.setting, invalidVariable(variable, result));
  }
  return { origins, valueErrors };
}

function imageDefaults({ variables, fixedSettings, title }: ImageProfile): Map<SettingName, Origin> {
  const origins = new Map<SettingName, Origin>();
  for (const definition of Object.values(variables)) {
    if (definition.treatedAs === 'setting' && definition.default !== undefined)
      origins.set(definition.setting, defaultOrigin(definition.setting, definition.default, title));
  }
  for (const [name, text] of fixedSettings) origins.set(name, defaultOrigin(name, text, title));
  return origins;
}

/** Drops the image's defaults for these settings, so that zk-bootstrap's own defaults apply. */
function withoutDefaults(origins: Origins, names: readonly SettingName[]): Origins {
  return new Map([...origins].filter(([name]) => !(names.includes(name) && isDefault(origins, name))));
}
