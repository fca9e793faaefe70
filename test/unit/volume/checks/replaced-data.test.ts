// Tests which servers may move their history aside after the data was replaced.
import { expect, it } from 'vitest';
import { hasEnsemble } from '../../../../src/server/server.ts';
import { suggestAdoption } from '../../../../src/volume/checks/replaced-data.ts';
import type { VolumeRuleInput } from '../../../../src/volume/checks/rules/rule.ts';
import { noDynamicConfig } from '../../../../src/volume/membership/directory.ts';
import {
  buildLostHistory,
  buildRestoredHistory,
  type History,
} from '../../../../src/volume/records/history.ts';
import { renderHistory } from '../../../../src/volume/records/history-json.ts';
import { emptyVolume } from '../../../../src/volume/volume.ts';
import { buildHost, buildServer } from '../../../support/fixtures/settings.ts';
import { buildHistory, data, dataDir, servers } from '../../../support/fixtures/volume.ts';

const standalone = buildHistory([]);
const member = buildHistory(servers(3));

function buildInput(history: History | undefined, replicas = '1'): VolumeRuleInput {
  const volume = { ...emptyVolume, ...data, history: history && renderHistory(history) };
  const server = buildServer({ ZK_REPLICAS: replicas }, buildHost('zk-0.zk'), { volume });
  if (!hasEnsemble(server)) throw new Error('expected an ensemble');
  return { ...server, state: server.volumeState, mode: 'static' };
}

it.each<[string, History]>([
  ['has always been standalone', standalone],
  ['has run since a restore', { ...standalone, origin: 'restored' }],
  ['has served since it left an ensemble', { ...standalone, first: member.first }],
])('offers to move the history of a standalone server that %s', (_title, history) => {
  expect(suggestAdoption(buildInput(history))).toContain(
    `: mv -T --backup=numbered ${dataDir}/zk-bootstrap.json ${dataDir}/zk-bootstrap.json.replaced`,
  );
});

const input = buildInput(standalone);

it.each<[string, VolumeRuleInput]>([
  ['without a history', buildInput(undefined)],
  ['if the settings have three servers', buildInput(standalone, '3')],
  ['with dynamic membership', { ...input, mode: 'dynamic' }],
  ['with a kept member list', { ...input, mode: 'kept' }],
  ['if the last startup had members', buildInput({ ...standalone, started: member.started })],
  ['if the server last served with members', buildInput({ ...standalone, served: member.served })],
  ['directly after a restore', buildInput(buildRestoredHistory(member.first))],
  ['directly after a resync', buildInput(buildLostHistory(member.first, 'static'))],
  ['if the history is dynamic', buildInput({ ...standalone, membership: 'dynamic' })],
  [
    'with a stored list',
    { ...input, dynamicConfig: { ...noDynamicConfig, storedList: member.first.members } },
  ],
  ['with a pending restore', { ...input, volume: { ...input.volume, hasPendingRestore: true } }],
  ['if the data is superseded', buildInput({ ...standalone, supersededByServer: 2 })],
])('offers nothing %s', (_title, other) => {
  expect(suggestAdoption(other)).toBeUndefined();
});
