// Custom startup scripts read the official image's default variables, such as ZOO_TICK_TIME, so the Dockerfile sets them.
// This file removes those values again, because a dialect would mistake them for the operator's choice.

import type { Environment, SettingSources } from '../../settings/sources.ts';
import { type Origins, variableOrigin } from '../origins.ts';
import { ignoresOtherImages } from './detect.ts';
import { official } from './dialects/official.ts';

/**
 * The Dockerfile's values that a dialect would read. A leading zero distinguishes a value from the same number set by the
 * operator: Bitnami has other defaults for the two limits, and zk-bootstrap has another for purging.
 */
const inheritedValues: Readonly<Record<string, string>> = {
  ZOO_TICK_TIME: '2000',
  ZOO_INIT_LIMIT: '05',
  ZOO_SYNC_LIMIT: '02',
  ZOO_AUTOPURGE_PURGEINTERVAL: '00',
  ZOO_MAX_CLIENT_CNXNS: '60',
};

export function withoutInheritedDefaults(environment: Environment): Environment {
  // The Dockerfile sets this variable along with the others, and Bitnami's image does not have it.
  if (environment.ZOO_STANDALONE_ENABLED === undefined) return environment;
  return Object.fromEntries(
    Object.entries(environment).filter(([name, text]) => text !== inheritedValues[name]),
  );
}

/**
 * Returns the setting for ZOO_AUTOPURGE_PURGEINTERVAL=0, if the operator has provably set it. The official image sets a plain 0
 * itself, and the operator's value replaces the marked one, so the proof is a separate variable in the Dockerfile.
 *
 * The dialects treat 0 as unset. As evidence for the official image, it could move a server's data directory.
 */
export function findDisabledPurging(sources: SettingSources): Origins {
  const { IMAGE_MARKS_PURGE_DEFAULT, ZOO_AUTOPURGE_PURGEINTERVAL } = sources.environment;
  const isSetByUser = IMAGE_MARKS_PURGE_DEFAULT === 'true' && ZOO_AUTOPURGE_PURGEINTERVAL?.trim() === '0';
  if (!isSetByUser || ignoresOtherImages(sources)) return new Map();
  return new Map([['purgeInterval', variableOrigin('ZOO_AUTOPURGE_PURGEINTERVAL', '0', official.title)]]);
}
