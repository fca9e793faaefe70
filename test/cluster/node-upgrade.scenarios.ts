// Follows the manual's loop for a node upgrade, on the nodes of three servers, while a client writes.
import { expect } from 'vitest';
import { readSectionCode } from '../support/documents/blocks.ts';
import { chart } from '../support/kubernetes/manifests.ts';
import { Release, smallServers } from './release.ts';
import { scenario } from './scenario.ts';

const pods = ['zk-0', 'zk-1', 'zk-2'];

scenario('node-upgrade', async () => {
  const release = await Release.create('node-upgrade');
  const { namespace } = release;
  await release.runAndSettle(
    `helm install zk ${chart} -f values.yaml --set ${smallServers},antiAffinity=hard`,
    3,
  );
  const nodes = await namespace.kubectl('get', 'pod', ...pods, '-o=jsonpath={.items[*].spec.nodeName}');
  const label = `drained=${namespace.name}`;
  await namespace.kubectl('label', 'pod', ...pods, label);
  const [printed = ''] = readSectionCode('docs/kubernetes.md', 'Drain a node');
  // The selector spares the writer's pod and the cluster's other workloads.
  const loop = printed
    .replace('NODE1 NODE2 NODE3', nodes)
    .replace('--ignore-daemonsets', `$& --pod-selector=${label}`);
  try {
    return await release.measureDuring(3, () =>
      namespace.untilReplaced(pods, async () => {
        const output = await release.runShell(`{\n${loop}} < <(yes)`);
        expect(output.match(/^ok\b/gm), output).toHaveLength(3);
      }),
    );
  } finally {
    await release.runShell(`kubectl uncordon ${nodes}`);
  }
});
