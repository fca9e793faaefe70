// The keys of zoo.cfg that differ when ZooKeeper keeps the members. Pure.
import type { Line } from '../../ensemble/server-lines.ts';
import type { MembershipMode } from '../../ensemble/started-as.ts';

/** @param superDigest of the password that this start has made */
export function membershipLines(
  mode: Exclude<MembershipMode, 'static'>,
  superDigest: string,
): readonly Line[] {
  return [
    // ZooKeeper refuses to change the members of a standalone server.
    ['standaloneEnabled', 'false'],
    ['reconfigEnabled', String(mode === 'dynamic')],
    ...(mode === 'dynamic'
      ? ([['DigestAuthenticationProvider.superDigest', `super:${superDigest}`]] as const)
      : []),
  ];
}
