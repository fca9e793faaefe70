// Custom startup scripts read the official image's default variables, such as ZOO_TICK_TIME, so the Dockerfile sets them.
// This file removes those values again, because the Bitnami dialect would mistake them for the operator's choice.

import type { Environment } from '../../settings/sources.ts';

/**
 * The Dockerfile's values for the variables that both images read. Bitnami has other defaults for the two limits, so a
 * leading zero distinguishes them from a 5 or 2 that the operator has set.
 */
const inheritedValues: Readonly<Record<string, string>> = {
  ZOO_TICK_TIME: '2000',
  ZOO_INIT_LIMIT: '05',
  ZOO_SYNC_LIMIT: '02',
  ZOO_MAX_CLIENT_CNXNS: '60',
};

export function withoutInheritedDefaults(environment: Environment): Environment {
  // The Dockerfile sets this variable along with the others, and Bitnami's image does not have it.
  if (environment.ZOO_STANDALONE_ENABLED === undefined) return environment;
  return Object.fromEntries(
    Object.entries(environment).filter(([name, text]) => text !== inheritedValues[name]),
  );
}
