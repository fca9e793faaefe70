// Decides whether one reconfiguration may replace the current members with the target members.
//
// Invariant: every current voter learns that it has lost its vote. A quorum of voters that kept the old list could elect
// a second leader.

import type { Problem } from '../../../base/problem.ts';
import { isSameOrEarlierVersionOf } from '../../../volume/membership/format.ts';
import { isLater } from '../../../zookeeper/ensemble-id.ts';
import {
  type ListedServer,
  listVoters,
  type MemberList,
  type Servers,
} from '../../../zookeeper/member-list.ts';
import type { PublishedState } from '../../../zookeeper/published-state.ts';
import {
  enableReconfigurationFix,
  findStaticEvidence,
  type ServerReport,
  type ServerReports,
} from '../server-report.ts';

export interface CutOver {
  readonly current: MemberList;
  readonly target: Servers;
  /** The replies of the current and the target members. */
  readonly reports: ServerReports;
}

type Obstacle = readonly [reason: string, fix: string];

const silent: ServerReport = { mode: undefined, list: undefined, startup: undefined };

/** Returns one problem for each server that prevents the cut-over. */
export function checkCutOver(cutOver: CutOver): readonly Problem[] {
  const { current, target, reports } = cutOver;
  // At version 0, reconfiguration is disabled, so every future voter is still an observer. Skip the future voters, so that only
  // the cause is reported (by `findStaticEvidence`, for each current voter).
  const canReconfigure = current.version > 0n;
  return listServers(cutOver).flatMap((server) => {
    const report = reports.get(server.id) ?? silent;
    const obstacle =
      checkUnpublishedMode(report) ??
      (isVoterIn(current.servers, server) ? checkVoter(report, current) : undefined) ??
      (isVoterIn(target, server) && canReconfigure ? checkFutureVoter(report, cutOver) : undefined);
    return obstacle ? [cutOverRefused(nameOf(server), ...obstacle)] : [];
  });
}

/**
 * Returns a problem for each voter that has not adopted `current`, which was just committed as a trial. A nonzero version
 * alone proves nothing, because a server keeps its version after reconfiguration has been disabled.
 */
export function checkTrial(cutOver: CutOver): readonly Problem[] {
  const { current, target, reports } = cutOver;
  return listServers(cutOver)
    .filter((server) => isVoterIn(current.servers, server) || isVoterIn(target, server))
    .filter(({ id }) => reports.get(id)?.list?.version !== current.version)
    .map((server) =>
      cutOverRefused(nameOf(server), 'did not apply a trial reconfiguration', enableReconfigurationFix),
    );
}

export function listServers({ current, target }: Omit<CutOver, 'reports'>): readonly ListedServer[] {
  return [...new Map([...current.servers, ...target]).values()];
}

export function cutOverRefused(subject: string, reason: string, fix: string): Problem {
  return {
    id: 'cut-over-refused',
    severity: 'error',
    subject,
    message: `${subject} ${reason}; the members are unchanged`,
    fix,
  };
}

/** False if the server did not reply, or if the toolkit did not start it. */
function isFromToolkit(startup: ServerReport['startup']): startup is PublishedState {
  return startup !== undefined && startup !== 'plain';
}

/** A static server without an identity publishes no mode, so `findStaticEvidence` does not recognize it. */
function checkUnpublishedMode({ startup }: ServerReport): Obstacle | undefined {
  if (!isFromToolkit(startup) || startup.membershipMode !== undefined) return undefined;
  return ['uses static membership', enableReconfigurationFix];
}

function checkVoter(report: ServerReport, current: MemberList): Obstacle | undefined {
  const evidence = findStaticEvidence(report);
  if (evidence) return [`${evidence}, and would ignore the change`, enableReconfigurationFix];
  const hasReportedStartup = report.startup !== undefined;
  if (!hasReportedStartup)
    return [
      'is not serving, or its client port is unreachable',
      'start it and wait until it is serving; if it is permanently lost, remove it from its ensemble',
    ];
  const isServing = report.mode !== undefined;
  if (!isServing)
    return [
      'is not serving, although ZooKeeper is running',
      'wait until it is serving; restart it if it stays without a quorum',
    ];
  if (report.list === undefined)
    return ['does not report its members', 'add conf to its 4lw.commands.whitelist'];
  // A server that synced during a reconfiguration keeps the earlier list until the next one. `checkTrial` confirms that it
  // catches up.
  if (isSameOrEarlierVersionOf(report.list, current)) return undefined;
  return ['serves with a different member list', 'check that it belongs to this ensemble, and restart it'];
}

function checkFutureVoter(report: ServerReport, cutOver: CutOver): Obstacle | undefined {
  if (report.mode !== 'observer')
    return checkVoter(report, cutOver.current) ?? checkIdentity(report, cutOver);
  return [
    'is an observer, which ZooKeeper does not count toward the new quorum',
    'remove it from the member list if it is listed, and restart it, so that it syncs as a follower',
  ];
}

/**
 * Rejects a future voter whose ensemble ID is older than every current voter's. If the source is restored, a running server
 * syncs with the new ensemble but keeps the old ID. Voters with different IDs would wait for each other at their next restart.
 */
function checkIdentity({ startup }: ServerReport, { current, reports }: CutOver): Obstacle | undefined {
  if (!isFromToolkit(startup)) return undefined;
  const isOutdated = listVoters(current.servers).every(({ id }) => {
    const voterStartup = reports.get(id)?.startup;
    return isFromToolkit(voterStartup) && isLater(voterStartup.identity, startup.identity);
  });
  if (!isOutdated) return undefined;
  return [
    "started before the voters' ensemble was restored or recovered, and has the old ensemble ID",
    'restart it',
  ];
}

function isVoterIn(servers: Servers, { id }: ListedServer): boolean {
  return servers.get(id)?.role === 'participant';
}

function nameOf({ id, endpoints }: ListedServer): string {
  return `server ${id} (${endpoints?.host})`;
}
