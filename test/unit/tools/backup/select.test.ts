// Tests which backup a URL selects. A backup is written as ID@HOUR, and its zxid is the hour unless a case sets it.
import { describe, expect, it } from 'vitest';
import type { SourceState } from '../../../../src/tools/backup/archive/manifest.ts';
import type { CatalogEntry, ReadableBackup } from '../../../../src/tools/backup/store/entry.ts';
import {
  checkObjectForStartup,
  type Request,
  type Selection,
  selectBackup,
} from '../../../../src/tools/backup/store/select.ts';
import { zxidOf } from '../../../../src/zookeeper/data/zxid.ts';
import {
  type BackupFacts,
  corrupt,
  destination,
  labelOf,
  msAt,
  stored,
} from '../../../support/fixtures/catalog.ts';

const startup = { isForStartup: true };
const at = (hour: number): Request => ({ timeMs: msAt(hour) });
const from = (ancestor: string, beganHour: number | null): BackupFacts => ({
  ancestors: [ancestor],
  beganHour,
});

function summarize(selection: Selection): string {
  switch (selection.kind) {
    case 'none-readable':
      return 'none';
    case 'ambiguous':
      return `${selection.reason}: ${selection.candidates.map(({ id }) => id).join(' ')}`;
    case 'possibly-outdated':
      return `one of ${selection.candidates.map(({ id }) => id).join(' ')}`;
    case 'forked':
      return selection.contradiction.map(labelOf).join(' | ');
    case 'superseded':
      return `${labelOf(selection.backup)} is superseded by ${selection.descendant.prefix.replace(destination, '')}`;
    case 'blocked':
      return `${labelOf(selection.backup)} is blocked by ${labelOf(selection.unreadable)}`;
    case 'selected': {
      const { backup, line, skipped, higher = [] } = selection;
      const via = line.length > 1 ? [`via ${line.join(' ')}`] : [];
      const notes = higher.map(({ id }) => `noting ${id}`);
      return [
        labelOf(backup),
        ...via,
        ...notes,
        ...skipped.map((entry) => `skipping ${labelOf(entry)}`),
      ].join(' ');
    }
  }
}

/** Also checks that the order of the listing does not matter. */
function select(path: string, catalog: readonly CatalogEntry[], request: Request = {}): string {
  const result = summarize(selectBackup(destination + path, catalog, request));
  expect(summarize(selectBackup(destination + path, catalog.toReversed(), request))).toBe(result);
  return result;
}

describe("an ensemble's prefix", () => {
  it('selects the highest zxid, although a stale member was backed up later', () => {
    expect(select('a/', [stored('a', 1), stored('a', 2, { zxid: 9n }), stored('a', 3)])).toBe('a@2');
  });

  it('selects the later of two backups with the same zxid', () => {
    expect(select('a/', [stored('a', 1, { zxid: 9n }), stored('a', 2, { zxid: 9n })])).toBe('a@2');
  });

  it('ignores an unrelated ensemble and an ancestor, even with later backups', () => {
    const catalog = [stored('a', 5), stored('b', 3, from('a', 2)), stored('c', 6)];
    expect(select('b/', catalog, startup)).toBe('b@3');
  });

  it('is rejected at startup in favor of the latest descendant, but not for an operator', () => {
    const catalog = [stored('a', 1), stored('b', 3, from('a', 2)), stored('c', 5, from('b', 4))];
    expect(select('a/', catalog, startup)).toBe('a@1 is superseded by c/');
    expect(select('a/', catalog)).toBe('a@1');
  });

  it('does not ignore a backup whose corrupt history names no ensemble', () => {
    const corruptHistory = stored('server1', 3, {
      hasIdentity: false,
      beganHour: null,
      prefix: `${destination}a/`,
    });
    expect(select('a/', [stored('a', 1), corruptHistory])).toBe(
      'they form several lines of descent: server1 a',
    );
  });

  it('selects nothing without a readable backup', () => {
    expect(select('a/', [corrupt('a', 2), stored('b', 1)])).toBe('none');
  });
});

describe('a prefix without an ensemble ID', () => {
  const hosts = ['0.0.0.0', '[::]', 'zk-2'];
  const volume = (id: string, hour: number, facts: BackupFacts = {}): ReadableBackup =>
    stored(id, hour, { hasIdentity: false, hosts, ...facts });
  const named = volume('a', 2);
  const higher = volume('b', 3);

  it.each<[string, readonly CatalogEntry[], string]>([
    ['higher zxids', [volume('c', 1, { zxid: 9n }), higher], 'one of c b a'],
    ['one shared member with another ID', [volume('b', 3, { hosts: ['ZK-2', 'zk-3'] })], 'one of b a'],
    ['members that were renamed later', [volume('b', 1), volume('b', 3, { hosts: ['new'] })], 'one of b a'],
    ['a higher prefix that was restored', [higher, stored('c', 5, from('b', 4))], 'one of c b a'],
    ['a higher prefix and an unreadable backup', [higher, corrupt('a', 4)], 'one of b a'],
    ['a later backup with the same zxid', [volume('b', 3, { zxid: 2n })], 'a@2'],
    ['a later backup with a lower zxid', [volume('b', 3, { zxid: 1n })], 'a@2'],
    ['only shared wildcards', [volume('b', 3, { hosts: ['0.0.0.0', '[::]', 'other'] })], 'a@2 noting b'],
    ['an empty member list', [volume('b', 3, { hosts: [] })], 'a@2 noting b'],
    ['an ensemble with an ID and the same members', [stored('b', 3, { hosts })], 'a@2 noting b'],
    ['an ensemble with an ID and other members', [stored('b', 3, { hosts: ['other'] })], 'a@2'],
    ['a descendant', [higher, stored('c', 5, from('a', 4))], 'a@2 is superseded by c/'],
  ])('handles %s at startup', (_, others, expected) => {
    expect(select('a/', [named, ...others], startup)).toBe(expected);
  });

  it('is compared by its newest backup, whatever the target time', () => {
    const request = { ...startup, ...at(1) };
    expect(select('a/', [named, higher], request)).toBe('one of b a');
    expect(select('a/', [named, higher, volume('a', 4)], request)).toBe('a@2');
  });

  it('is accepted from an operator, or if the URL names one backup', () => {
    expect(select('a/', [named, higher, volume('c', 5, from('a', 4))])).toBe('a@2 noting b');
    expect(summarize(checkObjectForStartup(named, [higher]))).toBe('a@2');
  });

  it('does not affect a prefix with an ID', () => {
    expect(select('a/', [stored('a', 2, { hosts }), higher], startup)).toBe('a@2');
  });

  it('is listed by its zxid in an ambiguous destination', () => {
    expect(select('', [volume('a', 2, { beganHour: 1 }), higher])).toBe(
      'they form several lines of descent: b a',
    );
  });
});

describe('a destination', () => {
  it.each<[string, readonly CatalogEntry[], string]>([
    ['one ensemble', [stored('a', 1), stored('a', 2)], 'a@2'],
    [
      'one line of descent',
      [stored('a', 1, { zxid: 99n }), stored('b', 3, from('a', 2)), stored('c', 5, from('b', 4))],
      'c@5 via a b c',
    ],
    [
      'an ancestor backed up as its descendant began',
      [stored('a', 2), stored('b', 3, from('a', 2))],
      'b@3 via a b',
    ],
    [
      'a replaced ensemble alongside the source of the restore',
      [
        stored('a', 1),
        stored('b', 3, { beganHour: 2 }),
        stored('c', 5, { ancestors: ['b', 'a'], beganHour: 4 }),
      ],
      'c@5 via a b c',
    ],
    [
      'unrelated ensembles',
      [stored('a', 1), stored('b', 3, { beganHour: 2 })],
      'they form several lines of descent: b a',
    ],
    [
      'two restores of one ensemble',
      [stored('a', 1), stored('b', 3, from('a', 2)), stored('c', 5, from('a', 4))],
      'they form several lines of descent: c b a',
    ],
    [
      'a clone whose original continued',
      [stored('a', 1, { zxid: 9n }), stored('a', 3), stored('b', 4, from('a', 2))],
      'a was backed up after its descendant b began: b a',
    ],
    [
      'a clone earlier in the line',
      [stored('a', 3), stored('b', 4, from('a', 2)), stored('c', 6, from('b', 5))],
      'a was backed up after its descendant b began: c b a',
    ],
    [
      'a descendant that is dated only by its first backup',
      [stored('a', 3), stored('b', 2, from('a', null)), stored('b', 4, from('a', null))],
      'a was backed up after its descendant b began: b a',
    ],
  ])('handles %s', (_, catalog, expected) => {
    expect(select('', catalog, startup)).toBe(expected);
  });

  it('accepts a target time only for a single ensemble', () => {
    const catalog = [stored('a', 1), stored('b', 3, from('a', 2))];
    expect(select('', catalog, at(3))).toBe('a target time needs a single ensemble: b a');
    expect(select('', catalog.slice(1), at(3))).toBe('b@3');
  });

  it('tells ensembles apart whose backups were copied into one directory', () => {
    const prefix = destination;
    const catalog = [stored('a', 1, { prefix, zxid: 9n }), stored('b', 3, { prefix, ...from('a', 2) })];
    expect(select('', catalog)).toBe('zk@3 via a b');
  });
});

describe('an unreadable backup', () => {
  const readable = stored('a', 5);

  it('is skipped in any prefix if its name is earlier', () => {
    const catalog = [corrupt('a', 1), corrupt('b', 4), readable];
    for (const path of ['a/', ''])
      expect(select(path, catalog, startup)).toBe('a@5 skipping b@4 skipping a@1');
  });

  it.each([
    ['a', 6],
    ['b', 6],
    ['b', 5],
  ])('blocks a startup as %s@%i', (id, hour) => {
    const catalog = [corrupt('a', 1), corrupt(id, hour), readable];
    expect(select('a/', catalog, startup)).toBe(`a@5 is blocked by ${id}@${hour}`);
  });

  it("blocks an operator only under the operator's URL", () => {
    expect(select('a/', [corrupt('a', 6), readable])).toBe('a@5 is blocked by a@6');
    expect(select('', [corrupt('b', 6), readable])).toBe('a@5 is blocked by b@6');
    expect(select('a/', [corrupt('b', 6), readable])).toBe('a@5');
  });
});

describe('a target time', () => {
  const catalog = [stored('a', 2), stored('a', 4), stored('a', 6)];

  it.each([
    [1, 'a@2'],
    [3, 'a@4'],
    [4, 'a@4'],
    [7, 'a@6'],
  ])('at hour %i selects %s', (hour, expected) => {
    expect(select('a/', catalog, at(hour))).toBe(expected);
  });

  it('selects by time among the backups of an idle ensemble', () => {
    const idle = [2, 4, 6].map((hour) => stored('a', hour, { zxid: 1n, lastWriteHour: 1 }));
    expect(select('a/', idle, at(3))).toBe('a@4');
  });

  // The target is hour 3, and the backup at hour 4 ends at zxid 4.
  it.each<[string, number, ReadableBackup, string]>([
    ['an earlier backup has a higher zxid', 1, stored('a', 2, { zxid: 5n }), 'a@6'],
    ['a later backup has more writes up to the time', 2, stored('a', 5, { lastWriteHour: 3 }), 'a@5'],
    ['a later backup has only later writes', 2, stored('a', 5, { lastWriteHour: 4 }), 'a@4'],
    ['it has a write after the time', 4, stored('a', 2, { zxid: 5n, lastWriteHour: 4 }), 'a@4'],
  ])('decides whether the first backup after it is stale if %s', (_, lastWriteHour, other, expected) => {
    expect(select('a/', [stored('a', 4, { lastWriteHour }), other, stored('a', 6)], at(3))).toBe(expected);
  });
});

describe('a backup that a server filed under the old ID after a recovery', () => {
  const recovered = stored('b', 3, { ...from('a', 2), recoveredAtEpoch: 70_000, zxid: zxidOf(70_001, 1) });
  const misfiled = stored('a', 4, { zxid: zxidOf(70_001, 50) });
  const catalog = [stored('a', 1), recovered, misfiled];

  it('counts for the recovered ensemble', () => {
    expect(select('b/', catalog, startup)).toBe('a@4');
    expect(select('', catalog, startup)).toBe('a@4 via a b');
  });

  it('does not count for the old ensemble', () => {
    expect(select('a/', catalog)).toBe('a@1');
    expect(select('a/', catalog, startup)).toBe('a@1 is superseded by b/');
  });

  it('is selected if the old prefix has nothing else', () => {
    expect(select('a/', [recovered, misfiled], startup)).toBe('a@4');
  });

  it('is not superseded by its own ensemble', () => {
    expect(summarize(checkObjectForStartup(misfiled, catalog))).toBe('a@4');
  });

  it('is not assumed for a volume without an identity', () => {
    const afterNone = stored('b', 3, { ...from('none', 2), recoveredAtEpoch: 70_000 });
    const unrelated = stored('c', 4, { hasIdentity: false, zxid: zxidOf(80_000, 1) });
    expect(select('b/', [afterNone, unrelated], startup)).toBe('b@3');
  });
});

describe('an object at startup', () => {
  const object = stored('a', 2);

  it.each<[string, CatalogEntry, string]>([
    ['a newer backup of its ensemble', stored('a', 3), 'a@2'],
    ['a later unreadable backup of its ensemble', corrupt('a', 3), 'a@2'],
    ['an earlier unreadable backup elsewhere', corrupt('b', 1), 'a@2 skipping b@1'],
    ['a later unreadable backup elsewhere', corrupt('b', 3), 'a@2 is blocked by b@3'],
    ['a descendant', stored('b', 4, from('a', 3)), 'a@2 is superseded by b/'],
  ])('handles %s', (_, other, expected) => {
    expect(summarize(checkObjectForStartup(object, [other]))).toBe(expected);
  });
});

describe('a forked history', () => {
  const written = (hour: number, zxid: bigint, lastWriteHour = hour): ReadableBackup =>
    stored('a', hour, { zxid, lastWriteHour });
  const abandoned = written(2, 50n);
  const rolledBack = [written(1, 10n), abandoned, written(3, 20n), written(4, 30n)];

  it.each([{}, startup, at(1)])('is reported with the latest contradiction for %j', (request) => {
    expect(select('', rolledBack, request)).toBe('a@2 | a@4');
    expect(select('a/', rolledBack, request)).toBe('a@2 | a@4');
  });

  it('is reported if two writes have the same zxid', () => {
    expect(select('', [written(3, 50n), written(4, 50n, 2)])).toBe('a@3 | a@4');
  });

  it('is reported although one backup has both the highest zxid and the latest write', () => {
    expect(select('', [...rolledBack, written(5, 60n)])).toBe('a@2 | a@4');
  });

  it('names a backup of each side, although the two latest are of the side that has overtaken the other', () => {
    const catalog = [written(1, 40n), abandoned, written(3, 20n), written(4, 60n), written(5, 70n)];
    expect(select('', catalog)).toBe('a@2 | a@3');
  });

  const idle = (hour: number, sourceState: SourceState, zxid = 20n): ReadableBackup =>
    stored('a', hour, { zxid, lastWriteHour: 1, sourceState });

  it('is reported if an idle server was serving without the writes of another backup', () => {
    expect(select('', [abandoned, idle(3, 'serving')])).toBe('a@2 | a@3');
  });

  it("allows for a serving member's lag only within an epoch", () => {
    const ahead = (zxid: bigint) => written(2, zxid, 3 - 1 / 120);
    expect(select('', [ahead(50n), idle(3, 'serving')])).toBe('a@2');
    expect(select('', [ahead(zxidOf(1, 1)), idle(3, 'serving')])).toBe('a@2 | a@3');
  });

  const atEpochStart = stored('a', 2, { zxid: zxidOf(2, 0), sourceState: 'serving' });

  it('is not inferred from a member that synced by snapshot before the first write of an epoch', () => {
    expect(select('', [atEpochStart, idle(3, 'serving')])).toBe('a@2');
  });

  it('is reported if an earlier epoch has a write after the backup of such a member', () => {
    expect(select('', [atEpochStart, written(3, 20n)])).toBe('a@2 | a@3');
  });

  it('is reported if such a member was serving without an earlier write of its epoch', () => {
    expect(select('', [written(1, zxidOf(2, 1)), atEpochStart])).toBe('a@1 | a@2');
  });

  it('is not inferred from a write whose time is after its backup, because the clock was ahead', () => {
    expect(select('', [written(1, 10n, 3), written(2, 20n)])).toBe('a@2');
  });

  it('is reported for a write during a backup that started after the last write of a higher zxid', () => {
    expect(select('', [abandoned, written(3, 20n, 3.001)])).toBe('a@2 | a@3');
  });

  it('is reported if the later write follows by only a second', () => {
    expect(select('', [abandoned, written(3, 20n, 2 + 1 / 3600)])).toBe('a@2 | a@3');
  });

  it('ends when either branch is removed', () => {
    expect(select('', [written(1, 10n), abandoned], startup)).toBe('a@2');
    expect(select('', [written(3, 20n), written(4, 30n)], startup)).toBe('a@4');
  });

  it('is reported if the later write follows a whole backup whose last write has no time', () => {
    expect(select('', [stored('a', 2, { zxid: 50n }), written(3, 20n)])).toBe('a@2 | a@3');
  });

  it('is not hidden by a backup whose last write has no time', () => {
    expect(select('', [...rolledBack, stored('a', 5, { zxid: 40n })])).toBe('a@2 | a@4');
  });

  it.each([
    ['a lagging member', [abandoned, written(3, 20n, 1)], 'a@2'],
    ['a member that was not serving', [abandoned, idle(3, 'unconfirmed')], 'a@2'],
    ['an idle ensemble', [abandoned, written(3, 50n, 2)], 'a@3'],
    ['an unknown time at the lower zxid', [abandoned, stored('a', 3, { zxid: 20n })], 'a@2'],
    ['an unknown time at the higher zxid', [stored('a', 2, { zxid: 50n }), written(3, 20n, 1)], 'a@2'],
    ['another ensemble', [abandoned, stored('b', 3, { zxid: 20n, lastWriteHour: 3 })], 'a@2'],
  ])('is not inferred from %s', (_, catalog, expected) => {
    expect(select('a/', catalog, startup)).toBe(expected);
    expect(select('a/', catalog, at(2))).toMatch(/^a@\d$/);
  });

  it('is resolved by naming one object', () => {
    expect(summarize(checkObjectForStartup(abandoned, rolledBack))).toBe('a@2');
  });
});
