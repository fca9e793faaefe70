// Reads an archive, or another stream of chunks, in pieces of known length.

/** Thrown for a truncated or corrupt archive. */
export class CorruptArchiveError extends Error {}

/** Reads exact byte counts from a stream of chunks. */
export class ByteStream {
  readonly #source: AsyncIterator<Buffer>;
  #buffered: Buffer = Buffer.alloc(0);

  constructor(source: AsyncIterable<Buffer>) {
    this.#source = source[Symbol.asyncIterator]();
  }

  /** Returns up to `count` bytes without consuming them. */
  async peek(count: number): Promise<Buffer> {
    while (this.#buffered.length < count) {
      const { value, done } = await this.#source.next();
      if (done) break;
      this.#buffered = this.#buffered.length === 0 ? value : Buffer.concat([this.#buffered, value]);
    }
    return this.#buffered.subarray(0, count);
  }

  /**
   * Streams the next `count` bytes, or all that remain. Iterating the result again resumes where the last loop stopped.
   */
  read(count = Number.POSITIVE_INFINITY): AsyncIterable<Buffer> {
    let remaining = count;
    const next = async (): Promise<IteratorResult<Buffer>> => {
      if (remaining === 0 || (await this.peek(1)).length === 0) {
        const expectsMoreBytes = remaining > 0 && Number.isFinite(remaining);
        if (expectsMoreBytes) throw new CorruptArchiveError('it is truncated');
        return { done: true, value: undefined };
      }
      const value = this.#buffered.subarray(0, remaining);
      this.#buffered = this.#buffered.subarray(value.length);
      remaining -= value.length;
      return { done: false, value };
    };
    return { [Symbol.asyncIterator]: () => ({ next }) };
  }

  take(count: number): Promise<Buffer> {
    return readAll(this.read(count));
  }
}

export async function readAll(content: AsyncIterable<Buffer>): Promise<Buffer> {
  const chunks: Buffer[] = [];
  for await (const chunk of content) chunks.push(chunk);
  return Buffer.concat(chunks);
}

export async function discard(content: AsyncIterable<Buffer>): Promise<void> {
  for await (const _ of content);
}

/** Passes the chunks through, and shows each one to `observe`. */
export async function* tap(
  chunks: AsyncIterable<Buffer>,
  observe: (chunk: Buffer) => void,
): AsyncGenerator<Buffer> {
  for await (const chunk of chunks) {
    observe(chunk);
    yield chunk;
  }
}
