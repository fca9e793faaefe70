// Moves an ensemble of 100,000 znodes into the chart, as docs/moving.md describes, while one session keeps writing.
import { expect } from 'vitest';
import { stringify } from 'yaml';
import { readSectionCode, readSectionLines } from '../support/documents/blocks.ts';
import { until } from '../support/process/poll.ts';
import { createAuthority } from '../support/tls/authority.ts';
import { exportKey } from '../support/tls/secrets.ts';
import { image, Namespace } from './namespace.ts';
import type { Measurements } from './report.ts';
import { scenario } from './scenario.ts';
import { Traffic } from './traffic.ts';

const ordinals = [0, 1, 2];
const domainOf = ({ name }: Namespace) => `zk-headless.${name}.svc.cluster.local`;
const serverLines = (namespace: Namespace) =>
  ordinals.map((ordinal) => `server.${ordinal + 1}=zk-${ordinal}.${domainOf(namespace)}:2888:3888`);
const admit = ({ name }: Namespace) => ({
  networkPolicy: {
    members: [{ namespaceSelector: { matchLabels: { 'kubernetes.io/metadata.name': name } } }],
  },
});
const srvr = 'exec 3<>/dev/tcp/127.0.0.1/2181; printf srvr >&3; grep ^Mode <&3';

async function install(namespace: Namespace, values: object): Promise<void> {
  const small = {
    antiAffinity: 'soft',
    heap: '256m',
    resources: { requests: { cpu: '50m', memory: '512Mi' } },
    probeTimeoutSeconds: 15,
  };
  namespace.write('values.yaml', stringify({ fullnameOverride: 'zk', ...small, ...values }));
  await namespace.runShell(`helm install zk deploy/helm/zk-bootstrap -f values.yaml --set image.repository=registry.example/zk-bootstrap,image.tag=0.1.0
    kubectl rollout status statefulset/zk --timeout=5m`);
}

/** Starts three servers without the toolkit. Each restarts in place when its JVM exits, as under a service manager. */
async function startPlainServers(namespace: Namespace): Promise<void> {
  const zooCfg = [
    ...[
      'tickTime=2000',
      'initLimit=30',
      'syncLimit=5',
      'dataDir=/plain',
      'admin.enableServer=false',
      'electionPortBindRetry=0',
    ],
    '4lw.commands.whitelist=srvr,mntr,conf',
    ...serverLines(namespace).map((line) => `${line};2181`),
  ];
  const script = `echo $(($(hostname -s | tr -dc 0-9) + 1)) > /plain/myid
    echo '${zooCfg.join('\n')}' > /plain/zoo.cfg
    for i in 0 1 2; do until getent hosts zk-$i.zk-headless; do sleep 1; done; done
    while :; do
      java -Xmx256m -XX:TieredStopAtLevel=1 -XX:+UseSerialGC -cp '/opt/zookeeper/conf:/opt/zookeeper/lib/*' org.apache.zookeeper.server.quorum.QuorumPeerMain /plain/zoo.cfg &
      echo $! > /plain/pid; wait
    done`;
  const labels = { app: 'plain' };
  const container = {
    name: 'zookeeper',
    image,
    command: ['bash', '-c', script],
    volumeMounts: [{ name: 'data', mountPath: '/plain' }],
    readinessProbe: { exec: { command: ['bash', '-c', srvr] }, periodSeconds: 5, timeoutSeconds: 15 },
  };
  await namespace.apply(
    {
      apiVersion: 'v1',
      kind: 'Service',
      metadata: { name: 'zk-headless' },
      spec: { clusterIP: 'None', publishNotReadyAddresses: true, selector: labels },
    },
    {
      apiVersion: 'apps/v1',
      kind: 'StatefulSet',
      metadata: { name: 'zk' },
      spec: {
        replicas: 3,
        podManagementPolicy: 'Parallel',
        serviceName: 'zk-headless',
        selector: { matchLabels: labels },
        template: {
          metadata: { labels },
          spec: {
            terminationGracePeriodSeconds: 1,
            volumes: [{ name: 'data', emptyDir: {} }],
            containers: [container],
          },
        },
      },
    },
  );
  await namespace.kubectl('rollout', 'status', 'statefulset/zk', '--timeout=5m');
}

async function enableReconfiguration(namespace: Namespace): Promise<void> {
  const run = (ordinal: number, script: string) =>
    namespace.kubectl('exec', `zk-${ordinal}`, '--', 'bash', '-c', script);
  const modes = await Promise.all(ordinals.map((ordinal) => run(ordinal, srvr)));
  const leader = modes.indexOf('Mode: leader');
  for (const ordinal of [...ordinals.filter((other) => other !== leader), leader]) {
    await run(
      ordinal,
      'printf "%s\\n" reconfigEnabled=true standaloneEnabled=false >> /plain/zoo.cfg; pid=$(cat /plain/pid); kill $pid; tail --pid=$pid -f /dev/null',
    );
    await until(`zk-${ordinal} to serve`, () => run(ordinal, srvr).catch(() => false), 120_000);
  }
}

async function move(source: Namespace, target: Namespace, values: object = {}): Promise<Measurements> {
  const traffic = await Traffic.create(target);
  await traffic.createZnodes(`zk-0.${domainOf(source)}:2181`, 100_000);
  await install(target, {
    join: { servers: serverLines(source) },
    settings: { ZK_ID_OFFSET: 11 },
    ...admit(source),
    ...values,
  });
  const check = () => target.runShell('kubectl exec zk-0 -- zk-ok --all --strict --wait=60');
  expect(await check()).toContain('this deployment has no vote');
  const runSection = (heading: string) =>
    target.runShell(['ZK=zk', ...readSectionLines('docs/moving.md', heading, 'kubectl exec')].join('\n'));
  await runSection('Attach');

  const servers = ordinals.map((ordinal) => `zk-${ordinal}.zk-headless:2181`);
  const measurements = await traffic.measureSessionDuring('zk:2181', servers, async () => {
    await runSection('Cut over');
    await source.kubectl('delete', 'statefulset/zk', '--cascade=foreground');
  });

  await target.untilReplaced(['zk-1'], () => target.kubectl('delete', 'pod/zk-1'));
  await target.untilReady(['zk-1']);
  expect(await check()).toMatch(/^ok: 3 of 3 serve, zk-\d leads$/m);

  await target.runShell(`${readSectionCode('docs/moving.md', 'Retire the source').join('')}
    kubectl rollout status statefulset/zk --timeout=5m`);
  expect(await target.kubectl('get', 'statefulset,networkpolicy', '-o=yaml')).not.toContain(source.name);
  expect(await check()).toMatch(/^ok: 3 of 3 serve, zk-\d leads$/m);
  return measurements;
}

scenario('move-plain', async () => {
  const source = await Namespace.create('plain-source');
  const target = await Namespace.create('plain-target', 'restricted');
  await startPlainServers(source);
  await enableReconfiguration(source);
  return await move(source, target);
});

scenario('move-release', async () => {
  const source = await Namespace.create('tls-source', 'restricted');
  const target = await Namespace.create('tls-target', 'restricted');
  const validity = {
    notBefore: new Date(Date.now() - 3_600_000),
    notAfter: new Date(Date.now() + 90 * 86_400_000),
  };
  const authority = createAuthority('quorum', validity);
  for (const namespace of [source, target]) {
    const names = [`*.${domainOf(namespace)}`, `*.zk.${namespace.name}.svc.cluster.local`];
    const { certificate, key } = authority.issue({ commonName: 'zk', names, validity });
    const stringData = { 'tls.crt': certificate, 'tls.key': exportKey(key), 'ca.crt': authority.certificate };
    await namespace.apply({ apiVersion: 'v1', kind: 'Secret', metadata: { name: 'quorum' }, stringData });
  }
  const tls = { quorum: { secretName: 'quorum' } };
  await install(source, { tls, ...admit(target) });
  return await move(source, target, { tls });
});
