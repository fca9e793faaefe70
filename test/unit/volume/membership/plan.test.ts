// Tests which dynamic configuration files startup writes and removes. A pending list is the member list of a reconfiguration
// that may not be committed yet. ZooKeeper deletes that file when it starts, so the toolkit keeps a copy, which replaces a
// missing or empty file.
import { expect, it } from 'vitest';
import { type DynamicConfigState, noDynamicConfig } from '../../../../src/volume/membership/directory.ts';
import { parseDynamicConfig } from '../../../../src/volume/membership/format.ts';
import { planStartFiles } from '../../../../src/volume/membership/plan.ts';
import type { MemberList } from '../../../../src/zookeeper/member-list.ts';

const directory = '/data/membership';
const pendingFile = `${directory}/zoo.cfg.dynamic.next`;
const copyFile = `${directory}/zoo.cfg.next-kept`;
const server = 'zk-0.zk:2888:3888:participant;2181';
const members = `server.1=${server}\n`;
const listAtVersion = (version: bigint): MemberList => parseDynamicConfig(members, version);
/** ZooKeeper reads the version as hexadecimal, so `pendingText(11)` has version 0x11. */
const pendingText = (version: number) => `${members}version=${version}\n`;

/**
 * Plans a startup at version 0x10 that either keeps the stored member list or writes it. Returns the written paths with
 * their texts, and the removed paths.
 */
function planFiles(kind: 'keep' | 'write', state: Partial<DynamicConfigState>) {
  const start = { isOnVolume: kind === 'keep', configuration: listAtVersion(0x10n) };
  const { written, removed } = planStartFiles(start, { ...noDynamicConfig, ...state }, '/data', [
    ['tickTime', '2000'],
  ]);
  return { written: written.map(({ path, text }) => [path, text]), removed };
}

const zooCfg = [
  `${directory}/zoo.cfg`,
  expect.stringMatching(/^tickTime=2000\ndynamicConfigFile=\/data\/membership\/zoo\.cfg\.dynamic\.10\n/m),
];

it('writes the member list before the zoo.cfg that names it', () => {
  const file = [`${directory}/zoo.cfg.dynamic.10`, members];
  expect(planFiles('write', {})).toEqual({ written: [file, zooCfg], removed: [] });
  expect(planFiles('keep', {})).toEqual({ written: [zooCfg], removed: [] });
});

it('removes earlier versions and leaves unknown files alone', () => {
  const earlier = [`${directory}/zoo.cfg.dynamic`, `${directory}/zoo.cfg.dynamic.f`];
  const files = [
    ...earlier,
    `${directory}/zoo.cfg.dynamic.10`,
    `${directory}/zoo.cfg.dynamic.11`,
    `${directory}/notes`,
  ];
  expect(planFiles('keep', { listPaths: files }).removed).toEqual(earlier);
});

// Columns: title, stored state, files written besides zoo.cfg, files removed.
it.each<[string, Partial<DynamicConfigState>, readonly unknown[], readonly string[]]>([
  [
    'copies a pending list',
    { pendingList: pendingText(11), storedList: listAtVersion(0x10n) },
    [[copyFile, pendingText(11)]],
    [],
  ],
  [
    'restores an emptied pending list from the copy',
    { pendingList: '', pendingListCopy: pendingText(11), storedList: listAtVersion(0x10n) },
    [[pendingFile, pendingText(11)]],
    [],
  ],
  [
    'discards a pending list that has been committed',
    { pendingListCopy: pendingText(10), storedList: listAtVersion(0x10n) },
    [],
    [pendingFile, copyFile],
  ],
  [
    'discards a pending list that was never committed',
    { pendingList: pendingText(11), isPendingListDiscarded: true, storedList: listAtVersion(0x10n) },
    [],
    [pendingFile, copyFile],
  ],
])('%s', (_what, state, written, removed) => {
  expect(planFiles('keep', state)).toEqual({ written: [...written, zooCfg], removed });
});
