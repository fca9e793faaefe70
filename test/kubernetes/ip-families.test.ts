// Tests the chart with IPv6 and dual-stack Services.
import { expect, it } from 'vitest';
import { findManifest, renderChart } from '../support/kubernetes/manifests.ts';

const name = 'ZK_QUORUM_LISTEN_ON_ALL_IPS';
const valueFrom = { configMapKeyRef: { name: 'zk', key: 'config' } };

it.each([
  [{}, ['true']],
  [{ istio: true }, ['true']],
  [{ settings: { ZK_EXTRA_CONFIG: 'snapCount=100' } }, ['true']],
  [{ settings: { [name]: false } }, ['false']],
  [{ extraEnv: [{ name, value: 'false' }] }, ['false']],
  [{ settings: { ZK_EXTRA_CONFIG: 'quorumListenOnAllIPs=false' } }, []],
  [
    {
      podSpecPatch: {
        containers: [{ name: 'zookeeper', env: [{ name: 'ZK_CLIENT_PORT_ADDRESS', valueFrom }] }],
      },
    },
    [],
  ],
  [{ extraEnv: [{ name: 'ZK_EXTRA_CONFIG', valueFrom }] }, []],
  [{ extraEnvFrom: [{ configMapRef: { name: 'zk' } }] }, []],
  [{ service: { ipFamilies: ['IPv6'], ipFamilyPolicy: 'PreferDualStack' } }, []],
  [{ podSpecPatch: { hostNetwork: true } }, []],
  [{ service: { ipFamilies: ['IPv6', 'IPv4'], ipFamilyPolicy: 'RequireDualStack' } }, []],
])('decides whether the quorum ports listen on all addresses, with IPv6 and %j', async (values, expected) => {
  const manifests = await renderChart({ service: { ipFamilies: ['IPv6'] }, ...values });
  const variables: { name: string; value: string }[] = findManifest(manifests, 'StatefulSet').spec.template
    .spec.containers[0].env;
  expect(variables.filter((variable) => variable.name === name).map(({ value }) => value)).toEqual(expected);
});

it('gives the metrics Service the family policy, but not the families, which an upgrade cannot change', async () => {
  const manifests = await renderChart({
    service: { ipFamilies: ['IPv6', 'IPv4'], ipFamilyPolicy: 'PreferDualStack' },
    metrics: { enabled: true, service: { enabled: true } },
  });
  const { ipFamilyPolicy, ipFamilies } = findManifest(manifests, 'Service', 'metrics').spec;
  expect([ipFamilyPolicy, ipFamilies]).toEqual(['PreferDualStack', undefined]);
});
