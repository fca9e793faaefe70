// Compares the authentication and TLS that a file requires with the effective configuration. Several keys can express one
// requirement, so the comparison is by effect: sessionRequireClientSASLAuth is satisfied by enforce.auth.enabled.

import { isLoopback } from '../zookeeper/address.ts';
import type { ConfigEntry } from '../zookeeper/zoo-cfg.ts';
import { findPropertyValue, type JvmFlag } from './jvm/flags.ts';

/** The lowercase value of each zoo.cfg key. */
type Values = ReadonlyMap<string, string>;

interface Requirement {
  /** Completes "the file requires". */
  readonly name: string;
  isInForce(values: Values): boolean;
}

const isTrue = (values: Values, key: string): boolean => values.get(key) === 'true';

const clientRequirements: readonly Requirement[] = [
  {
    name: 'client authentication',
    isInForce: (values) =>
      isTrue(values, 'sessionRequireClientSASLAuth') || isTrue(values, 'enforce.auth.enabled'),
  },
  { name: 'a TLS client port', isInForce: (values) => values.has('secureClientPort') },
  {
    name: 'TLS for remote clients',
    isInForce: (values) =>
      values.has('secureClientPort') &&
      (!values.has('clientPort') || isLoopback(values.get('clientPortAddress'))),
  },
  {
    name: 'client certificates',
    isInForce: (values) =>
      values.has('secureClientPort') && (values.get('ssl.clientAuth') ?? 'need') === 'need',
  },
];

const quorumRequirements: readonly Requirement[] = [
  { name: 'outgoing quorum TLS', isInForce: (values) => isTrue(values, 'sslQuorum') },
  {
    name: 'incoming quorum TLS',
    isInForce: (values) => isTrue(values, 'sslQuorum') && !isTrue(values, 'portUnification'),
  },
  {
    name: 'outgoing quorum authentication',
    isInForce: (values) => isTrue(values, 'quorum.auth.learnerRequireSasl'),
  },
  {
    name: 'incoming quorum authentication',
    isInForce: (values) => isTrue(values, 'quorum.auth.serverRequireSasl'),
  },
];

/** The keys above that ZooKeeper also reads from -Dzookeeper.KEY. */
const propertyKeys = ['sessionRequireClientSASLAuth', 'enforce.auth.enabled', 'ssl.clientAuth'];

/** Returns the zoo.cfg entries that are equivalent to the flags, as far as they affect a requirement. */
export function requirementsInFlags(flags: readonly JvmFlag[]): readonly ConfigEntry[] {
  return propertyKeys.flatMap((key) => {
    const value = findPropertyValue(flags, `zookeeper.${key}`);
    return value === undefined ? [] : [[key, value]];
  });
}

/** Names the requirements of `desired` that `effective` lacks. A standalone server has no quorum ports to protect. */
export function findLackingRequirements(
  desired: readonly ConfigEntry[],
  effective: readonly ConfigEntry[],
  isStandalone: boolean,
): readonly string[] {
  const [desiredValues, effectiveValues] = [toValues(desired), toValues(effective)];
  return [...clientRequirements, ...(isStandalone ? [] : quorumRequirements)]
    .filter(({ isInForce }) => isInForce(desiredValues) && !isInForce(effectiveValues))
    .map(({ name }) => name);
}

function toValues(entries: readonly ConfigEntry[]): Values {
  return new Map(entries.map(([key, value]) => [key, value.trim().toLowerCase()]));
}
