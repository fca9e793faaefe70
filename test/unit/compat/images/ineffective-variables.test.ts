import { expect, it } from 'vitest';
import { buildPlan } from '../../../../src/server/validate.ts';
import { buildImageServer, translateEnvironment } from '../../../support/fixtures/dialects.ts';

it.each([
  [{ ZOO_CFG_EXTRA: 'metricsProvider.httpPort=7000' }, 'ZOO_CFG_EXTRA'],
  [
    { ZOO_CFG_EXTRA: 'metricsProvider.httpPort=7000 snapCount=9' },
    'metricsProvider.httpPort in ZOO_CFG_EXTRA',
  ],
  [{ ZOO_CFG_EXTRA: 'admin.enableServer=false admin.serverPort=9' }, 'admin.serverPort in ZOO_CFG_EXTRA'],
  [{ ZOO_CFG_EXTRA: 'tickTime=1000 snapCount=9', ZK_TICK_TIME: '500' }, 'tickTime in ZOO_CFG_EXTRA'],
  [
    { ZOO_SERVERS: 'server.1=a:1:2;2181 server.2=b:1:2;2181', ZK_CLIENT_PORT: '2181' },
    'clientPort in ZOO_SERVERS',
  ],
  [{ ZOOKEEPER_CLIENT_PORT: '2181', SERVER_JVMFLAGS: '-Da=b' }, undefined],
  [{ ALLOW_EMPTY_PASSWORD: 'yes' }, undefined],
])('names only the unused part of %j', (environment, subject) => {
  const { problems } = translateEnvironment(environment).translation;
  expect(problems.find(({ id }) => id === 'foreign-variables-ignored')?.subject).toBe(subject);
});

it.each(['ZOO_CFG_EXTRA', 'ZK_EXTRA_CONFIG'])("keeps a custom metrics provider's port in %s", (name) => {
  const lines = 'metricsProvider.className=org.example.Provider\nmetricsProvider.httpPort=7001';
  const { plan, problems } = buildPlan(buildImageServer({ ZOO_MY_ID: '1', [name]: lines }));
  expect(problems.filter(({ severity }) => severity !== 'note')).toEqual([]);
  expect(plan?.files.find(({ path }) => path.endsWith('/zoo.cfg'))?.text).toContain(lines);
});
