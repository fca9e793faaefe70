// Builds a probe's TLS options from the files that the flags name, or else from the stores in the server's zoo.cfg.
import { isIP, Socket } from 'node:net';
import type { ConnectionOptions, SecureContextOptions } from 'node:tls';
import { findUnusedPath, ignoreErrors, readBytes } from '../base/files.ts';
import { errorCode, type Problem } from '../base/problem.ts';
import { quoteForShell } from '../base/shell.ts';
import { readTrustStore } from '../zookeeper/trust-store.ts';
import { type TargetFlags, usageError } from './options.ts';

interface OpenSslFiles {
  readonly options: SecureContextOptions;
  /** The flags or zoo.cfg keys that can name the certificate and its key, for error messages. */
  readonly pathBySetting: Readonly<Record<string, string | undefined>>;
}

interface StoreContent {
  readonly content: Buffer;
  readonly isPem: boolean;
}

type TrustedCertificates = SecureContextOptions['ca'];

/**
 * @param configuration the entries of the server's zoo.cfg, which are used if no flag names a file
 * @throws {OperationalError} if a file is unreadable, invalid, or in a format that only Java reads
 */
export function readTls(
  flags: TargetFlags,
  host: string | undefined,
  configuration: ReadonlyMap<string, string>,
): ConnectionOptions {
  const tls = process.getBuiltinModule('node:tls');
  const { options, pathBySetting } = hasCertificateFlag(flags)
    ? readFlagFiles(flags)
    : readServerStores(configuration);
  const name = flags['server-name'];
  // No `server.N` line names a standalone server, or a member that lists itself as a wildcard, so its certificate identifies it.
  // Certificate flags check a standalone server as a client would. For a member, they can replace a store that only Java reads.
  const isMember = [...configuration.keys()].some((key) => key.startsWith('server.'));
  const isUnnamedLocal =
    name === undefined && flags.host === undefined && (isMember || !hasCertificateFlag(flags));
  const isLocalCertificate = (der: Buffer): boolean =>
    presents(options, der) ||
    ignoreErrors(() => presents(readServerStores(configuration).options, der)) === true;
  const checkName: typeof tls.checkServerIdentity = (hostname, certificate) =>
    isUnnamedLocal && isLocalCertificate(certificate.raw)
      ? undefined
      : tls.checkServerIdentity(name ?? hostname, certificate);
  try {
    return {
      // As in Java, trusting an intermediate CA is enough.
      secureContext: tls.createSecureContext({ ...options, allowPartialTrustChain: true }),
      servername: toServerName(name) ?? toServerName(host),
      checkServerIdentity: flags['skip-name-check'] ? () => undefined : checkName,
    };
  } catch (error) {
    const files = Object.entries(pathBySetting).filter(([, path]) => path !== undefined);
    throw usageError(
      'tls-files-unusable',
      files[0]?.[0] ?? '--tls',
      `${files.map((file) => file.join('=')).join(' with ')} cannot be used for TLS (${error instanceof Error ? error.message : error})`,
      'check the passphrase, and that the private key is present and matches the certificate',
    );
  }
}

/** Server Name Indication (SNI) accepts no IP address, and Java aborts the handshake on anything but an RFC 1123 host name. */
function toServerName(host = ''): string | undefined {
  const name = host.replace(/\.$/, '');
  const isHostName = name.split('.').every((label) => /^(?!-)[a-z\d-]{1,63}(?<!-)$/i.test(label));
  return isHostName && isIP(name) === 0 ? name : undefined;
}

/** True if these files have the certificate and its key. Node extracts it from a PKCS12 store only for a socket. */
function presents(files: SecureContextOptions, der: Buffer): boolean {
  const { createSecureContext, TLSSocket } = process.getBuiltinModule('node:tls');
  const socket = new TLSSocket(new Socket(), { secureContext: createSecureContext(files) });
  const certificate = socket.getX509Certificate();
  socket.destroy();
  return certificate?.raw.equals(der) ?? false;
}

export function hasCertificateFlag({ ca, cert, pkcs12 }: TargetFlags): boolean {
  return [ca, cert, pkcs12].some((file) => file !== undefined);
}

function usesKeyFlags({ cert, pkcs12 }: Omit<TargetFlags, 'timeout'>): boolean {
  return cert !== undefined || pkcs12 !== undefined;
}

export function checkKeyFlags(flags: Omit<TargetFlags, 'timeout'>): readonly Problem[] {
  if (usesKeyFlags(flags)) return [];
  const unused = (['key', 'passphrase-file'] as const).filter((flag) => flags[flag] !== undefined);
  return unused.map((flag) => ({
    id: 'setting-ignored',
    severity: 'warning',
    subject: `--${flag}`,
    message: `--${flag} has no effect without --cert${flag === 'key' ? '' : ' or --pkcs12'}`,
    fix: `add --cert, or remove --${flag}`,
  }));
}

function readFlagFiles(flags: TargetFlags): OpenSslFiles {
  const read = (flag: 'ca' | 'cert' | 'key' | 'passphrase-file') =>
    flags[flag] === undefined ? undefined : readFile(`--${flag}`, flags[flag]);
  if (!usesKeyFlags(flags)) return { options: { ca: read('ca') }, pathBySetting: {} };
  const cert = read('cert');
  const pfx = flags.pkcs12 === undefined ? undefined : readStore('--pkcs12', flags.pkcs12).content;
  const passphrase = read('passphrase-file')
    ?.toString('utf8')
    .replace(/\r?\n$/, '');
  return {
    options: { ca: read('ca'), cert, key: read('key') ?? cert, pfx, passphrase },
    pathBySetting: { '--pkcs12': flags.pkcs12, '--cert': flags.cert, '--key': flags.key },
  };
}

function readServerStores(configuration: ReadonlyMap<string, string>): OpenSslFiles {
  const setting = 'ssl.keyStore.location';
  const path = configuration.get(setting);
  const keyStore = path ? readStore(setting, path) : undefined;
  const passwordPath = configuration.get('ssl.keyStore.passwordPath');
  const passphrase = passwordPath
    ? readFile('ssl.keyStore.passwordPath', passwordPath).toString('utf8').trimEnd()
    : configuration.get('ssl.keyStore.password');
  return {
    options: {
      ...(keyStore?.isPem ? { cert: keyStore.content, key: keyStore.content } : { pfx: keyStore?.content }),
      passphrase: keyStore && passphrase,
      ca: readTrustedCertificates(configuration.get('ssl.trustStore.location')),
    },
    pathBySetting: { [setting]: path },
  };
}

/**
 * Reads a PEM trust store, or a JKS store that has only certificates. Returns undefined for PKCS12, because OpenSSL cannot
 * load such a file without a key. Node's default authorities then apply.
 */
function readTrustedCertificates(path: string | undefined): TrustedCertificates {
  if (!path) return undefined;
  const setting = 'ssl.trustStore.location';
  const jksCertificates = readTrustStore(readFile(setting, path));
  if (jksCertificates) return jksCertificates.map(toPem);
  const { isPem, content } = readStore(setting, path);
  return isPem ? content : undefined;
}

function toPem(der: Buffer): string {
  return `-----BEGIN CERTIFICATE-----\n${der.toString('base64')}\n-----END CERTIFICATE-----\n`;
}

/**
 * The magic numbers of key stores that only Java reads. A file's name and declared type may be wrong, so the format is
 * detected from the first bytes.
 */
const javaFormats: Readonly<Record<string, string>> = { feedfeed: 'JKS', cececece: 'JCEKS' };

/** True for a Java format, and for PKCS12, which starts with the tag of an ASN.1 sequence. */
export function isBinaryStore(path: string): boolean {
  const magic = ignoreErrors(() => readBytes(path).toString('hex', 0, 4)) ?? '';
  return magic in javaFormats || magic.startsWith('308');
}

/** Reads a store for OpenSSL, and rejects the Java formats. A file that is not PEM is assumed to be PKCS12. */
function readStore(setting: string, path: string): StoreContent {
  const content = readFile(setting, path);
  const format = javaFormats[content.toString('hex', 0, 4)];
  if (format === undefined) return { content, isPem: content.includes('-----BEGIN ') };
  throw usageError(
    'tls-store-needs-java',
    setting,
    `${setting}=${path} is a ${format} key store, which only Java reads`,
    `run keytool -importkeystore -srckeystore ${quoteForShell(path)} -destkeystore ${quoteForShell(findUnusedPath(path, '.p12'))} -deststoretype PKCS12, or pass PEM files with --ca, --cert and --key`,
  );
}

function readFile(setting: string, path: string): Buffer {
  try {
    return readBytes(path);
  } catch (error) {
    throw usageError(
      'tls-file-unreadable',
      setting,
      `${setting}=${path} cannot be read (${errorCode(error)})`,
      `check the path and permissions as the user that runs the probe: ls -l ${quoteForShell(path)}`,
    );
  }
}
