// Builds the images for this machine's architecture, starts each one, and saves them for the step that publishes.
import { renameSync, rmSync } from 'node:fs';
import { type Image, listImages, platformReference } from './images.ts';
import type { Plan } from './plan.ts';
import { revisionLabel } from './published.ts';
import { testImage, testToolkit } from './test-image.ts';
import { exportSource, log, outputPath, read, run } from './workspace.ts';

export const imagesFile = (architecture: string): string => `images-${architecture}.tar`;

export async function buildImages(plan: Plan): Promise<void> {
  const architecture = await read('docker', ['version', '--format', '{{.Server.Arch}}']);
  const file = outputPath(imagesFile(architecture));
  rmSync(file, { force: true });
  using source = await exportSource(plan);
  const references: string[] = [];
  for (const image of listImages(plan)) {
    const reference = platformReference(plan, image, architecture);
    await buildImage(plan, image, reference, source.path);
    // The first image is always the default image.
    if (image.target === 'toolkit') await testToolkit(reference, references[0] ?? '', plan, image);
    else await testImage(reference, plan, image);
    log(`${reference} serves, with the guard and the class archive`);
    references.push(reference);
  }
  // One archive stores the shared layers once.
  await run('docker', ['save', '--output', `${file}.new`, ...references]);
  renameSync(`${file}.new`, file);
}

export async function buildImage(
  plan: Plan,
  image: Image,
  reference: string,
  context: string,
): Promise<void> {
  log(`building ${reference}`);
  const buildArguments = { ...plan.baseImages, ZOOKEEPER_VERSION: image.zookeeper, CLASS_ARCHIVE_FLAGS: '' };
  const labels = {
    'org.opencontainers.image.title': 'zk-bootstrap',
    'org.opencontainers.image.licenses': 'Apache-2.0',
    'org.opencontainers.image.version': plan.version,
    'org.opencontainers.image.source': plan.repositoryUrl,
    'org.opencontainers.image.documentation': plan.siteUrl,
    [revisionLabel]: plan.commit,
  };
  await run('docker', [
    ...['build', '--progress=plain', '--provenance=false', '--target', image.target, '--tag', reference],
    ...Object.entries(buildArguments).map(([name, value]) => `--build-arg=${name}=${value}`),
    ...Object.entries(labels).map(([name, value]) => `--label=${name}=${value}`),
    ...plan.buildFlags,
    context,
  ]);
}
