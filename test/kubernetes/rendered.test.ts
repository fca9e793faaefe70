// Compares the rendered manifests and chart with their golden files, and validates them against the schemas of the oldest
// and newest supported Kubernetes versions. The Kustomize base and the default chart are stored whole. Every other
// rendering is stored as a unified diff against one of them. `vitest run -u` updates both kinds.
import { cpSync, readdirSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { createTwoFilesPatch, FILE_HEADERS_ONLY } from 'diff';
import { execa } from 'execa';
import { beforeAll, describe, expect, it } from 'vitest';
import {
  helm,
  installOldestHelm,
  installValidator,
  validator,
} from '../support/kubernetes/kubernetes-tools.ts';
import {
  chart,
  containerEnvironment,
  findManifest,
  kustomize,
  parseManifests,
  supportedVersions,
} from '../support/kubernetes/manifests.ts';
import { renderings as servingRenderings, specialRenderings } from '../support/kubernetes/renderings.ts';
import { temporaryDirectory } from '../support/process/run.ts';

const renderings = [...servingRenderings, ...specialRenderings];
const goldenDirectory = fileURLToPath(new URL('golden', import.meta.url));

const outputs = new Map<string, Promise<string>>();

/** Runs Helm or Kustomize only once for each rendering. */
function renderOnce(name: string): Promise<string> {
  const output = outputs.get(name) ?? renderings.find((rendering) => rendering.name === name)?.render();
  if (!output) throw new Error(`there is no rendering named ${name}`);
  outputs.set(name, output);
  return output;
}

function baselineName(name: string): string {
  return name.startsWith('chart-') ? 'chart-default' : 'base';
}

function goldenFileName(name: string): string {
  return name === baselineName(name) ? `${name}.yaml` : `${name}.diff`;
}

/** Omits the text of the rollout check's scripts, which the chart copies into a ConfigMap unchanged. */
async function renderWithoutScripts(name: string): Promise<string> {
  const scriptEntry = /^( {2}[\w-]+\.ts:) \|\n(?: {4}.*\n| *\n)*/gm;
  return (await renderOnce(name)).replace(scriptEntry, '$1 (omitted)\n');
}

async function buildGolden(name: string): Promise<string> {
  const baseline = baselineName(name);
  const output = await renderWithoutScripts(name);
  if (name === baseline) return output;
  return createTwoFilesPatch(
    `${baseline}.yaml`,
    `${name}.yaml`,
    await renderWithoutScripts(baseline),
    output,
    undefined,
    undefined,
    {
      headerOptions: FILE_HEADERS_ONLY,
    },
  );
}

describe('the golden files', () => {
  it.each(renderings)('match the output of $name', async ({ name }) => {
    await expect(await buildGolden(name)).toMatchFileSnapshot(join(goldenDirectory, goldenFileName(name)));
  });

  it('match the output of the oldest supported Helm', async () => {
    const oldestHelm = await installOldestHelm();
    for (const { name, render } of renderings.filter(({ name }) => name.startsWith('chart-')))
      expect(await render(oldestHelm), name).toBe(await renderOnce(name));
  }, 1_200_000);

  it('include no file without a rendering', () => {
    const expected = renderings.map(({ name }) => goldenFileName(name));
    expect(readdirSync(goldenDirectory).sort()).toEqual(expected.sort());
  });
});

describe('schema validation', () => {
  beforeAll(installValidator, 600_000);

  /** Returns the validator's error output, which is empty if the manifests are valid. */
  async function validate(manifestsByName: Readonly<Record<string, string>>): Promise<string> {
    using directory = temporaryDirectory();
    const files = Object.entries(manifestsByName).map(([name, manifests]) => {
      const file = join(directory.path, `${name}.yaml`);
      writeFileSync(file, manifests);
      return file;
    });
    const versions = Object.values(supportedVersions).join(',');
    const args = [validator.program, versions, validator.customResources, ...files];
    const { all } = await execa('python3', args, {
      env: { PYTHONPATH: validator.python },
      reject: false,
      all: true,
    });
    return all;
  }

  it(`accepts every rendering for Kubernetes ${supportedVersions.oldest} and ${supportedVersions.newest}`, async () => {
    const manifestsByName: Record<string, string> = {};
    for (const { name } of renderings) manifestsByName[name] = await renderOnce(name);
    expect(await validate(manifestsByName)).toBe('');
  }, 180_000);

  it.each([
    ['an unknown field', 'serviceName: zk-headless', 'servicename: zk-headless', 'servicename'],
    ['a string in a numeric field', 'replicas: 3', 'replicas: three', "'three' is not of type 'integer'"],
    ['an unknown kind', 'kind: PodDisruptionBudget', 'kind: DisruptionBudget', "Couldn't find schema"],
    ['a removed API version', 'apiVersion: policy/v1', 'apiVersion: policy/v1beta1', "Couldn't find schema"],
    ['an unknown field in a custom resource', 'interval: 30s', 'every: 30s', "'every' was unexpected"],
  ])('rejects %s', async (_label, validLine, invalidLine, error) => {
    const manifests = await renderOnce('overlay-service-monitor');
    expect(manifests).toContain(validLine);
    expect(await validate({ invalid: manifests.replace(validLine, invalidLine) })).toContain(error);
  });
});

it.each(Object.values(supportedVersions))(
  'passes helm lint without warnings for Kubernetes %s',
  async (version) => {
    const { stdout, exitCode } = await execa(helm, ['lint', chart, '--strict', '--kube-version', version]);
    expect(exitCode).toBe(0);
    expect(stdout).not.toMatch(/\[(?:WARNING|ERROR)\]/);
  },
);

it('renders the example overlay in docs/kubernetes.md with all its customizations', async () => {
  using directory = temporaryDirectory();
  const guide = readFileSync(new URL('../../docs/kubernetes.md', import.meta.url), 'utf8');
  const [, example = ''] = /```yaml\n(# kustomization\.yaml\n[^`]*)```/.exec(guide) ?? [];
  writeFileSync(join(directory.path, 'kustomization.yaml'), example);
  // Kustomize does not follow symbolic links that lead out of the directory, so the manifests are copied.
  cpSync(new URL('../../deploy', import.meta.url), join(directory.path, 'zk-bootstrap/deploy'), {
    recursive: true,
  });
  const statefulSet = findManifest(parseManifests(await kustomize(directory.path)), 'StatefulSet');
  expect(statefulSet.metadata.namespace).toBe('zookeeper');
  expect(statefulSet.spec.replicas).toBe(3);
  expect(containerEnvironment(statefulSet)).toEqual({
    ZK_REPLICAS: '3',
    ZK_MEMBERSHIP: 'auto',
    ZK_AUTO_RESYNC: 'true',
    ZK_HOLD_ON_VOLUME_ERROR: 'true',
    ZK_METRICS_PORT: '7000',
  });
  expect(statefulSet.spec.template.spec.topologySpreadConstraints[0].minDomains).toBe(3);
  expect(statefulSet.spec.template.spec.containers[0].image).toBe('registry.example/zk-bootstrap:0.1.0');
});
