import { expect, it } from 'vitest';
import { withPodList } from '../../../../src/compat/images/k8szk.ts';
import { resolveHostname } from '../../../../src/settings/hostname.ts';
import { buildHost, buildSettings } from '../../../support/fixtures/settings.ts';

it.each([
  ['counts the pods', 'zk-0;zk-1;zk-2', {}, 3, []],
  ['rejects an order that changes the IDs', 'zk-1;zk-0;zk-2', {}, undefined, ['invalid-value']],
  ['rejects the pods of another StatefulSet', 'a-0;a-1;a-2', {}, undefined, ['invalid-value']],
  ['yields to ZK_REPLICAS', 'zk-0;zk-1;zk-2', { ZK_REPLICAS: '5' }, 5, ['unknown-variable']],
  ['yields to ZK_SERVERS', 'zk:2181', { ZK_SERVERS: 'zk-1:2888:3888' }, undefined, ['unknown-variable']],
])('ZK_ENSEMBLE %s', (_title, ZK_ENSEMBLE, environment, replicas, ids) => {
  const settings = buildSettings(environment);
  const { values, problems } = withPodList(
    settings,
    { ZK_ENSEMBLE },
    resolveHostname(buildHost('zk-1.zk'), settings),
  );
  expect([values.replicas, problems.map(({ id }) => id)]).toEqual([replicas, ids]);
});

it('counts every pod of a comma-separated ZK_ENSEMBLE in the fix', () => {
  const settings = buildSettings({});
  const hostname = resolveHostname(buildHost('zk-0.zk'), settings);
  expect(withPodList(settings, { ZK_ENSEMBLE: 'zk-0,zk-1,zk-2' }, hostname).problems).toMatchObject([
    { fix: expect.stringContaining('ZK_REPLICAS=3') },
  ]);
});
