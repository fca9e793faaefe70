// Generates an image's SBOM.
import { readFileSync } from 'node:fs';
import { ReleaseError } from './error.ts';
import { run } from './workspace.ts';

/** @param source `docker:REFERENCE` or `registry:REFERENCE` */
export async function writeSbom(source: string, architecture: string, file: string): Promise<void> {
  // The bundled npm packages and Node's libatomic are visible only in the toolkit's own sbom.cdx.json files.
  const flags = ['--select-catalogers=+sbom-cataloger', `--platform=linux/${architecture}`, '--quiet'];
  const env = { SYFT_CHECK_FOR_APP_UPDATE: 'false', SYFT_FILE_METADATA_SELECTION: 'none' };
  await run('syft', ['scan', source, ...flags, `--output=cyclonedx-json=${file}`], { env });
  const components: readonly { name: string }[] = JSON.parse(readFileSync(file, 'utf8')).components ?? [];
  const missing = ['node', 'libatomic1', 'yargs'].filter(
    (expected) => !components.some(({ name }) => name === expected),
  );
  if (missing.length === 0) return;
  throw new ReleaseError({
    message: `the SBOM of ${source} lacks ${missing.join(' and ')}`,
    fix: "check syft's catalogers in scripts/release/sbom.ts",
  });
}
