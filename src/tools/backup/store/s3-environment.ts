// Makes the S3 variables work as they do in the AWS CLI. The AWS SDK ignores some of them, and is stricter about others.
import { readText } from '../../../base/files.ts';
import { findIntendedValue } from '../../../base/intended-value.ts';
import { boolean, invalidValue, oneOf, type Parser, wholeNumber } from '../../../base/parsers.ts';
import { errorCode, exitCodes, OperationalError, type Problem } from '../../../base/problem.ts';
import type { Environment } from '../../../settings/sources.ts';
import { invalidCaBundle, invalidProxy, kmsKeyUnused } from './problems.ts';

const encryptionModes = ['AES256', 'aws:kms', 'aws:kms:dsse'] as const;

/** The parameters of an upload that request server-side encryption. Without them, the bucket's default applies. */
export interface Encryption {
  readonly ServerSideEncryption?: (typeof encryptionModes)[number];
  readonly SSEKMSKeyId?: string;
}

export interface S3Options {
  /** If undefined, it depends on whether an endpoint is configured. */
  readonly forcePathStyle: boolean | undefined;
  readonly encryption: Encryption;
  readonly defaultRegion: string;
  /** The maximum number of attempts for one request. If undefined, only the limits in s3-retry.ts apply. */
  readonly maxAttempts: number | undefined;
  /** The certificates to trust instead of the default ones. */
  readonly ca: string | undefined;
  /** The proxy variables for Node's HTTP agents. */
  readonly proxyEnv: Environment;
}

/**
 * Trims the AWS_* variables and lowercases their booleans, as the SDK requires. A value in a Secret often ends with a
 * newline.
 */
export function normalizeVariables(environment: Environment): Environment {
  const variables = Object.entries(environment).filter(([name]) => name.startsWith('AWS_'));
  const normalize = (text: string): string =>
    text.trim().replace(/^(?:true|false)$/i, (word) => word.toLowerCase());
  return Object.fromEntries(variables.map(([name, text = '']) => [name, normalize(text)]));
}

/** @throws {OperationalError} if a variable is invalid */
export function readS3Options(environment: Environment): S3Options {
  const { AWS_DEFAULT_REGION, AWS_CA_BUNDLE, AWS_S3_SSE_KMS_KEY_ID } = environment;
  const parse = <Value>(name: string, parser: Parser<Value>): Value | undefined => {
    const text = environment[name];
    if (!text) return undefined;
    const result = parser.parse(text);
    if (result.ok) return result.value;
    const intended = findIntendedValue(text, parser);
    const fix =
      intended === undefined ? `correct ${name}, or unset it for the default` : `${name}=${intended}`;
    throw invalid(invalidValue(name, result.expected, text, fix));
  };
  return {
    forcePathStyle: parse('AWS_S3_FORCE_PATH_STYLE', boolean),
    encryption: toEncryption(parse('AWS_S3_SSE', oneOf(...encryptionModes)), AWS_S3_SSE_KMS_KEY_ID),
    // The SDK requires a region, but many S3-compatible servers have none, and AWS redirects to the bucket's region.
    defaultRegion: AWS_DEFAULT_REGION || 'us-east-1',
    maxAttempts: parse('AWS_MAX_ATTEMPTS', wholeNumber(1, 1_000_000)),
    ca: AWS_CA_BUNDLE ? readCaBundle(AWS_CA_BUNDLE) : undefined,
    proxyEnv: {
      HTTPS_PROXY: readProxy(environment, 'HTTPS_PROXY'),
      HTTP_PROXY: readProxy(environment, 'HTTP_PROXY'),
      NO_PROXY: readNoProxy(environment),
    },
  };
}

function toEncryption(mode: Encryption['ServerSideEncryption'], keyId: string | undefined): Encryption {
  if (!keyId) return mode ? { ServerSideEncryption: mode } : {};
  if (mode === 'AES256') throw invalid(kmsKeyUnused());
  return { ServerSideEncryption: mode ?? 'aws:kms', SSEKMSKeyId: keyId };
}

function readCaBundle(path: string): string {
  let text: string;
  try {
    text = readText(path);
  } catch (error) {
    throw invalid(invalidCaBundle(path, `cannot be read (${errorCode(error)})`));
  }
  if (!text.includes('CERTIFICATE-----')) throw invalid(invalidCaBundle(path, 'has no PEM certificate'));
  return text;
}

/** Node would ignore a proxy without a scheme. */
function readProxy(environment: Environment, name: string): string | undefined {
  const text = readEitherCase(environment, name);
  if (text === '') return undefined;
  const url = URL.parse(text.includes('://') ? text : `http://${text}`);
  if (url?.protocol !== 'http:' && url?.protocol !== 'https:')
    throw invalid(invalidProxy(spellingInEffect(environment, name)));
  return url.href;
}

/** For the AWS CLI, example.com includes its subdomains. For Node, only .example.com does. */
function readNoProxy(environment: Environment): string {
  const hosts = readEitherCase(environment, 'NO_PROXY').match(/[^\s,]+/g) ?? [];
  return hosts.flatMap((host) => [host, `.${host}`]).join(',');
}

function readEitherCase(environment: Environment, name: string): string {
  return (environment[spellingInEffect(environment, name)] ?? '').trim();
}

function spellingInEffect(environment: Environment, name: string): string {
  return environment[name.toLowerCase()] ? name.toLowerCase() : name;
}

function invalid(problem: Problem): OperationalError {
  return new OperationalError(exitCodes.configuration, problem);
}
