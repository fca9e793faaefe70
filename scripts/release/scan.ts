// Scans the images of a published release for fixable vulnerabilities, and reports what to rebuild. Publishes nothing.
import { appendFileSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { acceptedFindingsFile, parseAcceptedFindings } from './accepted-findings.ts';
import { advise, type Match } from './advice.ts';
import { buildImage } from './build-images.ts';
import { ReleaseError } from './error.ts';
import { listImages, readBuildArguments } from './images.ts';
import { type Plan, tagOf } from './plan.ts';
import { logIn } from './published.ts';
import { writeSbom } from './sbom.ts';
import { readSettings } from './settings.ts';
import { log, read, resetOutput } from './workspace.ts';

/** The checkout must be at the release's tag, with the default branch's list of accepted findings. */
export async function scan(): Promise<void> {
  const accepted = parseAcceptedFindings(readFileSync(acceptedFindingsFile, 'utf8'));
  const tag = await read('git', ['describe', '--tags', '--exact-match', '--match=v*']);
  const plan: Plan = {
    ...readSettings({ ...process.env, GITHUB_REF_TYPE: 'tag', GITHUB_REF_NAME: tag }, ''),
    commit: await read('git', ['rev-parse', 'HEAD']),
    zookeeper: readBuildArguments(readFileSync('Dockerfile', 'utf8')).ZOOKEEPER_VERSION ?? '',
    // The rebuild uses the current base images, and is never published.
    baseImages: {},
    siteUrl: '',
  };
  await logIn(plan);
  const report: string[] = [];
  let needsAction = false;
  for (const image of listImages(plan)) {
    const reference = `${plan.image}:${image.tags[0]}`;
    const published = await findVulnerabilities(`registry:${reference}`);
    if (advise(image.target, published, []).length === 0) continue;
    await buildImage(plan, image, `${reference}-rebuilt`, '.');
    const rebuilt = await findVulnerabilities(`docker:${reference}-rebuilt`);
    const advice = advise(image.target, published, rebuilt, accepted);
    report.push(`### ${reference}`, ...advice.map(({ text }) => text), '');
    needsAction ||= advice.some(({ isAccepted }) => !isAccepted);
  }
  if (report.length === 0)
    return log(`${tagOf(plan)} has no fixable vulnerability of high or critical severity`);
  console.log(report.join('\n'));
  if (process.env.GITHUB_STEP_SUMMARY) appendFileSync(process.env.GITHUB_STEP_SUMMARY, report.join('\n'));
  if (!needsAction) return log(`${tagOf(plan)} has only accepted findings`);
  throw new ReleaseError({
    message: `${tagOf(plan)} has fixable vulnerabilities`,
    fix: `follow the report above. If no update exists yet, add the finding to ${acceptedFindingsFile} on the default branch`,
  });
}

async function findVulnerabilities(source: string): Promise<readonly Match[]> {
  const sbom = join(resetOutput('scan'), 'sbom.cdx.json');
  await writeSbom(source, 'amd64', sbom);
  return JSON.parse(await read('grype', [`sbom:${sbom}`, '--only-fixed', '--output=json'])).matches;
}
