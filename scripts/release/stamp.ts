// Rewrites source files for a release. The repository's files assume a clone and a self-built image; the stamped copies
// name the published version, image, chart and manual.
import { posix } from 'node:path';
import { type Document, isMap, parseDocument } from 'yaml';
import { ReleaseError } from './error.ts';
import { chartArguments, installPackageCommands, renderInstallation } from './notes.ts';
import { isPrerelease, type Plan, projectName, tagOf } from './plan.ts';

export const chartDirectory = `deploy/helm/${projectName}`;

type Stamp = (text: string, plan: Plan, path: string) => string;

/** Every rule whose pattern matches a file's path applies, in this order. */
const rules: readonly (readonly [RegExp, Stamp])[] = [
  [/^package\.json$/, stampPackage],
  [/^deploy\/helm\/[^/]+\/Chart\.yaml$/, stampChart],
  [/^deploy\/helm\//, stampChartImage],
  [/^deploy\/kubernetes\/base\/kustomization\.yaml$/, stampKustomization],
  [/^docker\/compose\.yaml$/, stampCompose],
  [/^(?:README|docs\/.*|deploy\/.*)\.md$/, stampCommands],
  [/^docs\/.*\.md$/, stampExamples],
  [/^docs\/gitops\.md$/, stampChartSources],
  [/^(?:deploy\/helm\/[^/]+\/)?README\.md$/, makeLinksAbsolute],
  [/^(?:deploy\/helm\/|deploy\/monitoring\/.*\.(?:yaml|json)$|docker\/compose\.yaml$)/, linkToManual],
];

export const needsStamp = (path: string): boolean => rules.some(([pattern]) => pattern.test(path));

/** @throws {ReleaseError} if the result would still say that nothing is published */
export function stamp(path: string, source: string, plan: Plan): string {
  const text = rules.reduce(
    (text, [pattern, rule]) => (pattern.test(path) ? rule(text, plan, path) : text),
    source,
  );
  const claim =
    /no (?:image|package|chart)[\w ]* is published|(?:image|chart) is not published|no published image/i.exec(
      text,
    );
  if (claim === null) return text;
  throw new ReleaseError({
    message: `the released ${path} would say "${claim[0]}"`,
    fix: 'remove the text, or in Markdown enclose it in <!-- unreleased --> and <!-- /unreleased -->',
  });
}

function stampPackage(text: string, { version, commit, siteUrl, repositoryUrl }: Plan): string {
  // npm compares the repository with the provenance. A rerun recognizes its own package by gitHead.
  const repository = { type: 'git', url: `git+${repositoryUrl}.git` };
  const fields = { version, gitHead: commit, homepage: siteUrl, bugs: `${repositoryUrl}/issues`, repository };
  return `${JSON.stringify({ ...JSON.parse(text), ...fields }, null, 2)}\n`;
}

function stampChart(text: string, plan: Plan): string {
  return editYaml(text, (chart) => {
    const fields = {
      version: plan.version,
      appVersion: plan.version,
      home: plan.siteUrl,
      sources: [plan.repositoryUrl],
    };
    for (const [key, value] of Object.entries(fields)) chart.set(key, value);
    const annotations = {
      'artifacthub.io/images': `- name: ${projectName}\n  image: ${plan.image}:${plan.version}\n`,
      'artifacthub.io/links': `- name: Manual\n  url: ${plan.siteUrl}\n- name: support\n  url: ${plan.repositoryUrl}/issues\n`,
      'artifacthub.io/prerelease': String(isPrerelease(plan)),
      'org.opencontainers.image.revision': plan.commit,
    };
    for (const [key, value] of Object.entries(annotations)) chart.setIn(['annotations', key], value);
  });
}

/** Sets the default of image.repository in values.yaml, in its generated copy, and in the README's table. */
function stampChartImage(text: string, { image }: Plan): string {
  return text
    .replace(/^( +repository: )zk-bootstrap$/m, `$1${image}`)
    .replace(/(`image\.repository` *\| `")zk-bootstrap/, `$1${image}`)
    .replaceAll('. No image is published: build and push your own', '');
}

function stampKustomization(text: string, { image, version }: Plan): string {
  return editYaml(text, (kustomization) => {
    kustomization.delete('images');
    kustomization.set('images', [{ name: projectName, newName: image, newTag: version }]);
  });
}

/** Replaces the build with the published image, and removes the comments that assume a clone. */
function stampCompose(text: string, { image, version }: Plan): string {
  const edited = editYaml(text, (compose) => {
    compose.setIn(['x-server', 'image'], `${image}:${version}`);
    const services = compose.get('services');
    for (const { value } of isMap(services) ? services.items : []) if (isMap(value)) value.delete('build');
  });
  return edited
    .replace(/-f docker\/compose\.yaml up --build/, 'up')
    .replace('docker/.env', '.env')
    .replace(/^#.*\bJRE_IMAGE\b.*\n/m, '')
    .replace('compose.metrics.yaml', 'docs/images.md');
}

function stampCommands(text: string, plan: Plan): string {
  return text
    .replace(/^ *<!-- unreleased -->\n.*?<!-- \/unreleased -->\n/gms, '')
    .replace('<!-- install -->', renderInstallation(plan))
    .replace('image: registry.example/zk-bootstrap:0.1.0', `image: ${plan.image}:${plan.version}`)
    .replace(
      /(\bhelm (?:[^\n`]* )?(?:install|upgrade|template) [^\n`]*)deploy\/helm\/zk-bootstrap(?![\w/])/g,
      `$1${chartArguments(plan)}`,
    )
    .replace(
      /(?: \\\n)? +--set image\.(?:repository=registry\.example\/zk-bootstrap|tag=0\.1\.0)(?=\s)/g,
      '',
    );
}

/** Replaces the placeholders in the manual's example files, and the installation from a clone. */
function stampExamples(text: string, plan: Plan): string {
  const { image, version, chartPath } = plan;
  const [registry, ...path] = image.split('/');
  return text
    .replace(/registry\.example\/zk-bootstrap(, (?:tag|newTag): )0\.1\.0/g, `${image}$1${version}`)
    .replaceAll(
      'registry: registry.example, repository: zk-bootstrap, tag: compat',
      `registry: ${registry}, repository: ${path.join('/')}, tag: ${version}-compat`,
    )
    .replace(
      /version: .*(\n +repository: )file:\S+\/deploy\/helm\/zk-bootstrap$/gm,
      `version: ${version}$1oci://${chartPath}`,
    )
    .replace(/^npm pack .*\nnpm install .*/gm, installPackageCommands(plan).join('\n'));
}

/** Makes the Argo CD, Flux and k3s examples read the published chart instead of a Git repository or the user's registry. */
function stampChartSources(text: string, { chartPath, version }: Plan): string {
  return text
    .replace(
      /repoURL: \S+\.git(\n +)path: .*/,
      `repoURL: ${chartPath}$1chart: ${projectName}$1targetRevision: ${version}`,
    )
    .replace(`chart: ${chartDirectory}`, `chart: ${projectName}`)
    .replace(/reconcileStrategy: Revision.*/, `version: ${version}`)
    .replace(/chart: oci:\S+(\n +version: ).*/, `chart: oci://${chartPath}/${projectName}$1${version}`)
    .replaceAll('kind: GitRepository', 'kind: HelmRepository')
    .replace(/url: \S+\.git(\n +)ref: .*/, `type: oci$1url: oci://${chartPath}`);
}

/** npm and Artifact Hub show a README without the files around it. */
function makeLinksAbsolute(text: string, plan: Plan, path: string): string {
  return text.replace(
    /(!?)(\[[^\]]*\])\((?![a-z]+:|#)([^)#]+)(#[^)]*)?\)/g,
    (_link, bang, label, target, anchor = '') => {
      const file = posix.join(posix.dirname(path), target);
      const url = /^docs\/.*\.md$/.test(file)
        ? pageUrl(plan, file)
        : `${plan.repositoryUrl}/${bang ? 'raw' : 'blob'}/${tagOf(plan)}/${file}`;
      return `${bang}${label}(${url}${anchor})`;
    },
  );
}

/** Replaces the mentions of manual pages in messages, comments and runbook URLs. */
function linkToManual(text: string, plan: Plan): string {
  return text
    .replace(/^# Each runbook_url is relative.*\n/m, '')
    .replace(/(?<![\w/])docs\/[\w/-]+\.md\b/g, (file) => pageUrl(plan, file));
}

function pageUrl({ siteUrl }: Plan, file: string): string {
  return (
    siteUrl +
    file
      .slice('docs/'.length)
      .replace(/README\.md$/, '')
      .replace(/\.md$/, '.html')
  );
}

function editYaml(text: string, edit: (document: Document) => void): string {
  const document = parseDocument(text);
  edit(document);
  return document.toString({ lineWidth: 0, flowCollectionPadding: false });
}
