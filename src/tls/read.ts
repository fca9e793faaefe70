// Reads a certificate directory, as written by cert-manager, a kubernetes.io/tls Secret or an administrator. It holds the
// server's certificate and key (tls.crt and tls.key, or both in tls-combined.pem) and the trusted CAs (ca.crt). Missing or
// unusable files are returned as problems, never thrown.

import type { KeyObject } from 'node:crypto';
import { existsSync, lstatSync, realpathSync } from 'node:fs';
import { join } from 'node:path';
import { ignoreErrors, readText } from '../base/files.ts';
import { errorCode, isProblem, type Problem } from '../base/problem.ts';
import { quoteForShell } from '../base/shell.ts';
import { displayName, nativeName, type Settings } from '../settings/resolve.ts';
import type { CertificateBundle, Purpose } from './certificate.ts';
import { buildChain, checkChain, checkCurves } from './chain.ts';
import { parsePrivateKey } from './private-key.ts';
import { isIntact, matchesKey, type ParsedCertificate, parseCertificates } from './x509.ts';

const fileNames = ['tls.crt', 'tls.key', 'ca.crt', 'tls-combined.pem'];

const grantAccessFix =
  "grant the server user read access: set fsGroup in the pod's securityContext and defaultMode: 0440 on the volume";

/** The state of one read. The `read` functions below append to `problems`. */
interface Reader {
  /** The configured path, which messages show. */
  readonly directory: string;
  /** The path that the files are read from. */
  readonly resolvedDirectory: string;
  readonly purpose: Purpose;
  /** The setting that names the directory, spelled as the operator typed it. */
  readonly settingName: string;
  /** The name of the setting that turns off client certificates, for fixes. */
  readonly clientAuthName: string;
  /** True if ca.crt is required, because the server verifies the certificates of its peers or clients. */
  readonly needsAuthority: boolean;
  readonly uid: number | undefined;
  readonly problems: Problem[];
}

/** Reads the key, certificate chain and trusted CAs in a directory. `uid` is the reading user, for messages. */
export function readCertificateBundle(
  directory: string,
  purpose: Purpose,
  settings: Settings,
  uid: number | undefined,
): CertificateBundle {
  const reader: Reader = {
    directory,
    // The kubelet replaces all files of a Secret by swapping the ..data link. Resolve it once, to read one version.
    resolvedDirectory: ignoreErrors(() => realpathSync(join(directory, '..data'))) ?? directory,
    purpose,
    settingName: displayName(settings, purpose === 'client' ? 'tlsDir' : 'quorumTlsDir'),
    clientAuthName: nativeName(settings, 'tlsClientAuth'),
    needsAuthority: purpose === 'quorum' || settings.values.tlsClientAuth !== 'none',
    uid,
    problems: [],
  };
  const problem = checkHasAnyFile(reader);
  if (problem) return { directory, certificateFile: 'tls.crt', problems: [problem], ...noContents };
  return readContents(reader, settings.values.tlsPassphrase);
}

const noContents = { chain: [], authorities: [], anchor: undefined, untrusted: undefined, key: '' };

function readContents(reader: Reader, passphrase: string | undefined): CertificateBundle {
  const { directory, problems } = reader;
  const { certificateFile, keyFile } = chooseFiles(reader);
  const certificates = readCertificates(reader, certificateFile);
  const key = readKey(reader, keyFile, passphrase);
  const authorities = readAuthorities(reader);

  // The file may list its certificates in any order. The server's own is the one that matches the key.
  const leaf = key && certificates.find(({ x509 }) => matchesKey(x509, key));
  const [first] = certificates;
  if (key && first && !leaf) problems.push(keyMismatch(`${directory}/${keyFile}`, first));
  const built = buildChain(leaf ?? first, certificates, authorities);
  problems.push(
    ...checkCurves(`${directory}/${certificateFile}`, built.chain),
    ...checkCurves(`${directory}/ca.crt`, authorities),
    ...checkChain(`${directory}/${certificateFile}`, built),
  );
  return {
    directory,
    certificateFile,
    problems,
    chain: built.chain.map(({ certificate }) => certificate),
    authorities: authorities.map(({ certificate }) => certificate),
    anchor: built.anchor?.certificate,
    untrusted: built.untrusted?.certificate,
    key: key ? String(key.export({ type: 'pkcs8', format: 'pem' })) : '',
  };
}

function chooseFiles({ resolvedDirectory }: Reader) {
  const exists = (name: string) => existsSync(join(resolvedDirectory, name));
  return !exists('tls.crt') && exists('tls-combined.pem')
    ? { certificateFile: 'tls-combined.pem', keyFile: 'tls-combined.pem' }
    : { certificateFile: 'tls.crt', keyFile: 'tls.key' };
}

function keyMismatch(path: string, { certificate }: ParsedCertificate): Problem {
  const message = `${path} does not match the certificate ${certificate.subject}; every TLS handshake would fail`;
  const fix = 'mount the key and certificate from the same Secret';
  return { id: 'key-of-another-certificate', severity: 'error', subject: path, message, fix };
}

/** If no file is accessible, the cause is the directory. That is reported as one problem, rather than one per file. */
function checkHasAnyFile(reader: Reader): Problem | undefined {
  const { directory, resolvedDirectory, settingName, needsAuthority } = reader;
  const errorCodes = fileNames.flatMap((name) => findLstatError(join(resolvedDirectory, name)) ?? []);
  if (errorCodes.length < fileNames.length) return undefined;
  const [code] = errorCodes;
  const files = needsAuthority
    ? 'tls.crt, tls.key and ca.crt, or tls-combined.pem and ca.crt'
    : 'tls.crt and tls.key, or tls-combined.pem';
  return {
    id: 'certificate-folder-empty',
    severity: 'error',
    subject: directory,
    message: `${directory} (${settingName}) ${describeDirectoryError(reader, code)}; it must contain ${files}`,
    fix: code === 'EACCES' ? grantAccessFix : `mount a Secret with these files at ${settingName}`,
  };
}

function describeDirectoryError({ resolvedDirectory, uid }: Reader, code: string | undefined): string {
  if (code === 'ENOENT') return existsSync(resolvedDirectory) ? 'has no certificates' : 'does not exist';
  if (code === 'ENOTDIR') return 'is not a directory';
  return `cannot be opened by user ${uid} (${code})`;
}

function findLstatError(path: string): string | undefined {
  try {
    lstatSync(path);
    return undefined;
  } catch (error) {
    return errorCode(error);
  }
}

function readFile(reader: Reader, name: string): string | undefined {
  const { directory, resolvedDirectory, settingName, uid, problems } = reader;
  try {
    return readText(join(resolvedDirectory, name));
  } catch (error) {
    const code = errorCode(error);
    const subject = `${directory}/${name}`;
    problems.push({
      id: 'certificate-file-unreadable',
      severity: 'error',
      subject,
      message: `${subject} (${settingName}) cannot be read by user ${uid} (${code})`,
      fix:
        code === 'EACCES'
          ? grantAccessFix
          : `mount a Secret with tls.crt, tls.key and ca.crt, or tls-combined.pem and ca.crt, at ${settingName}`,
    });
    return undefined;
  }
}

function readCertificates(reader: Reader, name: string): readonly ParsedCertificate[] {
  const pem = readFile(reader, name);
  if (pem === undefined) return [];
  const certificates = parseCertificates(pem) ?? [];
  if (certificates.length === 0) {
    const subject = `${reader.directory}/${name}`;
    reader.problems.push({
      id: 'certificate-file-damaged',
      severity: 'error',
      subject,
      message: `${subject} does not contain a valid PEM certificate`,
      fix: `if it is in DER format, use the output of openssl x509 -inform DER -in ${quoteForShell(subject)} instead; otherwise reissue it`,
    });
  }
  return certificates;
}

function readKey(reader: Reader, name: string, passphrase: string | undefined): KeyObject | undefined {
  const pem = readFile(reader, name);
  if (pem === undefined) return undefined;
  const result = parsePrivateKey(pem, `${reader.directory}/${name}`, passphrase);
  if (!isProblem(result)) return result;
  reader.problems.push(result);
  return undefined;
}

/** Returns the distinct CAs in ca.crt. An optional ca.crt may be missing, but must be valid if it exists. */
function readAuthorities(reader: Reader): readonly ParsedCertificate[] {
  try {
    const authorities = parseCertificates(readText(join(reader.resolvedDirectory, 'ca.crt')));
    if (authorities?.length && authorities.every(isIntact)) return withoutDuplicates(authorities);
    reader.problems.push(noTrustedCa(reader, authorities?.length === 0 ? 'no PEM certificate' : 'damaged'));
  } catch (error) {
    const code = errorCode(error);
    if (code !== 'ENOENT' || reader.needsAuthority) reader.problems.push(noTrustedCa(reader, code));
  }
  return [];
}

function withoutDuplicates(certificates: readonly ParsedCertificate[]): readonly ParsedCertificate[] {
  return [...new Map(certificates.map((parsed) => [parsed.x509.fingerprint256, parsed])).values()];
}

function noTrustedCa(reader: Reader, reason: string): Problem {
  const subject = `${reader.directory}/ca.crt`;
  const message = `${subject} provides no trusted CA for ${reader.settingName} (${reason}); remote certificates cannot be verified`;
  return { id: 'authority-missing', severity: 'error', subject, message, fix: suggestCaFix(reader, reason) };
}

function suggestCaFix({ purpose, needsAuthority, clientAuthName }: Reader, reason: string): string {
  if (reason === 'EACCES') return grantAccessFix;
  const replaceFix = 'replace ca.crt with the CA certificates in PEM format';
  if (!needsAuthority) return `${replaceFix}, or remove ca.crt, which ${clientAuthName}=none does not need`;
  if (reason !== 'ENOENT') return replaceFix;
  const addFix = 'add the CA certificates as ca.crt; ACME issuers do not provide it, so use a private CA';
  return purpose === 'client'
    ? `${addFix}, or ${clientAuthName}=none, which admits clients without a certificate`
    : addFix;
}
