// Implements zk-ok --certificates, which checks the expiry of the local server's client and quorum certificates. Each is
// checked in three places, which can differ after a renewal: the operator mounts it in a directory, the toolkit copies it
// into a key store, and ZooKeeper serves it on a port. The CAs that it depends on are checked too, because they can expire
// first. This file is bundled separately, so that other checks do not load it.
import { createPrivateKey, X509Certificate } from 'node:crypto';
import { connect, type SecureContext } from 'node:tls';
import { ignoreErrors, readBytes, readText } from '../base/files.ts';
import { formatColumns } from '../base/format.ts';
import { errorCode, exitCodes } from '../base/problem.ts';
import type { Environment } from '../settings/sources.ts';
import { type Purpose, storePaths } from '../tls/certificate.ts';
import { listNeededCas } from '../tls/chain.ts';
import { describeCertificate, matchesKey, type ParsedCertificate, parseCertificates } from '../tls/x509.ts';
import { parseServerLine } from '../zookeeper/server-line.ts';
import { readTrustStore } from '../zookeeper/trust-store.ts';
import { now } from './clock.ts';
import { print } from './options.ts';
import { readLocalId, readServerConfiguration } from './server-config.ts';
import { isBinaryStore, readTls } from './tls.ts';

export interface CertificateStatus {
  /** The port or file in which the certificate was found. */
  readonly location: string;
  readonly subject: string | undefined;
  readonly expiresAt: string | undefined;
  /** Whole days; negative after expiry. Undefined, like `subject` and `expiresAt`, if no certificate could be read. */
  readonly daysLeft: number | undefined;
  /** Explains why the certificate is missing, or that it differs from the mounted certificate. */
  readonly note: string | undefined;
}

export interface CertificateCheck {
  readonly environment: NodeJS.ProcessEnv;
  /** The value of --days. The check fails if a certificate has fewer days left. */
  readonly days: number;
  readonly output: 'table' | 'json' | 'quiet';
  readonly timeoutMs: number;
}

const binaryStoreNote = 'a PKCS12 or JKS store can be inspected only through its TLS port';

interface ExpiryResult {
  readonly isHealthy: boolean;
  readonly text: string;
}

/** Prints the certificates and returns the exit code. */
export async function showCertificates(check: CertificateCheck): Promise<number> {
  const { environment, days: minDays, output, timeoutMs } = check;
  const certificates = await findCertificates(environment, now() + timeoutMs);
  const { isHealthy, text } = checkExpiry(certificates, minDays);
  if (output === 'json') print(`${JSON.stringify(encodeCertificates(certificates, { isHealthy, text }))}\n`);
  else if (output === 'table') print(`${formatCertificateTable(certificates)}${text}\n`);
  return isHealthy ? exitCodes.done : exitCodes.unhealthy;
}

/** Encodes the output of `zk-ok --certificates --json`. The keys are a released interface. */
export function encodeCertificates(
  certificates: readonly CertificateStatus[],
  { isHealthy, text }: ExpiryResult,
) {
  return {
    healthy: isHealthy,
    text,
    certificates: certificates.map((certificate) => ({
      where: certificate.location,
      subject: certificate.subject ?? null,
      until: certificate.expiresAt ?? null,
      days: certificate.daysLeft ?? null,
      note: certificate.note ?? null,
    })),
  };
}

/** Fails if a certificate is missing, or expires in fewer than `minDays` days. */
export function checkExpiry(certificates: readonly CertificateStatus[], minDays: number): ExpiryResult {
  const fail = (text: string) => ({ isHealthy: false, text });
  const missing = certificates.find(({ daysLeft }) => daysLeft === undefined);
  const reason = missing?.note?.startsWith(binaryStoreNote) ? 'unchecked' : 'missing';
  if (missing) return fail(`${reason}: ${missing.location}: ${missing.note}`);
  const [earliest] = certificates.toSorted((a, b) => (a.daysLeft ?? 0) - (b.daysLeft ?? 0));
  if (!earliest) return fail('no-tls: zoo.cfg has no certificate, and no certificate directory is mounted');
  const { location, expiresAt, daysLeft = 0 } = earliest;
  if (daysLeft < 0) return fail(`expired: ${location}, on ${expiresAt}`);
  if (daysLeft < minDays) return fail(`expires-soon: ${location}, in ${daysLeft} days, on ${expiresAt}`);
  return { isHealthy: true, text: `ok: the earliest expiry is in ${daysLeft} days` };
}

export function formatCertificateTable(certificates: readonly CertificateStatus[]): string {
  const lines = certificates.map(({ location, subject, expiresAt, daysLeft, note }) => [
    location,
    subject ?? '-',
    expiresAt ?? '-',
    String(daysLeft ?? '-'),
    note ?? '',
  ]);
  return formatColumns([['where', 'subject', 'until', 'days', ''], ...lines]);
}

export async function findCertificates(
  environment: Environment,
  deadline: number,
): Promise<readonly CertificateStatus[]> {
  const configuration = readServerConfiguration(environment);
  const localLine = parseServerLine(configuration.get(`server.${readLocalId(configuration)}`)?.trim() ?? '');
  const client: TlsListener = {
    purpose: 'client',
    prefix: 'ssl',
    directory: environment.ZK_TLS_DIR?.trim(),
    host: configuration.get('secureClientPortAddress') ?? '127.0.0.1',
    port: Number(configuration.get('secureClientPort') ?? 0),
  };
  const quorum: TlsListener = {
    purpose: 'quorum',
    prefix: 'ssl.quorum',
    directory: environment.ZK_QUORUM_TLS_DIR?.trim(),
    host: localLine?.host ?? '127.0.0.1',
    port:
      configuration.get('sslQuorum')?.trim().toLowerCase() === 'true' ? (localLine?.electionPort ?? 0) : 0,
  };
  const [clientStatuses, quorumStatuses] = await Promise.all([
    inspectListener(client, configuration, deadline),
    inspectListener(quorum, configuration, deadline),
  ]);
  const caStatuses = [client, quorum].flatMap((listener) => inspectCas(listener, configuration));
  return [...clientStatuses, ...quorumStatuses, ...caStatuses];
}

/** The TLS listener for clients or for the quorum. */
interface TlsListener {
  readonly purpose: Purpose;
  /** The prefix of the listener's keys in zoo.cfg. */
  readonly prefix: string;
  /** The directory in which the certificate is mounted. */
  readonly directory: string | undefined;
  readonly host: string;
  /** 0 if the listener is disabled. */
  readonly port: number;
}

async function inspectListener(
  { purpose, prefix, directory, host, port }: TlsListener,
  configuration: ReadonlyMap<string, string>,
  deadline: number,
): Promise<readonly CertificateStatus[]> {
  const keyStorePath = configuration.get(`${prefix}.keyStore.location`);
  const mounted = directory ? readCertificateFile(findMountedFile(directory)) : undefined;
  const served =
    port > 0 && (keyStorePath || directory)
      ? await fetchCertificate(host, port, loadKeyStore(prefix, configuration), deadline)
      : undefined;
  // Node cannot list the certificates in a PKCS12 or JKS store, so the served certificate represents such a store.
  const isBinary = keyStorePath !== undefined && isBinaryStore(keyStorePath);
  const error = `${binaryStoreNote}, and ${purpose === 'client' ? 'zoo.cfg has no secureClientPort' : 'this server has no TLS election port'}`;
  const unchecked = isBinary ? { location: keyStorePath, certificate: undefined, error } : undefined;
  const stored = keyStorePath && !isBinary ? readCertificateFile(keyStorePath) : undefined;
  const readings = [served ?? unchecked, stored, mounted].filter((reading) => reading !== undefined);
  return readings.map((reading) => describeReading(reading, mounted?.certificate));
}

/** Returns the CAs that the mounted chain needs, followed by any others that the installed chain needs. */
function inspectCas(
  { purpose, prefix, directory }: TlsListener,
  configuration: ReadonlyMap<string, string>,
): readonly CertificateStatus[] {
  const mounted = directory
    ? readNeededCas(findMountedFile(directory), `${directory}/ca.crt`, readPemFile)
    : [];
  const keyStore = configuration.get(`${prefix}.keyStore.location`);
  const trustStore = configuration.get(`${prefix}.trustStore.location`);
  const isGenerated = trustStore?.endsWith(storePaths('', purpose).trustStore);
  const installed =
    keyStore && trustStore
      ? readNeededCas(keyStore, trustStore, isGenerated ? readJksFile : readPemFile)
      : [];
  const isMounted = ({ certificate }: CertificateReading) =>
    mounted.some((ca) => ca.certificate?.fingerprint256 === certificate?.fingerprint256);
  return [
    ...mounted.map((ca) => describeReading(ca, undefined)),
    ...installed.filter((ca) => !isMounted(ca)).map((ca) => describeReading(ca, mounted[0]?.certificate)),
  ];
}

function readNeededCas(
  chainPath: string,
  trustPath: string,
  readTrusted: (path: string) => readonly ParsedCertificate[],
): readonly CertificateReading[] {
  const certificates = readPemFile(chainPath);
  const leaf = selectLeaf(chainPath, certificates);
  if (leaf === undefined) return [];
  // A renewal replaces the outgoing CA only once it is valid.
  const authorities = readTrusted(trustPath).filter(({ x509 }) => Date.parse(x509.validFrom) <= Date.now());
  return listNeededCas(leaf, certificates, authorities).map((ca) => ({
    location: authorities.includes(ca) ? trustPath : chainPath,
    certificate: ca.x509,
  }));
}

/** Selects the same certificate as startup. If the key is encrypted or unreadable, selects the first that is not a CA. */
function selectLeaf(path: string, certificates = readPemFile(path)): ParsedCertificate | undefined {
  const key = ignoreErrors(() => createPrivateKey(readText(path.replace(/\/tls\.crt$/, '/tls.key'))));
  return certificates.find(({ x509 }) => (key ? matchesKey(x509, key) : !x509.ca)) ?? certificates[0];
}

/** Returns no certificates for a missing, corrupt or binary file. */
function readPemFile(path: string): readonly ParsedCertificate[] {
  return ignoreErrors(() => parseCertificates(readText(path))) ?? [];
}

function readJksFile(path: string): readonly ParsedCertificate[] {
  const parse = (der: Buffer) => {
    const x509 = new X509Certificate(der);
    return { x509, certificate: describeCertificate(x509) };
  };
  return ignoreErrors(() => readTrustStore(readBytes(path))?.map(parse)) ?? [];
}

/** The certificate in a file or on a port, or the reason why it could not be read. */
interface CertificateReading {
  readonly location: string;
  readonly certificate: X509Certificate | undefined;
  readonly error?: string | undefined;
}

function describeReading(
  { location, certificate, error }: CertificateReading,
  mounted: X509Certificate | undefined,
): CertificateStatus {
  const isStale = mounted !== undefined && certificate?.fingerprint256 !== mounted.fingerprint256;
  const note = error ?? (isStale ? 'a different certificate is mounted' : undefined);
  if (!certificate) return { location, subject: undefined, expiresAt: undefined, daysLeft: undefined, note };
  const expiryMs = Date.parse(certificate.validTo);
  return {
    location,
    // Node lists the subject's attributes one per line, in the reverse of the usual order (RFC 2253). An empty subject
    // is undefined.
    subject: certificate.subject?.split('\n').reverse().join(','),
    expiresAt: new Date(expiryMs).toISOString(),
    daysLeft: Math.floor((expiryMs - Date.now()) / 86_400_000),
    note,
  };
}

/** Reads the server's certificate from a PEM file. If the file has none, Node's parser supplies the error code. */
function readCertificateFile(path: string): CertificateReading {
  try {
    return { location: path, certificate: selectLeaf(path)?.x509 ?? new X509Certificate(readBytes(path)) };
  } catch (error) {
    return { location: path, certificate: undefined, error: errorCode(error) };
  }
}

/** Returns tls.crt, or tls-combined.pem if only that file is readable. */
function findMountedFile(directory: string): string {
  const path = `${directory}/tls.crt`;
  const combined = `${directory}/tls-combined.pem`;
  return isReadable(path) || !isReadable(combined) ? path : combined;
}

function isReadable(path: string): boolean {
  return ignoreErrors(() => readBytes(path)) !== undefined;
}

/** Fetches the certificate that a port serves. Presents this server's own certificate, in case the port requires mTLS. */
function fetchCertificate(
  host: string,
  port: number,
  secureContext: SecureContext | undefined,
  deadline: number,
): Promise<CertificateReading> {
  const location = `port ${port}`;
  return new Promise((resolve) => {
    const end = (certificate: X509Certificate | undefined, error?: string) => {
      clearTimeout(timer);
      socket.destroy();
      resolve({ location, certificate, error });
    };
    const timer = setTimeout(() => end(undefined, 'no answer in time'), Math.max(deadline - now(), 20));
    const socket = connect({ host, port, rejectUnauthorized: false, secureContext });
    socket.once('secureConnect', () => end(socket.getPeerX509Certificate()));
    socket.once('error', (error) => end(undefined, errorCode(error)));
  });
}

/** Returns undefined if Node cannot use the key store. */
function loadKeyStore(prefix: string, configuration: ReadonlyMap<string, string>): SecureContext | undefined {
  // `readTls` knows only the `ssl.` keys.
  const entries = [...configuration]
    .filter(([key]) => key.startsWith(`${prefix}.keyStore.`))
    .map(([key, value]) => [key.replace(prefix, 'ssl'), value] as const);
  return ignoreErrors(() => readTls({}, undefined, new Map(entries)).secureContext);
}
