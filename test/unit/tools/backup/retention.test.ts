// Tests which backups --keep deletes. The new backup is aaaa@12, which ends at zxid 12.
import { describe, expect, it } from 'vitest';
import { planRotation } from '../../../../src/tools/backup/create/retention.ts';
import type { CatalogEntry, ReadableBackup } from '../../../../src/tools/backup/store/entry.ts';
import { zxidOf } from '../../../../src/zookeeper/data/zxid.ts';
import { epochGap } from '../../../../src/zookeeper/ensemble-id.ts';
import { type BackupFacts, corrupt, labelOf, stored } from '../../../support/fixtures/catalog.ts';

const latest = stored('aaaa', 12);
const empty = (hour: number): CatalogEntry => ({ ...corrupt('aaaa', hour), bytes: 0 });

function rotate(entries: readonly CatalogEntry[], keep: number, newBackup = latest) {
  const { expired, warnings } = planRotation(newBackup, [newBackup, ...entries], keep);
  return { expired: expired.map(labelOf), warnings: warnings.map(({ message }) => message) };
}

it.each([
  [1, ['aaaa@3', 'aaaa@2', 'aaaa@1']],
  [3, ['aaaa@1']],
  [4, []],
])('counts the new backup among the %i to keep', (keep, expired) => {
  const entries = [stored('aaaa', 2), stored('aaaa', 1), stored('aaaa', 3)];
  expect(rotate(entries, keep)).toEqual({ expired, warnings: [] });
});

it('deletes an empty file first, then the earlier of two equal backups', () => {
  const entries = [stored('aaaa', 1, { zxid: 5n }), stored('aaaa', 2, { zxid: 5n }), empty(4)];
  expect(rotate(entries, 2).expired).toEqual(['aaaa@1', 'aaaa@4']);
});

it.each<[string, CatalogEntry]>([
  ['the same zxid', stored('aaaa', 1, { zxid: 12n })],
  ['another volume of the ensemble', stored('aaaa', 1, { volume: 'other' })],
])('deletes a backup with %s', (_, old) => {
  expect(rotate([old], 1)).toEqual({ expired: ['aaaa@1'], warnings: [] });
});

it('neither deletes nor reports a backup with a later name, which a concurrent run has written', () => {
  expect(rotate([stored('aaaa', 13, { zxid: 1n })], 1)).toEqual({ expired: [], warnings: [] });
});

const standalone = { hasIdentity: false };
const afterRecovery = (hour: number) => stored('aaaa', hour, { zxid: zxidOf(epochGap, hour) });

it.each<[string, CatalogEntry, typeof latest]>([
  ['its manifest cannot be read', corrupt('aaaa', 1), latest],
  ['it is a backup of a different ensemble', stored('bbbb', 1), latest],
  ['it is a backup of a different ensemble', stored('aaaa', 1, standalone), latest],
  ['it is a backup of a different volume', stored('one', 1, standalone), stored('two', 12, standalone)],
  ['it has a higher zxid', stored('aaaa', 1, { zxid: 13n }), latest],
  [
    'a recovery seems to have followed it',
    stored('aaaa', 1, { zxid: zxidOf(epochGap - 1, 1) }),
    afterRecovery(12),
  ],
])('keeps a backup because %s', (reason, old, newBackup) => {
  expect(rotate([old], 1, newBackup)).toEqual({ expired: [], warnings: [expect.stringContaining(reason)] });
});

it('does not count a backup that it must keep', () => {
  expect(rotate([corrupt('aaaa', 3), stored('aaaa', 2), stored('aaaa', 1)], 2).expired).toEqual(['aaaa@1']);
});

it('rotates the backups that all follow a recovery', () => {
  expect(rotate([afterRecovery(1)], 1, afterRecovery(12)).expired).toEqual(['aaaa@1']);
});

it('rotates the backups of a standalone volume, whatever its epoch', () => {
  const newBackup = stored('one', 12, { ...standalone, zxid: zxidOf(epochGap, 1) });
  expect(rotate([stored('one', 1, standalone)], 1, newBackup).expired).toEqual(['one@1']);
});

describe('a destination that a copy of the ensemble shares', () => {
  /** Returns the backup that a server stores at the hour. */
  type Source = (hour: number) => ReadableBackup;
  const busy =
    (epoch: number): Source =>
    (hour) =>
      stored('aaaa', hour, { zxid: zxidOf(epoch, hour), lastWriteHour: hour - 0.5, sourceState: 'serving' });
  const idle =
    (epoch: number, facts: BackupFacts = { sourceState: 'serving' }): Source =>
    (hour) =>
      stored('aaaa', hour, { zxid: zxidOf(epoch, 1), lastWriteHour: 0, ...facts });

  /**
   * Runs one backup per hour, from the source that each letter of the schedule names.
   * @returns the schedule, with a dot for each deleted backup
   */
  function simulate(schedule: string, sources: Readonly<Record<string, Source>>, keep: number): string {
    const backups = [...schedule].map(
      (letter, index) => sources[letter]?.(index + 1) ?? expect.unreachable(),
    );
    const remaining = new Set<CatalogEntry>();
    for (const backup of backups)
      for (const old of planRotation(backup, [...remaining.add(backup)], keep).expired) remaining.delete(old);
    return backups.map((backup, index) => (remaining.has(backup) ? schedule[index] : '.')).join('');
  }

  describe.each([
    ['both are busy', busy(1), busy(2)],
    ['the original is idle', idle(1), busy(2)],
    ['the copy is idle', busy(1), idle(2)],
    ['both are idle', idle(1), idle(2, { lastWriteHour: 1 })],
    ['the original has the higher epoch', busy(3), busy(2)],
  ])('if %s', (_, o, c) => {
    it.each([
      ['in turn', 'oc'.repeat(40)],
      ['in turn, the copy first', 'co'.repeat(40)],
      ['at different rates', 'occccccccc'.repeat(9)],
      ['until the original fails', 'oc'.repeat(10) + 'c'.repeat(60)],
      ['until the copy is removed', 'oc'.repeat(10) + 'o'.repeat(60)],
    ])('keeps the newest backups of each, and at most twice as many, when they back up %s', (_, schedule) => {
      for (const keep of [1, 2, 7])
        for (const letter of 'oc') {
          const hoursIn = (text: string) =>
            [...text].flatMap((other, hour) => (other === letter ? hour : []));
          const kept = hoursIn(simulate(schedule, { o, c }, keep));
          expect(kept.slice(-keep), `${letter}, --keep=${keep}`).toEqual(hoursIn(schedule).slice(-keep));
          expect(kept.length, `${letter}, --keep=${keep}`).toBeLessThanOrEqual(2 * keep);
        }
    });
  });

  it('keeps one more backup of the higher branch, which proves the fork', () => {
    expect(simulate('oc'.repeat(9), { o: busy(1), c: busy(2) }, 1)).toMatch(/^\.+coc$/);
  });

  it.each([1, 2, 7])(
    'keeps the newest backup of a stopped original that the copy overtakes, with --keep=%i',
    (keep) => {
      const overtaking: Source = (hour) => busy(hour < 6 ? 1 : 3)(hour);
      expect(simulate(`ooo${'c'.repeat(20)}`, { o: busy(2), c: overtaking }, keep)).toMatch(/^..o/);
    },
  );

  it('keeps a backup at the start of an epoch, which can have any earlier write, until a write follows', () => {
    const atEpochStart: Source = (hour) =>
      stored('aaaa', hour, { zxid: zxidOf(2, 0), sourceState: 'serving' });
    const sources = { s: atEpochStart, i: idle(1), w: busy(2) };
    expect(simulate('siiii', sources, 2)).toBe('s..ii');
    expect(simulate('siiiiwwww', sources, 2)).toBe('.......ww');
  });

  it('keeps the backups of two copies', () => {
    expect(simulate('ocd'.repeat(9), { o: busy(1), c: busy(2), d: busy(3) }, 1)).toMatch(/^\.+cdocd$/);
  });

  it('keeps the backup of an idle original whose manifest does not show that it was serving', () => {
    expect(simulate('oc'.repeat(9), { o: idle(1, {}), c: busy(2) }, 1)).toMatch(/^\.+oc$/);
  });

  it("deletes a stale member's backup after the backup that was ahead of it", () => {
    const sources = { o: busy(2), s: idle(2, { sourceState: 'unconfirmed', lastWriteHour: 0.5 }) };
    expect(simulate('ooosoo', sources, 3)).toBe('..osoo');
    expect(simulate('ooosoooo', sources, 3)).toBe('.....ooo');
  });

  it('does not treat concurrent backups of two members as branches', () => {
    const ahead = stored('aaaa', 1, { zxid: 6n, lastWriteHour: 2, sourceState: 'serving' });
    const behind = stored('aaaa', 2, { zxid: 5n, lastWriteHour: 2, sourceState: 'serving' });
    expect(rotate([ahead, behind], 1)).toEqual({ expired: ['aaaa@1', 'aaaa@2'], warnings: [] });
  });

  it('warns about each backup of the other branch', () => {
    expect(rotate([busy(2)(1), busy(1)(2)], 7, busy(2)(3)).warnings).toEqual([
      expect.stringMatching(/T020000Z\.tar, because it may be on another branch/),
    ]);
  });
});
