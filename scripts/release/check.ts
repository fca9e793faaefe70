// The first step: validates the settings and the services that the release needs, and writes the plan.
import { readFileSync } from 'node:fs';
import { ReleaseError, type ReleaseProblem } from './error.ts';
import { readBuildArguments } from './images.ts';
import { type Plan, projectName, type Settings } from './plan.ts';
import { findPublished, isPackagePublished, logIn } from './published.ts';
import { readSettings } from './settings.ts';
import { exportSource, log, read, readIfExists, writePlan } from './workspace.ts';

const notFound = /\bHTTP 404\b/;

export async function check(): Promise<void> {
  const settings = readSettings(process.env, JSON.parse(readFileSync('package.json', 'utf8')).version);
  const pages = await readIfExists('gh', ['api', `repos/${settings.repository}/pages`], notFound);
  const site: { html_url?: string; build_type?: string } = JSON.parse(pages ?? '{}');
  const problems = [
    ...(site.build_type === 'workflow' ? await checkPagesEnvironment(settings) : [pagesDisabled]),
    ...(await checkPackageExists(settings)),
  ];
  if (problems.length > 0) throw new ReleaseError(...problems);

  await logIn(settings);
  const buildArguments = readBuildArguments(readFileSync('Dockerfile', 'utf8'));
  const plan: Plan = {
    ...settings,
    commit: await read('git', ['rev-parse', 'HEAD']),
    siteUrl: (site.html_url ?? '').replace(/\/?$/, '/'),
    zookeeper: buildArguments.ZOOKEEPER_VERSION ?? '',
    baseImages: await pinBaseImages(buildArguments, settings),
  };
  // Stamping fails on text that would be wrong in a release.
  (await exportSource(plan))[Symbol.dispose]();
  // A dry run on a branch usually has the version of the last release.
  if (process.env.GITHUB_REF_TYPE === 'tag') {
    await findPublished(plan);
    if (plan.publishesToNpm) await isPackagePublished(plan);
  } else await findPublished({ ...plan, version: '0.0.0-unpublished' });
  writePlan(plan);
  log(`${plan.isDryRun ? 'dry run of' : 'releasing'} ${plan.version} from ${plan.commit} as ${plan.image}`);
}

const pagesDisabled: ReleaseProblem = {
  message: 'GitHub Pages does not deploy from workflows, and the release links to the manual there',
  fix: 'in the repository, choose Settings > Pages > Source > GitHub Actions',
};

/** By default, GitHub lets only the default branch deploy to Pages. */
async function checkPagesEnvironment({ repository }: Settings): Promise<readonly ReleaseProblem[]> {
  const path = `repos/${repository}/environments/github-pages/deployment-branch-policies`;
  const reply = await readIfExists('gh', ['api', path], notFound);
  if (reply === undefined) return [];
  const policies: readonly { type?: string }[] = JSON.parse(reply).branch_policies;
  if (policies.some(({ type }) => type === 'tag')) return [];
  return [
    {
      message: 'the environment github-pages does not let tags deploy the manual',
      fix: 'in Settings > Environments > github-pages, add a deployment rule for the tag v*',
    },
  ];
}

async function checkPackageExists({ publishesToNpm }: Settings): Promise<readonly ReleaseProblem[]> {
  if (!publishesToNpm || (await readIfExists('npm', ['view', projectName, 'name'], /\bE404\b/)) !== undefined)
    return [];
  return [
    {
      message: `npm has no package ${projectName}, and trusted publishing cannot create one`,
      fix: 'unset RELEASE_NPM for this release, and then publish its package manually (docs/releasing.md)',
    },
  ];
}

/** Resolves the default base images to digests, except those that the build flags replace. */
async function pinBaseImages(
  buildArguments: Readonly<Record<string, string>>,
  { buildFlags }: Settings,
): Promise<Readonly<Record<string, string>>> {
  const pinned: Record<string, string> = {};
  for (const [name, image] of Object.entries(buildArguments))
    if (name.endsWith('_IMAGE') && !buildFlags.some((flag) => flag.startsWith(`--build-arg=${name}=`)))
      pinned[name] = `${image}@${await read('crane', ['digest', image])}`;
  return pinned;
}
