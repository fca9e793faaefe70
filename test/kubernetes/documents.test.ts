// Checks the flags, values and files in every kubectl and helm command in README.md, docs and deploy. No cluster is needed.

import { globSync, readdirSync } from 'node:fs';
import { fileURLToPath } from 'node:url';
import { describe, expect, it } from 'vitest';
import { parse } from 'yaml';
import { type Block, readBlocks, readSectionCode } from '../support/documents/blocks.ts';
import { extractCommands } from '../support/documents/examples.ts';
import { deployDirectory, helmTemplate, kustomize, parseManifests } from '../support/kubernetes/manifests.ts';
import { createOfflineShell } from '../support/kubernetes/offline-shell.ts';
import { temporaryDirectory } from '../support/process/run.ts';

const root = fileURLToPath(new URL('../..', import.meta.url));
const [overlay = ''] = readSectionCode('docs/kubernetes.md', 'Install', 'yaml');

const pages = globSync(['README.md', 'docs/*.md', 'deploy/**/README.md'], {
  cwd: root,
  exclude: ['docs/commands.md'],
})
  .sort()
  .map((page) => ({ page, blocks: readBlocks(page) }))
  .filter(({ blocks }) => blocks.some(hasClusterCommand));

function hasClusterCommand(block: Block): boolean {
  return ['sh', 'console'].includes(block.language) && /\b(?:kubectl|helm) /.test(extractCommands(block));
}

describe.each(pages)('$page', ({ blocks }) => {
  it('contains only valid kubectl and helm commands', async () => {
    using directory = temporaryDirectory();
    const shell = createOfflineShell(directory.path);
    shell.write('kustomization.yaml', overlay);
    shell.write('values.yaml', '');
    shell.write('s3.env', 'AWS_REGION=us-east-1');
    const errors: string[] = [];
    for (const block of blocks) {
      // Each section shows its values before the commands that use them.
      if (block.language === 'yaml' && !block.code.includes('kind: Kustomization'))
        shell.write('values.yaml', block.code);
      if (hasClusterCommand(block)) errors.push(await shell.validate(extractCommands(block)));
    }
    expect(errors.filter(Boolean)).toEqual([]);
  });
});

it.each(['Argo CD', 'Flux'])('renders the values of the example in %s', async (heading) => {
  const { spec } = parse(readSectionCode('docs/gitops.md', heading, 'yaml')[0] ?? '');
  const { stdout } = await helmTemplate(spec.values ?? spec.source.helm.valuesObject);
  expect(stdout).toContain('image: registry.example/zk-bootstrap:0.1.0');
});

it('renders the values of the k3s example, whose policy does not uninstall a failed release', async () => {
  const { spec } = parse(readSectionCode('docs/gitops.md', 'k3s and RKE2', 'yaml')[0] ?? '');
  expect(spec.failurePolicy).toBe('abort');
  const { stdout } = await helmTemplate(parse(spec.valuesContent));
  expect(stdout).toContain('image: registry.example/zk-bootstrap:0.1.0');
});

it('excludes only the backup PVC with the selector of the uninstall command', async () => {
  const [, uninstall = ''] = readSectionCode('docs/kubernetes.md', 'Uninstall');
  const [, label = '', value] =
    /^kubectl delete -k \. --selector='([\w./]+)!=([\w-]+)'$/m.exec(uninstall) ?? [];
  const excluded: string[] = [];
  for (const name of readdirSync(`${deployDirectory}/kubernetes/overlays`))
    for (const { kind, metadata } of parseManifests(
      await kustomize(`${deployDirectory}/kubernetes/overlays/${name}`),
    ))
      if (metadata.labels?.[label] === value) excluded.push(`${name}: ${kind}/${metadata.name}`);
  expect(excluded).toEqual(['backup: PersistentVolumeClaim/zk-backups']);
});

it('the offline shell detects flags, values, files and commands that do not exist', async () => {
  using directory = temporaryDirectory();
  const shell = createOfflineShell(directory.path);
  expect(await shell.validate('kubectl get pods --name zookeeper')).toContain('unknown flag: --name');
  expect(await shell.validate('helm install zk deploy/helm/zk-bootstrap --set server=3')).toContain('server');
  expect(await shell.validate('kubectl apply -k deploy/kubernetes/overlays/seven')).toContain('seven');
  expect(await shell.validate('kubectl apply -f deploy/gone.yaml')).toContain('gone.yaml');
  expect(await shell.validate('zk-gone')).toContain('command not found');
});
