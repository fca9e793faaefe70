// Keeps negative DNS caching from delaying a bootstrap on Kubernetes.
//
// A pod's name appears in DNS a second or two after the pod starts. An earlier query returns NXDOMAIN, which the DNS
// server may cache for 30 seconds. Most servers, including CoreDNS, cache it only for the record type that was queried.
// During the first seconds, the name is therefore probed with record types that no pod has, a different type each second.
// An empty answer proves that the name exists, and only then is its address looked up.

import { Resolver } from 'node:dns/promises';
import { errorCode } from '../../base/problem.ts';
import type { Lookup } from './dns.ts';

/** SOA and TXT are left out, because CoreDNS can answer them without an error for a name that does not exist. */
export const recordTypes = ['CAA', 'CNAME', 'MX', 'NAPTR', 'NS', 'PTR', 'SRV', 'TLSA'] as const;
type RecordType = (typeof recordTypes)[number];

const msPerRecordType = 1_000;
/** Short, because the address lookup that follows reports an unresponsive DNS server. */
const probeTimeoutMs = 1_000;

/** Matches a name that includes the cluster domain. Shorter names need the search domains, which a probe does not use. */
const qualifiedPodName = /\.svc\.\w/;

export interface PodNameIo {
  /** Other DNS servers may not support the probe. Docker's returns NXDOMAIN for most record types. */
  readonly isInCluster: boolean;
  /** True if a query for this record type returns NXDOMAIN. */
  readonly isUnknown: (host: string, type: RecordType) => Promise<boolean>;
  readonly nowMs: () => number;
  /** The record types in probing order. Each server uses a different order, because all servers share the DNS cache. */
  readonly types: readonly RecordType[];
}

const systemIo: PodNameIo = {
  // Every pod has this variable, regardless of enableServiceLinks.
  isInCluster: process.env.KUBERNETES_SERVICE_HOST !== undefined,
  isUnknown: isUnknownName,
  nowMs: () => performance.now(),
  types: recordTypes
    .map((type) => ({ type, rank: Math.random() }))
    .sort((a, b) => a.rank - b.rank)
    .map(({ type }) => type),
};

/**
 * Wraps `lookup` so that it probes a pod name first, and fails without an address query while the name does not exist.
 * After eight seconds every record type has been used, and all names go directly to `lookup`.
 */
export function withPodNameCheck(
  lookup: (host: string) => Promise<Lookup>,
  { isInCluster, isUnknown, nowMs, types }: PodNameIo = systemIo,
): (host: string) => Promise<Lookup> {
  if (!isInCluster) return lookup;
  const startMs = nowMs();
  const checkedHosts = new Set<string>();
  return async (host) => {
    if (qualifiedPodName.test(host) && !checkedHosts.has(host)) {
      const type = types[Math.floor((nowMs() - startMs) / msPerRecordType)];
      if (type !== undefined && (await isUnknown(host, type))) return { kind: 'failed', code: 'ENOTFOUND' };
      checkedHosts.add(host);
    }
    return lookup(host);
  };
}

/** True if the DNS server returns NXDOMAIN. False if the name exists or the query fails. */
export async function isUnknownName(
  host: string,
  type: RecordType,
  resolver = new Resolver({ timeout: probeTimeoutMs, tries: 1 }),
): Promise<boolean> {
  try {
    await resolver.resolve(host, type);
    return false;
  } catch (error) {
    return errorCode(error) === 'ENOTFOUND';
  }
}
