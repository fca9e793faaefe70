// Reads and validates the release's settings from the environment. docs/releasing.md describes them.
import { ReleaseError, type ReleaseProblem } from './error.ts';
import { allImageNames } from './images.ts';
import { chartOf, githubRegistry, isLoopback, projectName, registryOf, type Settings } from './plan.ts';

type Environment = Readonly<Record<string, string | undefined>>;

const allArchitectures = ['amd64', 'arm64'];

/**
 * @param packageVersion the version of a dry run that has no tag
 * @throws {ReleaseError} with every problem
 */
export function readSettings(environment: Environment, packageVersion: string): Settings {
  // GitHub passes an undefined variable as an empty string.
  const read = (name: string) => environment[name] || undefined;
  const readList = (name: string) => read(name)?.split(/[\s,]+/);
  const isTag = read('GITHUB_REF_TYPE') === 'tag';
  const repository = read('GITHUB_REPOSITORY') ?? '';
  const account = `${githubRegistry}/${repository.split('/')[0]?.toLowerCase()}`;
  const signingKey = read('RELEASE_SIGNING_KEY');
  const settings: Settings = {
    version: isTag ? (read('GITHUB_REF_NAME') ?? '').replace(/^v/, '') : packageVersion,
    isDryRun: !isTag || read('GITHUB_EVENT_NAME') !== 'push',
    repository,
    repositoryUrl: `${read('GITHUB_SERVER_URL') ?? 'https://github.com'}/${repository}`,
    image: read('RELEASE_IMAGE') ?? `${account}/${projectName}`,
    chartPath: read('RELEASE_CHART_PATH') ?? `${account}/charts`,
    publishesToNpm: read('RELEASE_NPM') === 'true',
    localMirror: read('ZK_LOCAL_MIRROR') ?? '',
    imageNames: readList('RELEASE_IMAGES') ?? allImageNames,
    architectures: readList('RELEASE_ARCHITECTURES') ?? allArchitectures,
    buildFlags: read('RELEASE_BUILD_FLAGS')?.split('\n') ?? [],
    ...(signingKey === undefined ? {} : { signingKey }),
  };
  if (!/^[\w-]+\/[\w.-]+$/.test(repository))
    throw new ReleaseError({
      message: `GITHUB_REPOSITORY: expected OWNER/NAME, got "${repository}"`,
      fix: 'run the release workflow, or rehearse it on this machine: npm run rehearse',
    });
  const problems = [
    ...checkVersion(settings.version),
    ...checkChoices('RELEASE_NPM', readList('RELEASE_NPM') ?? [], ['true', 'false']),
    ...checkChoices('RELEASE_IMAGES', settings.imageNames, allImageNames),
    ...checkChoices('RELEASE_ARCHITECTURES', settings.architectures, allArchitectures),
    ...checkPaths(settings),
    ...checkCredentials(settings, environment),
  ];
  if (!settings.imageNames.includes('final'))
    problems.push({ message: 'RELEASE_IMAGES lacks final, which the chart uses', fix: 'add final' });
  if (!/^(?:https?:\/\/[^\s/@]+(?:\/\S*)?)?$/.test(settings.localMirror))
    problems.push({
      message:
        'ZK_LOCAL_MIRROR: expected an HTTP or HTTPS URL without credentials, because the package contains it',
      fix: 'set it to the URL of Maven Central or a public mirror, or unset it',
    });
  if (problems.length > 0) throw new ReleaseError(...problems);
  return settings;
}

/** Lists the registries that need RELEASE_REGISTRY_USER and RELEASE_REGISTRY_PASSWORD. */
export function externalRegistries({ image, chartPath }: Settings): readonly string[] {
  const registries = [image, chartPath].filter((path) => !isLoopback(path)).map(registryOf);
  return [...new Set(registries)].filter((registry) => registry !== githubRegistry);
}

/** An image tag cannot contain build metadata, and other prerelease names could collide with a suffix such as -compat. */
function checkVersion(version: string): readonly ReleaseProblem[] {
  const number = '(?:0|[1-9]\\d*)';
  const pattern = `^${number}\\.${number}\\.${number}(?:-(?:alpha|beta|rc)\\.${number})?$`;
  if (new RegExp(pattern).test(version)) return [];
  return [
    { message: `"${version}" is not a release version`, fix: 'use a tag such as v1.2.3 or v1.2.3-rc.1' },
  ];
}

function checkChoices(
  name: string,
  values: readonly string[],
  choices: readonly string[],
): readonly ReleaseProblem[] {
  return values
    .filter((value) => !choices.includes(value))
    .map((value) => ({
      message: `${name}: unknown value "${value}"`,
      fix: `choose from ${choices.join(', ')}`,
    }));
}

function checkPaths(settings: Settings): readonly ReleaseProblem[] {
  const paths = [
    { name: 'RELEASE_IMAGE', path: settings.image, example: `ACCOUNT/${projectName}` },
    { name: 'RELEASE_CHART_PATH', path: chartOf(settings), example: 'CHART_ACCOUNT' },
  ];
  const problems = paths.flatMap(({ name, path, example }): readonly ReleaseProblem[] => {
    if (!/^(?:localhost|[a-z0-9-]+(?:\.[a-z0-9-]+)+)(?::\d+)?(?:\/[a-z0-9][a-z0-9._-]*)+$/.test(path))
      return [
        {
          message: `${name}: ${path} is not a repository name`,
          fix: `specify a registry host and a lowercase path, without a scheme or tag: registry.example/${example}`,
        },
      ];
    if (/(?:^|\.)docker\.io$/.test(registryOf(path)) && path.split('/').length !== 3)
      return [
        {
          message: `${name}: Docker Hub rejects ${path}, because its paths have exactly two levels`,
          fix: `set ${name}=${registryOf(path)}/${example}`,
        },
      ];
    return [];
  });
  if (settings.image !== chartOf(settings)) return problems;
  const message = `the chart and the image would both be ${settings.image}:${settings.version}`;
  return [...problems, { message, fix: 'change RELEASE_CHART_PATH or RELEASE_IMAGE' }];
}

function checkCredentials(settings: Settings, environment: Environment): readonly ReleaseProblem[] {
  const [registry, another] = externalRegistries(settings);
  if (another !== undefined)
    return [
      {
        message: `${registry} and ${another} would receive the same credentials`,
        fix: `use one registry other than ${githubRegistry} in RELEASE_IMAGE and RELEASE_CHART_PATH`,
      },
    ];
  return ['RELEASE_REGISTRY_USER', 'RELEASE_REGISTRY_PASSWORD']
    .filter((name) => registry !== undefined && !environment[name])
    .map((name) => ({ message: `${registry} needs ${name}`, fix: `add the repository secret ${name}` }));
}
