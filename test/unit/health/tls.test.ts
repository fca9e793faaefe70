// Tests how zk-ok builds its TLS options. The arguments of readTls are the flags, the host and the entries of zoo.cfg.

import { X509Certificate } from 'node:crypto';
import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import type { PeerCertificate } from 'node:tls';
import { execa } from 'execa';
import { describe, expect, it } from 'vitest';
import { readTls } from '../../../src/health/tls.ts';
import { temporaryDirectory } from '../../support/process/run.ts';

const usageError = (id: string, subject: string) =>
  expect.objectContaining({ status: 64, problems: [expect.objectContaining({ id, subject })] });

/**
 * Creates a key and a certificate as PEM files, and as a PKCS12 store with the .jks name that keytool users
 * often choose.
 */
async function createCredentials(directory: string) {
  const file = (name: string) => join(directory, name);
  const [key, cert, store, passphrase] = [file('key'), file('cert'), file('server.jks'), file('passphrase')];
  const request = [
    'req',
    '-x509',
    '-newkey',
    'ec',
    '-pkeyopt',
    'ec_paramgen_curve:P-256',
    '-nodes',
    '-subj',
    '/CN=zk-0',
  ];
  await execa('openssl', [...request, '-keyout', key, '-out', cert]);
  writeFileSync(passphrase, 'changeit\n');
  const pkcs12 = ['pkcs12', '-export', '-inkey', key, '-in', cert, '-passout', `file:${passphrase}`];
  await execa('openssl', [...pkcs12, '-out', store]);
  return { key, cert, store, passphrase };
}

describe('readTls with files from flags', () => {
  it('reads PEM files, and PKCS12 under any file name', async () => {
    using directory = temporaryDirectory();
    const { key, cert, store, passphrase } = await createCredentials(directory.path);
    expect(readTls({ ca: cert, cert, key }, 'zk-0', new Map())).toMatchObject({ servername: 'zk-0' });
    expect(
      readTls({ pkcs12: store, 'passphrase-file': passphrase }, undefined, new Map()).secureContext,
    ).toBeDefined();
  });

  it('reads no key or passphrase without a certificate', async () => {
    using directory = temporaryDirectory();
    const { cert } = await createCredentials(directory.path);
    for (const unused of [{ key: '/nowhere' }, { key: cert }, { 'passphrase-file': '/nowhere' }])
      expect(readTls({ ca: cert, ...unused }, undefined, new Map()).secureContext).toBeDefined();
  });

  it('rejects unreadable and unusable files', async () => {
    using directory = temporaryDirectory();
    const { cert, store } = await createCredentials(directory.path);
    const read = (flags: Parameters<typeof readTls>[0]) => () => readTls(flags, undefined, new Map());
    expect(read({ cert: '/nowhere' })).toThrow(usageError('tls-file-unreadable', '--cert'));
    expect(read({ ca: directory.path })).toThrow(usageError('tls-file-unreadable', '--ca'));
    expect(read({ cert })).toThrow(usageError('tls-files-unusable', '--cert'));
    expect(read({ cert, key: store })).toThrow(`--cert=${cert} with --key=${store} cannot`);
    expect(read({ pkcs12: store })).toThrow(usageError('tls-files-unusable', '--pkcs12'));
    expect(read({ pkcs12: cert })).toThrow(usageError('tls-files-unusable', '--pkcs12'));
  });
});

describe('readTls with the key store in zoo.cfg', () => {
  const configuration = (location: string, entries = {}) =>
    new Map(Object.entries({ 'ssl.keyStore.location': location, ...entries }));

  it('detects PKCS12 by content, regardless of the name and declared type', async () => {
    using directory = temporaryDirectory();
    const { store, passphrase } = await createCredentials(directory.path);
    for (const entries of [
      { 'ssl.keyStore.password': 'changeit' },
      { 'ssl.keyStore.passwordPath': passphrase, 'ssl.keyStore.type': 'JKS' },
      { 'ssl.keyStore.password': 'changeit', 'ssl.trustStore.location': store },
    ])
      expect(readTls({}, undefined, configuration(store, entries)).secureContext).toBeDefined();
    expect(() => readTls({}, undefined, configuration(store))).toThrow(
      usageError('tls-files-unusable', 'ssl.keyStore.location'),
    );
  });

  // Each store consists only of its format's magic number and version.
  it.each([
    ['JKS', 'feedfeed00000002'],
    ['JCEKS', 'cececece00000002'],
  ])('rejects a %s store under any name, and suggests a conversion', (format, bytes) => {
    using directory = temporaryDirectory();
    const path = join(directory.path, 'server.p12');
    writeFileSync(path, Buffer.from(bytes, 'hex'));
    const convert = `keytool -importkeystore -srckeystore ${path} -destkeystore ${path}.p12 -deststoretype PKCS12`;
    for (const key of ['ssl.keyStore.location', 'ssl.trustStore.location'])
      expect(() => readTls({}, undefined, new Map([[key, path]]))).toThrow(
        expect.objectContaining({
          problems: [
            expect.objectContaining({
              id: 'tls-store-needs-java',
              subject: key,
              message: `${key}=${path} is a ${format} key store, which only Java reads`,
              fix: expect.stringContaining(convert),
            }),
          ],
        }),
      );
  });
});

describe('readTls hostname verification', () => {
  const certificate = { subject: { CN: 'zk-0' }, subjectaltname: 'DNS:zk-0' } as never;
  /** Returns the verification error for the certificate of zk-0, or undefined if it is accepted. */
  const check = (flags: Parameters<typeof readTls>[0], host: string) =>
    readTls(flags, host, new Map()).checkServerIdentity?.(host, certificate)?.message;

  it('verifies the host or --server-name, unless --skip-name-check is set', () => {
    expect(check({}, 'zk-0')).toBeUndefined();
    expect(check({}, 'zk-1')).toMatch(/zk-1/);
    expect(check({}, '127.0.0.1')).toMatch(/127\.0\.0\.1/);
    expect(check({ 'server-name': 'zk-0' }, '127.0.0.1')).toBeUndefined();
    expect(check({ 'server-name': 'zk-1' }, 'zk-0')).toMatch(/zk-1/);
    expect(check({ 'skip-name-check': true }, 'zk-1')).toBeUndefined();
  });

  it('sends a hostname with SNI, but not an IP address', () => {
    expect(readTls({}, 'zk-0', new Map()).servername).toBe('zk-0');
    expect(readTls({}, '::1', new Map()).servername).toBeUndefined();
    expect(readTls({ 'server-name': 'zk-0' }, '::1', new Map()).servername).toBe('zk-0');
  });
});

it('takes the SNI name from --server-name or else from the host, skipping IP addresses', () => {
  for (const [name, host, servername] of [
    [undefined, '10.0.0.1', undefined],
    ['10.0.0.1', undefined, undefined],
    ['10.0.0.1', 'zk-0', 'zk-0'],
    ['zk-0', '10.0.0.1', 'zk-0'],
  ] as const)
    expect(readTls({ 'server-name': name }, host, new Map()).servername).toBe(servername);
});

it("accepts the key store's own certificate from a local server that has no name", async () => {
  using directory = temporaryDirectory();
  const { key, cert } = await createCredentials(directory.path);
  const store = join(directory.path, 'store.pem');
  writeFileSync(store, Buffer.concat([readFileSync(key), readFileSync(cert)]));
  const check = (flags: Parameters<typeof readTls>[0]) =>
    readTls(flags, undefined, new Map([['ssl.keyStore.location', store]])).checkServerIdentity?.(
      '127.0.0.1',
      new X509Certificate(readFileSync(cert)).toLegacyObject(),
    );
  expect(check({})).toBeUndefined();
  expect(check({ 'server-name': 'zk-1' })).toBeDefined();
  expect(check({ host: '127.0.0.1' })).toBeDefined();
  expect(check({ cert, key })).toBeDefined();
  // Replace the served certificate, but not the key store.
  await createCredentials(directory.path);
  expect(check({})).toBeDefined();
});

it.each([
  [undefined, 'zk-0.zk.', 'zk-0.zk'],
  ['zk.example.', '127.0.0.1', 'zk.example'],
  ['127.0.0.1', 'zk-0', 'zk-0'],
  [undefined, 'project_zk_1', undefined],
  ['*.zk.example', 'zk-0', 'zk-0'],
  ['My Server', '127.0.0.1', undefined],
  ['zk-', '::1', undefined],
  ['zk.-a', 'zk..example', undefined],
  ['a'.repeat(64), 'a'.repeat(63), 'a'.repeat(63)],
  ['0.ZK--a.example', 'zk-0', '0.ZK--a.example'],
])('sends only an SNI that Java accepts for the name %s and the host %s', (name, host, servername) => {
  expect(readTls(name ? { 'server-name': name } : {}, host, new Map()).servername).toBe(servername);
});

it('checks the certificate against a name that it cannot send', () => {
  const { checkServerIdentity } = readTls({ 'server-name': 'My Server' }, 'zk-0', new Map());
  const certificate = { subject: { CN: 'zk-0' } } as PeerCertificate;
  expect(checkServerIdentity?.('zk-0', certificate)).toMatchObject({ host: 'My Server' });
});
