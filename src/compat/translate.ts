// Translates the environment variables of another ZooKeeper image (official, Bitnami or Confluent), or a user-supplied
// zoo.cfg, into unparsed values for zk-bootstrap's settings. Each value keeps its original name for messages, so that
// later stages need not know where it came from. images/read-variables.ts has already detected the image.

import { isProblem, type Problem } from '../base/problem.ts';
import { type ParsedZooCfg, translateZooCfg } from './custom-config/index.ts';
import { type ClientAuth, clientAuthWithZooCfg } from './images/bitnami-auth.ts';
import { findDroppedVariables } from './images/dropped-variables.ts';
import type { ImageVariables } from './images/index.ts';
import { translateVariables } from './images/index.ts';
import { findVariablesWithoutDialect } from './images/ineffective-variables.ts';
import { findDisabledPurging } from './images/official-defaults.ts';
import { variablesNotRead } from './images/problems.ts';
import type { Machine } from './machine.ts';
import type { Translation } from './translation.ts';

export function translate(
  image: ImageVariables,
  zooCfg: ParsedZooCfg | undefined,
  machine: Machine,
): Translation {
  const droppedVariables = findDroppedVariables(image, zooCfg !== undefined);
  const translation = { ...translateImage(image, zooCfg, machine), droppedVariables };
  const { clientAuth } = image;
  if (clientAuth === undefined) return translation;
  return zooCfg ? rejectClientAuth(translation, clientAuth, zooCfg) : addClientAuth(translation, clientAuth);
}

function translateImage(
  image: ImageVariables,
  zooCfg: ParsedZooCfg | undefined,
  machine: Machine,
): Translation {
  const { dialect, problem: ambiguity } = image;
  if (ambiguity) return rejectAmbiguousImage(image, ambiguity);
  if (zooCfg) return translateZooCfg(zooCfg, image, machine);
  if (dialect) return translateVariables({ ...image, dialect }, machine);
  return { ...reportUnreadVariables(image), settings: findDisabledPurging(image.sources) };
}

/** The variables belong to several images, so the member list cannot be determined. It counts as invalid, not as missing. */
function rejectAmbiguousImage({ unsupportedErrors }: ImageVariables, ambiguity: Problem): Translation {
  return { ...translateNothing(unsupportedErrors), errors: new Map([['members', ambiguity]]) };
}

function reportUnreadVariables({ sources, unsupportedErrors }: ImageVariables): Translation {
  const unread = findVariablesWithoutDialect(sources);
  return translateNothing(
    unread.length > 0 ? [...unsupportedErrors, variablesNotRead(unread)] : unsupportedErrors,
  );
}

function translateNothing(problems: readonly Problem[]): Translation {
  return {
    dialectName: undefined,
    settings: new Map(),
    errors: new Map(),
    variables: {},
    serverEnvironment: {},
    problems,
  };
}

/** Bitnami's client authentication needs entries in zoo.cfg, and a user-supplied file is never modified. */
function rejectClientAuth(
  translation: Translation,
  clientAuth: ClientAuth,
  { path }: ParsedZooCfg,
): Translation {
  return { ...translation, problems: [clientAuthWithZooCfg(clientAuth, path), ...translation.problems] };
}

function addClientAuth(translation: Translation, { users, enabledBy }: ClientAuth): Translation {
  const settings = new Map(translation.settings);
  const errors = new Map(translation.errors);
  if (users && isProblem(users)) errors.set('saslUsers', users);
  else if (users) settings.set('saslUsers', users);
  return { ...translation, settings, errors, rootAclVariable: enabledBy };
}
