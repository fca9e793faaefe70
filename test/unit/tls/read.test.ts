// Tests the reading and validation of certificate directories, with real keys and certificates on disk.
import { X509Certificate } from 'node:crypto';
import { chmodSync, mkdirSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { describe, expect, it } from 'vitest';
import { actAs } from '../../../src/base/accounts.ts';
import { isValidForHost } from '../../../src/tls/certificate.ts';
import { describeCertificate } from '../../../src/tls/x509.ts';
import { temporaryDirectory } from '../../support/process/run.ts';
import { createAuthority } from '../../support/tls/authority.ts';
import { createVersionOneRoot, issueWithOpenSsl } from '../../support/tls/openssl.ts';
import {
  exportKey,
  keyPassphrase,
  projectSecret,
  secretFiles,
  writeFiles,
} from '../../support/tls/secrets.ts';
import { readBundle, validateDirectory } from '../../support/tls/validate.ts';
import { authority, clientAuthority, directoryCases, host, issue } from './cases.ts';

const validFiles = secretFiles(issue(), [authority]);

describe('an invalid certificate directory', () => {
  it.each(directoryCases)('reports $id for $title', ({ create, id, ...options }) => {
    using directory = temporaryDirectory();
    const path = join(directory.path, 'tls');
    create(path);
    const ids = new Set(validateDirectory(path, options).map((problem) => problem.id));
    // Some cases also cause other problems.
    expect(ids).toContain(id);
  });

  it('names tls-combined.pem if the certificate comes from that file', () => {
    using directory = temporaryDirectory();
    writeFiles(directory.path, { ...combined(), 'ca.crt': clientAuthority.certificate });
    const problems = validateDirectory(directory.path, { time: '2030-01-01T00:00:00Z' });
    expect(problems.map(({ id }) => id)).toEqual(['certificate-expired', 'certificate-untrusted']);
    expect(JSON.stringify(problems)).not.toContain('tls.crt');
  });

  it('labels a certificate without a subject', () => {
    using directory = temporaryDirectory();
    const leaf = issueWithOpenSsl({
      by: authority,
      subject: '/',
      extensions: [`subjectAltName=critical,DNS:${host}`],
    });
    writeFiles(directory.path, { ...validFiles, 'tls.crt': leaf.certificate });
    expect(validateDirectory(directory.path)[0]?.message).toContain('certificate (no subject);');
  });

  it('distinguishes the issuer from a regenerated CA of the same name', () => {
    using directory = temporaryDirectory();
    const validity = { notBefore: new Date('2025-12-01'), notAfter: new Date('2026-06-01') };
    writeFiles(directory.path, secretFiles(issue(), [createAuthority('quorum', validity)]));
    expect(validateDirectory(directory.path)).toMatchObject([
      { id: 'certificate-untrusted', message: expect.stringContaining('another key') },
    ]);
  });

  it.each([
    [
      'in DER format',
      new X509Certificate(authority.certificate).raw,
      'need',
      /no PEM certificate.*PEM format/,
    ],
    ['empty and optional', '', 'none', /remove ca\.crt/],
  ])('suggests a fix that applies if ca.crt is %s', (_title, content, clientAuth, expected) => {
    using directory = temporaryDirectory();
    writeFileSync(join(writeFiles(directory.path, validFiles), 'ca.crt'), content);
    const environment = { ZK_TLS_CLIENT_AUTH: clientAuth };
    const [problem] = validateDirectory(directory.path, { purpose: 'client', environment });
    expect(`${problem?.message} ${problem?.fix}`).toMatch(expected);
  });

  it.each([
    ['a missing directory', () => {}],
    ['an empty directory', (path: string) => mkdirSync(path)],
    ['an empty Secret volume', (path: string) => projectSecret(path, {})],
  ])('reports a single problem for %s', (_title, create) => {
    using directory = temporaryDirectory();
    const path = join(directory.path, 'tls');
    create(path);
    const [problem, ...others] = validateDirectory(path);
    expect(others).toEqual([]);
    expect(problem).toMatchObject({ id: 'certificate-folder-empty', subject: path });
    for (const name of ['tls.crt', 'tls.key', 'ca.crt', 'tls-combined.pem'])
      expect(problem?.message).toContain(name);
  });
});

describe('a valid certificate directory', () => {
  it.each([
    ['with a PKCS#8 key', secretFiles(issue(), [authority])],
    ['with a PKCS#1 key', secretFiles(issue({ keyType: 'rsa' }), [authority], { encoding: 'pkcs1' })],
    ['with a SEC1 key', secretFiles(issue(), [authority], { encoding: 'sec1' })],
    [
      'with Windows line endings',
      { ...validFiles, 'tls.crt': validFiles['tls.crt']?.replaceAll('\n', '\r\n') ?? '' },
    ],
    [
      'with text before the certificate',
      { ...validFiles, 'tls.crt': `subject=zk\n${validFiles['tls.crt']}` },
    ],
    [
      'with the CA before the certificate',
      { ...validFiles, 'tls.crt': `${authority.certificate}${validFiles['tls.crt']}` },
    ],
    ['with a wildcard', secretFiles(issue({ names: ['*.zk.test'] }), [authority])],
    ['with two CAs during rotation', secretFiles(issue(), [clientAuthority, authority])],
    ['with key and certificate in one file', combined()],
  ])('is accepted %s', (_title, files) => {
    using directory = temporaryDirectory();
    const path = projectSecret(join(directory.path, "tls ' folder"), files);
    expect(validateDirectory(path)).toEqual([]);
    const { key, chain } = readBundle(path);
    expect(key).toMatch(/^-----BEGIN PRIVATE KEY-----\n/);
    expect(new X509Certificate(chain[0]?.pem ?? '').subject).toBe('CN=zk');
  });

  it.each(['encrypted-pkcs8', 'encrypted-pkcs1'] as const)(
    'is accepted with an %s key and its passphrase',
    (encoding) => {
      using directory = temporaryDirectory();
      writeFiles(directory.path, secretFiles(issue({ keyType: 'rsa' }), [authority], { encoding }));
      expect(
        validateDirectory(directory.path, { environment: { ZK_TLS_PASSPHRASE: keyPassphrase } }),
      ).toEqual([]);
    },
  );

  it('is accepted without ca.crt if client certificates are not requested', () => {
    using directory = temporaryDirectory();
    const { 'ca.crt': _, ...files } = validFiles;
    writeFiles(directory.path, files);
    const environment = { ZK_TLS_CLIENT_AUTH: 'none' };
    expect(validateDirectory(directory.path, { purpose: 'client', environment })).toEqual([]);
  });

  it('is accepted with a version 1 root CA, which cannot have basic constraints', () => {
    using directory = temporaryDirectory();
    const root = createVersionOneRoot();
    writeFiles(directory.path, secretFiles(issueWithOpenSsl({ by: root }), [root]));
    expect(readBundle(directory.path)).toMatchObject({ problems: [], anchor: { subject: 'CN=root' } });
  });

  it('is accepted with an intermediate CA in the chain', () => {
    using directory = temporaryDirectory();
    const validity = { notBefore: new Date('2025-12-01'), notAfter: new Date('2026-06-01') };
    const intermediate = authority.issueAuthority('intermediate', validity);
    const files = secretFiles(issue({}, intermediate), [authority], { chain: [intermediate] });
    expect(validateDirectory(writeFiles(directory.path, files))).toEqual([]);
    const { chain } = readBundle(directory.path);
    expect(chain.map(({ subject }) => subject)).toEqual(['CN=zk', 'CN=intermediate']);
  });
});

/** Returns the files of a Secret that holds the key and the certificate together in tls-combined.pem. */
function combined() {
  const { certificate, key } = issue();
  return { 'tls-combined.pem': exportKey(key) + certificate, 'ca.crt': authority.certificate };
}

describe.runIf(process.getuid?.() === 0)('reading as the server user', () => {
  it('reports files that the user cannot read, and switches back to root', () => {
    using directory = temporaryDirectory();
    chmodSync(directory.path, 0o755);
    writeFiles(directory.path, validFiles);
    const read = () => readBundle(directory.path).problems.map(({ id }) => id);
    // The user can list the directory, but cannot read the certificate, the key or the CA.
    expect(actAs({ uid: 12_345, gid: 12_345 }, read)).toEqual([
      'certificate-file-unreadable',
      'certificate-file-unreadable',
      'authority-missing',
    ]);
    const fixes = actAs({ uid: 12_345, gid: 12_345 }, () =>
      readBundle(directory.path).problems.map(({ fix }) => fix),
    );
    expect(new Set(fixes).size).toBe(1);
    expect(read()).toEqual([]);
    // A directory that the user cannot enter looks empty.
    chmodSync(directory.path, 0o700);
    expect(actAs({ uid: 12_345, gid: 12_345 }, read)).toEqual(['certificate-folder-empty']);
    expect(read()).toEqual([]);
    expect([process.geteuid?.(), process.getegid?.()]).toEqual([0, 0]);
  });
});

describe('an empty certificate directory', () => {
  it.each([
    { purpose: 'client', clientAuth: 'none', mentionsCa: false },
    { purpose: 'client', clientAuth: 'want', mentionsCa: true },
    { purpose: 'quorum', clientAuth: 'none', mentionsCa: true },
  ] as const)(
    'mentions ca.crt only if it is needed ($purpose, client auth $clientAuth, needed: $mentionsCa)',
    ({ purpose, clientAuth, mentionsCa }) => {
      using directory = temporaryDirectory();
      const [problem] = validateDirectory(directory.path, {
        purpose,
        environment: { ZK_TLS_CLIENT_AUTH: clientAuth },
      });
      expect(problem?.message.includes('ca.crt')).toBe(mentionsCa);
    },
  );
});

describe('isValidForHost', () => {
  it.each([
    { hostname: host, names: [host], expected: true },
    { hostname: host.toUpperCase(), names: [host], expected: true },
    { hostname: host, names: ['*.zk.test'], expected: true },
    { hostname: host, names: ['*.test'], expected: false },
    { hostname: 'zk.test', names: ['*.zk.test'], expected: false },
    { hostname: host, names: ['zk-1.zk.test', '127.0.0.1'], expected: false },
    { hostname: '127.0.0.1', names: ['127.0.0.1'], expected: true },
    { hostname: '::1', names: ['::1'], expected: true },
    { hostname: 'fd00:0:0:0::1', names: ['fd00::1'], expected: true },
    { hostname: '10.0.0.1', names: ['*'], expected: false },
    { hostname: host, names: ['zk-*.zk.test'], expected: true },
    { hostname: host, names: ['*0.zk.test'], expected: true },
    { hostname: host, names: ['zk-0*0.zk.test'], expected: false },
    { hostname: host, names: ['zk-*'], expected: false },
    { hostname: host, names: ['*'], expected: false },
    { hostname: 'zk', names: ['*'], expected: true },
  ])('returns $expected for $hostname and the SANs $names', ({ hostname, names, expected }) => {
    using directory = temporaryDirectory();
    writeFiles(directory.path, secretFiles(issue({ names }), [authority]));
    const [leaf] = readBundle(directory.path).chain;
    expect(leaf && isValidForHost(hostname, leaf)).toBe(expected);
  });

  // The common name counts only if the certificate has no subject alternative name (SAN).
  it.each([
    { hostname: '10.0.0.1', extension: 'subjectAltName=IP:10.0.0.1', expected: true },
    { hostname: '10.0.0.1', extension: 'subjectAltName=DNS:10.0.0.1', expected: false },
    { hostname: 'zk', extension: 'subjectKeyIdentifier=hash', expected: true },
    { hostname: 'zk', extension: 'subjectAltName=URI:spiffe://test/zk', expected: false },
    { hostname: 'zk', extension: 'subjectAltName=DNS:other', expected: false },
  ])('returns $expected for $hostname, CN=zk and $extension', ({ hostname, extension, expected }) => {
    const { certificate } = issueWithOpenSsl({ extensions: [extension] });
    expect(isValidForHost(hostname, describeCertificate(new X509Certificate(certificate)))).toBe(expected);
  });
});
