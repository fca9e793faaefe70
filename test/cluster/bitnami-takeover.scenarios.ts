// Takes over three servers of a stand-in for Bitnami's chart under a writer: version 13 with client authentication, and an
// earlier version, which has no memory limit, with more data than the limit of version 13 would hold.
import { randomUUID } from 'node:crypto';
import { execa } from 'execa';
import { describe, expect } from 'vitest';
import { stringify } from 'yaml';
import { readSectionCode } from '../support/documents/blocks.ts';
import { until } from '../support/process/poll.ts';
import { authSecretName, bitnamiStandIn, type StandInOptions } from './bitnami-stand-in.ts';
import { Namespace } from './namespace.ts';
import type { Measurements } from './report.ts';
import { scenario, shareDeployment } from './scenario.ts';
import { installStandIn } from './stand-in-chart.ts';
import { expectReplacedInTurn, untilAvailable } from './takeover-pace.ts';
import { Traffic } from './traffic.ts';

const section = ['docs/migrating.md', 'From another chart to this one'] as const;
const service = 'my-zookeeper:2181';
const pods = [0, 1, 2].map((ordinal) => `my-zookeeper-${ordinal}`);
const addressOf = (pod: string) => `${pod}.my-zookeeper-headless:2181`;

let namespace: Namespace;
let traffic: Traffic;

async function install(options: StandInOptions): Promise<void> {
  namespace = await Namespace.create('takeover');
  await installStandIn(namespace, 'my', bitnamiStandIn(pods.length, options));
  await namespace.untilReady(pods);
  traffic = await Traffic.create(namespace);
  // The old chart's readiness probe does not wait for a quorum.
  await namespace.kubectl(
    'exec',
    'client',
    '--',
    'zk-ok',
    '--ready',
    `--host=${pods.map(addressOf)}`,
    '--wait=120',
  );
}

const readResources = async (pod: string) => (await namespace.pod(pod)).spec.containers[0].resources;

/** Runs the documented commands under a writer below `chroot`, and checks that no server's resources have changed. */
async function takeOver(values: object, chroot = ''): Promise<Measurements> {
  const [example = ''] = readSectionCode(...section, 'yaml');
  namespace.write('values.yaml', `${namespace.localize(example)}\n${stringify(values)}`);
  const resources = await readResources('my-zookeeper-0');
  const servers = pods.map((pod) => `${addressOf(pod)}${chroot}`);
  await untilAvailable(namespace, pods);
  const measurements = await traffic.measureDuring(`${service}${chroot}`, servers, async () => {
    await namespace.runShell(readSectionCode(...section).join('\n'));
    await namespace.untilReady(pods);
  });
  await expectReplacedInTurn(namespace, pods);
  for (const pod of pods) {
    const { spec, status } = await namespace.pod(pod);
    expect([spec.containers[0].command, status.containerStatuses[0].restartCount]).toEqual([undefined, 0]);
    expect(await readResources(pod)).toEqual(resources);
  }
  return measurements;
}

describe('version 13 with client authentication', () => {
  const logins = ['app', 'admin'].map((name) => ({ name, password: randomUUID() }));
  const acl = logins.map(({ name }) => `sasl:${name}:crdwa`).join();
  const saslFlags =
    'CLIENT_JVMFLAGS=-Djava.security.auth.login.config=/tmp/jaas.conf -Dzookeeper.fips-mode=false';

  /** Starts ZooKeeper's Java client in the client pod. It reads commands from stdin, and keeps one session. */
  function startCli(address: string, environment: readonly string[]) {
    const command = ['env', ...environment, 'zkCli.sh', '-server', address];
    return execa('kubectl', ['-n', namespace.name, 'exec', '-i', 'client', '--', ...command], {
      all: true,
      reject: false,
    });
  }

  async function runCli(
    address: string,
    environment: readonly string[],
    ...commands: readonly string[]
  ): Promise<string> {
    const cli = startCli(address, environment);
    cli.stdin.end([...commands, 'quit\n'].join('\n'));
    return (await cli).all;
  }

  async function expectProtected(pod: string): Promise<void> {
    expect(await runCli(addressOf(pod), [saslFlags], `create /by-${pod}`)).toContain(`Created /by-${pod}`);
    expect(await runCli(addressOf(pod), [], 'create /by-anyone')).toContain('Insufficient permission');
  }

  shareDeployment(async () => {
    const resources = {
      requests: { cpu: '250m', memory: '256Mi' },
      limits: { cpu: '375m', memory: '384Mi' },
    };
    await install({ resources, heapMebibytes: 1024, logins });
    const jaas = `Client { org.apache.zookeeper.server.auth.DigestLoginModule required username="app" password="${logins[0]?.password}"; };`;
    await execa('kubectl', ['-n', namespace.name, 'exec', '-i', 'client', '--', 'tee', '/tmp/jaas.conf'], {
      input: jaas,
    });
    // Bitnami's image sets this ACL at its first start. The anonymous writer gets a znode that is open to everyone.
    expect(await runCli(service, [saslFlags], `setAcl / ${acl}`, 'create /open')).toContain('Created /open');
  });

  scenario('other-chart-auth', async () => {
    const readSecret = () =>
      namespace.kubectl('get', 'secret', authSecretName, '-o=jsonpath={.metadata.uid} {.data}');
    const secret = await readSecret();
    const session = startCli(service, [saslFlags]);
    let output = '';
    session.all.on('data', (chunk) => {
      output += chunk;
    });
    const create = async (path: string) => {
      session.stdin.write(`create -e ${path}\n`);
      await until(
        () => `${path} to be created, got ${output}`,
        () => output.includes(`Created ${path}`),
        60_000,
      );
    };
    try {
      await create('/before');
      const client = { enabled: true, clientUser: 'app', serverUsers: 'app,admin' };
      const measurements = await takeOver({ auth: { client } }, '/open');
      // An expired session could not write, and would have lost its ephemeral znode.
      await create('/before-is-kept');
      expect(await runCli(service, [saslFlags], 'ls /')).toContain('[before, before-is-kept,');
      await expectProtected('my-zookeeper-0');
      expect(await readSecret()).toBe(secret);
      const visible = await namespace.runShell(
        'helm test my\nkubectl get pods -o yaml\nkubectl logs my-zookeeper-0',
      );
      for (const { password } of logins) expect(visible).not.toContain(password);
      return {
        ...measurements,
        note: 'a SASL client keeps its session; the Secret and the resources are unchanged',
      };
    } finally {
      session.kill('SIGKILL');
      await session;
    }
  });

  scenario(
    'other-chart-auth-claim',
    async () => {
      const pod = 'my-zookeeper-1';
      await namespace.untilReplaced([pod], () =>
        namespace.runShell(`kubectl delete pvc data-${pod} --wait=false\nkubectl delete pod ${pod}`),
      );
      await namespace.untilReady([pod]);
      expect(await namespace.kubectl('logs', pod)).toContain('with an empty volume');
      await expectProtected(pod);
      return { note: 'the empty server joins, and copies the root ACL' };
    },
    { after: 'other-chart-auth' },
  );
});

describe('version 12 with 250 MB of data', () => {
  shareDeployment(async () => {
    await install({ resources: { requests: { cpu: '250m', memory: '256Mi' } }, heapMebibytes: 1024 });
    await traffic.fill(service, 250);
  });

  scenario('other-chart-large', async () => {
    const measurements = await takeOver({ heapSize: 1024 });
    for (const pod of pods) {
      const metrics = await namespace.kubectl('exec', pod, '--', 'zk-metrics');
      expect(Number(/approximate_data_size\s+(\d+)/.exec(metrics)?.[1])).toBeGreaterThan(250e6);
    }
    return { ...measurements, note: 'no memory limit is added' };
  });
});
