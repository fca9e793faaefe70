// Tests when a staged restore, a forced resync and the flags of a recovery expire.
import { expect, it } from 'vitest';
import {
  createExpiry,
  expireRecoveryFlags,
  findExpiryReason,
  findOverdueReason,
  isRestoreOverdue,
  lifetimeOption,
  parseExpiry,
  recoveryFlagsExpired,
  renderExpiry,
  requestExpired,
  type VolumeAtTime,
} from '../../../../src/volume/records/expiry.ts';
import { buildRestoredHistory, type History } from '../../../../src/volume/records/history.ts';
import { renderHistory } from '../../../../src/volume/records/history-json.ts';
import { parseRequest } from '../../../../src/volume/records/marker.ts';
import { resolveVolumeState } from '../../../../src/volume/state.ts';
import { emptyFingerprint, emptyVolume } from '../../../../src/volume/volume.ts';

function volumeAt(clock: string, epoch: number, writtenMs = 0): VolumeAtTime {
  const fingerprint = { ...emptyFingerprint, epoch: { value: epoch, writtenMs } };
  return { volume: { fingerprint }, time: `2026-03-01T${clock}Z` };
}

const expiry = createExpiry(volumeAt('14:00:00', 7), 30 * 60_000);

it.each([
  ['keeps a request until its deadline', volumeAt('14:29:59', 7), undefined],
  ['keeps a request if the server reconnects to the same leader', volumeAt('14:01:00', 7, 99), undefined],
  ['drops a request at its deadline', volumeAt('14:30:00', 7), expect.stringContaining('14:30:00')],
  ['keeps a request if the clock is a minute behind', volumeAt('13:59:00', 7), undefined],
  [
    'drops a request if the clock is further behind',
    volumeAt('13:58:59', 7),
    expect.stringContaining('the clock shows'),
  ],
  ['drops a request after an election', volumeAt('14:01:00', 8), expect.stringContaining('epoch 7, now 8')],
])('%s', (_, current, reason) => {
  expect(findExpiryReason(expiry, current)).toEqual(reason);
});

it.each([7, 65_543, -1])('stores an expiry with epoch %i', (epoch) => {
  expect(parseExpiry(renderExpiry({ ...expiry, epoch }))).toEqual({ ...expiry, epoch });
});

it.each([
  ['keeps', '01:00:00', undefined],
  ['drops', '14:30:00', expect.stringContaining('expired')],
])("%s an earlier release's request without a staging time at %s", (_, clock, reason) => {
  const stored = 'expires=2026-03-01T14:30:00.000Z,epoch=7';
  const parsed = parseExpiry(stored);
  expect(findExpiryReason(parsed, volumeAt(clock, 7))).toEqual(reason);
  expect(parsed && renderExpiry(parsed)).toBe(stored);
});

it('stores the deadline and the epoch where earlier releases read them', () => {
  expect(/expires=(\S+),epoch=(-?\d+)/.exec(renderExpiry(expiry))?.slice(1)).toEqual([expiry.deadline, '7']);
});

it('treats a standalone server, which has no epoch, as epoch 0', () => {
  const standalone = { volume: { fingerprint: emptyFingerprint }, time: '2026-03-01T14:00:00Z' };
  expect(createExpiry(standalone, 1_000).epoch).toBe(0);
});

it.each(['', 'expires=soon,epoch=7', 'expires=2026-03-01T14:30:00Z,epoch=7,staged=earlier'])(
  'drops a request whose expiry is "%s"',
  (text) => {
    expect(findExpiryReason(parseExpiry(text), volumeAt('14:00:00', 7))).toBeDefined();
  },
);

it('parses durations, and requires a unit', () => {
  const parsed = ['90s', '30m', '2h', '30', '0m', '-5m', '5min'].map((text) =>
    lifetimeOption.parser.parse(text),
  );
  expect(parsed.map((result) => result.ok && result.value)).toEqual([
    90_000,
    1_800_000,
    7_200_000,
    false,
    false,
    false,
    false,
  ]);
});

const recordedDeadline = '2026-03-01T16:00:00.000Z';

/** Returns a volume onto which a backup was restored at 14:00. */
function restoredVolume(marker: string | undefined, changes: Partial<History>, clock: string) {
  const history = buildRestoredHistory({ id: 1, zookeeper: null, toolkit: '', time: '2026-03-01T14:00:00Z' });
  const volume = {
    ...emptyVolume,
    hasValidSnapshot: true,
    marker,
    history: renderHistory({ ...history, ...changes }),
  };
  return { volumeState: resolveVolumeState(volume), time: `2026-03-01T${clock}Z` };
}

it.each<[string, string | undefined, Partial<History>, string, RegExp | undefined]>([
  [
    'keeps an applied restore until its deadline',
    'restored\n',
    { restoreDeadline: recordedDeadline },
    '15:59:59',
    undefined,
  ],
  [
    'gives up an applied restore at its deadline',
    'restored\n',
    { restoreDeadline: recordedDeadline },
    '16:00:00',
    /expired at .*T16:00/,
  ],
  [
    'gives up an applied restore if the clock is behind',
    'restored\n',
    { restoreDeadline: recordedDeadline },
    '13:58:59',
    /the clock shows/,
  ],
  [
    'prefers the recorded deadline to the default',
    'chosen\nreplaces none\n',
    { restoreDeadline: recordedDeadline },
    '15:00:00',
    undefined,
  ],
  ['keeps a restore onto an empty volume late', 'restored\n', {}, '23:00:00', undefined],
  ['keeps a restore onto an empty volume if the clock is behind', 'restored\n', {}, '01:00:00', undefined],
  ["keeps an earlier release's restore for 30 minutes", 'chosen\nreplaces none\n', {}, '14:29:59', undefined],
  [
    "gives up an earlier release's restore after 30 minutes",
    'chosen\nreplaces none\n',
    {},
    '14:30:00',
    /expired at .*T14:30/,
  ],
  [
    'keeps a restore that has no request left',
    undefined,
    { restoreDeadline: recordedDeadline },
    '23:00:00',
    undefined,
  ],
  [
    'keeps a restore on which a server has started',
    'restored\n',
    { restoreDeadline: recordedDeadline, volumeId: 'a' },
    '23:00:00',
    undefined,
  ],
])('%s', (_, marker, changes, clock, reason) => {
  const server = restoredVolume(marker, changes, clock);
  expect(findOverdueReason(server)).toEqual(reason && expect.stringMatching(reason));
  expect(isRestoreOverdue(server)).toBe(reason !== undefined);
});

it('finds no overdue restore on a volume without a history', () => {
  const volumeState = resolveVolumeState({ ...emptyVolume, hasValidSnapshot: true, marker: 'restored\n' });
  expect(isRestoreOverdue({ volumeState, time: '2026-03-01T23:00:00Z' })).toBe(false);
});

const deadlineLine = `expiry ${renderExpiry(createExpiry(volumeAt('13:30:00', 7), 30 * 60_000))}\n`;

it.each([
  ['keeps the flags of a recovery before the deadline', '13:59:59', deadlineLine, false],
  ['removes the flags of a recovery if the clock is behind', '13:28:59', deadlineLine, true],
  ['removes the flags of a recovery after the deadline', '14:00:00', deadlineLine, true],
  [
    'keeps the flags of an accepted recovery',
    '14:00:00',
    `${deadlineLine}ensemble 8d41,created=1,epoch=9\n`,
    false,
  ],
  ["keeps the flags of an earlier release's recovery", '14:00:00', '', false],
])('%s', (_title, time, lines, isExpired) => {
  const request = parseRequest(`chosen of 1 2 3 discarding newer data\nlost 2 3\n${lines}`);
  expect(expireRecoveryFlags(request, volumeAt(time, 7))?.request).toEqual(
    isExpired ? parseRequest('chosen of 1 2 3\n') : undefined,
  );
});

it.each([
  ['keeps flags that were valid when the startup began', '13:45:00', '20:00:00', false],
  ['keeps flags that were staged during the startup', '10:00:00', '13:31:00', false],
  ['removes expired flags if the clock was corrected during the startup', '10:00:00', '20:00:00', true],
])('%s', (_title, startedAt, now, isExpired) => {
  const request = parseRequest(`chosen of 1 2 3\nlost 2 3\n${deadlineLine}`);
  const expired = expireRecoveryFlags(request, volumeAt(now, 7), volumeAt(startedAt, 7).time);
  expect(expired !== undefined).toBe(isExpired);
});

it('removes the flags of a recovery after an election', () => {
  const request = parseRequest(`chosen of 1 2 3\nlost 2 3\n${deadlineLine}`);
  expect(expireRecoveryFlags(request, volumeAt('13:45:00', 8))?.reason).toContain('election');
});

it.each([
  ['zk-restore', requestExpired('/data', 'restore', 'it expired')],
  ['zk-member resync --force', requestExpired('/data', 'forced resync', 'it expired')],
  ['zk-member recover', recoveryFlagsExpired('/data', 'it expired')],
])('advises repeating %s if its request has expired', (command, problem) => {
  expect(problem).toMatchObject({ id: 'request-expired', fix: expect.stringContaining(`run ${command} `) });
});
