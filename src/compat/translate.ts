// Translates the environment variables of another ZooKeeper image (official, Bitnami or Confluent), or a user-supplied
// zoo.cfg, into unparsed values for zk-bootstrap's settings. Each value keeps its original name for messages, so that
// later stages need not know where it came from. read-variables.ts has already detected the image.

import type { Problem } from '../base/problem.ts';
import { clientAuthWithZooCfg } from './bitnami-auth.ts';
import { type CustomZooCfg, translateZooCfg } from './custom-config.ts';
import { findVariablesWithoutProfile } from './ineffective-variables.ts';
import type { Machine } from './machine.ts';
import { variablesNotRead } from './problems.ts';
import type { ImageVariables } from './read-variables.ts';
import { translateVariables } from './translate-variables.ts';
import type { Translation } from './translation.ts';

export function translate(
  image: ImageVariables,
  zooCfg: CustomZooCfg | undefined,
  machine: Machine,
): Translation {
  const translation = translateImage(image, zooCfg, machine);
  const { clientAuth } = image;
  if (clientAuth === undefined) return translation;
  if (zooCfg)
    return {
      ...translation,
      problems: [clientAuthWithZooCfg(clientAuth, zooCfg.path), ...translation.problems],
    };
  const settings = new Map(translation.settings);
  if (clientAuth.users) settings.set('saslUsers', clientAuth.users);
  return { ...translation, settings, rootAclVariable: clientAuth.enabledBy };
}

function translateImage(
  image: ImageVariables,
  zooCfg: CustomZooCfg | undefined,
  machine: Machine,
): Translation {
  if (image.problem) return rejectAmbiguousImage(image, image.problem);
  if (zooCfg) return translateZooCfg(zooCfg, image, machine);
  const { profile } = image;
  return profile ? translateVariables({ ...image, profile }, machine) : reportUnreadVariables(image);
}

const emptyTranslation = {
  profileName: undefined,
  settings: new Map(),
  variables: {},
  serverEnvironment: {},
};

/** The variables belong to several images. The error takes the place of the member list, which is then not reported missing. */
function rejectAmbiguousImage({ unsupportedErrors }: ImageVariables, problem: Problem): Translation {
  return { ...emptyTranslation, settings: new Map([['members', problem]]), problems: unsupportedErrors };
}

/** No image was detected, so nothing is translated. */
function reportUnreadVariables({ sources, unsupportedErrors }: ImageVariables): Translation {
  const unread = findVariablesWithoutProfile(sources);
  return {
    ...emptyTranslation,
    problems: unread.length > 0 ? [...unsupportedErrors, variablesNotRead(unread)] : unsupportedErrors,
  };
}
