// Generates and renews the server, quorum and client certificates of a local ensemble. Clients and the quorum have
// separate authorities, because any certificate that the quorum authority signs can join the ensemble.
import { createPrivateKey, type KeyObject, X509Certificate } from 'node:crypto';
import { existsSync, readFileSync } from 'node:fs';
import { isIP } from 'node:net';
import { join } from 'node:path';
import { makeDirectory, makePrivateDirectory } from '../../../base/directories.ts';
import { writeFile } from '../../../base/files.ts';
import { errorCode, exitCodes, OperationalError } from '../../../base/problem.ts';
import type { ClientCertificates } from '../document.ts';
import {
  type Authority,
  type CertificateRequest,
  type CertifiedKey,
  createAuthority,
  generateKey,
  loadAuthority,
  type Validity,
} from './authority.ts';

/** Each of these directories contains tls.crt, tls.key and ca.crt. */
export interface CertificateDirectories {
  /** The certificate that servers present to clients (ZK_TLS_DIR). */
  readonly server: string;
  /** The certificate that servers present to each other (ZK_QUORUM_TLS_DIR). */
  readonly quorum: string;
  /** The client certificate, with a PEM key store and a properties file for zkCli.sh. */
  readonly client: string;
}

type Purpose = keyof CertificateDirectories;

const dayMs = 86_400_000;
const authorityDays = 3650;
const certificateDays = 365;
/** The names of a server on this machine. */
export const localNames: readonly string[] = ['localhost', '127.0.0.1', '::1'];
/** A certificate is reissued if it expires within this many days. */
const renewalDays = 120;

type CertificateProfile = Pick<CertificateRequest, 'commonName' | 'usages'>;

/** Each certificate's authority and fixed fields. The `client` authority signs for both ends of a client connection. */
const profiles: Readonly<Record<Purpose, { authority: 'client' | 'quorum'; request: CertificateProfile }>> = {
  server: { authority: 'client', request: { commonName: 'zookeeper-server' } },
  quorum: { authority: 'quorum', request: { commonName: 'zookeeper-member' } },
  client: { authority: 'client', request: { commonName: 'zookeeper-client', usages: ['clientAuth'] } },
};
const purposes = ['server', 'quorum', 'client'] as const;

/**
 * Issues each certificate that is missing, expires soon or lacks a requested name. Existing authorities are reused, so
 * clients keep trusting the servers.
 * @param names the servers' DNS names and addresses; if undefined, the certificates keep their current names
 * @returns the directories, and the paths of the newly issued certificates
 * @throws {OperationalError} if a file cannot be written
 */
export function ensureCertificates(
  directory: string,
  names: readonly string[] | undefined,
  { renewAll = false } = {},
): { readonly directories: CertificateDirectories; readonly issued: readonly string[] } {
  const authorityDirectory = join(directory, 'authority');
  makePrivateDirectory(authorityDirectory);
  const authorities = {
    client: openAuthority(authorityDirectory, 'client'),
    quorum: openAuthority(authorityDirectory, 'quorum'),
  };
  const directories = {
    server: join(directory, 'server'),
    quorum: join(directory, 'quorum'),
    client: join(directory, 'client'),
  };
  const issued: string[] = [];
  for (const purpose of purposes) {
    const path = directories[purpose];
    const desiredNames = purpose === 'client' ? [] : (names ?? readNames(path) ?? localNames);
    const authority = authorities[profiles[purpose].authority];
    if (!renewAll && isReusable(path, desiredNames, authority)) continue;
    issue(path, profiles[purpose].request, desiredNames, authority);
    issued.push(join(path, 'tls.crt'));
  }
  writeClientFiles(clientCertificates(directories));
  return { directories, issued };
}

export function clientCertificates({ client }: CertificateDirectories): ClientCertificates {
  return {
    ca: join(client, 'ca.crt'),
    certificate: join(client, 'tls.crt'),
    key: join(client, 'tls.key'),
    keyStore: join(client, 'keystore.pem'),
    properties: join(client, 'client.properties'),
  };
}

/** Loads the named authority from the directory, or creates it. */
function openAuthority(directory: string, name: string): Authority {
  const commonName = `${name} authority of zk-local`;
  const paths = { certificate: join(directory, `${name}.crt`), key: join(directory, `${name}.key`) };
  if (existsSync(paths.certificate) && existsSync(paths.key)) {
    const certificate = readCertificate(paths.certificate).toString();
    return loadAuthority({ commonName, key: readKey(paths.key) }, certificate);
  }
  const authority = createAuthority({ commonName, key: generateKey() }, validFor(authorityDays));
  writeFile(paths.key, encodeKey(authority), { mode: 0o600 });
  writeFile(paths.certificate, authority.certificate);
  return authority;
}

function issue(
  directory: string,
  request: CertificateProfile,
  names: readonly string[],
  authority: Authority,
): void {
  makeDirectory(directory, undefined);
  const leaf = authority.issue({ ...request, names, validity: validFor(certificateDays) });
  writeFile(join(directory, 'ca.crt'), authority.certificate);
  writeFile(join(directory, 'tls.key'), encodeKey(leaf), { mode: 0o600 });
  writeFile(join(directory, 'tls.crt'), leaf.certificate);
}

function writeClientFiles(client: ClientCertificates): void {
  const read = (path: string) => readFileSync(path, 'utf8');
  writeFile(client.keyStore, read(client.key) + read(client.certificate), { mode: 0o600 });
  writeFile(client.properties, renderClientProperties(client));
}

/** Returns the subject alternative names of the directory's certificate, or undefined if it has no certificate. */
function readNames(directory: string): readonly string[] | undefined {
  const path = join(directory, 'tls.crt');
  if (!existsSync(path)) return undefined;
  const altNames = readCertificate(path).subjectAltName ?? '';
  return altNames.split(', ').map((name) => name.replace(/^(?:DNS|IP Address):/, ''));
}

/** True if the certificate is signed by the authority, matches its key, does not expire soon and covers all names. */
function isReusable(directory: string, names: readonly string[], authority: Authority): boolean {
  const path = join(directory, 'tls.crt');
  const keyPath = join(directory, 'tls.key');
  if (![path, keyPath, join(directory, 'ca.crt')].every(existsSync)) return false;
  const certificate = readCertificate(path);
  const currentNames = readNames(directory) ?? [];
  return (
    certificate.verify(new X509Certificate(authority.certificate).publicKey) &&
    certificate.checkPrivateKey(readKey(keyPath)) &&
    Number(certificate.validToDate) - Date.now() > renewalDays * dayMs &&
    names.every((name) =>
      isIP(name) === 0 ? currentNames.includes(name) : certificate.checkIP(name) !== undefined,
    )
  );
}

const readCertificate = (path: string): X509Certificate => readPem(path, (pem) => new X509Certificate(pem));
const readKey = (path: string): KeyObject => readPem(path, createPrivateKey);

function readPem<T>(path: string, parse: (pem: Buffer) => T): T {
  try {
    return parse(readFileSync(path));
  } catch (error) {
    throw new OperationalError(exitCodes.files, {
      id: 'certificate-file-unreadable',
      severity: 'error',
      subject: path,
      message: `${path} cannot be read as a PEM file by user ${process.getuid?.()} (${errorCode(error)})`,
      fix: "run zk-local as the file's owner; if the file is corrupt, remove it, and zk-local generates a new one",
    });
  }
}

function validFor(days: number): Validity {
  // Backdate by an hour to tolerate clock skew between machines.
  const notBefore = new Date(Date.now() - 3_600_000);
  return { notBefore, notAfter: new Date(Date.now() + days * dayMs) };
}

function encodeKey({ key }: CertifiedKey): string {
  return key.export({ type: 'pkcs8', format: 'pem' }).toString();
}

/** Renders the file for `zkCli.sh -client-configuration`. */
function renderClientProperties({ ca, keyStore }: ClientCertificates): string {
  return [
    'zookeeper.client.secure=true',
    'zookeeper.clientCnxnSocket=org.apache.zookeeper.ClientCnxnSocketNetty',
    `zookeeper.ssl.keyStore.location=${keyStore}`,
    'zookeeper.ssl.keyStore.type=PEM',
    `zookeeper.ssl.trustStore.location=${ca}`,
    'zookeeper.ssl.trustStore.type=PEM',
    // By default, a 3.9.3 client and a 3.8.0 server have no protocol in common.
    'zookeeper.ssl.enabledProtocols=TLSv1.3,TLSv1.2',
    '',
  ].join('\n');
}
