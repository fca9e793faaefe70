// Compares ZooKeeper versions, and lists the TLS and authentication features that depend on the version.

/** True if `version` is `minimum` or later. A missing patch number stands for the newest release of its line. */
export function isAtLeast(version: string, minimum: string): boolean {
  const actualParts = numericParts(version);
  for (const [index, required] of numericParts(minimum).entries()) {
    const actual = actualParts[index] ?? Number.POSITIVE_INFINITY;
    if (actual !== required) return actual > required;
  }
  return true;
}

function numericParts(version: string): readonly number[] {
  return version.split('-')[0]?.split('.').map(Number) ?? [];
}

/**
 * True if the version has a feature.
 * @param since the releases that introduced it, in ascending order. All but the last are backports: ['3.7.2', '3.8.5']
 *   means 3.7.x from 3.7.2 on, and every release from 3.8.5 on.
 */
export function isKnownIn(version: string, since: readonly string[]): boolean {
  const last = since.at(-1);
  if (last === undefined || isAtLeast(version, last)) return true;
  const line = (text: string) => text.split('.').slice(0, 2).join('.');
  return since.some((release) => line(release) === line(version) && isAtLeast(version, release));
}

/** Finds ZooKeeper's main jar, such as `zookeeper-3.9.4.jar`, among file names and returns its version. */
export function versionFromJarNames(names: readonly string[]): string | undefined {
  for (const name of names) {
    const version = /^zookeeper-([3-9]\.\d+\.\d+(?:-(?:alpha|beta|rc)[\w.]*)?)\.jar$/.exec(name)?.[1];
    if (version) return version;
  }
  return undefined;
}

/** An unknown version is treated as the newest. */
export function hasFeature(version: string | undefined, since: readonly string[]): boolean {
  return version === undefined || isKnownIn(version, since);
}

/**
 * Which side of a quorum connection verifies the host name in its peer's certificate. The dialling side uses the name in
 * `server.N`, and the accepting side uses reverse DNS.
 */
export type NameCheck = 'none' | 'dialling side' | 'both sides';

/**
 * Returns the host name verification that applies between the servers.
 *
 * Before 3.9.4, verification can be enabled only for both sides together. The accepting side then depends on reverse
 * DNS, which often returns a name that is not in the certificate. In those versions, verification is off unless
 * requested.
 * @param requested the operator's choice, if any
 * @param isFips the toolkit turns verification off in FIPS mode, where only some releases support it
 */
export function quorumNameCheck(
  requested: 'check' | 'ignore' | undefined,
  version: string | undefined,
  isFips: boolean,
): NameCheck {
  const canSkipReverseDns = verifiesSidesSeparately(version);
  const isDisabled = requested === 'ignore' || (requested === undefined && !canSkipReverseDns);
  if (isFips || isDisabled) return 'none';
  return canSkipReverseDns ? 'dialling side' : 'both sides';
}

/** True if the server has the `clientHostnameVerification` settings, which apply only to the accepting side. */
export function verifiesSidesSeparately(version: string | undefined): boolean {
  return hasFeature(version, ['3.9.4']);
}

/**
 * True if the server verifies its peers' names in FIPS mode, on both sides by default. The accepting side uses no reverse DNS, so
 * it needs the peer's IP address in the certificate. Earlier versions verify no quorum names in that mode.
 */
export function verifiesQuorumNamesInFips(version: string | undefined): boolean {
  return hasFeature(version, ['3.8.7', '3.9.6']);
}

/** True if FIPS mode is on unless zoo.cfg turns it off. */
export function isFipsByDefault(version: string | undefined): boolean {
  return hasFeature(version, ['3.9.0']);
}

/** Password authentication needs DIGEST-MD5, which these versions reject in FIPS mode. */
export function rejectsPasswordsInFips(version: string | undefined): boolean {
  return hasFeature(version, ['3.8.5', '3.9.4']);
}

/** True if the server picks up a renewed client-port certificate without a restart. */
export function reloadsClientCertificate(version: string | undefined): boolean {
  return hasFeature(version, ['3.7.2', '3.8.5']);
}

/** True if the server has the `allowReverseDnsLookup` TLS setting. */
export function knowsReverseLookupKey(version: string | undefined): boolean {
  return hasFeature(version, ['3.8.6', '3.9.5']);
}

/** True if the server has the `closeSocketAsync` settings, which close quorum sockets on a separate thread. */
export function supportsAsyncSocketClose(version: string | undefined): boolean {
  return hasFeature(version, ['3.7.1']);
}

/** True if the server can require any list of authentication schemes. Earlier versions can require only SASL. */
export function enforcesSchemes(version: string | undefined): boolean {
  return hasFeature(version, ['3.7.0']);
}

/** True if a key store's password can be in a separate file instead of zoo.cfg. */
export function readsPasswordFiles(version: string | undefined): boolean {
  return hasFeature(version, ['3.8.0']);
}
