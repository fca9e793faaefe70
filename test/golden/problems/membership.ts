// Cases that trigger the problems of dynamic membership.

import { checkRules } from '../../../src/config/rules/index.ts';
import {
  bootstrapSizeTooLarge,
  forgetRejected,
  membersAreStatic,
  membersNotChangeable,
  needsEntrypoint,
  recoveryRejected,
  removalRejected,
  waitingForMembers,
} from '../../../src/server/membership-problems.ts';
import { resolveEnsemble } from '../../../src/settings/members.ts';
import { toResyncProblem } from '../../../src/startup/resync.ts';
import { checkMembers } from '../../../src/volume/membership/check.ts';
import { conversionRejected, loopbackWarnings } from '../../../src/volume/membership/client-addresses.ts';
import { indexById, parseListedServer } from '../../../src/zookeeper/member-list.ts';
import { buildHost, buildServer, buildSettings } from '../../support/fixtures/settings.ts';
import type { ProblemCase } from './case.ts';

const peer = { id: 1, host: 'zk-0.zk', serverPort: 2888, electionPort: 3888, role: 'participant' } as const;

/** Returns the problems of server 1 when three members are desired but its volume lists two. */
function checkTwoStoredMembers(mode: 'kept' | 'dynamic') {
  const settings = buildSettings({ ZK_REPLICAS: '3', ZK_SERVER_PORT: '2889' });
  const ensemble = resolveEnsemble(buildHost('zk-0.zk'), settings);
  if (!('members' in ensemble)) return ensemble;
  const committed = indexById(
    [1, 2].map((id) => parseListedServer(id, `zk-${id - 1}.zk:2888:3888:participant;0.0.0.0:2181`)),
  );
  return checkMembers(mode, committed, ensemble, settings);
}

/** Builds a server that would bootstrap with dynamic membership unless `environment` prevents it. */
function buildNewServer(environment: Readonly<Record<string, string>>) {
  const variables = { ZK_REPLICAS: '3', ZK_MEMBERSHIP: 'auto', ...environment };
  return buildServer(variables, buildHost('zk-0.zk'));
}

export const membershipProblems: readonly ProblemCase[] = [
  { id: 'kept-members-differ', problems: () => checkTwoStoredMembers('kept') },
  { id: 'member-address-differs', problems: () => checkTwoStoredMembers('dynamic') },
  {
    id: 'auto-stays-static',
    problems: () =>
      checkRules(buildNewServer({ ZK_REQUIRE_AUTH: 'x509', ZK_TLS_DIR: '/tls' }), undefined, undefined),
  },
  {
    id: 'loopback-address-published',
    problems: () =>
      ['3.9.5', '3.10.0'].flatMap((version) =>
        loopbackWarnings(
          indexById([parseListedServer(1, 'zk-0.zk:2888:3888;127.0.0.1:2181')]),
          { tlsDir: '/tls' },
          version,
        ),
      ),
  },
  {
    id: 'members-not-convertible',
    problems: () =>
      (['not-dynamic', 'closes-port'] as const).map((failure) =>
        conversionRejected(parseListedServer(2, 'zk-1.zk:2888:3888'), failure),
      ),
  },
  { id: 'dynamic-needs-entrypoint', problems: () => [needsEntrypoint('ZK_MEMBERSHIP=dynamic')] },
  {
    id: 'waiting-for-members',
    problems: () => [
      waitingForMembers({ kind: 'unknown', why: 'status 403 for the StatefulSet zk' }, [peer]),
    ],
  },
  {
    id: 'members-not-changeable',
    problems: () => [membersNotChangeable('127.0.0.1:2181', 'answers NoAuth')],
  },
  { id: 'bootstrap-size-exceeds-replicas', problems: () => [bootstrapSizeTooLarge('ZK_REPLICAS', 5, 3)] },
  {
    id: 'resync-refused',
    problems: () =>
      [
        toResyncProblem(buildNewServer({}), {
          kind: 'no-quorum',
          reason: 'no quorum is serving without this server',
        }) ?? [],
      ].flat(),
  },
  { id: 'members-are-static', problems: () => [membersAreStatic('ZK_MEMBERSHIP=static')] },
  { id: 'removed-member-wanted', problems: () => [removalRejected([2, 4], [2])] },
  {
    id: 'change-not-forgotten',
    problems: () => [forgetRejected('/data/conf', 'has no change that is not settled', 'none needed')],
  },
  {
    id: 'volume-not-chosen',
    problems: () => [
      recoveryRejected('/data', 'has older data than server 2', 'run zk-member recover there'),
    ],
  },
];
