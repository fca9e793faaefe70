// Describes what a server reports about itself, and decides whether it would follow a membership change.
//
// Invariant: the members do not change while a voter is known to ignore reconfigurations. Such a voter acknowledges the
// change but keeps the old list, so a quorum of such voters could later elect a second leader.

import type { MemberList } from '../../zookeeper/member-list.ts';
import type { PublishedState } from '../../zookeeper/published-state.ts';

/** A field is undefined if the server did not answer that query. */
export interface ServerReport {
  /** The role that `srvr` reports, such as `follower`. */
  readonly mode: string | undefined;
  readonly list: MemberList | undefined;
  /** How the toolkit started the server, according to `envi`. `plain` if the toolkit did not start it. */
  readonly startup: PublishedState | 'plain' | undefined;
}

export type ServerReports = ReadonlyMap<number, ServerReport>;

/** Returns the reason to believe that a server ignores reconfigurations. A server that did not answer gives no reason. */
export function findStaticEvidence({ list, startup }: ServerReport): string | undefined {
  const mode = startup === 'plain' ? undefined : startup?.membershipMode;
  if (mode !== undefined && mode !== 'dynamic') return 'uses static membership';
  // With reconfiguration enabled, the first leader replaces version 0.
  return list?.version === 0n ? 'reports version=0 for its member list' : undefined;
}

export const enableReconfigurationFix: string =
  'restart every voter with reconfigEnabled=true (ZK_MEMBERSHIP=dynamic with this toolkit), one at a time and the leader last';

/** Explains why the members must not change, or returns undefined if no voter is known to ignore reconfigurations. */
export function explainStaticVoter(voters: ServerReports): string | undefined {
  for (const [id, report] of voters) {
    const evidence = findStaticEvidence(report);
    if (evidence) return `server ${id} ${evidence}, and would ignore the change; ${enableReconfigurationFix}`;
  }
  return undefined;
}
