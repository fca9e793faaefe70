// Tests that an upgrade cannot require client TLS of a release that serves without it.
import { describe, expect, it } from 'vitest';
import {
  findManifest,
  helmTemplateWith,
  listErrors,
  type Manifest,
  renderChart,
} from '../support/kubernetes/manifests.ts';

const plaintext = findManifest(await renderChart({}), 'StatefulSet');
const client = { secretName: 'zk-tls' };
const quorum = { secretName: 'zk-quorum-tls' };

/** Returns a serving StatefulSet whose server has these variables, and these additional fields. */
function serving(
  variables: Readonly<Record<string, string>>,
  container: object = {},
  pod: object = {},
): Manifest {
  const statefulSet = structuredClone({ ...plaintext, status: { readyReplicas: 1 } });
  const { spec } = statefulSet.spec.template;
  spec.containers[0].env.push(...Object.entries(variables).map(([name, value]) => ({ name, value })));
  Object.assign(spec.containers[0], container);
  Object.assign(spec, pod);
  return statefulSet;
}

const upgrade = (tls: object, lookups: Readonly<Record<string, Manifest>>) =>
  helmTemplateWith({ tls }, { lookups });
const mountsConfig = serving({}, {}, { volumes: [{ name: 'config', configMap: { name: 'config' } }] });

describe('rejects require', () => {
  const clientFix = 'fix: set tls.client.mode=allow, and then';
  const bothFix = 'fix: set tls.client.mode=allow and tls.quorum.mode=accept, and then';

  it.each([
    ['a Secret', { client }, {}, clientFix],
    ['a volume', { client: { volume: { csi: { driver: 'example' } } } }, {}, clientFix],
    ['new quorum TLS', { certManager: { issue: 'both' } }, {}, bothFix],
    ['existing quorum TLS', { client, quorum }, { ZK_QUORUM_TLS_DIR: '/tls' }, clientFix],
    ["Bitnami's quorum TLS", { client, quorum }, { ZOO_TLS_QUORUM_ENABLE: 'true' }, clientFix],
    [
      'switches that are off',
      { client },
      { ZOO_TLS_CLIENT_ENABLE: 'no', ZK_SECURE_CLIENT_PORT: '' },
      clientFix,
    ],
  ])('with %s', async (_label, tls, variables, fix) => {
    const { stderr } = await upgrade(tls, { StatefulSet: serving(variables) });
    expect(listErrors(stderr)).toEqual([expect.stringContaining('serves its clients without TLS')]);
    expect(stderr).toContain(fix);
  });

  it('if a mounted zoo.cfg has the TLS port only in a comment', async () => {
    const ConfigMap = { data: { 'zoo.cfg': 'clientPort=2181\n# secureClientPort=2281\n' } };
    expect((await upgrade({ client }, { StatefulSet: mountsConfig, ConfigMap })).stderr).toContain(clientFix);
  });
});

describe('accepts require', () => {
  it.each<[string, Readonly<Record<string, Manifest>>]>([
    ['for a new installation', {}],
    ['if no pod is ready', { StatefulSet: plaintext }],
    ["with this chart's TLS", { StatefulSet: serving({ ZK_TLS_DIR: '/tls' }) }],
    ['with custom key stores', { StatefulSet: serving({ ZK_SECURE_CLIENT_PORT: '2281' }) }],
    ["with Bitnami's TLS", { StatefulSet: serving({ ZOO_TLS_CLIENT_ENABLE: 'true' }) }],
    ["with Confluent's TLS", { StatefulSet: serving({ ZOOKEEPER_SECURE_CLIENT_PORT: '2182' }) }],
    [
      "with the official image's TLS",
      { StatefulSet: serving({ ZOO_CFG_EXTRA: 'a=b secureClientPort=2281' }) },
    ],
    [
      'with port unification',
      { StatefulSet: serving({ ZK_EXTRA_CONFIG: 'a=b\nclient.portUnification=true' }) },
    ],
    [
      'with a variable whose value only the pod knows',
      { StatefulSet: serving({}, { env: [{ name: 'ZK_SECURE_CLIENT_PORT', valueFrom: { fieldRef: {} } }] }) },
    ],
    [
      'with TLS in a mounted zoo.cfg',
      { StatefulSet: mountsConfig, ConfigMap: { data: { 'zoo.cfg': '# TLS\nsecureClientPort=2281\n' } } },
    ],
    [
      'with TLS in envFrom',
      {
        StatefulSet: serving({}, { envFrom: [{ secretRef: { name: 'variables' } }] }),
        Secret: { data: { ZK_SECURE_CLIENT_PORT: btoa('2281') } },
      },
    ],
    [
      'if the pods still have the TLS that the last upgrade removed',
      { StatefulSet: serving({}), Pod: serving({ ZK_TLS_DIR: '/tls' }).spec.template },
    ],
  ])('%s', async (_label, lookups) => {
    expect(await upgrade({ client }, lookups)).toMatchObject({ status: 0, stderr: '' });
  });
});

it.each([{}, { quorum }, { client: { ...client, mode: 'allow' }, quorum }])(
  'accepts %j for a release that serves without TLS',
  async (tls) => {
    expect(await upgrade(tls, { StatefulSet: serving({}) })).toMatchObject({ status: 0, stderr: '' });
  },
);
