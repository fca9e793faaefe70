import { describe, expect, it } from 'vitest';
import { findModeChoices } from '../../../src/server/mode.ts';
import { buildRestoredHistory } from '../../../src/volume/records/history.ts';
import { parseHistory, renderHistory } from '../../../src/volume/records/history-json.ts';
import { resolveVolumeState } from '../../../src/volume/state.ts';
import { emptyVolume, type Volume } from '../../../src/volume/volume.ts';
import { data, historyOf, servers } from '../../support/fixtures/volume.ts';

const wasStatic = { ...data, history: historyOf(servers(3)) };
const history = parseHistory(wasStatic.history);
const wasDynamic = { ...data, history: history && renderHistory({ ...history, membership: 'dynamic' }) };
const start = { id: 1, zookeeper: null, toolkit: '0.1.0', time: '' };
const restored = { ...data, marker: 'restored\n', history: renderHistory(buildRestoredHistory(start)) };

describe('findModeChoices', () => {
  // The last two columns are the modes for ZK_MEMBERSHIP=auto and ZK_MEMBERSHIP=static. `kept` means that a static
  // server keeps the member list that ZooKeeper stored while it was dynamic.
  it.each<[what: string, volume: Partial<Volume>, withAuto: string, withStatic: string]>([
    ['a new volume', {}, 'dynamic', 'static'],
    ["another image's volume", data, 'static', 'static'],
    ["a static server's volume", wasStatic, 'static', 'static'],
    ["a dynamic server's volume", wasDynamic, 'dynamic', 'kept'],
    ["a dynamic server's volume that lost its data", { history: wasDynamic.history }, 'dynamic', 'static'],
    ['a freshly restored volume', restored, 'dynamic', 'static'],
  ])('chooses the initial mode for %s', (_what, volume, withAuto, withStatic) => {
    const state = resolveVolumeState({ ...emptyVolume, ...volume });
    expect(findModeChoices('auto', state).initial).toBe(withAuto);
    expect(findModeChoices('static', state).initial).toBe(withStatic);
    expect(findModeChoices('dynamic', state).initial).toBe('dynamic');
  });
});
