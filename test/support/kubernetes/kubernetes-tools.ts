// Provides helm, kubectl and the Kubernetes schemas for the tests that render and validate manifests.
// A tool comes from PATH if its version is suitable, then from conda-forge, and is compiled only as a last resort.
import { createHash } from 'node:crypto';
import { copyFileSync, mkdirSync, readFileSync, renameSync, symlinkSync } from 'node:fs';
import { basename, dirname, join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { execa } from 'execa';
import { findExecutable } from '../../../src/base/exec.ts';
import { cachePath, fillOnce } from '../cache.ts';
import { installPythonPackages, requireCommand } from '../toolchain.ts';

interface Tool {
  /** The symlink through which the tests run the tool. */
  readonly path: string;
  readonly versionArgs: readonly string[];
  /** The versions whose output matches the golden files. */
  readonly suitable: RegExp;
  readonly condaPackage: string;
  /** A module path with a version, or a directory in ./tools. */
  readonly goPackage: string;
}

export const helm = cachePath('kubernetes/bin/helm');
export const kubectl = cachePath('kubernetes/bin/kubectl');

const tools: readonly Tool[] = [
  {
    path: helm,
    versionArgs: ['version', '--short'],
    suitable: /^v4\.(?:[2-9]|\d\d)\b/,
    condaPackage: 'kubernetes-helm=4.2',
    goPackage: 'helm.sh/helm/v4/cmd/helm@v4.2.0',
  },
  {
    path: kubectl,
    versionArgs: ['version', '--client'],
    suitable: /^Kustomize Version: v5\.(?:[7-9]|\d\d)\./m,
    condaPackage: 'kubernetes-client=1.34',
    goPackage: './kubectl',
  },
];

const helm3: Tool = {
  path: cachePath('kubernetes/helm-3/helm'),
  versionArgs: ['version', '--short'],
  suitable: /^v3\.(?:19|[2-9]\d)\b/,
  condaPackage: 'kubernetes-helm=3.19',
  goPackage: 'helm.sh/helm/v3/cmd/helm@v3.19.5',
};

/** The oldest version that docs/versions.md promises. */
const oldestHelm: Tool = {
  path: cachePath('kubernetes/helm-oldest/helm'),
  versionArgs: ['version', '--short'],
  suitable: /^v3\.14\b/,
  condaPackage: 'kubernetes-helm=3.14',
  goPackage: 'helm.sh/helm/v3/cmd/helm@v3.14.4',
};

const sources = fileURLToPath(new URL('tools', import.meta.url));
const readSource = (file: string): string => readFileSync(join(sources, file), 'utf8');
const prometheusOperator = 'github.com/prometheus-operator/prometheus-operator@v0.96.0';
const definitions = ['servicemonitors', 'prometheusrules'].map(
  (kind) => `monitoring.coreos.com_${kind}.yaml`,
);

export const validator = {
  program: join(sources, 'validate.py'),
  python: directoryFor('python', [readSource('requirements.txt')]),
  customResources: directoryFor('custom-resources', [prometheusOperator, ...definitions]),
};

/** Vitest's global setup. */
export async function setup(): Promise<void> {
  for (const tool of tools) await install(tool);
}

/** Installs the previous major version of Helm, which few tests need, and returns its path. */
export async function installHelm3(): Promise<string> {
  await install(helm3);
  return helm3.path;
}

/** Installs the oldest supported version of Helm, and returns its path. */
export async function installOldestHelm(): Promise<string> {
  await install(oldestHelm);
  return oldestHelm.path;
}

/** Downloads what `validator` needs. */
export async function installValidator(): Promise<void> {
  await Promise.all([
    fillOnce(validator.python, (staging) =>
      installPythonPackages(join(sources, 'requirements.txt'), staging),
    ),
    fillOnce(validator.customResources, downloadCustomResources),
  ]);
}

/** Makes `tool.path` a link to a suitable version of the tool. */
export async function install(tool: Tool): Promise<void> {
  if (await isSuitable(tool, tool.path)) return;
  const program = await obtain(tool);
  mkdirSync(dirname(tool.path), { recursive: true });
  // Replace the link atomically, because test files can install a tool concurrently.
  const link = `${tool.path}.${process.pid}`;
  symlinkSync(program, link);
  renameSync(link, tool.path);
}

async function isSuitable({ versionArgs, suitable }: Tool, program: string): Promise<boolean> {
  const { failed, stdout } = await execa(program, versionArgs, { reject: false, timeout: 30_000 });
  return !failed && suitable.test(stdout);
}

async function obtain(tool: Tool): Promise<string> {
  const name = basename(tool.path);
  const installed = findExecutable(name, process.env.PATH);
  if (installed && (await isSuitable(tool, installed))) return installed;
  const inputs = [
    tool.condaPackage,
    tool.goPackage,
    ...['go.mod', 'go.sum', 'kubectl/main.go'].map(readSource),
  ];
  const directory = await fillOnce(directoryFor(name, inputs), async (staging) => {
    const prefix = join(staging, 'env');
    const create = ['create', '--yes', '--prefix', prefix, '--override-channels', '--channel', 'conda-forge'];
    const { failed } = await execa('micromamba', [...create, tool.condaPackage], { reject: false });
    if (!failed) return;
    requireCommand('go', `install ${name} (${tool.condaPackage}), or micromamba, or Go 1.27`);
    console.error(`compiling ${name}; this takes several minutes, once`);
    const flags = ['-trimpath', '-buildvcs=false', '-ldflags=-s -w'];
    await execa('go', ['install', ...flags, tool.goPackage], {
      cwd: sources,
      env: { GOBIN: `${prefix}/bin` },
    });
  });
  return join(directory, 'env/bin', name);
}

async function downloadCustomResources(directory: string): Promise<void> {
  requireCommand('go', 'install Go 1.27, which downloads the Prometheus Operator CRDs');
  const { stdout } = await execa('go', ['mod', 'download', '-json', prometheusOperator], { cwd: directory });
  const { Dir: module }: { Dir: string } = JSON.parse(stdout);
  for (const file of definitions)
    copyFileSync(join(module, 'example/prometheus-operator-crd', file), join(directory, file));
}

/** The name includes a hash of the inputs, so changing one invalidates the cache entry. */
function directoryFor(name: string, inputs: readonly string[]): string {
  const hash = createHash('sha256').update(inputs.join('\0')).digest('hex').slice(0, 12);
  return cachePath('kubernetes', `${name}-${hash}`);
}
