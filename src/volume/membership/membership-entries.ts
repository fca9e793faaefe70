// Builds the zoo.cfg entries for a server whose member list is stored on its volume. Reconfiguration is enabled only with
// dynamic membership, and not for an ensemble that has returned to static membership but keeps its stored list.

import type { MembershipMode } from '../../zookeeper/membership-mode.ts';
import type { ConfigEntry } from '../../zookeeper/zoo-cfg.ts';

/** @param superDigest the digest of the superuser password that this startup generated */
export function membershipEntries(
  mode: Exclude<MembershipMode, 'static'>,
  superDigest: string,
): readonly ConfigEntry[] {
  const entries: ConfigEntry[] = [
    // ZooKeeper cannot reconfigure a standalone server.
    ['standaloneEnabled', 'false'],
    ['reconfigEnabled', String(mode === 'dynamic')],
  ];
  if (mode === 'dynamic') entries.push(['DigestAuthenticationProvider.superDigest', `super:${superDigest}`]);
  return entries;
}
