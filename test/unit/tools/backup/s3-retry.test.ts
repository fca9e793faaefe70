// Tests when an S3 request is repeated, on a clock that only pauses advance.
import { afterEach, expect, it, vi } from 'vitest';
import { Retrier, type SdkError } from '../../../../src/tools/backup/store/s3-retry.ts';

const slowDown: SdkError = { name: 'SlowDown', $metadata: { httpStatusCode: 503 } };
const refused: SdkError = { code: 'ECONNREFUSED' };

afterEach(() => vi.useRealTimers());

function createRetrier(maxAttempts?: number) {
  const notes: string[] = [];
  let nowMs = 0;
  const pause = async (ms: number): Promise<void> => {
    nowMs += ms;
  };
  const retrier = new Retrier((note) => notes.push(note), maxAttempts, { now: () => nowMs, pause });
  /** Sends a request that fails during an outage that starts now. */
  const send = async (failure: SdkError, outageMs: number) => {
    const endMs = nowMs + outageMs;
    let attempts = 0;
    const request = async (): Promise<boolean> => {
      attempts += 1;
      if (nowMs < endMs) throw Object.assign(new Error(), failure);
      return true;
    };
    const succeeded = await retrier.run(request).catch(() => false);
    return { succeeded, attempts };
  };
  return { retrier, notes, send };
}

it('rides out each minute of 503 replies, and logs a few notes', async () => {
  const { notes, send } = createRetrier();
  for (let outage = 0; outage < 3; outage += 1)
    expect(await send(slowDown, 60_000)).toMatchObject({ succeeded: true });
  expect(notes[0]).toContain('503 SlowDown');
  expect(notes.length).toBeLessThan(20);
});

it('gives up on a long outage, and does not wait for it again', async () => {
  const { send } = createRetrier();
  expect(await send(slowDown, 120_000)).toMatchObject({ succeeded: false });
  expect(await send(slowDown, 20_000)).toEqual({ succeeded: false, attempts: 3 });
});

it('waits for a refused connection only if the store has replied before', async () => {
  expect(await createRetrier().send(refused, 30_000)).toEqual({ succeeded: false, attempts: 3 });
  const { send } = createRetrier();
  await send(refused, 0);
  expect(await send(refused, 30_000)).toMatchObject({ succeeded: true });
});

it.each<[SdkError, boolean]>([
  [{ name: 'AccessDenied', $metadata: { httpStatusCode: 403 } }, false],
  [{ code: 'DEPTH_ZERO_SELF_SIGNED_CERT' }, false],
  [{ name: 'RequestTimeTooSkewed', $metadata: { httpStatusCode: 403, clockSkewCorrected: true } }, true],
  [{ name: 'RequestTimeout', $metadata: { httpStatusCode: 400 } }, true],
  [{ $metadata: { httpStatusCode: 502 } }, true],
])('repeats a request after %j: %s', async (failure, succeeded) => {
  expect(await createRetrier().send(failure, 1)).toMatchObject({ succeeded });
});

it('limits the attempts if AWS_MAX_ATTEMPTS is set', async () => {
  expect(await createRetrier(2).send(slowDown, 60_000)).toEqual({ succeeded: false, attempts: 2 });
});

it('logs a stall within 30 seconds', async () => {
  vi.useFakeTimers({ toFake: ['setInterval', 'clearInterval'] });
  const { retrier, notes } = createRetrier();
  await retrier.run(async () => vi.advanceTimersByTime(29_000));
  expect(notes).toEqual(['still waiting for the store after 20 seconds']);
  expect(vi.getTimerCount()).toBe(0);
});
