// Implements a store under a prefix of an S3 bucket, and translates the SDK's errors into problems.

import { homedir } from 'node:os';
import { ignoreErrors } from '../../../base/files.ts';
import { OperationalError } from '../../../base/problem.ts';
import { beginUninterruptibleWork, cleanUpRemotelyOnStop } from '../../../base/signals.ts';
import { logNote, startProgress } from '../diagnostics.ts';
import { storeFailure } from './problems.ts';
import type { Bucket, Chunk } from './s3-client.ts';
import { normalizeVariables, readS3Options } from './s3-environment.ts';
import { asSdkError } from './s3-retry.ts';
import type { Store } from './store.ts';

const signals = { cleanUpRemotelyOnStop, beginUninterruptibleWork };

/**
 * @param segments the parts of the prefix between its slashes
 * @throws {OperationalError} if a variable is invalid, or there are no credentials
 */
export async function openS3Store(bucketName: string, segments: readonly string[]): Promise<Store> {
  // The SDK reads its variables from the process's environment.
  Object.assign(process.env, normalizeVariables(process.env));
  // The SDK crashes while it looks for ~/.aws if there is neither HOME nor a passwd entry.
  process.env.HOME ||= ignoreErrors(homedir) || '/';
  const options = readS3Options(process.env);
  // The AWS SDK is in a separate bundle, which no other code loads.
  const { Bucket } = await import('./s3-client.ts');
  const bucketUrl = `s3://${bucketName}`;
  const note = (message: string): void => logNote(`${bucketUrl}: ${message}`);
  const bucket = await Bucket.open(bucketName, options, note).catch(failWith('open', bucketUrl));
  return s3Store(bucket, bucketUrl, segments);
}

function s3Store(bucket: Bucket, bucketUrl: string, segments: readonly string[]): Store {
  const prefix = segments.map((segment) => `${segment}/`).join('');
  const location = `${bucketUrl}/${prefix}`;
  const fail = (action: string, url: string) => failWith(action, url, bucket.endpoint);
  async function* read(name: string, position?: number, length?: number): AsyncGenerator<Chunk> {
    try {
      yield* bucket.read(prefix + name, position, length);
    } catch (error) {
      const isPastTheEnd = asSdkError(error).name === 'InvalidRange';
      if (!isPastTheEnd) fail('read', location + name)(error);
    }
  }
  return {
    location,
    locationOf: (name) => location + name,
    subdirectory: (name) => s3Store(bucket, bucketUrl, [...segments, name]),
    parent: () => s3Store(bucket, bucketUrl, segments.slice(0, -1)),
    list: () => bucket.list(prefix).catch(fail('list', location)),
    read: (name) => withProgress(read(name)),
    async readRange(name, position, length) {
      const contents: Buffer[] = [];
      for await (const { content } of read(name, position, length)) contents.push(content);
      return Buffer.concat(contents);
    },
    write: (name, produce) =>
      bucket.write(prefix + name, produce, signals).catch(fail('write', location + name)),
    async create(nextName, produce) {
      const key = await bucket
        .create(() => prefix + nextName(), produce, signals)
        .catch(fail('write', location));
      return key.slice(prefix.length);
    },
    remove: (name) => bucket.remove(prefix + name).catch(fail('delete', location + name)),
  };
}

async function* withProgress(chunks: AsyncIterable<Chunk>): AsyncGenerator<Buffer> {
  using progress = startProgress();
  for await (const { content, objectBytes } of chunks) {
    if (objectBytes) progress.add(content.length, objectBytes);
    yield content;
  }
}

/** Returns an error handler. An OperationalError comes from the data being written, not from the store. */
function failWith(action: string, url: string, endpoint?: string): (error: unknown) => never {
  return (error) => {
    throw error instanceof OperationalError ? error : storeFailure(action, url, error, process.env, endpoint);
  };
}
