// Takes exact byte counts from a stream of chunks.

/** An archive that is truncated or corrupt. */
export class ArchiveDamage extends Error {}

/** The limit for tar extension headers and for the text files in an archive. */
const maxTextBytes = 16 * 1024 ** 2;

export class ByteStream {
  readonly #source: AsyncIterator<Buffer>;
  #buffered: Buffer = Buffer.alloc(0);

  constructor(source: AsyncIterable<Buffer>) {
    this.#source = source[Symbol.asyncIterator]();
  }

  /** Up to `count` bytes, without consuming them. */
  async peek(count: number): Promise<Buffer> {
    while (this.#buffered.length < count) {
      const { value, done } = await this.#source.next();
      if (done) break;
      this.#buffered = this.#buffered.length === 0 ? value : Buffer.concat([this.#buffered, value]);
    }
    return this.#buffered.subarray(0, count);
  }

  /** The next `count` bytes, or all that remain. A second loop continues where the first one stopped. */
  next(count = Number.POSITIVE_INFINITY): AsyncIterable<Buffer> {
    let left = count;
    const next = async (): Promise<IteratorResult<Buffer>> => {
      if (left === 0 || (await this.peek(1)).length === 0) {
        if (left > 0 && Number.isFinite(left)) throw new ArchiveDamage('it is truncated');
        return { done: true, value: undefined };
      }
      const value = this.#buffered.subarray(0, left);
      this.#buffered = this.#buffered.subarray(value.length);
      left -= value.length;
      return { done: false, value };
    };
    return { [Symbol.asyncIterator]: () => ({ next }) };
  }

  take(count: number): Promise<Buffer> {
    return bytesOf(this.next(count));
  }
}

export async function bytesOf(content: AsyncIterable<Buffer>): Promise<Buffer> {
  const chunks: Buffer[] = [];
  let total = 0;
  for await (const chunk of content) {
    total += chunk.length;
    if (total > maxTextBytes) throw new ArchiveDamage('a metadata entry is too large');
    chunks.push(chunk);
  }
  return Buffer.concat(chunks);
}

export async function discard(content: AsyncIterable<Buffer>): Promise<void> {
  for await (const _ of content);
}
