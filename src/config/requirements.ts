// Compares the restrictions that an input requires with the effective configuration. Several keys can express one
// requirement, so the comparison is by effect: sessionRequireClientSASLAuth is satisfied by enforce.auth.enabled.

import { canonicalHost, isLoopback } from '../zookeeper/address.ts';
import { findInvalidValue } from '../zookeeper/key-values.ts';
import type { ConfigEntry } from '../zookeeper/zoo-cfg.ts';
import { findPropertyValue, type JvmFlag } from './jvm/flags.ts';

/** The lowercase value of each zoo.cfg key. */
type Values = ReadonlyMap<string, string>;

export interface Requirement {
  /** Completes "the file requires". */
  readonly name: string;
  /** The setting that decides on this requirement, if one does. An operator who sets it has overruled the input. */
  readonly setting?: 'clientPortAddress' | 'adminPort';
  isInForce(values: Values): boolean;
}

const isTrue = (values: Values, key: string): boolean => values.get(key) === 'true';
const isLocal = (values: Values, key: string): boolean =>
  isLoopback(canonicalHost(values.get(key)?.replace(/^\[|\]$/g, '') ?? ''));

/** Each of these keys makes ZooKeeper reject anonymous clients. It reads any value other than `true` as false. */
export const authenticationKeys = ['sessionRequireClientSASLAuth', 'enforce.auth.enabled'] as const;

const clientRequirements: readonly Requirement[] = [
  {
    name: 'client authentication',
    isInForce: (values) => authenticationKeys.some((key) => isTrue(values, key)),
  },
  { name: 'a TLS client port', isInForce: (values) => values.has('secureClientPort') },
  {
    name: 'TLS for remote clients',
    isInForce: (values) =>
      values.has('secureClientPort') && (!values.has('clientPort') || isLocal(values, 'clientPortAddress')),
  },
  {
    name: 'client certificates',
    isInForce: (values) =>
      values.has('secureClientPort') && (values.get('ssl.clientAuth') ?? 'need') === 'need',
  },
  {
    name: 'a loopback client address',
    setting: 'clientPortAddress',
    isInForce: (values) => isLocal(values, 'clientPortAddress'),
  },
  {
    name: 'a closed AdminServer',
    setting: 'adminPort',
    isInForce: (values) =>
      values.get('admin.enableServer') === 'false' || isLocal(values, 'admin.serverAddress'),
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
const propertyKeys = [...authenticationKeys, 'ssl.clientAuth', 'admin.enableServer', 'admin.serverAddress'];

/** Returns the zoo.cfg entries that are equivalent to the flags, as far as they affect a requirement. */
export function requirementsInFlags(flags: readonly JvmFlag[]): readonly ConfigEntry[] {
  return propertyKeys.flatMap((key) => {
    const value = findPropertyValue(flags, `zookeeper.${key}`);
    return value === undefined ? [] : [[key, value]];
  });
}

/** True for `true`, and for a spelling that ZooKeeper reads as false, as with quotes, a comment or a carriage return. */
export function isMeantAsTrue([key, value]: ConfigEntry): boolean {
  const text = value.replace(/#.*/, '').trim();
  return (findInvalidValue(key, text, undefined)?.suggestion ?? text).toLowerCase() === 'true';
}

/** Returns the requirements of `desired` that `effective` lacks. A standalone server has no quorum ports to protect. */
export function findLackingRequirements(
  desired: readonly ConfigEntry[],
  effective: readonly ConfigEntry[],
  isStandalone: boolean,
): readonly Requirement[] {
  const [desiredValues, effectiveValues] = [toValues(desired), toValues(effective)];
  return [...clientRequirements, ...(isStandalone ? [] : quorumRequirements)].filter(
    ({ isInForce }) => isInForce(desiredValues) && !isInForce(effectiveValues),
  );
}

/** Only the values of a file are trimmed, by its reader. A JVM flag keeps its whitespace. */
function toValues(entries: readonly ConfigEntry[]): Values {
  return new Map(entries.map(([key, value]) => [key, value.toLowerCase()]));
}
