import { readFileSync, writeFileSync } from 'node:fs';
import { createServer } from 'node:tls';
import { execaSync } from 'execa';
import { describe, expect, it } from 'vitest';
import {
  type CertificateStatus,
  checkExpiry,
  formatCertificateTable,
  showCertificates,
} from '../../../src/health/certificates.ts';
import { fakeServer } from '../../support/fakes/fake-server.ts';
import { freePort } from '../../support/process/free-port.ts';
import { temporaryDirectory } from '../../support/process/run.ts';

/** Returns a certificate that expires in `days` days, or a port without a certificate if `days` is undefined. */
const certificate = (days: number | undefined, note?: string): CertificateStatus => ({
  location: 'port 2281',
  subject: days === undefined ? undefined : 'CN=zk',
  expiresAt: days === undefined ? undefined : '2026-06-01T00:00:00.000Z',
  daysLeft: days,
  note,
});

describe('checkExpiry', () => {
  it.each([
    {
      title: 'passes certificates with enough days left',
      certificates: [certificate(90), certificate(30)],
      isHealthy: true,
      text: 'ok: the earliest expiry is in 30 days',
    },
    {
      title: 'fails a certificate that expires soon',
      certificates: [certificate(90), certificate(6)],
      isHealthy: false,
      text: 'expires-soon: port 2281, in 6 days',
    },
    {
      title: 'fails an expired certificate',
      certificates: [certificate(-1), certificate(30)],
      isHealthy: false,
      text: 'expired: port 2281',
    },
    {
      title: 'fails a port that serves no certificate',
      certificates: [certificate(90), certificate(undefined, 'ECONNREFUSED')],
      isHealthy: false,
      text: 'missing: port 2281: ECONNREFUSED',
    },
    { title: 'fails a server without certificates', certificates: [], isHealthy: false, text: 'no-tls' },
  ])('$title', ({ certificates, isHealthy, text }) => {
    const minimumDays = 7;
    const result = checkExpiry(certificates, minimumDays);
    expect(result.isHealthy).toBe(isHealthy);
    expect(result.text).toContain(text);
  });
});

describe('formatCertificateTable', () => {
  it('prints one row per certificate', () => {
    expect(formatCertificateTable([certificate(90, 'a different certificate is mounted')])).toMatch(
      /^where .*\nport 2281 +CN=zk +2026-06-01T00:00:00.000Z +90 +a different certificate is mounted\n$/,
    );
  });
});

describe('showCertificates', () => {
  it.each([
    ['a certificate without a subject', '/', ''],
    ['a mounted certificate while sslQuorum is false', '/CN=zk', 'sslQuorum=false'],
  ])('passes %s', async (_, subject, entry) => {
    using directory = temporaryDirectory();
    const { path } = directory;
    const request = ['req', '-x509', '-newkey', 'rsa:2048', '-nodes', '-days', '30', '-subj', subject];
    const output = ['-addext', 'subjectAltName=critical,DNS:zk', '-keyout', 'tls.key', '-out', 'tls.crt'];
    execaSync('openssl', [...request, ...output], { cwd: path });
    writeFileSync(`${path}/myid`, '1\n');
    writeFileSync(`${path}/zoo.cfg`, `dataDir=${path}\nserver.1=127.0.0.1:1:${await freePort()}\n${entry}\n`);
    const environment = { ZK_CONF_DIR: path, ZK_QUORUM_TLS_DIR: path };
    expect(await showCertificates({ environment, days: 7, output: 'quiet', timeoutMs: 5_000 })).toBe(0);
  });
});

it.each([
  ['PKCS12', 'openssl pkcs12 -export -inkey key -in cert -passout pass:secret -out store'],
  ['encrypted PEM', 'openssl pkcs8 -topk8 -in key -passout pass:secret | cat - cert >store'],
])('passes a valid certificate from a user-supplied %s key store', async (_, createStore) => {
  using directory = temporaryDirectory();
  const { path } = directory;
  const request = 'openssl req -x509 -newkey rsa:2048 -nodes -days 30 -subj /CN=zk -keyout key -out cert';
  execaSync('sh', ['-c', `${request} && ${createStore}`], { cwd: path });
  const [key, cert] = [readFileSync(`${path}/key`), readFileSync(`${path}/cert`)];
  // With TLS 1.2, the handshake completes only if the probe presents a client certificate.
  const options = { key, cert, ca: cert, requestCert: true, maxVersion: 'TLSv1.2' } as const;
  await using server = await fakeServer(() => {}, { make: (listener) => createServer(options, listener) });
  writeFileSync(
    `${path}/zoo.cfg`,
    `secureClientPort=${server.port}\nssl.keyStore.location=${path}/store\nssl.keyStore.password=secret\n`,
  );
  const environment = { ZK_CONF_DIR: path };
  expect(await showCertificates({ environment, days: 7, output: 'quiet', timeoutMs: 60_000 })).toBe(0);
});
