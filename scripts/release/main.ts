// Runs one step of a release. The workflows and the rehearsal both call this file.
import { ExecaError } from 'execa';
import { assemble } from './assemble.ts';
import { buildFiles } from './build-files.ts';
import { buildImages } from './build-images.ts';
import { check } from './check.ts';
import { ReleaseError } from './error.ts';
import { publish, publishPackage } from './publish.ts';
import { scan } from './scan.ts';
import { readPlan } from './workspace.ts';

const steps = new Map<string, readonly [description: string, run: () => Promise<void>]>([
  ['check', ['validates the settings and writes the plan', check]],
  ['files', ['builds the package, the chart, the manifests and the manual', () => buildFiles(readPlan())]],
  ['images', ["builds and starts the images for this machine's architecture", () => buildImages(readPlan())]],
  ['assemble', ['adds the SBOMs, checksums and notes; a dry run ends here', () => assemble(readPlan())]],
  [
    'publish',
    ['publishes and signs the images, the chart and the GitHub release', () => publish(readPlan())],
  ],
  ['npm', ['publishes the package', () => publishPackage(readPlan())]],
  ['scan', ['reports the vulnerabilities of the checked-out release, and what to rebuild', scan]],
]);

const [name = '', ...extra] = process.argv.slice(2);
const step = steps.get(name);
if (step === undefined || extra.length > 0) {
  const lines = [...steps].map(([name, [description]]) => `  ${name.padEnd(10)}${description}`);
  console.error(['usage: npm run release -- STEP', '', ...lines, '', 'See docs/releasing.md.'].join('\n'));
  process.exit(name === '--help' ? 0 : 64);
}
try {
  await step[1]();
} catch (error) {
  if (!(error instanceof ReleaseError || error instanceof ExecaError)) throw error;
  console.error(error.message);
  process.exitCode = 1;
}
