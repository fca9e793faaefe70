// Tests that a fix is chosen for the voters that the ensemble really has.
import { expect, it } from 'vitest';
import { hasEnsemble } from '../../../../src/server/server.ts';
import { findRedundancy, type Redundancy } from '../../../../src/volume/checks/redundancy.ts';
import { noDynamicConfig } from '../../../../src/volume/membership/directory.ts';
import { parseMemberList } from '../../../../src/zookeeper/member-list.ts';
import { buildHost, buildServer } from '../../../support/fixtures/settings.ts';
import { type Environment, servers } from '../../../support/fixtures/volume.ts';

const dynamic = { ZK_MEMBERSHIP: 'dynamic' };

it.each<[string, Environment, storedVoters: number, Redundancy]>([
  ['a standalone server', { ZK_REPLICAS: '1' }, 0, 'none'],
  ['one voter with observers', { ZK_REPLICAS: '3', ZK_OBSERVERS: '2' }, 0, 'none'],
  ['two voters', { ZK_REPLICAS: '2' }, 0, 'minority'],
  ['three static voters with an unused stored list', { ZK_REPLICAS: '3' }, 1, 'quorum'],
  ['one dynamic server', { ...dynamic, ZK_REPLICAS: '1' }, 1, 'none'],
  ['an ensemble that grew from one server', { ...dynamic, ZK_REPLICAS: '1' }, 3, 'quorum'],
  ['an ensemble that shrank to one server', { ...dynamic, ZK_REPLICAS: '3' }, 1, 'none'],
])('finds the redundancy of %s', (_name, environment, storedVoters, expected) => {
  const server = buildServer(environment, buildHost('zk-0.zk'));
  const storedList = storedVoters > 0 ? parseMemberList(servers(storedVoters)) : undefined;
  const dynamicConfig = { ...noDynamicConfig, storedList };
  expect(hasEnsemble(server) && findRedundancy({ ...server, dynamicConfig })).toBe(expected);
});
