// Builds everything but the images: the npm package, the chart, the manifests, the Compose file and the manual.
import { copyFileSync, renameSync, writeFileSync } from 'node:fs';
import { basename, join } from 'node:path';
import { ReleaseError } from './error.ts';
import { chartFile, packageFile } from './notes.ts';
import { type Plan, projectName, tagOf } from './plan.ts';
import { chartDirectory } from './stamp.ts';
import { exportSource, read, resetOutput, run } from './workspace.ts';

const copiedFiles = [
  'docker/compose.yaml',
  ...['alerts.yaml', 'prometheus-rule.yaml', 'certificates.yaml', 'dashboard.json'].map(
    (name) => `deploy/monitoring/${name}`,
  ),
];

export async function buildFiles(plan: Plan): Promise<void> {
  const directory = resetOutput('files');
  using source = await exportSource(plan);
  await buildPackage(plan, source.path, directory);
  await buildChart(plan, source.path, directory);
  const manifests = await read('kubectl', ['kustomize', join(source.path, 'deploy/kubernetes')]);
  requireReleasedImage(plan, 'zookeeper.yaml', manifests);
  writeFileSync(join(directory, 'zookeeper.yaml'), `${manifests}\n`);
  for (const file of copiedFiles) copyFileSync(join(source.path, file), join(directory, basename(file)));
  const env = {
    SITE_BASE: new URL(plan.siteUrl).pathname,
    SITE_REPOSITORY: plan.repositoryUrl,
    SITE_REF: tagOf(plan),
  };
  await run('npm', ['run', 'site', '--', resetOutput('site')], { cwd: source.path, env });
}

async function buildPackage(plan: Plan, source: string, directory: string): Promise<void> {
  // The prepare script installs the dependencies and builds.
  await run('npm', ['pack', '--loglevel=warn', '--pack-destination', directory], {
    cwd: source,
    env: { ZK_LOCAL_MIRROR: plan.localMirror },
  });
  // Helm gives the chart the same file name.
  const file = join(directory, packageFile(plan));
  renameSync(join(directory, `${projectName}-${plan.version}.tgz`), file);
  if ((await read('tar', ['--list', '--file', file])).includes('/zk-bootstrap-guard.jar')) return;
  throw new ReleaseError({
    message: 'the npm package lacks the server guard, which the build skipped',
    fix: 'install JDK 25 and Maven 3.10',
  });
}

async function buildChart(plan: Plan, source: string, directory: string): Promise<void> {
  const chart = join(source, chartDirectory);
  copyFileSync(join(source, 'LICENSE'), join(chart, 'LICENSE'));
  await run('helm', ['package', chart, '--destination', directory]);
  const manifests = await read('helm', ['template', 'zk', join(directory, chartFile(plan))]);
  requireReleasedImage(plan, 'the chart', manifests);
}

function requireReleasedImage({ image, version }: Plan, subject: string, manifests: string): void {
  const images = [...new Set([...manifests.matchAll(/^[ -]+image: "?([^"\s]+)/gm)].map(([, name]) => name))];
  if (images.join() === `${image}:${version}`) return;
  throw new ReleaseError({
    message: `${subject} uses ${images.join(' and ') || 'no image'} instead of ${image}:${version}`,
    fix: 'update scripts/release/stamp.ts',
  });
}
