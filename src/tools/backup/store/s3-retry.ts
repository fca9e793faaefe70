// Repeats S3 requests that fail temporarily, and reports a store that is slow to reply. It replaces the SDK's retries,
// which end within a second, are silent, and do not cover a response body.
import { setTimeout as pause } from 'node:timers/promises';

/** The properties of the errors that the AWS SDK throws. */
export interface SdkError {
  readonly name?: string;
  /** Set for a network or TLS error. */
  readonly code?: string;
  /** The message in the store's reply, without credentials. */
  readonly storeReason?: string;
  readonly $metadata?: { readonly httpStatusCode?: number; readonly clockSkewCorrected?: boolean };
  readonly $response?: { readonly headers?: Readonly<Record<string, string>> };
}

export function asSdkError(error: unknown): SdkError {
  return error instanceof Error ? error : {};
}

export interface Clock {
  now(): number;
  pause(ms: number): Promise<void>;
}

const minAttempts = 3;
/** How long the store may fail every request. */
const maxOutageMs = 90_000;
const firstPauseMs = 100;
const maxPauseMs = 5_000;
const stallMs = 20_000;
const minNoteIntervalMs = 10_000;

const temporaryStatuses = [408, 429, 500, 502, 503, 504];
/** Some temporary errors can be recognized only by name, because S3 sends them with the status 400, 409 or even 200. */
const temporaryNames = [
  'RequestTimeout',
  'InternalError',
  'ConditionalRequestConflict',
  'SlowDown',
  'TimeoutError',
];
const networkCodes =
  /^(?:ECONN\w+|EPIPE|ETIMEDOUT|E(?:HOST|NET)UNREACH|ENOTFOUND|EAI_AGAIN|ERR_STREAM_PREMATURE_CLOSE|ERR_PROXY_TUNNEL)$/;

function isTemporary({ name = '', code = '', $metadata = {} }: SdkError): boolean {
  const { httpStatusCode = 0, clockSkewCorrected = false } = $metadata;
  return (
    temporaryStatuses.includes(httpStatusCode) ||
    temporaryNames.includes(name) ||
    networkCodes.test(code) ||
    clockSkewCorrected
  );
}

/**
 * Retries the requests to one store. They share one time limit per outage, so that a thousand requests do not each use it up.
 */
export class Retrier {
  readonly #note: (message: string) => void;
  readonly #maxAttempts: number;
  readonly #clock: Clock;
  #hasStoreReplied = false;
  #outageStartMs: number | undefined;
  #lastNoteMs = Number.NEGATIVE_INFINITY;

  constructor(
    note: (message: string) => void,
    maxAttempts = Number.POSITIVE_INFINITY,
    clock: Clock = { now: () => performance.now(), pause },
  ) {
    this.#note = note;
    this.#maxAttempts = maxAttempts;
    this.#clock = clock;
  }

  async run<Result>(request: () => Promise<Result>): Promise<Result> {
    for (let attempt = 1; ; attempt += 1) {
      try {
        const result = await this.watchForStall(request);
        this.#hasStoreReplied = true;
        this.#outageStartMs = undefined;
        return result;
      } catch (error) {
        const failure = asSdkError(error);
        this.#hasStoreReplied ||= failure.$metadata?.httpStatusCode !== undefined;
        if (!isTemporary(failure) || !this.#mayRetryAfter(attempt)) throw error;
        const status = failure.$metadata?.httpStatusCode;
        this.#noteOccasionally(
          `a request failed (${failure.code ?? `${status ?? ''} ${failure.name}`.trim()}); retrying`,
        );
      }
      const pauseMs = Math.min(firstPauseMs * 2 ** (attempt - 1), maxPauseMs);
      const jitteredPauseMs = (pauseMs * (1 + Math.random())) / 2;
      await this.#clock.pause(jitteredPauseMs);
    }
  }

  #mayRetryAfter(attempt: number): boolean {
    const nowMs = this.#clock.now();
    this.#outageStartMs ??= nowMs;
    if (attempt >= this.#maxAttempts) return false;
    if (attempt < minAttempts) return true;
    // A store that has never replied probably has a wrong address, so waiting longer would not help.
    if (!this.#hasStoreReplied) return false;
    return nowMs - this.#outageStartMs < maxOutageMs;
  }

  async watchForStall<Result>(request: () => Promise<Result>): Promise<Result> {
    let waitedMs = 0;
    const timer = setInterval(() => {
      waitedMs += stallMs;
      this.#noteOccasionally(`still waiting for the store after ${waitedMs / 1000} seconds`);
    }, stallMs);
    try {
      return await request();
    } finally {
      clearInterval(timer);
    }
  }

  #noteOccasionally(message: string): void {
    const nowMs = this.#clock.now();
    if (nowMs - this.#lastNoteMs < minNoteIntervalMs) return;
    this.#lastNoteMs = nowMs;
    this.#note(message);
  }
}
