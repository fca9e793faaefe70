// Manages an ensemble named zk in its own namespace: runs commands and waits for the rollout and membership to settle.
import { readSectionCode, readSectionLines } from '../support/documents/blocks.ts';
import { chart } from '../support/kubernetes/manifests.ts';
import { until } from '../support/process/poll.ts';
import { Namespace } from './namespace.ts';
import type { Measurements } from './report.ts';
import { Traffic } from './traffic.ts';

const guide = 'docs/kubernetes.md';
export const dataDirectory = '/var/lib/zookeeper/data';
export const smallServers = 'heap=128m,resources.requests.cpu=50m,resources.requests.memory=256Mi';
const podNames = (count: number) => Array.from({ length: count }, (_, ordinal) => `zk-${ordinal}`);

export class Release {
  readonly namespace: Namespace;
  readonly #traffic: Traffic;

  private constructor(namespace: Namespace, traffic: Traffic) {
    this.namespace = namespace;
    this.#traffic = traffic;
  }

  static async create(name: string): Promise<Release> {
    const namespace = await Namespace.create(name, 'restricted');
    const values = namespace.localize(readSectionCode(guide, 'Update', 'yaml')[0] ?? '');
    const names = 'fullnameOverride: zk\npersistence: { claimName: data }\n';
    // Five servers must fit on three nodes.
    namespace.write('values.yaml', `${values}${names}antiAffinity: soft\n`);
    return new Release(namespace, await Traffic.create(namespace));
  }

  runShell(commands: string): Promise<string> {
    return this.namespace.runShell(commands);
  }

  upgrade(values: string, servers: number): Promise<void> {
    return this.runAndSettle(
      `${readSectionLines(guide, 'Update', 'helm upgrade')[0]} --set ${values}`,
      servers,
    );
  }

  async runAndSettle(commands: string, servers: number): Promise<void> {
    await this.runShell(commands);
    await this.untilSettled(servers);
  }

  /** Waits until the StatefulSet has `servers` updated, ready pods and the ensemble has the same number of voters. */
  async untilSettled(servers: number): Promise<void> {
    const generation = await this.namespace.kubectl('get', 'sts/zk', '-o=jsonpath={.metadata.generation}');
    const status = { observedGeneration: generation, replicas: servers, updatedReplicas: servers };
    for (const [field, value] of Object.entries(status))
      await this.namespace.kubectl(
        'wait',
        'sts/zk',
        `--for=jsonpath={.status.${field}}=${value}`,
        '--timeout=4m',
      );
    await this.namespace.untilReady(podNames(servers));
    const conf = "kubectl exec zk-0 -- bash -c 'exec 3<>/dev/tcp/127.0.0.1/2181; printf conf >&3; cat <&3'";
    const hasVoters = async () => {
      const { text } = await this.namespace.tryShell(conf);
      // A standalone server lists no members.
      return text.includes('serverId=') && (text.match(/:participant\b/g)?.length ?? 1) === servers;
    };
    await until(`${servers} voters`, hasVoters, 120_000);
  }

  /** Applies the chart as Argo CD does: rendered without access to the cluster. */
  applyRendered(values: string): Promise<string> {
    return this.runShell(
      `helm template zk ${chart} --no-hooks -f values.yaml --set ${values} | kubectl apply -f -`,
    );
  }

  async untilPods(count: number): Promise<void> {
    const hasCount = async () =>
      ((await this.namespace.kubectl('get', 'pods', '-o=name')).match(/^pod\/zk-\d+$/gm) ?? []).length ===
      count;
    await until(`${count} pods`, hasCount, 120_000);
  }

  /** Restarts a pod with a wrong server ID, so that it stays unready with any template. */
  async hold(pod: string): Promise<void> {
    await this.#writeServerId(pod, 9);
    await this.namespace.kubectl('delete', 'pod', pod);
    await this.untilHeld(pod);
  }

  async untilHeld(pod: string): Promise<void> {
    const isHeld = async () =>
      (await this.namespace.tryShell(`kubectl logs ${pod}`)).text.includes('on hold');
    await until(`${pod} to be on hold`, isHeld, 120_000);
  }

  /** Undoes `hold`, and waits until the pod is ready. */
  async endHold(pod: string): Promise<void> {
    await this.#writeServerId(pod, Number(pod.replace('zk-', '')) + 1);
    await this.namespace.untilReady([pod]);
  }

  #writeServerId(pod: string, id: number): Promise<string> {
    return this.runShell(`kubectl exec ${pod} -- sh -c 'echo ${id} > ${dataDirectory}/myid'`);
  }

  measureDuring(servers: number, action: () => Promise<void>): Promise<Measurements> {
    const addresses = podNames(servers).map((pod) => `${pod}.zk-headless:2181`);
    return this.#traffic.measureDuring('zk:2181', addresses, action);
  }
}
