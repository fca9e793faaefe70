// Tests the dashboard queries and alert rules on a real Prometheus that scrapes a real ensemble.
import { join } from 'node:path';
import { afterAll, beforeAll, describe, expect, test } from 'vitest';
import { expandQuery, rows } from '../../scripts/monitoring/dashboard.ts';
import { create, read } from '../support/client/clients.ts';
import { startKubelet } from '../support/monitoring/kubelet.ts';
import { startLoad } from '../support/monitoring/load.ts';
import { current } from '../support/monitoring/metrics-jars.ts';
import { MonitoredEnsemble } from '../support/monitoring/monitored-ensemble.ts';
import { Prometheus } from '../support/monitoring/prometheus.ts';
import { until } from '../support/process/poll.ts';

/** After a pause on a busy machine, the latency alerts are pending until enough fast writes have followed. */
const timeout = 60_000;

const scope = new AsyncDisposableStack();
let ensemble: MonitoredEnsemble;
let prometheus: Prometheus;

beforeAll(async () => {
  // A long tick prevents elections on a busy machine.
  ensemble = scope.use(await MonitoredEnsemble.start(current, { configuration: { tickTime: 2_000 } }));
  scope.use(startLoad(ensemble.addresses));
  const kubelet = scope.use(await startKubelet(ensemble.servers.map(({ name }) => `data-${name}`)));
  prometheus = scope.use(
    await Prometheus.start({
      global: { scrape_interval: '2s', scrape_timeout: '2s', evaluation_interval: '2s' },
      rule_files: [join(import.meta.dirname, '../../deploy/monitoring/alerts.yaml')],
      scrape_configs: [
        {
          job_name: 'zk-headless',
          static_configs: ensemble.servers.map(({ name, metricsAddress }) => ({
            targets: [metricsAddress],
            labels: { namespace: 'zookeeper', pod: name },
          })),
        },
        { job_name: 'kubelet', static_configs: [{ targets: [kubelet.address] }] },
      ],
    }),
  );
  const isScraped = async () => (await prometheus.query('count_over_time(looking_count[1m])')).length === 3;
  await until('three servers to be scraped', isScraped);
});

afterAll(() => scope.disposeAsync());

const panels = Object.entries(rows).flatMap(([row, content]) =>
  content.flatMap(({ title, queries }) =>
    Object.values(queries).map((query) => ({ panel: `${row}: ${title}`, query })),
  ),
);

describe('the dashboard', () => {
  test.each(panels)('returns data for $panel ($query)', async ({ query }) => {
    const expanded = expandQuery(query)
      .replaceAll('$namespace', '.*')
      .replaceAll('$job', 'zk-headless')
      .replaceAll('$__rate_interval', '20s');
    // NaN does not equal itself, so this comparison drops NaN samples.
    const queryNonNaN = () => prometheus.query(`(${expanded}) == (${expanded})`);
    await until(`data of ${expanded}`, async () => (await queryNonNaN()).length > 0, timeout);
  });
});

test('shows one leader and two followers in the roles panel', async () => {
  const [query = ''] = Object.values(rows.Ensemble?.find(({ kind }) => kind === 'roles')?.queries ?? {});
  const roles = async () => {
    const samples = await prometheus.query(expandQuery(query).replace(/\{[^}]*\}/g, ''));
    return samples.map(({ value }) => value[1]).sort();
  };
  // The panel shows 1 for a follower and 2 for the leader. A server is missing while its last scrape has timed out.
  await expect.poll(roles, { timeout }).toEqual(['1', '1', '2']);
});

test('raises no alert while the ensemble is healthy', async () => {
  await expect.poll(() => prometheus.alerts(), { timeout }).toEqual([]);
});

test('fires the size alert for a large write and a large read, until the leader restarts', async () => {
  const [follower] = await ensemble.followers();
  const leader = await ensemble.leader();
  const firingPods = async () =>
    (await prometheus.alerts())
      .filter(({ labels, state }) => labels.alertname === 'ZooKeeperZnodeNearLimit' && state === 'firing')
      .map(({ labels }) => labels.pod)
      .sort();
  await create(follower.address, '/large', 'x'.repeat(900_000));
  await expect.poll(firingPods, { timeout }).toEqual([leader.name]);
  await read(follower.address, '/large');
  await expect.poll(firingPods, { timeout }).toEqual([leader.name, follower.name].sort());

  await leader.kill();
  leader.start();
  await ensemble.untilServing([leader, ...ensemble.servers]);
  await expect.poll(() => prometheus.query('max_client_response_size < 900000'), { timeout }).toHaveLength(3);
  await expect.poll(firingPods, { timeout }).toEqual([]);
});

test('raises alerts that name a killed follower and its leader', async () => {
  const [follower] = await ensemble.followers();
  const leader = await ensemble.leader();
  await follower.kill();
  const pending = async () =>
    (await prometheus.alerts()).map(({ labels }) => `${labels.alertname} ${labels.pod}`).sort();
  await expect
    .poll(pending, { timeout })
    .toEqual(
      [
        `ZooKeeperFollowersMissing ${leader.name}`,
        `ZooKeeperNoSpareServer ${leader.name}`,
        `ZooKeeperServerDown ${follower.name}`,
      ].sort(),
    );
});
