// Tests the reading of certificate extensions that Node does not expose.
import { X509Certificate } from 'node:crypto';
import { expect, it } from 'vitest';
import { pathLength } from '../../../src/tls/extensions.ts';
import { issueWithOpenSsl } from '../../support/tls/openssl.ts';

it.each([undefined, 0, 127, 128, 255, 256, 2_147_483_647])('reads the path length %s', (limit) => {
  const constraint = limit === undefined ? '' : `,pathlen:${limit}`;
  const { certificate } = issueWithOpenSsl({
    extensions: [`basicConstraints=critical,CA:TRUE${constraint}`],
  });
  expect(pathLength(new X509Certificate(certificate))).toBe(limit);
});
