// Checks which alerts fire in each ensemble state, by running promtool on metrics recorded from real servers.
// Synthetic series use promtool's notation: `AxN` repeats the value A, and `A+BxN` or `A-BxN` changes it by B, N times.
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { describe, expect, test } from 'vitest';
import { stringify } from 'yaml';
import { states } from '../../scripts/monitoring/record.ts';
import { current, type Release, releases } from '../support/monitoring/metrics-jars.ts';
import { promtool } from '../support/monitoring/prometheus.ts';
import { inputSeries, recordedStates } from '../support/monitoring/recording.ts';
import { temporaryDirectory } from '../support/process/run.ts';
import { alertTexts } from './alert-texts.ts';
import { rules, rulesFile } from './rules.ts';

interface Case {
  readonly state: string;
  readonly minutes: number;
  /** The expected number of firing instances of each alert. */
  readonly firing: Readonly<Record<string, number>>;
  /** If set, counters stay constant after the recording ends. By default they keep growing at the recorded rate. */
  readonly after?: 'stop';
}

/** Each case lists exactly the alerts that fire after a state has lasted for `minutes`. */
const cases: readonly Case[] = [
  { state: 'healthy', minutes: 25, firing: {} },
  { state: 'follower-frozen', minutes: 4, firing: {} },
  { state: 'follower-frozen', minutes: 6, firing: { FollowersMissing: 1, ServerDown: 1 } },
  { state: 'follower-frozen', minutes: 16, firing: { FollowersMissing: 1, ServerDown: 1, NoSpareServer: 1 } },
  { state: 'isolated', minutes: 4, firing: {} },
  { state: 'isolated', minutes: 6, firing: { FollowersMissing: 1, ServerNotServing: 1 } },
  { state: 'no-quorum', minutes: 0.5, firing: {} },
  { state: 'no-quorum', minutes: 2, firing: { NoLeader: 1 } },
  { state: 'no-quorum', minutes: 6, firing: { NoLeader: 1, ServerDown: 2 } },
  { state: 'all-down', minutes: 6, firing: { NoLeader: 1, ServerDown: 3 } },
  { state: 'election-churn', minutes: 10, firing: { ElectionChurn: 3 } },
  { state: 'rolling-restart', minutes: 25, firing: {}, after: 'stop' },
  { state: 'slow-disk', minutes: 4, firing: {} },
  { state: 'slow-disk', minutes: 16, firing: { OutstandingRequests: 3, SlowWrites: 3, SlowFsync: 3 } },
  { state: 'failing-disk', minutes: 1, firing: { UnrecoverableError: 1 } },
  { state: 'mixed-histories', minutes: 1, firing: { DigestMismatch: 1 } },
  { state: 'connections', minutes: 4, firing: {} },
  { state: 'connections', minutes: 6, firing: { ConnectionsRejected: 1, FilesNearLimit: 1 } },
  { state: 'heap-full', minutes: 4, firing: {} },
  { state: 'heap-full', minutes: 25, firing: { HeapFull: 3 } },
  { state: 'heap-full-g1', minutes: 25, firing: { HeapFull: 1 } },
];

// The kubelet series are synthetic. Their names and labels follow the kubelet documentation.
const volumeSeries = (freeGB: number, lossPerMinute: number) => [
  ...['available', 'capacity'].map((metric) => ({
    series: `kubelet_volume_stats_${metric}_bytes{namespace="zookeeper",persistentvolumeclaim="data-zk-0"}`,
    values: metric === 'capacity' ? '10e9x1000' : `${freeGB * 1e9}-${lossPerMinute}x1000`,
  })),
];
const volumeCases = [
  { title: 'mostly empty, filling fast', series: volumeSeries(8, 2e6), firing: {} },
  { title: 'fills within four days', series: volumeSeries(3.9, 1e6), firing: { VolumeFillingUp: 1 } },
  { title: 'fills within a year', series: volumeSeries(3.9, 5e3), firing: {} },
  { title: 'nearly full', series: volumeSeries(0.9, 1e3), firing: { VolumeFull: 1 } },
  {
    title: "another application's volume",
    series: volumeSeries(0.5, 1e6).map((entry) => ({
      ...entry,
      series: entry.series.replace('data-zk-0', 'data-db-0'),
    })),
    firing: {},
  },
];

/** Returns the kube-state-metrics series for a StatefulSet's spec.replicas. */
const replicas = (count: number, name = 'zk') => ({
  series: `kube_statefulset_replicas{namespace="zookeeper",statefulset="${name}",job="kube-state-metrics"}`,
  values: `${count}x2000`,
});
const membersCases = [
  { title: 'as many members as replicas', series: [replicas(3)], minutes: 20, firing: {} },
  { title: 'more replicas for a short time', series: [replicas(5)], minutes: 4, firing: {} },
  { title: 'more replicas', series: [replicas(5)], minutes: 6, firing: { MembersNotWanted: 1 } },
  { title: 'fewer replicas', series: [replicas(1)], minutes: 6, firing: { MembersNotWanted: 1 } },
  { title: 'replicas of another StatefulSet', series: [replicas(5, 'db')], minutes: 20, firing: {} },
];

/** Synthetic series with one snapshot every ten minutes. The recorded ensembles are too small for slow snapshots. */
const snapshotCases = [
  { durationMs: 9_000, count: 1, firing: {} },
  { durationMs: 0, count: 0, firing: {} },
  { durationMs: 11_000, count: 1, firing: { SlowSnapshots: 1 } },
];

/** Synthetic high-water marks. A server reports -1 before its first reply, and only a leader has proposals. */
const sizeCases = [
  { marks: { max_client_response_size: 838_000, max_proposal_size: 838_000 }, firing: {} },
  { marks: { max_client_response_size: 840_000 }, firing: { ZnodeNearLimit: 1 } },
  { marks: { max_client_response_size: -1, max_proposal_size: 840_000 }, firing: { ZnodeNearLimit: 1 } },
  { marks: { max_client_response_size: 900_000, max_proposal_size: 100 }, firing: { ZnodeNearLimit: 1 } },
];

const firingCounts = (firing: Readonly<Record<string, number>>) =>
  Object.entries(firing).map(([alert, value]) => ({ labels: `{alertname="ZooKeeper${alert}"}`, value }));

function expectFiring(minutes: number, firing: Readonly<Record<string, number>>) {
  return {
    expr: 'count by (alertname) (ALERTS{alertstate="firing"})',
    eval_time: `${minutes * 60}s`,
    exp_samples: firingCounts(firing),
  };
}

/** Runs `promtool test rules` on the given test groups. */
async function testRules(tests: readonly object[], evaluationInterval = '15s'): Promise<void> {
  using directory = temporaryDirectory();
  const file = join(directory.path, 'tests.yaml');
  writeFileSync(file, stringify({ rule_files: [rulesFile], evaluation_interval: evaluationInterval, tests }));
  await promtool('test', 'rules', file);
}

const buildStateTest = ({ state, minutes, firing, after }: Case, release: Release) => ({
  name: `${state} for ${minutes} minutes`,
  interval: '1s',
  input_series: inputSeries(release, state, minutes * 60 + 10, after),
  promql_expr_test: [expectFiring(minutes, firing)],
});

test('the rules file passes promtool check rules', async () => {
  expect(await promtool('check', 'rules', rulesFile)).toContain(`SUCCESS: ${rules.length} rules found`);
});

describe.each(releases)('metrics recorded from ZooKeeper %s', (release) => {
  // Under G1, the live data of 3.10 does not fill even the smallest heap that it can run with.
  const isRecorded = (state: string) => release !== '3.10.0' || state !== 'heap-full-g1';

  test('include every state', () => {
    expect(recordedStates(release)).toEqual(Object.keys(states).filter(isRecorded).sort());
  });

  test('fire exactly the expected alerts in each state', () =>
    testRules(cases.filter(({ state }) => isRecorded(state)).map((entry) => buildStateTest(entry, release))));

  test('keep quorum_size constant when a follower is lost, so alerts cannot rely on it falling', () =>
    testRules([
      {
        interval: '1s',
        input_series: inputSeries(release, 'follower-frozen', 600),
        promql_expr_test: [
          { expr: 'min(quorum_size)', eval_time: '5m', exp_samples: [{ labels: '{}', value: 3 }] },
          { expr: 'max(synced_followers)', eval_time: '5m', exp_samples: [{ labels: '{}', value: 1 }] },
        ],
      },
    ]));
});

test.each(alertTexts)(
  'renders the summary and description of ZooKeeper$alert',
  async ({ alert, state, pod, labels, replicas: count, ...text }) => {
    const minutes = 20;
    const rule = rules.find((entry) => entry.alert === `ZooKeeper${alert}`);
    const series = inputSeries(current, state, minutes * 60 + 10);
    const server = pod === undefined ? {} : { pod, instance: `${pod}.zk-headless:7000` };
    await testRules([
      {
        interval: '1s',
        input_series: [
          ...series.filter((entry) => pod === undefined || entry.series.includes(`pod="${pod}"`)),
          ...(count === undefined ? [] : [replicas(count)]),
        ],
        alert_rule_test: [
          {
            alertname: `ZooKeeper${alert}`,
            eval_time: state === 'failing-disk' ? '1m' : `${minutes}m`,
            exp_alerts: [
              {
                exp_labels: {
                  ...rule?.labels,
                  namespace: 'zookeeper',
                  job: 'zk-headless',
                  ...server,
                  ...labels,
                },
                exp_annotations: { ...text, runbook_url: rule?.annotations.runbook_url },
              },
            ],
          },
        ],
      },
    ]);
  },
);

test('fires the volume alerts from kubelet metrics', () =>
  testRules(
    volumeCases.map(({ title, series, firing }) => ({
      name: title,
      interval: '1m',
      input_series: series,
      promql_expr_test: [expectFiring(10 * 60, firing)],
    })),
    '5m',
  ));

test('fires the membership alert when the member count differs from the replica count', () =>
  testRules(
    membersCases.map(({ title, series, minutes, firing }) => ({
      name: title,
      interval: '1s',
      input_series: [...inputSeries(current, 'healthy', minutes * 60 + 10), ...series],
      promql_expr_test: [expectFiring(minutes, firing)],
    })),
  ));

test('fires an alert for slow snapshots', () =>
  testRules(
    snapshotCases.map(({ durationMs, count, firing }) => ({
      interval: '10m',
      input_series: [
        { series: 'snapshottime_sum{pod="zk-0"}', values: `0+${durationMs}x6` },
        { series: 'snapshottime_count{pod="zk-0"}', values: `0+${count}x6` },
      ],
      promql_expr_test: [expectFiring(60, firing)],
    })),
    '5m',
  ));

test('fires an alert for a reply or write above 80% of jute.maxbuffer', () =>
  testRules(
    sizeCases.map(({ marks, firing }) => ({
      interval: '1m',
      input_series: Object.entries(marks).map(([name, bytes]) => ({
        series: `${name}{pod="zk-0"}`,
        values: `${bytes}x2`,
      })),
      promql_expr_test: [expectFiring(1, firing)],
    })),
  ));

test('fires no alert for another application that is down, has a full heap and has many open files', () => {
  const labels = 'job="other",instance="other:8080"';
  const old = `${labels},pool="Tenured Gen"`;
  const series = {
    [`up{${labels}}`]: '0x100',
    [`process_open_fds{${labels}}`]: '99x100',
    [`process_max_fds{${labels}}`]: '100x100',
    [`jvm_memory_pool_bytes_used{${old}}`]: '99x100',
    [`jvm_memory_pool_bytes_max{${old}}`]: '100x100',
    [`jvm_gc_collection_seconds_count{${labels},gc="MarkSweepCompact"}`]: '0+1x100',
  };
  return testRules([
    {
      interval: '1m',
      input_series: Object.entries(series).map(([name, values]) => ({ series: name, values })),
      promql_expr_test: [expectFiring(60, {})],
    },
  ]);
});

test('every alert fires in at least one test case', () => {
  const fired = [...cases, ...volumeCases, ...membersCases, ...snapshotCases, ...sizeCases].flatMap(
    ({ firing }) => Object.keys(firing),
  );
  expect([...new Set(fired)].map((alert) => `ZooKeeper${alert}`).sort()).toEqual(
    rules.map(({ alert }) => alert).sort(),
  );
});
