// Polling helpers that let tests wait for a condition instead of sleeping.
import { setTimeout as pause } from 'node:timers/promises';

/** Polls until `check` returns a value other than false, null or undefined, and returns it. Throws on timeout. */
export async function until<T>(
  expectation: string | (() => string),
  check: () => T | Promise<T>,
  timeoutMs = 60_000,
  minIntervalMs = 25,
): Promise<NonNullable<Exclude<T, false>>> {
  const deadline = Date.now() + timeoutMs;
  for (;;) {
    const start = Date.now();
    const result = await check();
    if (result !== undefined && result !== null && result !== false)
      return result as NonNullable<Exclude<T, false>>;
    if (Date.now() > deadline) {
      const description = typeof expectation === 'string' ? expectation : expectation();
      throw new Error(`expected within ${timeoutMs} ms ${description}`);
    }
    // A check that spawns a process would otherwise take a whole core from the servers that it waits for.
    await pause(Math.max(minIntervalMs, Math.min(2 * (Date.now() - start), 300)));
  }
}

/** Throws if `condition` becomes false within `durationMs`. Use it to show that something does not happen. */
export async function holdsThroughout(
  condition: () => boolean | Promise<boolean>,
  expectation: () => string,
  durationMs: number,
): Promise<void> {
  const end = Date.now() + durationMs;
  while (Date.now() < end) {
    if (!(await condition())) throw new Error(`expected ${expectation()}`);
    await pause(50);
  }
}
