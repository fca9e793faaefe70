// Tests that the certificates from deploy/kubernetes/cert-manager suit the servers in the TLS overlay and the chart.

import { readFileSync } from 'node:fs';
import { fileURLToPath } from 'node:url';
import { execa } from 'execa';
import { describe, expect, it } from 'vitest';
import { parse, parseAllDocuments } from 'yaml';
import { readLiteralBlocks, readSectionCode } from '../support/documents/blocks.ts';
import {
  findManifest,
  helmTemplate,
  type Manifest,
  parseManifests,
} from '../support/kubernetes/manifests.ts';
import { renderings } from '../support/kubernetes/renderings.ts';

const path = fileURLToPath(
  new URL('../../deploy/kubernetes/cert-manager/certificates.yaml', import.meta.url),
);
const resources: readonly Manifest[] = parseAllDocuments(readFileSync(path, 'utf8')).map((document) =>
  document.toJS(),
);
const findResource = (kind: string, name: string): Manifest =>
  resources.find((resource) => resource.kind === kind && resource.metadata.name === name);
const overlay = parseManifests((await renderings.find(({ name }) => name === 'overlay-tls')?.render()) ?? '');
const statefulSet = findManifest(overlay, 'StatefulSet');
const secrets: readonly string[] = statefulSet.spec.template.spec.volumes
  .map(({ secret }: Manifest) => secret?.secretName)
  .filter(Boolean);

it.each(secrets)('issues the Secret %s for the server names, with server and client usage', (secret) => {
  const { secretName, dnsNames, usages } = findResource('Certificate', String(secret)).spec;
  expect(secretName).toBe(secret);
  expect(dnsNames).toContain(`*.${statefulSet.spec.serviceName}.zookeeper.svc.cluster.local`);
  expect(usages).toEqual(expect.arrayContaining(['server auth', 'client auth']));
});

it('includes the Service names in the certificate for client connections', () => {
  const service = findManifest(overlay, 'Service', 'zk').metadata.name;
  const { dnsNames } = findResource('Certificate', 'zk-tls').spec;
  const names = [service, `${service}.zookeeper`, `${service}.zookeeper.svc.cluster.local`];
  expect(dnsNames).toEqual(expect.arrayContaining(names));
});

describe('the addresses that docs/clients.md recommends', () => {
  const [connectString = ''] = readSectionCode('docs/clients.md', 'Connect strings', 'text');
  const hosts = connectString.split(',').map((address) => address.split(':')[0]);

  it("are in cert-manager's certificate", () => {
    const { dnsNames } = findResource('Certificate', 'zk-tls').spec;
    expect(dnsNames).toEqual(expect.arrayContaining([...hosts, '*.zk-headless.zookeeper']));
  });

  it('are in the test certificate of docs/tls.md', async () => {
    const recipe = readLiteralBlocks('docs/tls.md').find(({ code }) =>
      code.includes('zk-local certificates'),
    );
    const stubs = 'ZK=zk-zookeeper; kubectl() { :; }; zk-local() { echo "$4"; }';
    const { stdout } = await execa('bash', ['-ec', `${stubs}\n${recipe?.code}`]);
    expect(stdout.split(',')).toEqual(expect.arrayContaining(hosts));
  });
});

it('uses separate CAs for quorum and client connections, and defines every referenced resource', () => {
  const issuerOf = (name: string) => findResource('Certificate', name).spec.issuerRef.name;
  const authorityOf = (name: string) => findResource('Issuer', issuerOf(name)).spec.ca.secretName;
  expect(authorityOf('zk-tls')).not.toBe(authorityOf('zk-quorum-tls'));
  expect(authorityOf('zk-client-app')).toBe(authorityOf('zk-tls'));
  const certificates = resources.filter(({ kind }) => kind === 'Certificate');
  const issuedSecrets = certificates.map(({ spec }) => spec.secretName);
  for (const { spec } of resources.filter(({ kind }) => kind === 'Issuer'))
    if (spec.ca) expect(issuedSecrets).toContain(spec.ca.secretName);
  for (const { spec } of certificates) expect(findResource('Issuer', spec.issuerRef.name)).toBeDefined();
});

/** The name of the objects in the manual's release, zk. */
const fullnameOverride = 'zk-zookeeper';

it('issues the Secrets that the chart mounts with the values in docs/tls.md, for its Service names', async () => {
  const [values = ''] = readSectionCode('docs/tls.md', 'Enable TLS on a new ensemble', 'yaml');
  const chartManifests = parseManifests((await helmTemplate({ fullnameOverride, ...parse(values) })).stdout);
  const { serviceName, template } = findManifest(chartManifests, 'StatefulSet').spec;
  const namesIn = (secret: string): readonly string[] => findResource('Certificate', secret).spec.dnsNames;
  for (const secret of secrets)
    expect(namesIn(secret)).toContain(`*.${serviceName}.zookeeper.svc.cluster.local`);
  expect(namesIn('zk-tls')).toContain(`${fullnameOverride}.zookeeper`);
  const mounted = template.spec.volumes.map(({ secret }: Manifest) => secret?.secretName);
  expect(mounted.filter(Boolean)).toEqual(secrets);
});

describe('the csi-driver volumes in docs/tls.md', async () => {
  const [values = ''] = readSectionCode('docs/tls.md', 'CSI volumes', 'yaml');
  const manifests = parseManifests((await helmTemplate({ fullnameOverride, ...parse(values) })).stdout);
  const { spec } = findManifest(manifests, 'StatefulSet');
  const pod = spec.template.spec;
  const attributes = (volume: string, attribute: string): string =>
    pod.volumes.find(({ name }: Manifest) => name === volume).csi.volumeAttributes[
      `csi.cert-manager.io/${attribute}`
    ];

  it.each(['tls', 'quorum-tls'])(
    "issue %s for the pod's host name, readable by the server's group",
    (volume) => {
      expect(findResource('Issuer', attributes(volume, 'issuer-name'))).toBeDefined();
      const host = `\${POD_NAME}.${spec.serviceName}.\${POD_NAMESPACE}.svc.cluster.local`;
      expect(attributes(volume, 'dns-names').split(',')).toContain(host);
      expect(attributes(volume, 'key-usages')).toBe(
        'digital signature,key encipherment,server auth,client auth',
      );
      expect(attributes(volume, 'fs-group')).toBe(String(pod.securityContext.fsGroup));
      expect(pod.containers[0].volumeMounts).toContainEqual(
        expect.objectContaining({ name: volume, mountPath: `/etc/zookeeper/${volume}` }),
      );
    },
  );

  it('use separate issuers for client and quorum certificates', () => {
    expect(attributes('tls', 'issuer-name')).not.toBe(attributes('quorum-tls', 'issuer-name'));
  });
});
