// Checks the flags, values and files in every kubectl and helm command in README.md, docs and deploy. No cluster is needed.

import { globSync, readdirSync, readFileSync, writeFileSync } from 'node:fs';
import { join, relative } from 'node:path';
import { fileURLToPath } from 'node:url';
import { describe, expect, it } from 'vitest';
import { parse, stringify } from 'yaml';
import { type Block, readBlocks, readSectionCode } from '../support/documents/blocks.ts';
import { extractCommands } from '../support/documents/examples.ts';
import {
  deployDirectory,
  helmTemplate,
  kustomize,
  type Manifest,
  parseManifests,
} from '../support/kubernetes/manifests.ts';
import { createOfflineShell } from '../support/kubernetes/offline-shell.ts';
import { temporaryDirectory } from '../support/process/run.ts';

const root = fileURLToPath(new URL('../..', import.meta.url));
const [overlay = ''] = readSectionCode('docs/kubernetes.md', 'Install', 'yaml');

const manual = globSync(['README.md', 'docs/*.md', 'deploy/**/README.md'], {
  cwd: root,
  exclude: ['docs/commands.md'],
}).sort();

const pages = manual
  .map((page) => ({ page, blocks: readBlocks(page) }))
  .filter(({ blocks }) => blocks.some(hasClusterCommand));

function hasClusterCommand(block: Block): boolean {
  return ['sh', 'console'].includes(block.language) && /\b(?:kubectl|helm) /.test(extractCommands(block));
}

/** Returns the functions and literal variables that a section defines before `block`, because its steps share one shell. */
function listDefinitions(blocks: readonly Block[], block: Block): readonly string[] {
  return blocks
    .slice(0, blocks.indexOf(block))
    .filter(({ heading, language }) => heading === block.heading && language === 'sh')
    .flatMap(({ code }) => code.match(/^\w+=[\w-]+(?: \w+=[\w-]+)*$|^\w+\(\) \{$.*?^\}$/gms) ?? []);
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
      if (hasClusterCommand(block))
        errors.push(
          await shell.validate([...listDefinitions(blocks, block), extractCommands(block)].join('\n')),
        );
    }
    expect(errors.filter(Boolean)).toEqual([]);
  });
});

// With --reuse-values, null removes nothing. With only --set, every other value returns to its default.
it('passes a values file or --reset-then-reuse-values in every helm upgrade command', () => {
  const commands = manual.flatMap(
    (page) =>
      readFileSync(join(root, page), 'utf8').match(/helm (?:-n \S+ )?upgrade (?:\\\n|[^`\n])*/g) ?? [],
  );
  const withFlags = commands.filter((command) => / -/.test(command));
  expect(withFlags).not.toEqual([]);
  expect(
    withFlags.filter(
      (command) => command.includes('--reuse-values') || !/ (?:-f|--reset-then-reuse-values) /.test(command),
    ),
  ).toEqual([]);
});

// Helm 3 lacks the flag, and Helm 4 rejects it for a release that Helm 3 installed.
it('passes --force-conflicts in no command', () => {
  const blocks = pages.flatMap((page) => page.blocks);
  expect(blocks.filter(({ code }) => code.includes('--force-conflicts'))).toEqual([]);
});

describe('the commands that halt a rollout', () => {
  const lines = readSectionCode('docs/kubernetes.md', 'Halt a rollout').join('').trim().split('\n');

  it("patch as Helm's field manager, then let a waiting upgrade exit, and only then roll back", () => {
    expect(lines.slice(0, -1)).toEqual([
      expect.stringMatching(/^kubectl .*patch .*--field-manager=helm /),
      expect.stringMatching(/^# Interrupt .* exits/),
      expect.stringMatching(/^helm .*rollback /),
    ]);
  });

  it('report the rollout status only if the partition is 0 again', () => {
    expect(lines.at(-1)).toMatch(
      /^kubectl .*wait .*\.partition\}'=0 .*--timeout=0 && kubectl .*rollout status /,
    );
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

describe('the selector of the uninstall command', () => {
  const [, uninstall = ''] = readSectionCode('docs/kubernetes.md', 'Uninstall');
  const [, selector = ''] = /^kubectl delete -k \. --selector='(.+)'$/m.exec(uninstall) ?? [];
  const overlays = `${deployDirectory}/kubernetes/overlays`;

  /** Supports only the terms `!KEY` and `KEY!=VALUE`. */
  function listExcluded(manifests: readonly Manifest[], terms = selector): string[] {
    const isExcluded = (labels: Record<string, string> = {}) =>
      terms.split(',').some((term) => {
        const [key = '', value] = term.split('!=');
        return value === undefined ? key.replace(/^!/, '') in labels : labels[key] === value;
      });
    return manifests
      .filter(({ metadata }) => isExcluded(metadata.labels))
      .map(({ kind, metadata }) => `${kind}/${metadata.name}`);
  }

  const claim = 'PersistentVolumeClaim/zk-backups';

  it.each(readdirSync(overlays))('excludes nothing but a backup PVC in the overlay %s', async (name) => {
    const manifests = parseManifests(await kustomize(`${overlays}/${name}`));
    expect(listExcluded(manifests)).toEqual(name === 'backup' ? [claim] : []);
  });

  it('excludes the backup PVC if an overlay overwrites its standard labels', async () => {
    using directory = temporaryDirectory();
    const keys = ['name', 'instance', 'version', 'component', 'part-of', 'managed-by'];
    const pairs = Object.fromEntries(keys.map((key) => [`app.kubernetes.io/${key}`, 'zookeeper']));
    const resources = [relative(directory.path, `${overlays}/backup`)];
    writeFileSync(`${directory.path}/kustomization.yaml`, stringify({ resources, labels: [{ pairs }] }));
    expect(listExcluded(parseManifests(await kustomize(directory.path)))).toEqual([claim]);
  });

  it('stays compatible with the earlier selector, and with earlier copies of the manifests', async () => {
    const manifests = parseManifests(await kustomize(`${overlays}/backup`));
    expect(listExcluded(manifests, 'app.kubernetes.io/component!=backup-storage')).toEqual([claim]);
    const metadata = { name: 'zk-backups', labels: { 'app.kubernetes.io/component': 'backup-storage' } };
    expect(listExcluded([{ kind: 'PersistentVolumeClaim', metadata }])).toEqual([claim]);
  });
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
