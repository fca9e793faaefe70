// Tests which secrets in ZK_EXTRA_CONFIG are kept out of the zoo.cfg on the data volume.
import { expect, it } from 'vitest';
import { buildPlan } from '../../../src/server/validate.ts';
import { buildHost, buildServer } from '../../support/fixtures/settings.ts';

const superPassword = 'SASLAuthenticationProvider.superPassword=hunter2';
const metricsPassword = 'metricsProvider.ssl.keyStore.password=hunter2';

it.each([
  ['moves a system property', { ZK_EXTRA_CONFIG: superPassword }, 17, ['secret-flags']],
  ["moves a plugin's token", { ZK_EXTRA_CONFIG: 'plugin.token=hunter2' }, 9, ['secret-flags']],
  [
    'leaves the key store password where zk-ok finds it',
    { ZK_EXTRA_CONFIG: 'ssl.keyStore.password=hunter2' },
    17,
    ['secret-flags', 'ssl.keyStore.password'],
  ],
  ['moves a key that no metrics provider reads', { ZK_EXTRA_CONFIG: metricsPassword }, 17, ['secret-flags']],
  ["keeps a provider's key", { ZK_EXTRA_CONFIG: metricsPassword, ZK_METRICS_PORT: '7000' }, 17, ['zoo.cfg']],
  ['keeps a secret on Java 8', { ZK_EXTRA_CONFIG: superPassword }, 8, ['zoo.cfg']],
  [
    'keeps a secret with static membership',
    { ZK_EXTRA_CONFIG: superPassword, ZK_MEMBERSHIP: 'static' },
    17,
    ['zoo.cfg'],
  ],
])('%s', (_title, environment, release, names) => {
  const java = { path: '/usr/bin/java', release, isOpenJ9: false };
  const installation = { zkServer: '/bin/zkServer.sh', version: '3.9.4', javaHome: undefined, java };
  const settings = { ZK_REPLICAS: '1', ZK_MEMBERSHIP: 'dynamic', ...environment };
  const { plan } = buildPlan(buildServer(settings, buildHost('zk-0.zk'), { installation }), {
    kind: 'bootstrapped',
  });
  const files = [...(plan?.files ?? []), ...(plan?.volumeFiles ?? [])].filter(({ text }) =>
    text.includes('hunter2'),
  );
  expect(files.map(({ path, mode }) => [path.split('/').at(-1), mode])).toEqual(
    names.map((name) => [name, 0o600]),
  );
});
