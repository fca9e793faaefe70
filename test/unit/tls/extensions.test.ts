// Tests the decoding of a certificate's extensions and version.
import { X509Certificate } from 'node:crypto';
import { expect, it } from 'vitest';
import { pathLength } from '../../../src/tls/extensions.ts';
import { canBeTrustedCa, describeCertificate } from '../../../src/tls/x509.ts';
import { issueWithOpenSsl } from '../../support/tls/openssl.ts';

it.each([undefined, 0, 127, 128, 255, 256, 2_147_483_647])('reads the path length %s', (limit) => {
  const constraint = limit === undefined ? '' : `,pathlen:${limit}`;
  const { certificate } = issueWithOpenSsl({
    extensions: [`basicConstraints=critical,CA:TRUE${constraint}`],
  });
  expect(pathLength(new X509Certificate(certificate))).toBe(limit);
});

it('does not trust a certificate with an unknown version as a version 1 root', () => {
  const { raw } = new X509Certificate(
    issueWithOpenSsl({ extensions: ['basicConstraints=CA:FALSE'] }).certificate,
  );
  const versionThree = Buffer.from('a003020102', 'hex');
  raw.write('a003020103', raw.indexOf(versionThree), 'hex');
  const x509 = new X509Certificate(raw);
  expect(canBeTrustedCa({ x509, certificate: describeCertificate(x509) })).toBe(false);
});
