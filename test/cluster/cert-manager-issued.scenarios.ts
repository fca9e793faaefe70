// Has the chart request its certificates from cert-manager, and follows docs/tls.md while a client writes over TLS.
import { describe, expect } from 'vitest';
import { readSectionCode } from '../support/documents/blocks.ts';
import { chart } from '../support/kubernetes/manifests.ts';
import { applyCertificatesFile, renew } from './certificates.ts';
import { fullname, IssuedRelease, pods, readExamples } from './issued-release.ts';
import { scenario, shareDeployment } from './scenario.ts';
import { Traffic } from './traffic.ts';

const needs = 'certificates.cert-manager.io';
const [issuedValues = ''] = readExamples('Let the chart issue the certificates', 'yaml');

describe('a release with issued certificates', () => {
  let release: IssuedRelease;

  shareDeployment(async () => {
    release = await IssuedRelease.create('issued');
    await release.install(issuedValues);
    await release.startApplication();
  });

  /** Runs `action`, and fails if a container of the first three pods restarts. */
  async function withoutRestart(action: () => Promise<void>): Promise<void> {
    const { namespace } = release;
    await namespace.withoutReplacing(pods, action);
    for (const pod of pods)
      expect((await namespace.pod(pod)).status.containerStatuses[0].restartCount).toBe(0);
  }

  scenario(
    'issued-install',
    async () => {
      const [properties = ''] = readSectionCode('docs/tls.md', 'Clients', 'properties');
      const configuration = properties
        .replace('client.pem', 'tls-combined.pem')
        .replaceAll('/etc/app', '/identity');
      release.namespace.write('client.properties', configuration);
      return await release.measureDuring(async () => {
        const output = await release.namespace.runShell(`helm test orders
          kubectl exec -i tls-client -- sh -c 'cat > /tmp/client.properties
            zkCli.sh -client-configuration /tmp/client.properties -server $ZOOKEEPER_SERVERS create /java' < client.properties`);
        expect(output).toContain('Created /java');
      });
    },
    { needs },
  );

  scenario(
    'issued-scaling',
    async () => {
      const scale = (servers: number) => async () => {
        await withoutRestart(() => release.upgrade(`servers=${servers}`));
        expect((await release.readConnectString('tls')).split(',')).toHaveLength(servers);
      };
      const measurements = await release.measureDuring(scale(5), 5);
      await release.measureDuring(scale(3));
      return { ...measurements, note: 'no restart; measured from 3 to 5' };
    },
    { needs },
  );

  scenario(
    'issued-renewal',
    () =>
      release.measureDuring(() =>
        withoutRestart(async () => {
          for (const kind of ['client', 'quorum'] as const)
            await release.untilServed(kind, await renew(release.namespace, `${fullname}-issued-${kind}`));
        }),
      ),
    { needs },
  );

  scenario(
    'issued-reinstall',
    async () => {
      const { namespace } = release;
      const readCas = () =>
        namespace.runShell(
          `kubectl get secret ${fullname}-issued-{client,quorum} -o 'jsonpath={..ca\\.crt}'`,
        );
      const before = await readCas();
      const measurements = await release.measureDuring(async () => {
        await namespace.runShell('helm uninstall orders --wait --cascade=foreground');
        await release.install(issuedValues);
        await namespace.runShell('kubectl wait --for=condition=Ready certificate --all --timeout=2m');
      });
      expect(await readCas()).toBe(before);
      return { ...measurements, note: 'same CAs' };
    },
    { needs },
  );

  scenario(
    'issued-rotation',
    () =>
      release.measureDuring(() =>
        release.rotateCa('client', `${fullname}-issued-client`, 'tls.certManager.client.caGeneration=2'),
      ),
    { needs },
  );
});

scenario(
  'issued-from-plaintext',
  async () => {
    const release = await IssuedRelease.create('from-plaintext');
    const { namespace } = release;
    await release.install('');
    const plaintext = await release.readConnectString('plaintext');
    const traffic = await Traffic.create(namespace);
    const measurements = await traffic.measureDuring(plaintext, plaintext.split(','), async () => {
      const inOneStep = `helm upgrade orders ${chart} --reset-then-reuse-values --set tls.certManager.issue=both`;
      expect((await namespace.tryShell(inOneStep)).text).toContain(
        'tls.client.mode=allow and tls.quorum.mode=accept',
      );
      await release.roll(readExamples('Enable TLS on a running ensemble').join(''));
      await release.upgrade('tls.quorum.mode=prefer');
    });
    expect(await release.readConnectString('plaintext')).toBe(plaintext);
    await release.startApplication();
    await release.measureDuring(() => release.upgrade('tls.client.mode=require,tls.quorum.mode=require'));
    expect(await release.readConnectString('plaintext')).toBe('');
    return { ...measurements, note: 'measured until the client moves to TLS' };
  },
  { needs },
);

describe('a release that uses certificates.yaml', () => {
  let release: IssuedRelease;

  shareDeployment(async () => {
    release = await IssuedRelease.create('from-file');
    await applyCertificatesFile(release.namespace, fullname);
    await release.install(readExamples('Enable TLS on a new ensemble', 'yaml').join(''));
    await release.startApplication('zk-clients');
  });

  scenario(
    'issued-quorum-from-file',
    () =>
      release.measureDuring(() =>
        release.rotateCa('quorum', 'zk-quorum-tls', 'tls.certManager.issue=quorum'),
      ),
    { needs },
  );

  scenario(
    'issued-client-from-file',
    () => release.measureDuring(() => release.rotateCa('client', 'zk-tls', 'tls.certManager.issue=both')),
    { needs, after: 'issued-quorum-from-file' },
  );
});
