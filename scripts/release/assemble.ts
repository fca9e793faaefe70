// The last step before publishing: collects the release's assets, with SBOMs, checksums and notes. For a part that an
// interrupted run has already published, the assets describe the published part and not the new build.
import { createHash } from 'node:crypto';
import { copyFileSync, cpSync, readdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { imagesFile } from './build-images.ts';
import { listImages, platformReference } from './images.ts';
import { renderNotes } from './notes.ts';
import { chartOf, helmFlags, type Plan } from './plan.ts';
import { findPublished, logIn } from './published.ts';
import { writeSbom } from './sbom.ts';
import { log, outputPath, requireOutput, resetOutput, run } from './workspace.ts';

export const publicKeyOf = (signingKey: string): string => signingKey.replace(/(?:\.key)?$/, '.pub');

export async function assemble(plan: Plan): Promise<void> {
  // The notes are written last, so their presence means that the assets are complete.
  rmSync(outputPath('notes.md'), { force: true });
  requireOutput('site/index.html', 'files');
  for (const architecture of plan.architectures)
    await run('docker', ['load', '--quiet', '--input', requireOutput(imagesFile(architecture), 'images')]);
  await logIn(plan);
  const published = plan.isDryRun ? new Set<string>() : await findPublished(plan);

  const assets = resetOutput('assets');
  cpSync(outputPath('files'), assets, { recursive: true });
  if (published.has(`${chartOf(plan)}:${plan.version}`))
    await run('helm', [
      'pull',
      `oci://${chartOf(plan)}`,
      '--version',
      plan.version,
      '--destination',
      assets,
      ...helmFlags(plan),
    ]);
  if (plan.signingKey !== undefined) copyFileSync(publicKeyOf(plan.signingKey), join(assets, 'cosign.pub'));
  await writeSboms(plan, published, join(assets, 'sboms.tar.gz'));
  const checksums = readdirSync(assets)
    .sort()
    .map(
      (name) =>
        `${createHash('sha256')
          .update(readFileSync(join(assets, name)))
          .digest('hex')}  ${name}\n`,
    );
  writeFileSync(join(assets, 'SHA256SUMS'), checksums.join(''));
  writeFileSync(outputPath('notes.md'), renderNotes(plan));
}

async function writeSboms(plan: Plan, published: ReadonlySet<string>, archive: string): Promise<void> {
  const directory = resetOutput('sboms');
  for (const image of listImages(plan))
    for (const architecture of plan.architectures) {
      const local = platformReference(plan, image, architecture);
      const remote = [`${plan.image}:${image.tags[0]}`, local].find((reference) => published.has(reference));
      const source = remote === undefined ? `docker:${local}` : `registry:${remote}`;
      log(`generating the SBOM of ${source}`);
      await writeSbom(source, architecture, join(directory, `${image.tags[0]}-${architecture}.cdx.json`));
    }
  await run('tar', ['--create', '--gzip', '--file', archive, '--directory', outputPath(), 'sboms']);
}
