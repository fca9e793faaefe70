// Finds the parts of a release that are already published. Builds are not reproducible, so a part is recognized by its
// commit: a rerun keeps the parts from its own commit, and fails on a part from any other.
import { ReleaseError, type ReleaseProblem } from './error.ts';
import { listImages, platformReference } from './images.ts';
import { chartOf, githubRegistry, type Plan, projectName, registryOf, type Settings } from './plan.ts';
import { externalRegistries } from './settings.ts';
import { read, readIfExists } from './workspace.ts';

export const revisionLabel = 'org.opencontainers.image.revision';
const absentFromRegistry = /\b(?:MANIFEST_UNKNOWN|NAME_UNKNOWN|NOT_FOUND)\b/;

export async function logIn(settings: Settings): Promise<void> {
  const { GITHUB_ACTOR, GH_TOKEN, RELEASE_REGISTRY_USER, RELEASE_REGISTRY_PASSWORD } = process.env;
  const logins = externalRegistries(settings).map((registry) => [
    registry,
    RELEASE_REGISTRY_USER,
    RELEASE_REGISTRY_PASSWORD,
  ]);
  if ([settings.image, chartOf(settings)].map(registryOf).includes(githubRegistry))
    logins.push([githubRegistry, GITHUB_ACTOR, GH_TOKEN]);
  // crane, cosign, syft and Helm all read Docker's credentials.
  for (const [registry = '', user = '', input = ''] of logins)
    await read('docker', ['login', registry, '--username', user, '--password-stdin'], { input });
}

/**
 * Returns the references of the release's images and chart that exist in the registry.
 * @throws {ReleaseError} if any is from another commit
 */
export async function findPublished(plan: Plan): Promise<ReadonlySet<string>> {
  const commits = new Map<string, string | undefined>();
  for (const image of listImages(plan)) {
    const platformReferences = plan.architectures.map((architecture) =>
      platformReference(plan, image, architecture),
    );
    for (const reference of [...platformReferences, ...image.tags.map((tag) => `${plan.image}:${tag}`)]) {
      const args = ['config', '--platform', `linux/${plan.architectures[0]}`, reference];
      const config = await readIfExists('crane', args, absentFromRegistry);
      if (config !== undefined) commits.set(reference, JSON.parse(config).config?.Labels?.[revisionLabel]);
    }
  }
  const chart = `${chartOf(plan)}:${plan.version}`;
  const metadata = await readIfExists('crane', ['config', chart], absentFromRegistry);
  if (metadata !== undefined) commits.set(chart, JSON.parse(metadata).annotations?.[revisionLabel]);
  rejectOtherCommits(plan, commits);
  return new Set(commits.keys());
}

/** @throws {ReleaseError} if npm has the version from another commit */
export async function isPackagePublished(plan: Plan): Promise<boolean> {
  const name = `${projectName}@${plan.version}`;
  const manifest = await readIfExists('npm', ['view', name, '--json', '--prefer-online'], /\bE404\b/);
  if (!manifest) return false;
  const [{ gitHead }] = [JSON.parse(manifest)].flat();
  rejectOtherCommits(plan, new Map([[name, gitHead]]));
  return true;
}

/** @param commits maps each published part to the commit that it records */
export function rejectOtherCommits({ commit }: Plan, commits: ReadonlyMap<string, string | undefined>): void {
  const problems = [...commits]
    .filter(([, published]) => published !== commit)
    .map(
      ([name, published]): ReleaseProblem => ({
        message: `${name} is already published from ${published ?? 'an unknown commit'}, and this is ${commit}`,
        fix: 'tag a new version; a published version is never replaced',
      }),
    );
  if (problems.length > 0) throw new ReleaseError(...problems);
}
