// Issues, renews and inspects the certificates of cert-manager.
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { readSectionCode } from '../support/documents/blocks.ts';
import { until } from '../support/process/poll.ts';
import { checkout, type Namespace } from './namespace.ts';

/** @param fullname replaces the name of the manual's release in the DNS names */
export async function applyCertificatesFile(namespace: Namespace, fullname = 'zk-zookeeper'): Promise<void> {
  const file = 'deploy/kubernetes/cert-manager/certificates.yaml';
  const manifests = readFileSync(join(checkout, file), 'utf8');
  namespace.write(
    'certificates.yaml',
    manifests.replaceAll(/(?<=\w\.)zookeeper\b/g, namespace.name).replaceAll('zk-zookeeper', fullname),
  );
  const [commands = ''] = readSectionCode('docs/tls.md', 'Create the Secrets', 'console');
  await namespace.runShell(commands.replaceAll(/^\$ /gm, '').replace(file, 'certificates.yaml'));
}

/** Starts a renewal as `cmctl renew` does, and returns the new certificate's expiry time. */
export async function renew(namespace: Namespace, name: string): Promise<number> {
  const readExpiry = async () =>
    Date.parse(await namespace.kubectl('get', `certificate/${name}`, '-o=jsonpath={.status.notAfter}'));
  const previous = await readExpiry();
  const value = { type: 'Issuing', status: 'True', reason: 'ManuallyTriggered' };
  const patch = JSON.stringify([{ op: 'add', path: '/status/conditions/-', value }]);
  await namespace.kubectl('patch', `certificate/${name}`, '--subresource=status', '--type=json', '-p', patch);
  await until(`cert-manager to renew ${name}`, async () => (await readExpiry()) > previous, 120_000);
  return await readExpiry();
}

export async function readServedExpiry(namespace: Namespace, pod: string, port: string): Promise<number> {
  const output = await namespace.kubectl('exec', pod, '--', 'zk-ok', '--certificates', '--json');
  const certificates: readonly { where: string; until: string }[] = JSON.parse(output).certificates;
  return Date.parse(certificates.find(({ where }) => where === `port ${port}`)?.until ?? '');
}
