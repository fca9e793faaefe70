// Tests the spellings of a time that operators paste from other tools.
import { expect, it } from 'vitest';
import { expectedTime, parseTime } from '../../../src/base/time.ts';

const timeMs = Date.UTC(2026, 2, 1, 14, 37);
const nowMs = timeMs + 90 * 60_000;

it.each([
  '2026-03-01T14:37:00Z',
  '2026-03-01t14:37z',
  '2026-03-01T15:37:00+01:00',
  '2026-03-01 09:37:00-0500',
  '2026-03-01 14:37:00+00',
  '2026-03-01 14:37 UTC',
  '2026-03-01 20:07 UTC+5:30',
  '2026-03-01 14:37:00,000 GMT',
  '2026-03-01 14:37:00.000000000 +0000 UTC',
  '2026-03-01 08:37:00 -0600 CST',
  '2026-03-01T15:37+01:00[Europe/Berlin]',
  '2026-03-01 09:37-05:00',
  '2026-03-01 04:37-10:00',
  '2026-03-01 09:37-05:00 EST',
  '2026-03-01 11:37-03:00 BRT',
  '2026-03-01 04:37 -10:00 HST',
  '2026-03-01T03:37:00-11:00',
  '2026-03-01 03:37:00-11',
  '2026-03-01 03:37:00 GMT-11:00',
  '2026-03-01 14:37:00 -0000 UTC',
  '2026-03-01 09:37:00-05:00 EST',
  '2026-03-01 09:37:00-05 EST',
  '2026-03-01 10:37:00 -0400 EST',
  '2026-03-01 11:37:00-03:00 BRT',
  '2026-03-01 11:37:00-03:00 ART',
  '2026-03-01 04:37:00-1000 HST',
  '2026-03-01T04:37:00.000-10:00 Pacific/Honolulu',
  '2026-03-01 04:37 -10:00 Pacific/Honolulu',
  '2026/03/01 23:37:00 JST',
  '20260301T143700Z',
  'Sun Mar  1 14:37:00 UTC 2026',
  'Sun Mar  1 15:37:00 CET 2026',
  'Sun Mar  1 11:37:00 -03 2026',
  'Sun Mar  1 02:37:00 PM UTC 2026',
  'Sun  1 Mar 14:37:00 GMT 2026',
  'Sun  1 Mar 20:22:00 +0545 2026',
  'Sun 01 Mar 2026 09:37:00 AM EST',
  'Mon Mar  2 12:37:00 AM AEST 2026',
  'Sun, 01 Mar 2026 14:37:00 GMT',
  'Sun, 1 Mar 2026 06:37:00 -0800 (PST)',
  'Sun Mar 1 15:37:00 2026 +0100',
  'Sun Mar 01 2026 15:37:00 GMT+0100 (Central European Standard Time)',
  'March 1, 2026 at 2:37\u202fPM UTC',
  '[01/Mar/2026:14:37:00 +0000]',
  '1772375820',
  '@1772375820.000',
  '1772375820000',
  '90m',
  '1h30m',
  '1.5h',
  '5400s',
  '90 minutes ago',
  'now-90m',
])('reads %s', (text) => {
  expect(parseTime(text, nowMs)).toEqual({ ok: true, value: timeMs });
});

it('reads an offset that is later than the time of day if the zone name confirms it', () => {
  const value = Date.parse('2026-03-01T04:30:00Z');
  expect(parseTime('2026-03-01 01:30:00-03:00 BRT')).toEqual({ ok: true, value });
});

it('keeps milliseconds', () => {
  expect(parseTime('2026-03-01 14:37:00,482 UTC')).toEqual({ ok: true, value: timeMs + 482 });
});

it.each([
  ['2026-03-01T14:37:00', '2026-03-01T14:37:00Z'],
  ['2026-03-01 14:37:00,482', '2026-03-01T14:37:00.482Z'],
  ['Mar 1, 2026 @ 14:37:00', '2026-03-01T14:37:00Z'],
  ['Sun Mar  1 14:37:00 2026', '2026-03-01T14:37:00Z'],
  ['2026-03-01 14:37 Europe/Berlin', '2026-03-01T14:37:00Z'],
  ['2026-03-01', '2026-03-01T00:00:00Z'],
  ['2026-03-01 UTC', '2026-03-01T00:00:00Z'],
  ['Sun Mar  1 08:37:00 CST 2026', '2026-03-01T08:37:00-06:00'],
  ['Wed  1 Jul 15:37:00 BST 2026', '2026-07-01T15:37:00+01:00'],
  ['2026-03-01 20:07 IST', '2026-03-01T20:07:00+05:30'],
])('rejects %s and suggests %s', (text, suggestion) => {
  expect(parseTime(text, nowMs)).toMatchObject({
    ok: false,
    suggestion: expect.stringContaining(suggestion),
  });
});

it.each([
  '',
  '30',
  '20260301',
  '3 months',
  '500ms',
  'now-1M',
  '2026-03-01 14:37 AM UTC',
  '2026-03-01 99:00 PM UTC',
  '14:37 UTC',
  '03/01/2026 14:37 UTC',
  '2026-02-30T14:37:00Z',
  '2026-03-01T25:00:00Z',
  '2026-03-01T14:37:00+99:00',
  '2026-03-01 14:30-15:00 UTC',
  '2026-03-01 14:30-15:00',
  '2026-03-01 09:00-10:00 CET',
  '2026-03-01 23:30-00:30 UTC',
  '2026-03-01 12:30-1:00 PM',
  '2026-03-01 09:00-10:00 Europe/Berlin',
  '2026-03-01 09:00 -10:00 Europe/Berlin',
  '2026-03-01 09:00 -10:00 CET',
  '2026-03-01 09:00 - 10:00 BRT',
  '2026-03-01 09:00-10:00 BRT',
  '2026-03-01 09:00-10:00 ART',
  '2026-03-01 09:00:00-10:00 ART',
  '2026-03-01 10:30:00-11:00 UTC',
  '2026-03-01 10:30:00 -11:00 UTC',
  '2026-03-01T10:30:00.250-11:00 UTC',
  '2026-03-01 10:30:10-12 UTC',
  '2026-03-01 10:30-12 CET',
  '2026-03-01 10:30:00-1100 UTC',
  '2026-03-01 10:30:00-11:00:00 UTC',
  '2026-03-01 10:30:00-11:00 EST',
  '2026-03-01 10:30:00 AM-11:00 UTC',
  '2026-03-01 10:30:00-11 AM',
  '2026-03-01 14:30:00-15:00',
  '2026-03-01 23:30:00-00:30 Europe/Berlin',
  '01/Mar/2026:10:30:00-11:00 UTC',
  'Sun Mar  1 10:30:00-11:00 UTC 2026',
  '20260301T103000-11:00 UTC',
  '2026-03-01 09:37 Etc/GMT+5',
  '2026-03-01T14:37:00Z 2026-03-01T15:00:00Z',
])('rejects "%s" without a suggestion', (text) => {
  expect(parseTime(text, nowMs)).toEqual({ ok: false, expected: expectedTime });
});

it('rejects an age if there is no current time', () => {
  expect(parseTime('30m').ok).toBe(false);
});
