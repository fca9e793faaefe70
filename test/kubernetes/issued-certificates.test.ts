// Tests the objects that the chart renders for tls.certManager, and which certificates its pods mount.
import { readFileSync } from 'node:fs';
import { describe, expect, it } from 'vitest';
import { parse } from 'yaml';
import { readSectionCode } from '../support/documents/blocks.ts';
import {
  containerEnvironment,
  deployDirectory,
  findManifest,
  helmTemplate,
  listErrors,
  type Manifest,
  parseManifests,
  renderChart,
  renderNotes,
} from '../support/kubernetes/manifests.ts';

const render = (certManager: object, values: object = {}) =>
  renderChart({ fullnameOverride: 'zk', tls: { certManager }, ...values });
const issuedObjects = (manifests: readonly Manifest[]) =>
  manifests.filter(({ apiVersion }) => apiVersion === 'cert-manager.io/v1');
const certificate = (manifests: readonly Manifest[], suffix: string) =>
  findManifest(manifests, 'Certificate', suffix).spec;
const mountedSecrets = (manifests: readonly Manifest[]): readonly string[] =>
  findManifest(manifests, 'StatefulSet').spec.template.spec.volumes.flatMap(
    ({ secret }: Manifest) => secret?.secretName ?? [],
  );

const both = await render({ issue: 'both' });

it.each([
  ['', []],
  ['client', ['zk-issued-client']],
  ['quorum', ['zk-issued-quorum']],
  ['both', ['zk-issued-client', 'zk-issued-quorum']],
])('with issue: "%s", requests and mounts %j', async (issue, secrets) => {
  const manifests = await render({ issue });
  const leaves = issuedObjects(manifests).filter(({ spec }) => spec.dnsNames);
  expect(leaves.map(({ spec }) => spec.secretName)).toEqual(secrets);
  expect(mountedSecrets(manifests)).toEqual(secrets);
  expect(issuedObjects(manifests)).toHaveLength(issue ? 1 + 3 * secrets.length : 0);
});

it.each(['client', 'quorum'])('issues the %s certificate from its own CA, which keeps its key', (purpose) => {
  const { issuerRef, usages } = certificate(both, `issued-${purpose}`);
  const { secretName } = findManifest(both, 'Issuer', issuerRef.name).spec.ca;
  const ca = certificate(both, `issued-${purpose}-ca-1`);
  expect(ca).toMatchObject({ isCA: true, secretName, privateKey: { rotationPolicy: 'Never' } });
  expect(findManifest(both, 'Issuer', ca.issuerRef.name).spec).toEqual({ selfSigned: {} });
  expect(usages).toEqual(expect.arrayContaining(['server auth', 'client auth']));
});

it('takes no name from certificates.yaml', () => {
  const namesOf = (manifests: readonly Manifest[]) =>
    manifests.flatMap(({ metadata, spec }) => [metadata.name, spec.secretName ?? metadata.name]);
  const taken = namesOf(
    parseManifests(readFileSync(`${deployDirectory}/kubernetes/cert-manager/certificates.yaml`, 'utf8')),
  );
  expect(namesOf(issuedObjects(both)).filter((name) => taken.includes(name))).toEqual([]);
});

it('keeps the common names distinct and within 64 characters', async () => {
  const generation = { caGeneration: 99 };
  const manifests = await render(
    { issue: 'both', client: generation, quorum: generation },
    { fullnameOverride: 'z'.repeat(52) },
  );
  const names = issuedObjects(manifests).flatMap(({ spec }) => spec.commonName ?? []);
  expect(new Set(names).size).toBe(4);
  expect(names.filter((name) => name.length > 64)).toEqual([]);
});

it('replaces only the CA whose generation changes, with another Secret and subject', async () => {
  const manifests = await render({ issue: 'both', quorum: { caGeneration: 2 } });
  const [before, after] = [certificate(both, 'quorum-ca-1'), certificate(manifests, 'quorum-ca-2')];
  expect(after.secretName).not.toBe(before.secretName);
  expect(after.commonName).not.toBe(before.commonName);
  expect(certificate(manifests, 'issued-quorum').issuerRef).toEqual({ name: 'zk-issued-quorum-ca-2' });
  expect(certificate(manifests, 'issued-client')).toEqual(certificate(both, 'issued-client'));
});

it.each([
  ['client', 1],
  ['both', 5],
])("with issue: %s, takes only the client certificate from the user's issuer", async (issue, count) => {
  const issuerRef = { name: 'company', kind: 'ClusterIssuer' };
  const objects = issuedObjects(await render({ issue, client: { issuerRef } }));
  expect(objects).toHaveLength(count);
  expect(objects.filter(({ spec }) => spec.issuerRef?.name === 'company')).toMatchObject([
    { spec: { secretName: 'zk-issued-client', issuerRef } },
  ]);
});

describe('the DNS names', () => {
  it('follow the namespace and the cluster domain, and include those of the user', async () => {
    const client = { dnsNames: ['*.zk.example.com'], ipAddresses: ['192.0.2.10'] };
    const manifests = await render(
      { issue: 'both', client, quorum: { dnsNames: ['peer.example.com'] } },
      { clusterDomain: 'k8s.example.' },
    );
    const pods = '*.zk-headless.default.svc.k8s.example';
    const services = ['zk', 'zk.default', 'zk.default.svc.k8s.example', 'zk-7-client.default'];
    expect(certificate(manifests, 'issued-client')).toMatchObject({
      dnsNames: expect.arrayContaining([pods, ...services, 'localhost', '*.zk.example.com']),
      ipAddresses: ['127.0.0.1', '192.0.2.10'],
    });
    expect(certificate(manifests, 'issued-quorum').dnsNames).toEqual(
      expect.arrayContaining([pods, 'peer.example.com']),
    );
  });

  it.each([
    ['k8s.example', 'k8s.example'],
    ['', 'cluster.local'],
  ])('follow the clusterDomain "%s" of Bitnami\'s chart', async (clusterDomain, domain) => {
    const manifests = await render({ issue: 'quorum' }, { migrateFrom: 'bitnami', clusterDomain });
    expect(certificate(manifests, 'issued-quorum').dnsNames).toContain(`*.zk-headless.default.svc.${domain}`);
  });

  it('do not change with podServices, or up to seven servers', async () => {
    const manifests = await render({ issue: 'both' }, { servers: 7, podServices: { enabled: true } });
    expect(issuedObjects(manifests)).toEqual(issuedObjects(both));
  });

  it('cover further ordinals in advance from eight servers on', async () => {
    const manifests = await render({ issue: 'client' }, { servers: 8, observers: 1 });
    expect(certificate(manifests, 'issued-client').dnsNames).toContain('zk-15-client.default');
  });
});

it('mounts a secretName or volume instead, while it requests the certificates, and warns', async () => {
  const sources = { client: { secretName: 'zk-tls' }, quorum: { volume: { csi: { driver: 'example' } } } };
  const values = { fullnameOverride: 'zk', tls: { ...sources, certManager: { issue: 'both' } } };
  const manifests = await renderChart(values);
  expect(issuedObjects(manifests)).toEqual(issuedObjects(both));
  expect(findManifest(manifests, 'StatefulSet')).toEqual(
    findManifest(await renderChart({ ...values, tls: sources }), 'StatefulSet'),
  );
  expect((await renderNotes(values)).match(/(?<=^Warning: .* while )\S+/gm)).toEqual([
    'tls.client.secretName',
    'tls.quorum.volume',
  ]);
});

it("keeps tls.client.auth: none of Bitnami's values for an issued certificate", async () => {
  const tls = { certManager: { issue: 'client' }, client: { auth: 'none' } };
  const statefulSet = findManifest(await renderChart({ migrateFrom: 'bitnami', tls }), 'StatefulSet');
  expect(containerEnvironment(statefulSet).ZK_TLS_CLIENT_AUTH).toBe('none');
});

it("names tls.certManager.issue in the fix for Bitnami's autoGenerated", async () => {
  const generated = { enabled: true, autoGenerated: true };
  const { stderr } = await helmTemplate({
    migrateFrom: 'bitnami',
    tls: { client: generated, quorum: generated },
  });
  expect(stderr.match(/autoGenerated .*\n {2}fix: set tls\.certManager\.issue /g)).toHaveLength(2);
});

it("creates the Issuer that the manual's client certificate and the notes name", async () => {
  const [values = ''] = readSectionCode('docs/tls.md', 'Let the chart issue the certificates', 'yaml');
  const [example = ''] = readSectionCode('docs/tls.md', 'Issue a client certificate', 'yaml');
  const { name } = parse(example).spec.issuerRef;
  const manualValues = { ...parse(values), fullnameOverride: 'zk-zookeeper' };
  expect(certificate(await renderChart(manualValues), 'issued-client').issuerRef).toEqual({ name });
  expect(await renderNotes(manualValues)).toContain(`Issuer ${name}.`);
});

it.each([
  [{ issue: true }, 'issue: expected one of client, quorum, both'],
  [{ client: { dnsNames: ['zk.example.com'] } }, 'client.dnsNames has no effect'],
  [{ issue: 'client', quorum: { caGeneration: 2 } }, 'quorum.caGeneration has no effect'],
  [{ issue: 'both', quorum: { issuerRef: { name: 'company' } } }, 'quorum.issuerRef is not a value'],
  [{ issue: 'both', quorum: { caGeneration: 100 } }, 'quorum.caGeneration: expected an integer from 1 to 99'],
  [{ issue: 'both', client: { issuerRef: { kind: 'Issuer' } } }, 'client.issuerRef has no name'],
  [
    { issue: 'both', client: { issuerRef: { name: 'a' }, caGeneration: 2 } },
    'client.caGeneration has no effect',
  ],
  [{ issue: 'both', client: { ipAddresses: ['zk.example.com'] } }, 'client.ipAddresses[0]: expected'],
])('rejects %j', async (certManager, message) => {
  const { stderr } = await helmTemplate({ tls: { certManager } });
  expect(listErrors(stderr)).toEqual([expect.stringContaining(`tls.certManager.${message}`)]);
});
