// Tests which sequences of API server responses let an empty volume bootstrap.
import { writeFileSync } from 'node:fs';
import { describe, expect, it } from 'vitest';
import type { ConfigMapResult } from '../../../src/kubernetes.ts';
import { hasEnsemble } from '../../../src/server/server.ts';
import { allowStartOver } from '../../../src/startup/decision/served-record.ts';
import { createRecordCheck } from '../../../src/startup/served-record.ts';
import { buildSurveyInput } from '../../../src/startup/survey-input.ts';
import { buildHost, buildServer } from '../../support/fixtures/settings.ts';
import { temporaryDirectory } from '../../support/process/run.ts';

const set: ConfigMapResult = { kind: 'found', uid: 'first', data: { ensemble: 'earlier' } };
const cleared: ConfigMapResult = { kind: 'found', uid: 'first', data: {} };
const recreated: ConfigMapResult = { kind: 'found', uid: 'second', data: {} };
const forbidden: ConfigMapResult = { kind: 'inaccessible', why: '403', isForbidden: true };
const missing: ConfigMapResult = { kind: 'inaccessible', why: '404' };
const down: ConfigMapResult = { kind: 'unknown', why: '503' };
const minuteForbidden = Array.from({ length: 30 }, () => forbidden);

function buildPod(variables: Readonly<Record<string, string>>) {
  const server = buildServer(
    { ZK_REPLICAS: '3', ZK_SERVED_RECORD: 'zk-served', ...variables },
    buildHost('zk-0.zk'),
  );
  if (!hasEnsemble(server)) throw new Error('expected valid members');
  return server;
}

/** Simulates one startup, and returns whether any response allows a bootstrap. */
async function bootstraps(dataDir: string, responses: readonly ConfigMapResult[]): Promise<boolean> {
  let timeMs = 0;
  let current = down;
  const io = { nowMs: () => timeMs, print() {} };
  const check = createRecordCheck('zk', buildPod({ ZK_DATA_DIR: dataDir }), io, async () => current);
  for (current of responses) {
    timeMs += 2_000;
    if ((await check?.())?.allowsBootstrap) return true;
  }
  return false;
}

describe('a volume that has not seen the record', () => {
  it.each<[string, readonly ConfigMapResult[], boolean]>([
    ['an empty ConfigMap', [cleared], true],
    ['a 404', [missing], true],
    ['403 for a minute', minuteForbidden, false],
    ['403 for longer', [...minuteForbidden, forbidden], true],
    ['403 after each of two API server restarts', [...minuteForbidden, down, ...minuteForbidden], false],
    ['a long API server outage', Array(100).fill(down), false],
  ])('decides after %s', async (_title, responses, expected) => {
    using volume = temporaryDirectory();
    expect(await bootstraps(volume.path, responses)).toBe(expected);
  });
});

describe('a restarted server whose volume has seen the record', () => {
  it.each<[string, readonly ConfigMapResult[]]>([
    ['a lasting 403', Array(100).fill(forbidden)],
    ['a 404', [missing]],
    ['a reinstallation', [missing, recreated, recreated]],
    [
      'the return of the first ConfigMap, cleared, after a second had the record',
      [{ ...set, uid: 'second' }, cleared],
    ],
  ])('keeps waiting after %s', async (_title, responses) => {
    using volume = temporaryDirectory();
    expect(await bootstraps(volume.path, [set])).toBe(false);
    expect(await bootstraps(volume.path, responses)).toBe(false);
  });

  it.each<[string, ConfigMapResult]>([
    ['the entry is removed from the same ConfigMap', cleared],
    ['a new ConfigMap gets an empty entry', { ...recreated, data: { ensemble: '' } }],
  ])('bootstraps, and forgets the record, once %s', async (_title, response) => {
    using volume = temporaryDirectory();
    await bootstraps(volume.path, [set]);
    expect(await bootstraps(volume.path, [forbidden, response])).toBe(true);
    expect(await bootstraps(volume.path, [missing])).toBe(true);
  });

  it('keeps waiting if the file is corrupt', async () => {
    using volume = temporaryDirectory();
    writeFileSync(`${volume.path}/zk-seen-record`, '');
    expect(await bootstraps(volume.path, [missing, cleared])).toBe(false);
  });
});

it.each([
  ['1', false],
  ['2', true],
  ['3', true],
])(
  'lets ZK_ENSEMBLE_STATE=new override the record only for a single server (%s)',
  (replicas, mayHaveServed) => {
    const { self } = buildSurveyInput(buildPod({ ZK_REPLICAS: replicas, ZK_ENSEMBLE_STATE: 'new' }));
    expect(self).toMatchObject({ mayHaveServed });
  },
);

it.each([
  ['auto', true],
  ['existing', false],
])('applies a request to start over only to a new volume (ZK_ENSEMBLE_STATE=%s)', (state, isApplied) => {
  const { self } = buildSurveyInput(buildPod({ ZK_MEMBERSHIP: 'dynamic', ZK_ENSEMBLE_STATE: state }));
  expect(allowStartOver(self)).toMatchObject({ mayHaveServed: !isApplied, knowsDesiredMembers: isApplied });
});
