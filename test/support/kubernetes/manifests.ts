// Renders the kustomize manifests and the Helm chart, and looks up objects in the output.
import { cpSync, globSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { execa } from 'execa';
import { parseAllDocuments, stringify } from 'yaml';
import { temporaryDirectory } from '../process/run.ts';
import { helm, kubectl } from './kubernetes-tools.ts';

/** The range of Kubernetes versions that the manifests support. */
export const supportedVersions = { oldest: '1.27', newest: '1.37' } as const;

const release = 'myzk';
export const deployDirectory = fileURLToPath(new URL('../../../deploy', import.meta.url));
export const chart = `${deployDirectory}/helm/zk-bootstrap`;
/** The chart's values.yaml in the last release. */
export const lastReleaseValues = join(
  import.meta.dirname,
  '../../kubernetes/released-values/last-release.yaml',
);

/** Any Kubernetes object. It is untyped because other tests validate the manifests against the schemas. */
// biome-ignore lint/suspicious/noExplicitAny: validated against the schemas of Kubernetes
export type Manifest = any;

export async function kustomize(directory: string): Promise<string> {
  const { stdout } = await execa(kubectl, ['kustomize', directory]);
  return `${stdout}\n`;
}

interface HelmOptions {
  readonly name?: string;
  readonly directory?: string;
  readonly helmPath?: string | undefined;
  /** Additional APIs that the cluster offers. */
  readonly apiVersions?: readonly string[];
}

interface HelmResult {
  readonly status: number | undefined;
  readonly stdout: string;
  readonly stderr: string;
}

/** Runs `helm template` with the given values, or with the text of a values file. */
export async function helmTemplate(
  values: object | string,
  { name = release, directory = chart, helmPath = helm, apiVersions = [] }: HelmOptions = {},
): Promise<HelmResult> {
  const args = ['template', name, directory, '--kube-version', supportedVersions.newest, '--values', '-'];
  const apiFlags = apiVersions.map((version) => `--api-versions=${version}`);
  const { exitCode, stdout, stderr } = await execa(helmPath, [...args, ...apiFlags], {
    input: typeof values === 'string' ? values : stringify(values),
    reject: false,
  });
  return {
    status: exitCode,
    stdout: `${stdout}\n`,
    stderr,
  };
}

/** Returns the rendered objects. Throws if the chart rejects the values. */
export async function renderChart(values: object, options?: HelmOptions): Promise<readonly Manifest[]> {
  const { status, stdout, stderr } = await helmTemplate(values, options);
  if (status !== 0) throw new Error(stderr);
  return parseManifests(stdout);
}

/** Returns the message of each problem that the chart reported. */
export function listErrors(stderr: string): readonly string[] {
  return stderr.match(/(?<=^zk-bootstrap: error: ).*/gm) ?? [];
}

/** What `lookup` returns for each kind of object. A kind that is not listed is not found. */
type Lookups = Readonly<Record<string, Manifest>>;

interface CopyOptions {
  readonly lookups?: Lookups;
  /** A values.yaml that replaces the chart's, as `--reuse-values` does. */
  readonly reusedValues?: string;
  /** The commit ID of Helm's build, which is empty except in a release build of the CLI. */
  readonly helmCommit?: string;
}

/** Copies the chart into a directory, and stubs its lookups. */
function copyChart(directory: string, { lookups = {}, reusedValues, helmCommit }: CopyOptions): string {
  const copy = join(directory, 'chart');
  cpSync(chart, copy, { recursive: true });
  if (reusedValues) cpSync(reusedValues, join(copy, 'values.yaml'));
  stubLookups(copy, lookups);
  if (helmCommit !== undefined)
    replaceInTemplates(copy, /\.Capabilities\.HelmVersion\.GitCommit/g, () => JSON.stringify(helmCommit));
  return copy;
}

/** Replaces each `lookup` call in a copy of the chart with its result. */
export function stubLookups(copy: string, lookups: Lookups): void {
  // `omit` consumes the namespace and name arguments, and leaves the object unchanged.
  const stub = (_call: string, kind: string) =>
    `omit (fromJson ${JSON.stringify(JSON.stringify(lookups[kind] ?? {}))})`;
  replaceInTemplates(copy, /lookup "[\w./]+" "(\w+)"/g, stub);
}

function replaceInTemplates(copy: string, pattern: RegExp, replace: (...match: string[]) => string): void {
  for (const file of globSync(`${copy}/templates/**/*.*`))
    writeFileSync(file, readFileSync(file, 'utf8').replaceAll(pattern, replace));
}

/** Runs `helm template` as if Helm had cluster access, reused an earlier chart's values, or were another build. */
export async function helmTemplateWith(values: object, options: CopyOptions): Promise<HelmResult> {
  using directory = temporaryDirectory();
  return await helmTemplate(values, { directory: copyChart(directory.path, options) });
}

/**
 * Renders the chart as if the cluster had a StatefulSet and PVCs.
 * @param running the StatefulSet, or {} if there is none
 */
export async function helmUpgrade(
  values: object,
  running: Manifest,
  claims: readonly Manifest[] = [],
): Promise<HelmResult> {
  const lookups = { StatefulSet: running, PersistentVolumeClaim: { items: claims } };
  return await helmTemplateWith(values, { lookups });
}

/** Parses every object, including the temporary ones that the rollout check's Jobs use. */
export function parseAllManifests(text: string): readonly Manifest[] {
  return parseAllDocuments(text)
    .map((document) => document.toJS())
    .filter((manifest) => manifest !== null);
}

/** Parses the objects, except for the rollout check's temporary ServiceAccount, Role, RoleBinding and ConfigMap. */
export function parseManifests(text: string): readonly Manifest[] {
  return parseAllManifests(text).filter(({ metadata }) => !metadata?.name.endsWith('-rollout'));
}

/** Returns the only object of a kind whose name ends with `nameSuffix`. Throws unless exactly one matches. */
export function findManifest(manifests: readonly Manifest[], kind: string, nameSuffix = ''): Manifest {
  const matches = manifests.filter(
    (manifest) => manifest.kind === kind && manifest.metadata.name.endsWith(nameSuffix),
  );
  if (matches.length !== 1) throw new Error(`expected one ${kind} ${nameSuffix}, got ${matches.length}`);
  return matches[0];
}

/** Returns the environment variables of the server container. */
export function containerEnvironment(statefulSet: Manifest): Record<string, string> {
  const { env } = statefulSet.spec.template.spec.containers[0];
  return Object.fromEntries(env.map(({ name, value }: Manifest) => [name, value]));
}

/** Renders NOTES.txt. `helm template` omits the notes, so a copy of the chart wraps them in a manifest. */
export async function renderNotes(values: object, options: CopyOptions = {}): Promise<string> {
  using directory = temporaryDirectory();
  const copy = copyChart(directory.path, options);
  const notes = readFileSync(`${copy}/templates/NOTES.txt`, 'utf8');
  rmSync(`${copy}/templates/NOTES.txt`);
  writeFileSync(`${copy}/templates/_notes.tpl`, `{{ define "notes" }}${notes}{{ end }}`);
  writeFileSync(`${copy}/templates/notes.yaml`, 'notes: {{ include "notes" . | toJson }}\n');
  const args = ['template', release, copy, '--kube-version', supportedVersions.newest, '--values', '-'];
  const { stdout } = await execa(helm, [...args, '--show-only', 'templates/notes.yaml'], {
    input: stringify(values),
  });
  return parseManifests(stdout)[0].notes;
}
