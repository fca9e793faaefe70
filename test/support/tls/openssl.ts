// Uses openssl to issue certificates that zk-local's CA cannot: unusual usages, constraints, key types and hashes.
import { execFileSync, spawnSync } from 'node:child_process';
import { createPrivateKey } from 'node:crypto';
import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { temporaryDirectory } from '../process/run.ts';
import type { CertifiedKey } from './authority.ts';
import { exportKey } from './secrets.ts';

export interface OpenSslRequest {
  /** The issuer. If omitted, the certificate is self-signed. */
  readonly by?: CertifiedKey | undefined;
  readonly subject?: string;
  /** OpenSSL configuration lines, such as `keyUsage=critical,keyEncipherment`. */
  readonly extensions?: readonly string[];
  /** The arguments of `openssl req -newkey`. */
  readonly key?: readonly string[];
  readonly hash?: string;
  /** The validity period, starting now. */
  readonly days?: number;
  /** Further arguments of `openssl req`. */
  readonly flags?: readonly string[];
}

const ecKey = ['ec', '-pkeyopt', 'ec_paramgen_curve:prime256v1'];

export function issueWithOpenSsl({
  by,
  subject = '/CN=zk',
  extensions = [],
  key = ecKey,
  hash = 'sha256',
  days = 90,
  flags = [],
}: OpenSslRequest): CertifiedKey {
  using directory = temporaryDirectory();
  const path = (name: string) => join(directory.path, name);
  const lines = ['[req]', 'distinguished_name=dn', 'x509_extensions=ext', '[dn]', '[ext]', ...extensions, ''];
  writeFileSync(path('openssl.cnf'), lines.join('\n'));
  if (by) {
    writeFileSync(path('ca.crt'), by.certificate);
    writeFileSync(path('ca.key'), exportKey(by.key));
  }
  const issuer = by ? ['-CA', path('ca.crt'), '-CAkey', path('ca.key')] : [];
  const validity = ['-days', String(days)];
  const files = ['-config', path('openssl.cnf'), '-keyout', path('key'), '-out', path('crt')];
  const args = ['req', '-x509', '-nodes', `-${hash}`, '-subj', subject, '-newkey', ...key, ...flags];
  execFileSync('openssl', [...args, ...validity, ...issuer, ...files], {
    stdio: ['ignore', 'ignore', 'pipe'],
  });
  return { certificate: readFileSync(path('crt'), 'utf8'), key: createPrivateKey(readFileSync(path('key'))) };
}

export function createVersionOneRoot(): CertifiedKey {
  // OpenSSL 3.2 added this flag. Earlier releases use version 1 whenever there are no extensions.
  const hasFlag = spawnSync('openssl', ['req', '-help']).output.join('').includes('-x509v1');
  return issueWithOpenSsl({ subject: '/CN=root', flags: hasFlag ? ['-x509v1'] : [] });
}
