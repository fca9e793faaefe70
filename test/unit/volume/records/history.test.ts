// Tests the volume history (zk-bootstrap.json), which records three startups: the first, the last that served, and the
// most recent. `before` is the fingerprint of the data files just before the most recent startup.
import { describe, expect, it } from 'vitest';
import {
  buildRestoredHistory,
  findRestoreSources,
  type History,
  isJustRestored,
  type RecordedStart,
} from '../../../../src/volume/records/history.ts';
import { parseHistory, renderHistory } from '../../../../src/volume/records/history-json.ts';
import { continueHistory, findLastServed } from '../../../../src/volume/records/last-served.ts';
import { emptyFingerprint, type VolumeFingerprint } from '../../../../src/volume/volume.ts';
import { buildMemberList, formatMemberList, parseMemberList } from '../../../../src/zookeeper/member-list.ts';

const threeMembers: RecordedStart = {
  members: parseMemberList(['server.1=a', 'server.2=b', 'server.3=c']),
  id: 1,
  zookeeper: '3.9.4',
  toolkit: '0.1.0',
  time: '2026-01-01T00:00:00.000Z',
};
const fourMembers: RecordedStart = {
  ...threeMembers,
  members: parseMemberList([...formatMemberList(threeMembers.members), 'server.4=d']),
};
const before: VolumeFingerprint = {
  ...emptyFingerprint,
  epoch: { value: 3, writtenMs: 1_000 },
  newestLog: 0x300000001n,
};
const history: History = {
  volumeId: 'b2b7',
  origin: 'bootstrapped',
  first: threeMembers,
  served: threeMembers,
  started: { ...fourMembers, before },
};

/** Formats compact JSON as it is stored on a volume. */
const asStored = (json: string) => `${JSON.stringify(JSON.parse(json), null, 2)}\n`;

describe('the stored volume history', () => {
  // The first three samples were written by releases f2a7b08, da00a23 and 1226270. They come from the volumes in
  // test/support/last-release/volumes.
  const legacySample = `{"origin": "founded",
    "birth": {"members": ["server.1=127.0.0.1:26967:26968", "server.2=127.0.0.1:26970:26971", "server.3=127.0.0.1:26973:26974"],
      "id": 1, "zookeeper": "3.8.0", "toolkit": "0.1.0", "time": "2026-12-21T04:17:11.812Z"},
    "last": {"members": [], "id": 1, "zookeeper": "3.8.0", "toolkit": "0.1.0", "time": "2026-12-21T04:17:12.041Z"}}`;
  const staticSample = `{"volumeId": "754c6916-28d1-416d-ad44-ca7663ae5142", "origin": "bootstrapped",
    "first": {"members": ["server.1=127.0.0.1:21764:21765", "server.2=127.0.0.1:21767:21768", "server.3=127.0.0.1:21770:21771"],
      "id": 1, "zookeeper": "3.8.0", "toolkit": "0.1.0", "time": "2026-12-21T04:17:15.270Z"},
    "served": {"members": ["server.1=127.0.0.1:21764:21765", "server.2=127.0.0.1:21767:21768", "server.3=127.0.0.1:21770:21771"],
      "id": 1, "zookeeper": "3.8.0", "toolkit": "0.1.0", "time": "2026-12-21T04:17:15.270Z"},
    "started": {"members": ["server.1=127.0.0.1:21764:21765", "server.2=127.0.0.1:21767:21768", "server.3=127.0.0.1:21770:21771"],
      "id": 1, "zookeeper": "3.8.0", "toolkit": "0.1.0", "time": "2026-12-21T04:17:20.131Z",
      "before": {"epoch": {"value": 1, "writtenMs": 1797826638539.8367}, "newestLog": "100000001", "newestSnapshot": "0",
        "logFolderMs": 1797826638787.0627}}}`;
  const dynamicSample = `{"volumeId": "54f0bf70-4ae0-4b33-90bd-ecb8b9d87128", "origin": "bootstrapped",
    "first": {"members": [], "id": 1, "zookeeper": "3.9.7", "toolkit": "0.1.0", "time": "2026-12-25T20:53:06.045Z"},
    "served": null,
    "started": {"members": [], "id": 1, "zookeeper": "3.9.7", "toolkit": "0.1.0", "time": "2026-12-25T20:53:06.045Z",
      "before": {"epoch": null, "newestLog": null, "newestSnapshot": null, "logFolderMs": 1798231985972.0872}},
    "membership": "dynamic"}`;
  // This sample has every optional key that release b638062 writes. The volume is superseded: another server's data has made
  // it obsolete. `supersededByServer` is stored as `leftBy`, and `supersededByEnsemble` as `supersededBy`.
  const supersededSample = `{"volumeId": "b2b7", "origin": "restored",
    "first": {"id": 1, "zookeeper": null, "toolkit": "0.1.0", "time": "2026-12-26T01:00:00.000Z", "members": []},
    "served": {"id": 1, "zookeeper": null, "toolkit": "0.1.0", "time": "2026-12-26T01:00:00.000Z", "members": []},
    "started": {"members": ["server.1=a:2888:3888:participant;2181", "server.2=b:2888:3888:observer;2181"],
      "id": 1, "zookeeper": "3.9.7", "toolkit": "0.1.0", "time": "2026-12-26T01:01:00.000Z",
      "before": {"epoch": null, "newestLog": "1", "newestSnapshot": "ff", "logFolderMs": null}},
    "membership": "dynamic", "ensemble": "0123456789abcdef", "leftBy": 2, "supersededBy": "fedcba9876543210"}`;

  it.each([
    ['da00a23', staticSample],
    ['1226270', dynamicSample],
    ['b638062', supersededSample],
  ])('rewrites a history from release %s byte for byte', (_release, json) => {
    const parsed = parseHistory(asStored(json));
    expect(parsed && renderHistory(parsed)).toBe(asStored(json));
  });

  it('decodes the fingerprint', () => {
    expect(parseHistory(staticSample)?.started.before).toEqual({
      epoch: { value: 1, writtenMs: 1797826638539.8367 },
      newestLog: 0x100000001n,
      newestSnapshot: 0x0n,
      logDirModifiedMs: 1797826638787.0627,
    });
  });

  it('decodes the optional keys', () => {
    expect(parseHistory(supersededSample)).toMatchObject({
      membership: 'dynamic',
      ensemble: '0123456789abcdef',
      supersededByServer: 2,
      supersededByEnsemble: 'fedcba9876543210',
    });
  });

  it.each([
    { storedOrigin: 'founded', firstKey: 'birth', origin: 'bootstrapped' },
    { storedOrigin: 'joined', firstKey: 'birth', origin: 'joined' },
    { storedOrigin: 'bootstrapped', firstKey: 'first', origin: 'bootstrapped' },
  ])(
    'upgrades a legacy history with origin $storedOrigin and key $firstKey, assuming that its last startup served',
    ({ storedOrigin, firstKey, origin }) => {
      const { birth, last } = JSON.parse(legacySample);
      const parsed = parseHistory(legacySample.replace('founded', storedOrigin).replace('birth', firstKey));
      expect(parsed && JSON.parse(renderHistory(parsed))).toEqual({
        volumeId: null,
        origin,
        first: birth,
        served: last,
        started: {
          ...last,
          before: { epoch: null, newestLog: null, newestSnapshot: null, logFolderMs: null },
        },
      });
    },
  );

  it.each<[string, Partial<History>]>([
    ['a bootstrapped volume', { origin: 'bootstrapped' }],
    ['a joined volume', { origin: 'joined' }],
    ['a volume that had data before the toolkit first ran', { origin: 'adopted' }],
    [
      'a volume that never served',
      { volumeId: null, served: null, started: { ...fourMembers, before: emptyFingerprint } },
    ],
    ['a superseded volume with dynamic membership', { membership: 'dynamic', supersededByServer: 2 }],
  ])('round-trips the history of %s', (_name, changes) => {
    expect(parseHistory(renderHistory({ ...history, ...changes }))).toEqual({ ...history, ...changes });
  });

  const stored = JSON.parse(staticSample);

  it('ignores invalid optional keys', () => {
    const parsed = parseHistory(JSON.stringify({ ...stored, membership: 'other', leftBy: 'none' }));
    expect(parsed && Object.keys(parsed)).toEqual(Object.keys(history));
  });

  it('rejects text that is not a valid history', () => {
    const { first, started } = stored;
    const invalidFields = [
      { origin: 'bought' },
      { volumeId: 1 },
      { first: undefined },
      { served: 'none' },
      { started: first },
      { started: { before: started.before } },
      ...[{ members: [1] }, { members: 'a' }, { id: '1' }, { zookeeper: 1 }, { toolkit: 1 }, { time: 1 }].map(
        (invalid) => ({ served: { ...first, ...invalid } }),
      ),
      ...[
        { newestLog: 1 },
        { newestSnapshot: 1 },
        { logFolderMs: '1' },
        { epoch: 3 },
        { epoch: { value: '1', writtenMs: 1 } },
        { epoch: { value: 1 } },
      ].map((invalid) => ({ started: { ...started, before: { ...started.before, ...invalid } } })),
    ];
    const invalidLegacy = [
      { origin: 'bought', first, last: first },
      { origin: 'joined', first: 'none', last: first },
      { origin: 'joined', first },
    ];
    const texts = [
      ...[undefined, '', 'text', 'null', '[]', '{}', staticSample.slice(0, -5)],
      ...invalidFields.map((invalid) => JSON.stringify({ ...stored, ...invalid })),
      ...invalidLegacy.map((invalid) => JSON.stringify(invalid)),
    ];
    expect(texts.filter((text) => parseHistory(text) !== undefined)).toEqual([]);
  });
});

describe('buildRestoredHistory', () => {
  it('describes a standalone server, and counts as just restored until the first startup', () => {
    const { members: _, ...start } = threeMembers;
    const restored = buildRestoredHistory(start);
    const standalone = { ...start, members: buildMemberList([]) };
    expect(restored).toMatchObject({
      origin: 'restored',
      first: standalone,
      served: standalone,
      started: standalone,
    });
    expect(isJustRestored(restored)).toBe(true);
    // The first startup assigns the volume ID.
    expect(isJustRestored({ ...restored, volumeId: 'b2b7' })).toBe(false);
    expect(isJustRestored({ ...restored, origin: 'adopted' })).toBe(false);
  });

  it("remembers the backup's ensembles across startups, until the volume gets other data", () => {
    const restored = buildRestoredHistory(threeMembers, ['parent', 'grandparent']);
    const restarted = continueHistory(restored, 'b2b7', restored.started);
    expect(findRestoreSources(parseHistory(renderHistory(restarted)))).toEqual(['parent', 'grandparent']);
    expect(findRestoreSources({ ...restarted, origin: 'joined' })).toBeUndefined();
  });
});

describe('findLastServed', () => {
  const standalone: History = {
    ...history,
    started: { ...threeMembers, members: buildMemberList([]), before },
  };
  const neverSynced: History = { ...history, started: { ...fourMembers, before: emptyFingerprint } };
  type Case = [string, History, Partial<VolumeFingerprint>];

  it.each<Case>([
    ['the epoch has increased', history, { epoch: { value: 4, writtenMs: 2_000 } }],
    ['the same epoch was rewritten', history, { epoch: { value: 3, writtenMs: 2_000 } }],
    ['the first epoch was written', neverSynced, { epoch: { value: 1, writtenMs: 2 } }],
    ['a standalone server has a newer log', standalone, { newestLog: 0x300000005n }],
    ['a standalone server has a newer snapshot', standalone, { newestSnapshot: 0x300000005n }],
  ])('returns the most recent startup if %s', (_name, recorded, changes) => {
    const { before: _, ...started } = recorded.started;
    expect(findLastServed(recorded, { ...before, ...changes })).toEqual(started);
  });

  it.each<Case>([
    ['the epoch file is unchanged', history, { newestLog: 0x300000005n }],
    ['the epoch is 0 because no leader was elected', history, { epoch: { value: 0, writtenMs: 2 } }],
    ['the epoch file is missing', history, { epoch: null }],
    ['a standalone server wrote nothing', standalone, {}],
  ])('returns the earlier startup if %s', (_name, recorded, changes) => {
    expect(findLastServed(recorded, { ...before, ...changes })).toEqual(threeMembers);
  });
});

describe('continueHistory', () => {
  it('records the previous startup as served only if the fingerprint has changed', () => {
    const changed = { ...fourMembers, before: { ...before, epoch: { value: 4, writtenMs: 2_000 } } };
    expect(continueHistory(history, 'b2b7', changed)).toEqual({
      ...history,
      served: fourMembers,
      started: changed,
    });
    const unchanged = { ...threeMembers, before };
    expect(continueHistory(history, 'b2b7', unchanged)).toEqual({ ...history, started: unchanged });
  });
});
