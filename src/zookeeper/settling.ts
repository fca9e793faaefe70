// Defines how long a new pod settles: it serves, but is not ready, because its peers may still resolve its name to its
// predecessor's address. If Kubernetes stopped the next pod during that time, the remaining servers could not form a quorum.

/** How long a server's JVM caches an address. */
export const jvmDnsCacheSeconds = 5;

/** From CoreDNS's own default to the TTL that Kubernetes configures. */
const minTtlSeconds = 5;
const maxTtlSeconds = 30;

/** The time that the kubelet and the control plane take to publish a new address. */
const marginSeconds = 3;

/** @param ttlSeconds the TTL of the cluster's DNS; undefined if it is unknown */
export function settlingSeconds(ttlSeconds: number = maxTtlSeconds): number {
  return Math.min(Math.max(ttlSeconds, minTtlSeconds), maxTtlSeconds) + jvmDnsCacheSeconds + marginSeconds;
}

/**
 * Returns the seconds for which another pod still settles, or 0. A time far beyond the longest wait also gives 0, because
 * it only shows that the two machines' clocks differ.
 * @param readyAtSeconds the Unix time that the pod's server has published, if any
 */
export function remainingSettlingSeconds(readyAtSeconds: number | undefined, nowMs: number): number {
  const remaining = Math.ceil((readyAtSeconds ?? 0) - nowMs / 1000);
  return remaining > 0 && remaining <= 2 * settlingSeconds() ? remaining : 0;
}

/** Continues a sentence that begins with the server's name or address. */
export function explainSettling(remainingSeconds: number): string {
  return `is serving, but not ready for another ${remainingSeconds} s: its pod is new, and DNS caches may still have the previous address`;
}
