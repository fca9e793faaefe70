// Installs manifests as a Helm release that stands in for another project's chart.
import { mkdirSync } from 'node:fs';
import { join } from 'node:path';
import { stringify } from 'yaml';
import type { Manifest } from '../support/kubernetes/manifests.ts';
import type { Namespace } from './namespace.ts';

export async function installStandIn(
  namespace: Namespace,
  release: string,
  manifests: readonly Manifest[],
): Promise<void> {
  mkdirSync(join(namespace.directory, 'stand-in/templates'), { recursive: true });
  namespace.write(
    'stand-in/Chart.yaml',
    stringify({ apiVersion: 'v2', name: 'zookeeper', version: '1.0.0' }),
  );
  namespace.write(
    'stand-in/templates/all.yaml',
    // Helm reads YAML 1.1, where a bare yes or no is not a string.
    manifests.map((manifest) => stringify(manifest, { version: '1.1' })).join('---\n'),
  );
  await namespace.runShell(`helm install ${release} stand-in`);
}
