// Parses X.509 certificates with Node's crypto module, and answers questions about their keys and signatures. Node can
// throw on a corrupt certificate that it has parsed, so the checks here treat an exception as a failed check.

import type { KeyObject, X509Certificate } from 'node:crypto';
import { type Certificate, normalizeAddress } from './certificate.ts';
import { allowsSignatures, pathLength } from './extensions.ts';
import { hasExplicitCurve, unsupportedCurve } from './private-key.ts';

export interface ParsedCertificate {
  readonly x509: X509Certificate;
  readonly certificate: Certificate;
}

const pemBlock =
  /-----BEGIN (?:X509 |TRUSTED )?CERTIFICATE-----[^-]*-----END (?:X509 |TRUSTED )?CERTIFICATE-----/g;

/** Parses every certificate in a PEM file. Returns undefined if any is corrupt or truncated. */
export function parseCertificates(text: string): readonly ParsedCertificate[] | undefined {
  // Loaded on demand, because node:crypto would slow down a startup without TLS.
  const { X509Certificate } = process.getBuiltinModule('node:crypto');
  try {
    const beginCount = text.match(/-----BEGIN [A-Z0-9 ]*CERTIFICATE-----/g)?.length ?? 0;
    const blocks = text.match(pemBlock) ?? [];
    if (blocks.length < beginCount) return undefined;
    return blocks.map((pem) => {
      const x509 = new X509Certificate(pem);
      return { x509, certificate: describeCertificate(x509) };
    });
  } catch {
    return undefined;
  }
}

export function describeCertificate(x509: X509Certificate): Certificate {
  // Node lists the SANs as `DNS:zk-0, IP Address:10.0.0.1`, and quotes a name that has special characters.
  const altNames = x509.subjectAltName?.matchAll(/(?:^|, )(DNS|IP Address):("?)([^",]*)\2/g);
  const commonName = /^CN=(.*)$/m.exec(x509.subject)?.[1];
  return {
    // cert-manager leaves the subject empty if a Certificate has only dnsNames.
    subject: formatDistinguishedName(x509.subject) || '(no subject)',
    issuer: formatDistinguishedName(x509.issuer),
    // The common name is used only if there is no subjectAltName extension.
    names: altNames
      ? [...altNames].map(([, kind, _quote, name = '']) => normalizeAltName(kind, name))
      : [commonName].filter((name) => name !== undefined),
    notBefore: new Date(x509.validFrom).toISOString(),
    notAfter: new Date(x509.validTo).toISOString(),
    // Despite its name, Node's `keyUsage` holds the extended key usages.
    usages: x509.keyUsage ?? [],
    allowsSigning: allowsSignatures(x509),
    pathLength: pathLength(x509),
    pem: x509.toString(),
  };
}

/**
 * Normalizes a subject alternative name. An IP address that is listed as a DNS name keeps its `DNS:` prefix, so that it never
 * matches a host's address.
 */
function normalizeAltName(kind: string | undefined, name: string): string {
  const { isIP } = process.getBuiltinModule('node:net');
  return kind === 'DNS' && isIP(name) !== 0 ? `DNS:${name}` : normalizeAddress(name);
}

/** Converts a distinguished name from Node's format (one part per line, most general first) to Java's. */
function formatDistinguishedName(name: string | undefined): string {
  return (name ?? '').split('\n').reverse().join(',');
}

export function findUnsupportedCurve(x509: X509Certificate): string | undefined {
  try {
    return unsupportedCurve(x509.publicKey);
  } catch {
    return 'unknown';
  }
}

export function usesExplicitCurve(x509: X509Certificate): boolean {
  try {
    return hasExplicitCurve(x509.publicKey);
  } catch {
    return false;
  }
}

/** Returns the certificate's signature algorithm if Java rejects it. */
export function outdatedSignature(x509: X509Certificate): string | undefined {
  const { signatureAlgorithm = '' } = x509;
  return /^md[25]/i.test(signatureAlgorithm) ? signatureAlgorithm : undefined;
}

export function matchesKey(x509: X509Certificate, key: KeyObject): boolean {
  try {
    return x509.checkPrivateKey(key);
  } catch {
    return false;
  }
}

/**
 * Verifies the signature of a self-signed certificate, because Node may parse a corrupt one that Java cannot load. Other
 * certificates always pass, because verifying them would need their issuer's key.
 */
export function isIntact({ x509 }: ParsedCertificate): boolean {
  try {
    const isSelfSigned = x509.checkIssued(x509);
    return !isSelfSigned || x509.verify(x509.publicKey);
  } catch {
    return false;
  }
}

export function isSameCertificate(a: ParsedCertificate, b: ParsedCertificate): boolean {
  return a.x509.fingerprint256 === b.x509.fingerprint256;
}

/** Java and OpenSSL also trust a version 1 root, which has no extension to mark it as a CA. */
export function canBeTrustedCa({ x509 }: ParsedCertificate): boolean {
  try {
    return x509.ca || (x509.version === 1 && x509.subject === x509.issuer);
  } catch {
    return false;
  }
}

export function hasSigned({ x509: authority }: ParsedCertificate, { x509 }: ParsedCertificate): boolean {
  try {
    return x509.checkIssued(authority) && x509.verify(authority.publicKey);
  } catch {
    return false;
  }
}
