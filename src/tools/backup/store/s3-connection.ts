// Configures the AWS SDK's client, and sends each request to the bucket's region, with retries.
import { Agent as PlainAgent } from 'node:http';
import { S3Client, type S3ClientConfig, S3ServiceException } from '@aws-sdk/client-s3';
import { HttpsAgent } from '../../../base/https-agent.ts';
import type { Encryption, S3Options } from './s3-environment.ts';
import { asSdkError, Retrier } from './s3-retry.ts';

const connectionTimeoutMs = 10_000;
export const idleTimeoutMs = 60_000;
/** Some servers send nothing while they join the parts of a large object, and a retry would find the upload gone. */
const completionTimeoutMs = 900_000;

export interface Connection {
  readonly client: S3Client;
  /** Has a longer timeout, for the request that completes an upload. */
  readonly patientClient: S3Client;
  /** The URL from a variable or the AWS profile. Undefined for Amazon S3's own endpoints. */
  readonly endpoint: string | undefined;
  readonly encryption: Encryption;
  /** Runs a request of either client, and repeats it after a redirect or a temporary failure. */
  send<Result>(request: () => Promise<Result>): Promise<Result>;
}

/** Resolves the credentials from the SDK's standard sources, but does not contact the store. */
export async function connect(options: S3Options, note: (message: string) => void): Promise<Connection> {
  const { config } = new S3Client();
  let region = await config.region().catch(() => options.defaultRegion);
  const endpoint = await config.serviceConfiguredEndpoint?.();
  const configure = (socketTimeout: number): S3ClientConfig => ({
    ...buildConfig(options, socketTimeout),
    // Most S3-compatible servers have no DNS name for each bucket.
    forcePathStyle: options.forcePathStyle ?? endpoint !== undefined,
    region: async () => region,
  });
  const client = new S3Client(configure(idleTimeoutMs));
  const { credentials } = client.config;
  const retrier = new Retrier(note, options.maxAttempts);
  await retrier.watchForStall(() => credentials());

  // The SDK can follow a redirect too, but it does not remember the region, and would send every part twice.
  const followRedirect = async <Result>(request: () => Promise<Result>): Promise<Result> => {
    const requestRegion = region;
    try {
      return await request();
    } catch (error) {
      const { $metadata, $response } = asSdkError(error);
      const bucketRegion = $response?.headers?.['x-amz-bucket-region'];
      const isRedirect = [301, 307, 400].includes($metadata?.httpStatusCode ?? 0);
      if (!isRedirect || !bucketRegion || bucketRegion === requestRegion) throw error;
      region = bucketRegion;
      return request();
    }
  };
  // A store's message can quote the credentials, and only the SDK knows those from a profile or a role.
  const addReason = async (error: unknown): Promise<never> => {
    // The SDK substitutes this text for a missing message.
    if (!(error instanceof S3ServiceException) || error.message === 'UnknownError') throw error;
    const { accessKeyId, secretAccessKey, sessionToken } = await credentials();
    let storeReason = error.message;
    for (const secret of [sessionToken, secretAccessKey, accessKeyId])
      if (secret) storeReason = storeReason.replaceAll(secret, '[hidden]');
    throw Object.assign(error, { storeReason });
  };
  return {
    endpoint,
    encryption: options.encryption,
    client,
    patientClient: new S3Client({ ...configure(completionTimeoutMs), credentials }),
    send: (request) => retrier.run(() => followRedirect(request)).catch(addReason),
  };
}

function buildConfig({ ca, proxyEnv }: S3Options, socketTimeout: number): S3ClientConfig {
  const agentOptions = { keepAlive: true, proxyEnv };
  return {
    // `Retrier` replaces the SDK's retries.
    maxAttempts: 1,
    // Many S3-compatible servers reject the SDK's default CRC checksums. Each part has a Content-MD5 header instead.
    requestChecksumCalculation: 'WHEN_REQUIRED',
    responseChecksumValidation: 'WHEN_REQUIRED',
    expectContinueHeader: false,
    requestHandler: {
      connectionTimeout: connectionTimeoutMs,
      socketTimeout,
      httpAgent: new PlainAgent(agentOptions),
      httpsAgent: new HttpsAgent({ ...agentOptions, ca }),
    },
  };
}
