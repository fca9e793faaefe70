// Formats and classifies the host names and IP addresses in ZooKeeper's configuration.

/** Formats a host for use before a port, where an IPv6 address needs brackets. */
export function hostInAddress(host: string): string {
  return host.includes(':') ? `[${host}]` : host;
}

/** Formats HOST:PORT. */
export function addressText({ host, port }: { readonly host: string; readonly port: number }): string {
  return `${hostInAddress(host)}:${port}`;
}

/**
 * Returns the spelling in which hosts are compared. ZooKeeper stores and reports `fd00::1` as `fd00:0:0:0:0:0:0:1`, and keeps
 * the trailing dot of a name, which the settings drop.
 */
export function canonicalHost(host: string): string {
  const ipv6 = host.includes(':') ? URL.parse(`http://[${host}]`)?.hostname.slice(1, -1) : undefined;
  return ipv6 ?? host.toLowerCase().replace(/\.$/, '');
}

/**
 * True if the host stands for all local addresses.
 *
 * Do not replace a wildcard in a server's own line with its host name. The server announces that address to its peers during
 * elections. Peers ignore a wildcard and use their own server lines (ZOOKEEPER-2164), but they would connect to a name,
 * which may resolve to a different address for them.
 */
export function isWildcard(host: string): boolean {
  return host === '0.0.0.0' || host === '::';
}

/** Distinguishes an IP address from a name, in a valid host. */
export function isIpAddress(host: string): boolean {
  return /^[\d.]+$|:/.test(host);
}

export function isLoopback(host = ''): boolean {
  return /^(?:127\.|::1$|localhost$)/.test(host);
}

/** True if a port that is bound to `address` may be closed at `host`. A name is not resolved, so it differs from every address. */
export function isSeparateAddress(address: string | undefined, host: string): boolean {
  return (
    address !== undefined &&
    !isWildcard(canonicalHost(address)) &&
    canonicalHost(address) !== canonicalHost(host)
  );
}
