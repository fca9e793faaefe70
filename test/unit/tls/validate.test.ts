// Tests the validation of certificates that are already parsed, so the fixtures are plain objects without real keys.
import { describe, expect, it } from 'vitest';
import { buildPlan } from '../../../src/server/validate.ts';
import {
  type Certificate,
  type CertificateBundle,
  type Certificates,
  isValidForHost,
} from '../../../src/tls/certificate.ts';
import { allowsClientAuth, validateCertificates } from '../../../src/tls/validate.ts';
import { buildHost, buildServer, errorIds } from '../../support/fixtures/settings.ts';

// The OIDs of the extended key usages.
const [serverAuth, clientAuth, anyUsage] = ['1.3.6.1.5.5.7.3.1', '1.3.6.1.5.5.7.3.2', '2.5.29.37.0'] as const;
/** The fixed time that tests use. */
const now = '2026-01-01T00:00:00Z';

/** Builds a valid certificate. `pem` is only a label: two certificates with the same label are the same certificate. */
function certificate(overrides: Partial<Certificate> = {}): Certificate {
  return {
    subject: 'CN=zk',
    issuer: 'CN=ca',
    names: ['*.zk'],
    notBefore: '2025-01-01T00:00:00Z',
    notAfter: '2027-01-01T00:00:00Z',
    usages: [],
    allowsSigning: true,
    pathLength: undefined,
    pem: 'own',
    ...overrides,
  };
}

/** Builds a certificate directory with one leaf and the CA that it chains to (the anchor). */
function bundle(leaf: Partial<Certificate> = {}, authority: Partial<Certificate> = {}): CertificateBundle {
  const anchor = certificate({ subject: 'CN=ca', pem: 'ca', ...authority });
  return {
    directory: '/tls',
    certificateFile: 'tls.crt',
    problems: [],
    chain: [certificate(leaf)],
    authorities: [anchor],
    anchor,
    untrusted: undefined,
    key: '',
  };
}

/** Builds the first of three servers with these certificates. */
function serverWith(
  { client, quorum }: Partial<Certificates>,
  overrides: Readonly<Record<string, string>> = {},
) {
  const environment = {
    ZK_REPLICAS: '3',
    ZK_TLS_DIR: client?.directory,
    ZK_QUORUM_TLS_DIR: quorum?.directory,
    ...overrides,
  };
  return buildServer(environment, buildHost('zk-0.zk'), { certificates: { client, quorum } });
}

const problemIds = (...args: Parameters<typeof serverWith>) =>
  validateCertificates(serverWith(...args)).map(({ id }) => id);

describe('certificate dates', () => {
  it('prevents startup with an expired certificate', () => {
    const { plan, problems } = buildPlan(
      serverWith({ client: bundle({ notAfter: '2025-06-01T00:00:00Z' }) }),
    );
    expect([plan, errorIds(problems)]).toEqual([undefined, ['certificate-expired']]);
  });

  // The warning starts when less than seven days remain.
  it.each<[Partial<Certificate>, readonly string[]]>([
    [{ notBefore: now }, []],
    [{ notAfter: now }, ['certificate-expires-soon']],
    [{ notAfter: '2026-01-07T23:00:00Z' }, ['certificate-expires-soon']],
    [{ notAfter: '2026-01-08T00:00:00Z' }, []],
  ])('reports, for a certificate with %j, the problems %j', (dates, ids) => {
    expect(problemIds({ client: bundle(dates) })).toEqual(ids);
  });
});

describe('certificate names', () => {
  it.each([
    { host: 'zk-0.zk', name: 'ZK-0.zk', expected: true },
    { host: '10.0.0.1', name: '10.0.0.*', expected: false },
    { host: 'fd00::1', name: 'fd00::*', expected: false },
    { host: '0.zk1', name: '*.zk1', expected: true },
  ])('returns $expected for the host $host and the certificate name $name', ({ host, name, expected }) => {
    expect(isValidForHost(host, certificate({ names: [name] }))).toBe(expected);
  });

  it.each([
    ['2', ['quorum-certificate-of-another-host']],
    ['1', []],
    ['invalid', []],
  ])('validates a certificate for a different host with ZK_REPLICAS=%s and reports %j', (replicas, ids) => {
    expect(problemIds({ quorum: bundle({ names: ['other'] }) }, { ZK_REPLICAS: replicas })).toEqual(ids);
  });

  it('skips the check if the member list has a wildcard address', () => {
    expect(
      problemIds({ quorum: bundle() }, { ZK_SERVERS: '0.0.0.0:1:2 b:1:2 c:1:2', ZK_MY_ID: '1' }),
    ).toEqual([]);
  });

  it.each([
    ['zk-0.zk.test', 'SAN zk-0.zk.test or *.zk.test'],
    ['zoo1', 'SAN zoo1'],
    ['10.0.0.1', 'SAN 10.0.0.1'],
  ])('suggests only names that would cover %s', (host, names) => {
    const server = serverWith({ quorum: bundle() }, { ZK_SERVERS: `${host}:1:2 b:1:2 c:1:2`, ZK_MY_ID: '1' });
    expect(validateCertificates(server)[0]?.fix).toBe(`reissue it with the ${names}`);
  });

  it('reports a certificate without names', () => {
    expect(validateCertificates(serverWith({ quorum: bundle({ names: [] }) }))[0]?.message).toContain(
      'no name',
    );
  });
});

describe('client port certificate usages', () => {
  // A server also presents this certificate as a client when it queries its peers, which needs clientAuth.
  // Columns: title, extended key usages, settings, expected problem IDs.
  it.each<[string, readonly string[], Readonly<Record<string, string>>, readonly string[]]>([
    ['accepts serverAuth with clientAuth', [serverAuth, clientAuth], {}, []],
    ['warns about serverAuth without clientAuth', [serverAuth], {}, ['certificate-cannot-ask-peers']],
    [
      'accepts only serverAuth if client certificates are optional',
      [serverAuth],
      { ZK_TLS_CLIENT_AUTH: 'want' },
      [],
    ],
    ['accepts only serverAuth on a standalone server', [serverAuth], { ZK_REPLICAS: '1' }, []],
    ['warns about only anyExtendedKeyUsage', [anyUsage], {}, ['certificate-for-java-alone']],
    [
      'accepts anyExtendedKeyUsage with serverAuth and clientAuth',
      [anyUsage, serverAuth, clientAuth],
      {},
      [],
    ],
  ])('%s', (_title, usages, overrides, ids) => {
    expect(problemIds({ client: bundle({ usages }) }, { ZK_TLS_CLIENT_AUTH: 'need', ...overrides })).toEqual(
      ids,
    );
  });

  it('requires digitalSignature for client authentication', () => {
    expect(allowsClientAuth(certificate({ allowsSigning: false }))).toBe(false);
  });
});

describe('trusted CAs', () => {
  it.each<[string, CertificateBundle]>([
    ['with a path length of 0 and no intermediates', bundle({}, { pathLength: 0 })],
    ['at the moment of its expiry', bundle({}, { notAfter: now })],
    [
      'that is the leaf certificate itself',
      bundle({ usages: [serverAuth] }, { usages: [serverAuth], pem: 'own' }),
    ],
  ])('accepts a CA %s', (_title, client) => {
    expect(problemIds({ client }, { ZK_TLS_CLIENT_AUTH: 'want' })).toEqual([]);
  });

  it('warns if the quorum trusts any client CA', () => {
    const [client, quorum] = [bundle(), bundle({}, { pem: 'quorum' })];
    const both = { ...client, authorities: [...client.authorities, ...quorum.authorities] };
    expect(problemIds({ client, quorum })).toEqual([]);
    expect(problemIds({ client: both, quorum })).toEqual(['authority-shared-with-clients']);
  });

  it('configures no trust store without a CA', () => {
    const client = { ...bundle(), authorities: [], anchor: undefined };
    const [zooCfg] = buildPlan(serverWith({ client }, { ZK_TLS_CLIENT_AUTH: 'none' })).plan?.files ?? [];
    expect(zooCfg?.text).toContain('ssl.keyStore.location');
    expect(zooCfg?.text).not.toContain('trustStore');
  });
});

describe('certificate reloading', () => {
  it('notes that an older ZooKeeper needs a restart only for the client port certificate', () => {
    expect(problemIds({ client: bundle() }, { ZK_VERSION: '3.8.4' })).toEqual(['certificate-needs-restart']);
    expect(problemIds({ quorum: bundle() }, { ZK_VERSION: '3.8.4' })).toEqual([]);
  });
});
