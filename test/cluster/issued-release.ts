// Runs the procedures of docs/tls.md on a release that has another name than the manual's, with an application that has
// its own certificate.
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect } from 'vitest';
import { parse } from 'yaml';
import { readLiteralBlocks, readSectionCode } from '../support/documents/blocks.ts';
import { chart } from '../support/kubernetes/manifests.ts';
import { until } from '../support/process/poll.ts';
import { readServedExpiry } from './certificates.ts';
import { Namespace } from './namespace.ts';
import { smallServers } from './release.ts';
import type { Measurements } from './report.ts';
import { Traffic } from './traffic.ts';

export const fullname = 'orders-zookeeper';
export const pods = [0, 1, 2].map((ordinal) => `${fullname}-${ordinal}`);
const ports = { client: '2281', quorum: '3888' } as const;
type Kind = keyof typeof ports;

/** Returns the code blocks of a section, with this release's names. */
export function readExamples(heading: string, language = 'sh', page = 'docs/tls.md'): readonly string[] {
  return readLiteralBlocks(page)
    .filter((block) => block.heading === heading && block.language === language)
    .map(({ code }) =>
      code.replaceAll(/\$ZK\b|zk-zookeeper/g, fullname).replaceAll(/(?<=helm \w+ |release=)zk\b/g, 'orders'),
    );
}

export class IssuedRelease {
  readonly namespace: Namespace;
  #application: Traffic | undefined;

  private constructor(namespace: Namespace) {
    this.namespace = namespace;
  }

  static async create(name: string): Promise<IssuedRelease> {
    return new IssuedRelease(await Namespace.create(name, 'restricted'));
  }

  /** Installs three servers with their own Services, and the text of a values file. */
  async install(values: string): Promise<void> {
    const [podServices] = readSectionCode('docs/clients.md', 'Connect strings', 'yaml');
    // Five servers must fit on three nodes.
    this.namespace.write('values.yaml', `${values}${podServices}antiAffinity: soft\n`);
    const [install = ''] = readExamples('Enable TLS on a new ensemble');
    await this.roll(`${install.trim()} --set ${smallServers}`);
  }

  upgrade(values: string): Promise<void> {
    return this.roll(`helm upgrade orders ${chart} --reset-then-reuse-values --set ${values}`);
  }

  /** Runs the commands, and waits until the rollout is complete and the ensemble is healthy. */
  async roll(commands: string): Promise<void> {
    await this.namespace.runShell(`${commands}
      kubectl rollout status statefulset/${fullname} --timeout=10m
      kubectl exec ${pods[0]} -- zk-ok --all --strict --wait 120`);
  }

  /** Applies the manual's client Certificate, and waits until it is issued. */
  async issueClientCertificate(issuer?: string): Promise<void> {
    const certificate = parse(readExamples('Issue a client certificate', 'yaml')[0] ?? '');
    if (issuer) certificate.spec.issuerRef.name = issuer;
    await this.namespace.apply(certificate);
    await this.namespace.kubectl(
      'wait',
      '--for=condition=Ready',
      'certificate/app-zookeeper',
      '--timeout=2m',
    );
  }

  /** Starts a pod that mounts the client certificate, and reads the ConfigMap as the recipe for Solr does. */
  async startApplication(issuer?: string): Promise<void> {
    await this.issueClientCertificate(issuer);
    const [recipe = ''] = readExamples('Solr', 'yaml', 'docs/clients.md');
    const items = [{ key: 'ca.crt', path: 'ca.crt' }];
    this.#application = await Traffic.createWithTls(this.namespace, {
      env: parse(recipe.replace('key: plaintext', 'key: tls')).env,
      volumes: [
        { name: 'identity', secret: { secretName: 'app-zookeeper' } },
        { name: 'rotation', secret: { secretName: 'zk-rotation', optional: true, items } },
      ],
    });
  }

  readConnectString(key: 'plaintext' | 'tls'): Promise<string> {
    return this.namespace.kubectl('get', `configmap/${fullname}-connect`, `-o=jsonpath={.data.${key}}`);
  }

  /** Has the application write during `action`, and then looks for its writes on that many servers. */
  async measureDuring(action: () => Promise<void>, servers = pods.length): Promise<Measurements> {
    if (!this.#application) throw new Error('the application has not been started');
    const connectString = await this.#inApplication('printenv ZOOKEEPER_SERVERS');
    const addresses = Array.from(
      { length: servers },
      (_, ordinal) => `${fullname}-${ordinal}-client.${this.namespace.name}:${ports.client}`,
    );
    return await this.#application.measureDuring(connectString, addresses, action);
  }

  /** Waits until every server presents a certificate with that expiry time. */
  async untilServed(kind: Kind, expiry: number): Promise<void> {
    for (const pod of pods)
      await this.#untilMounted(
        `${pod} to serve the new ${kind} certificate`,
        async () => (await readServedExpiry(this.namespace, pod, ports[kind])) === expiry,
      );
  }

  /**
   * Follows "Rotate a CA with cert-manager".
   * @param current the Secret that the pods mount
   * @param request the value that requests the new certificate
   */
  async rotateCa(kind: Kind, current: string, request: string): Promise<void> {
    const { namespace } = this;
    const [copy = '', issue = '', finish = ''] = readExamples('Rotate a CA with cert-manager');
    const [trustBoth = '', listTrusted = '', replace = ''] = readExamples('Rotate a CA');
    const [exportSecret] = /^export_secret\(\).*?^\}$/ms.exec(copy) ?? [];
    const run = (commands: string) =>
      namespace.runShell(
        `kind=${kind} current=${current} request=${request} secret=zk-rotation\n${exportSecret}\n${commands.replace(/^(kind|secret)=.*/, '')}`,
      );
    const read = (file: string) => readFileSync(join(namespace.directory, file), 'utf8').trim();
    const untilApplicationHas = (file: string) =>
      this.#untilMounted(`the new CA in ${file}`, async () =>
        (await this.#inApplication(`cat ${file} || true`)).includes(read('new/ca.crt')),
      );
    const readCertificate = (field: string) =>
      namespace.kubectl('get', `certificate/${fullname}-issued-${kind}`, `-o=jsonpath={${field}}`);

    await run(copy);
    await namespace.withoutReplacing(pods, async () => {
      await run(issue);
      expect(read('new/ca.crt')).not.toBe(read('old/ca.crt'));
      await run(trustBoth);
      await this.#untilMounted('every pod to trust both CAs', async () => {
        const lines = (await run(`set +e\n${listTrusted}`)).trim().split('\n');
        return lines.every((line) => line.includes(`${fullname} ${kind} CA`));
      });
      if (kind === 'client') await untilApplicationHas('/rotation/ca.crt');
      await run(replace);
      await this.untilServed(kind, Date.parse(await readCertificate('.status.notAfter')));
    });
    // A new client must be able to write while the servers and the application have certificates from different CAs.
    await this.measureDuring(async () => {});
    if (kind === 'client') {
      await this.issueClientCertificate(await readCertificate('.spec.issuerRef.name'));
      await untilApplicationHas('/identity/ca.crt');
    }
    await run(finish);
    await this.#untilMounted(
      'the application to use its own CA',
      async () => (await this.#inApplication('ls /rotation')) === '',
    );
  }

  /** A change to a pod makes its kubelet refresh the Secret volumes, which otherwise takes up to 90 seconds. */
  #untilMounted(description: string, condition: () => Promise<boolean>): Promise<unknown> {
    const refreshAndCheck = async () => {
      await this.namespace.kubectl(
        'annotate',
        'pod',
        ...pods,
        'tls-client',
        '--overwrite',
        `refreshed=${Date.now()}`,
      );
      return await condition();
    };
    return until(description, refreshAndCheck, 300_000, 5_000);
  }

  #inApplication(command: string): Promise<string> {
    return this.namespace.kubectl('exec', 'tls-client', '--', 'sh', '-c', command);
  }
}
