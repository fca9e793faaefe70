// Decodes the certificate extensions that decide whether Java accepts a certificate. Node provides their values only in
// DER (RFC 5280, section 4.2).

import type { X509Certificate } from 'node:crypto';
import { parseDer } from './der.ts';

// The DER tags of the ASN.1 fields that are read below.
const integerTag = 0x02;
const permittedTag = 0xa0;
const excludedTag = 0xa1;
const dnsNameTag = 0x82;

const keyUsageOid = '2.5.29.15';
const basicConstraintsOid = '2.5.29.19';
const nameConstraintsOid = '2.5.29.30';

/** The extensions that Java accepts when they are marked critical. */
const knownToJava = [
  keyUsageOid,
  '2.5.29.17', // subjectAltName
  basicConstraintsOid,
  nameConstraintsOid,
  '2.5.29.32', // certificatePolicies
  '2.5.29.33', // policyMappings
  '2.5.29.36', // policyConstraints
  '2.5.29.37', // extKeyUsage
  '2.5.29.54', // inhibitAnyPolicy
  '2.16.840.1.113730.1.1', // Netscape certificate type
];

/** True if the key usage extension is absent or includes digitalSignature. */
export function allowsSignatures(x509: X509Certificate): boolean {
  const bits = findExtensionContent(x509, keyUsageOid);
  // The first byte counts the unused bits. digitalSignature is the highest bit of the second.
  return bits === undefined || ((bits[1] ?? 0) & 0x80) !== 0;
}

/** True if the certificate has a critical extension that Java does not support. */
export function hasUnknownExtension(x509: X509Certificate): boolean {
  return x509.extensions.some(({ oid, critical }) => critical && !knownToJava.includes(oid));
}

/** Returns the maximum number of intermediate CAs below this CA, or undefined if there is no limit. */
export function pathLength(x509: X509Certificate): number | undefined {
  const fields = parseDer(findExtensionContent(x509, basicConstraintsOid));
  const bytes = fields.find(({ tag }) => tag === integerTag)?.content;
  return bytes?.reduce((value, byte) => value * 256 + byte, 0);
}

/** Returns the DNS subtrees in a CA's name constraints. An empty `permitted` list permits every name. */
export function constrainedNames(x509: X509Certificate) {
  const lists = parseDer(findExtensionContent(x509, nameConstraintsOid));
  const dnsNamesIn = (listTag: number) => {
    const subtrees = lists.filter(({ tag }) => tag === listTag).flatMap(({ content }) => parseDer(content));
    // The first field of a subtree is its name, and the name's tag tells its type.
    const names = subtrees.flatMap(({ content }) => parseDer(content).slice(0, 1));
    return names.filter(({ tag }) => tag === dnsNameTag).map(({ content }) => content.toString('latin1'));
  };
  return { permitted: dnsNamesIn(permittedTag), excluded: dnsNamesIn(excludedTag) };
}

/** Returns the content of the DER value that an extension wraps. */
function findExtensionContent(x509: X509Certificate, oid: string): Buffer | undefined {
  const extension = x509.extensions.find((candidate) => candidate.oid === oid);
  return parseDer(extension?.value)[0]?.content;
}
