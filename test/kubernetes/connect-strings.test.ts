// Tests the ConfigMap from which applications read their connect string.
import { expect, it } from 'vitest';
import { parse } from 'yaml';
import { readSectionCode } from '../support/documents/blocks.ts';
import { findManifest, renderChart } from '../support/kubernetes/manifests.ts';

const renderConfigMap = async (values: object) =>
  findManifest(await renderChart({ fullnameOverride: 'zk', ...values }), 'ConfigMap', '-connect');

it.each([
  [{}, { plaintext: 'zk.default:2181' }],
  [{ tls: { client: { secretName: 'zk-tls' } } }, { tls: 'zk.default:2281' }],
  [
    { tls: { client: { secretName: 'zk-tls', mode: 'allow', port: 3181 } }, service: { port: 80 } },
    { plaintext: 'zk.default:80', tls: 'zk.default:3181' },
  ],
  [
    { podServices: { enabled: true }, servers: 5 },
    { plaintext: [0, 1, 2, 3, 4].map((ordinal) => `zk-${ordinal}-client.default:2181`).join(',') },
  ],
])('with %j, has the strings %j', async (values, strings) => {
  expect((await renderConfigMap(values)).data).toEqual(strings);
});

it.each(['Solr', 'Kafka'])('has the name and key in the recipe for %s', async (heading) => {
  const [recipe = ''] = readSectionCode('docs/clients.md', heading, 'yaml');
  const { name, key } = parse(recipe).env[0].valueFrom.configMapKeyRef;
  expect(await renderConfigMap({ fullnameOverride: 'zk-zookeeper' })).toMatchObject({
    metadata: { name },
    data: { [key]: expect.any(String) },
  });
});
