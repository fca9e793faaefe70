// Reads the certificate extensions that decide whether Java accepts a certificate, but that Node does not expose. They are
// taken from the certificate's DER encoding (RFC 5280, section 4.1).

import type { X509Certificate } from 'node:crypto';
import { type DerValue, parseDer } from './der.ts';

interface Extension {
  /** The DER-encoded OID, in hexadecimal. */
  readonly id: string;
  readonly isCritical: boolean;
  readonly value: Buffer;
}

// The DER tags of the ASN.1 fields that are read below.
const versionTag = 0xa0;
const extensionsTag = 0xa3;
const booleanTag = 0x01;
const integerTag = 0x02;
const permittedTag = 0xa0;
const excludedTag = 0xa1;
const dnsNameTag = 0x82;

// Extension OIDs, in the form of `Extension.id`.
const keyUsageOid = '551d0f'; // 2.5.29.15
const basicConstraintsOid = '551d13'; // 2.5.29.19
const nameConstraintsOid = '551d1e'; // 2.5.29.30

/** The extensions that Java accepts when they are marked critical. */
const knownToJava = [
  keyUsageOid,
  '551d11', // subjectAltName
  basicConstraintsOid,
  nameConstraintsOid,
  '551d20', // certificatePolicies
  '551d21', // policyMappings
  '551d24', // policyConstraints
  '551d25', // extKeyUsage
  '551d36', // inhibitAnyPolicy
  '6086480186f8420101', // Netscape certificate type
];

/** True if the key usage extension is absent or includes digitalSignature. */
export function allowsSignatures(x509: X509Certificate): boolean {
  const bits = findExtensionContent(x509, keyUsageOid);
  // The first byte counts the unused bits. digitalSignature is the highest bit of the second.
  return bits === undefined || ((bits[1] ?? 0) & 0x80) !== 0;
}

/** True if the certificate has a critical extension that Java does not support. */
export function hasUnknownExtension(x509: X509Certificate): boolean {
  return parseExtensions(x509).some(({ id, isCritical }) => isCritical && !knownToJava.includes(id));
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
  const extension = parseExtensions(x509).find(({ id }) => id === oid);
  return parseDer(extension?.value)[0]?.content;
}

/** Version 1 is the default, so its certificates omit the version field. They cannot have extensions. */
export function isVersionOne(x509: X509Certificate): boolean {
  return parseFields(x509)[0]?.tag !== versionTag;
}

function parseFields(x509: X509Certificate): readonly DerValue[] {
  const [outer] = parseDer(x509.raw);
  const [tbsCertificate] = parseDer(outer?.content);
  return parseDer(tbsCertificate?.content);
}

function parseExtensions(x509: X509Certificate): readonly Extension[] {
  const field = parseFields(x509).find(({ tag }) => tag === extensionsTag);
  const [list] = parseDer(field?.content);
  return parseDer(list?.content).map(({ content }) => {
    const [id, ...rest] = parseDer(content);
    return {
      id: id?.content.toString('hex') ?? '',
      // An extension is an OID, an optional boolean and the value. DER includes the boolean only if it is true.
      isCritical: rest.some(({ tag }) => tag === booleanTag),
      value: rest.at(-1)?.content ?? Buffer.alloc(0),
    };
  });
}
