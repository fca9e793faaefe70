// Builds the origins of settings that come from another ZooKeeper image's variables or from a user-supplied zoo.cfg. An
// origin is a setting's unparsed text and its source, so that a message can name ZOO_TICK_TIME if the operator set that.
// `imageTitle` names the image that defines the variable or default, such as "Bitnami".

import type { Origin } from '../settings/sources.ts';
import { type SettingName, settingsTable } from '../settings/table.ts';

export type Origins = ReadonlyMap<SettingName, Origin>;

export function variableOrigin(displayName: string, text: string, imageTitle?: string): Origin {
  return withImage({ source: 'variable', displayName, text }, imageTitle);
}

export function defaultOrigin(name: SettingName, text: string, imageTitle?: string): Origin {
  return withImage({ source: 'default', displayName: settingsTable[name].env, text }, imageTitle);
}

/** Attributes a value to the variables that its inputs, such as zoo.cfg lines, come from. Without any, it is a default. */
export function derivedOrigin(
  name: SettingName,
  text: string,
  inputs: readonly { readonly from: string | undefined }[],
  imageTitle?: string,
): Origin {
  const variables = [...new Set(inputs.flatMap(({ from }) => from ?? []))];
  return variables.length > 0
    ? variableOrigin(variables.join(' and '), text, imageTitle)
    : defaultOrigin(name, text, imageTitle);
}

/** Returns the variables that `derivedOrigin` or `variableOrigin` has attributed a value to. */
export function listVariables({ source, displayName }: Origin): readonly string[] {
  return source === 'variable' ? displayName.split(' and ') : [];
}

export function withImage(origin: Origin, imageTitle: string | undefined): Origin {
  return imageTitle === undefined ? origin : { ...origin, image: imageTitle };
}

export function isDefault(origins: Origins, name: SettingName): boolean {
  return origins.get(name)?.source === 'default';
}
