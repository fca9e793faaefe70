// Defines certificates as plain values, matches them against hostnames, and names the stores that ZooKeeper reads.
import type { Problem } from '../base/problem.ts';

export interface Certificate {
  /** In Java's format, with the most specific part first: `CN=zk-0,O=Example`. */
  readonly subject: string;
  readonly issuer: string;
  /** The hostnames and IP addresses that the certificate is valid for. */
  readonly names: readonly string[];
  /** ISO 8601, UTC. */
  readonly notBefore: string;
  readonly notAfter: string;
  /** The extended key usages as OIDs. An empty list allows every usage. */
  readonly usages: readonly string[];
  /** True if the key usage is absent or includes digitalSignature, which modern TLS handshakes require. */
  readonly allowsSigning: boolean;
  /** The maximum number of intermediate CAs below this CA. Undefined means no limit. */
  readonly pathLength: number | undefined;
  readonly pem: string;
}

/** The contents of a certificate directory. */
export interface CertificateBundle {
  readonly directory: string;
  /** The name of the file that holds the chain. */
  readonly certificateFile: string;
  /** The errors found while reading. If there are any, the other fields may be incomplete. */
  readonly problems: readonly Problem[];
  /** The server's certificate, followed by its issuers. */
  readonly chain: readonly Certificate[];
  /** The trusted CAs in ca.crt. */
  readonly authorities: readonly Certificate[];
  /** The trusted CA that the chain leads to. */
  readonly anchor: Certificate | undefined;
  /** The last certificate of the chain, if ca.crt has CAs but none of them issued it. */
  readonly untrusted: Certificate | undefined;
  /** The private key as unencrypted PKCS#8 PEM. */
  readonly key: string;
}

/** The bundles for the client port and the quorum. A bundle is undefined if its directory is not configured. */
export interface Certificates {
  readonly client: CertificateBundle | undefined;
  readonly quorum: CertificateBundle | undefined;
}

/** Creates a problem with the message `PATH: certificate SUBJECT FINDING`. */
export function certificateProblem(
  path: string,
  { subject }: Certificate,
  { id, severity, finding, fix }: Pick<Problem, 'id' | 'severity' | 'fix'> & { readonly finding: string },
): Problem {
  return { id, severity, subject: path, message: `${path}: certificate ${subject} ${finding}`, fix };
}

/** Matches a host as ZooKeeper does: a wildcard can stand for any part of one label, and never matches an IP address. */
export function isValidForHost(host: string, { names }: Certificate): boolean {
  const normalizedHost = normalizeAddress(host).toLowerCase();
  return names.some((name) => matchesName(normalizedHost, name.toLowerCase()));
}

function matchesName(host: string, name: string): boolean {
  const wildcard = name.indexOf('*');
  const isAddress = host.includes(':') || /^[\d.]+$/.test(host);
  if (wildcard < 0 || isAddress) return name === host;
  const prefix = name.slice(0, wildcard);
  const suffix = name.slice(wildcard + 1);
  const wildcardText = host.slice(prefix.length, host.length - suffix.length);
  return host === prefix + wildcardText + suffix && !wildcardText.includes('.');
}

/** Returns an IPv6 address in its shortest form, and any other name unchanged. */
export function normalizeAddress(name: string): string {
  // The URL parser normalizes IPv6 addresses, and rejects anything else in brackets.
  const url = `http://[${name}]/`;
  return URL.canParse(url) ? new URL(url).hostname.slice(1, -1) : name;
}

export function storeDirectory(confDir: string): string {
  return `${confDir}/tls`;
}

/** What a certificate secures: the client port, or the connections between the servers. */
export type Purpose = 'client' | 'quorum';

export interface StorePaths {
  readonly keyStore: string;
  readonly trustStore: string;
}

export function storePaths(confDir: string, purpose: Purpose): StorePaths {
  const directory = storeDirectory(confDir);
  return {
    keyStore: `${directory}/${purpose}-keystore.pem`,
    trustStore: `${directory}/${purpose}-truststore.jks`,
  };
}
