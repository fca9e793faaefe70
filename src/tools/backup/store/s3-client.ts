// Wraps the AWS SDK's S3 client in the few operations that a store needs. This file, its imports and the SDK form a separate
// bundle. They must not import base/problem.ts, because the bundle would get its own copy of OperationalError.
import { IncomingMessage } from 'node:http';
import { DeleteObjectCommand, GetObjectCommand, ListObjectsV2Command } from '@aws-sdk/client-s3';
import { type Connection, connect, idleTimeoutMs } from './s3-connection.ts';
import type { S3Options } from './s3-environment.ts';
import { type SignalControl, Upload } from './s3-upload.ts';
import type { Listing, Produce } from './store.ts';

export interface Chunk {
  readonly content: Buffer;
  readonly objectBytes: number | undefined;
}

/** The state of a download, which can span several requests. `end` is exclusive. */
interface Download {
  readonly key: string;
  readonly end: number;
  position: number;
  /** The ETag of the first response. A resumed download must have the same, or it would mix two objects. */
  version?: string;
  /** The response that is being read; undefined before the first request, and after a failure. */
  response?: AsyncGenerator<Chunk> | undefined;
}

/** One bucket. Its methods throw the SDK's errors. */
export class Bucket {
  readonly #connection: Connection;
  readonly #name: string;

  private constructor(connection: Connection, name: string) {
    this.#connection = connection;
    this.#name = name;
  }

  /** @param note receives a message when the store is slow, or a request is repeated */
  static async open(name: string, options: S3Options, note: (message: string) => void): Promise<Bucket> {
    return new Bucket(await connect(options, note), name);
  }

  get endpoint(): string | undefined {
    return this.#connection.endpoint;
  }

  /** @param prefix empty, or ends with a slash */
  async list(prefix: string): Promise<Listing> {
    const { client, send } = this.#connection;
    const files: Listing['files'][number][] = [];
    const directories: string[] = [];
    let ContinuationToken: string | undefined;
    do {
      const request = { Bucket: this.#name, Prefix: prefix, Delimiter: '/', ContinuationToken };
      const page = await send(() => client.send(new ListObjectsV2Command(request)));
      for (const { Key = '', Size = 0 } of page.Contents ?? [])
        files.push({ name: Key.slice(prefix.length), bytes: Size });
      for (const { Prefix = '' } of page.CommonPrefixes ?? [])
        directories.push(Prefix.slice(prefix.length).replace(/\/$/, ''));
      ContinuationToken = page.NextContinuationToken;
    } while (ContinuationToken);
    return { files, directories };
  }

  /** Downloads an object or a part of it. A broken download resumes at the first byte that is missing. */
  async *read(key: string, position = 0, length = Number.POSITIVE_INFINITY): AsyncGenerator<Chunk> {
    const download: Download = { key, position, end: position + length };
    const { send: withRetries } = this.#connection;
    try {
      for (;;) {
        const { done, value } = await withRetries(() => this.#readChunk(download));
        if (done) return;
        yield value;
      }
    } finally {
      await download.response?.return(undefined);
    }
  }

  /** Drops a broken response, so that the next attempt sends a new request. */
  async #readChunk(download: Download): Promise<IteratorResult<Chunk>> {
    download.response ??= this.#request(download);
    try {
      return await download.response.next();
    } catch (error) {
      download.response = undefined;
      throw error;
    }
  }

  /** Requests the rest of a download, and advances its position. */
  async *#request(download: Download): AsyncGenerator<Chunk> {
    const { key, position, end } = download;
    const lastByte = Number.isFinite(end) ? end - 1 : '';
    const isWholeObject = position === 0 && lastByte === '';
    const Range = isWholeObject ? undefined : `bytes=${position}-${lastByte}`;
    const { Body, ETag, ContentRange, ContentLength } = await this.#connection.client.send(
      new GetObjectCommand({ Bucket: this.#name, Key: key, Range }),
    );
    if (!(Body instanceof IncomingMessage)) throw new Error('the response has no body');
    // The SDK's timeout ends when the response headers arrive, so the body needs its own.
    Body.socket?.setTimeout(idleTimeoutMs);
    Body.once('timeout', () => Body.destroy(sdkError('TimeoutError')));
    const objectBytes = ContentRange ? Number(ContentRange.split('/')[1]) : ContentLength;
    download.version ??= ETag ?? '';
    if (download.version !== (ETag ?? '')) {
      Body.destroy();
      throw sdkError('PreconditionFailed');
    }
    // `offset` is the position in the object of the next received byte. A server that ignores the range starts at 0.
    let offset = ContentRange ? position : 0;
    for await (const received of Body as AsyncIterable<Buffer>) {
      // Keep only the bytes from `download.position` to `end`.
      const content = received.subarray(download.position - offset, end - offset);
      offset += received.length;
      download.position += content.length;
      if (content.length > 0) yield { content, objectBytes };
      // A server that ignores the range also sends the rest of the object. Any other response ends by itself.
      if (offset > end) return;
    }
  }

  async remove(key: string): Promise<void> {
    const { client, send } = this.#connection;
    await send(() => client.send(new DeleteObjectCommand({ Bucket: this.#name, Key: key })));
  }

  async write(key: string, produce: Produce, signals: SignalControl): Promise<void> {
    await (await Upload.start(this.#connection, signals, this.#name, key)).finish(produce);
  }

  /** Writes an object under the first key that is free, and returns that key. */
  async create(nextKey: () => string, produce: Produce, signals: SignalControl): Promise<string> {
    const upload = await Upload.startAtFreeKey(this.#connection, signals, this.#name, nextKey);
    await upload.finish(produce);
    return upload.key;
  }
}

function sdkError(name: string): Error {
  return Object.assign(new Error(name), { name });
}
