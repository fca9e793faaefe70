import { expect, it } from 'vitest';
import { readSettings } from '../../../../scripts/release/settings.ts';
import { tagPush } from '../../../support/release-plan.ts';

const read = (variables: Readonly<Record<string, string>> = {}) =>
  readSettings({ ...tagPush, ...variables }, '0.1.0');
const credentials = { RELEASE_REGISTRY_USER: 'user', RELEASE_REGISTRY_PASSWORD: 'password' };

it("publishes to the repository's registry, in lowercase, without any setting", () => {
  expect(read({ RELEASE_IMAGE: '', RELEASE_NPM: '' })).toMatchObject({
    version: '1.2.3',
    isDryRun: false,
    image: 'ghcr.io/acme/zk-bootstrap',
    chartPath: 'ghcr.io/acme/charts',
    repositoryUrl: 'https://github.com/Acme/Ensemble',
    publishesToNpm: false,
    architectures: ['amd64', 'arm64'],
  });
});

it.each([
  [{ GITHUB_EVENT_NAME: 'workflow_dispatch' }, '1.2.3'],
  [{ GITHUB_REF_TYPE: 'branch', GITHUB_REF_NAME: 'main' }, '0.1.0'],
])('makes a dry run of %j', (variables, version) => {
  expect(read(variables)).toMatchObject({ isDryRun: true, version });
});

it('accepts a prerelease on Docker Hub', () => {
  const paths = { RELEASE_IMAGE: 'docker.io/acme/zookeeper', RELEASE_CHART_PATH: 'docker.io/acme' };
  expect(read({ ...paths, ...credentials, GITHUB_REF_NAME: 'v1.0.0-rc.1' }).version).toBe('1.0.0-rc.1');
});

it.each([
  [{ GITHUB_REF_NAME: 'v1.2' }, '"1.2" is not a release version'],
  [{ GITHUB_REF_NAME: 'v1.02.3' }, 'is not a release version'],
  [{ GITHUB_REF_NAME: 'v1.2.3+build' }, 'is not a release version'],
  // This version's default image would have the tag of 1.2.3's compat image.
  [{ GITHUB_REF_NAME: 'v1.2.3-compat' }, 'is not a release version'],
  [{ GITHUB_REPOSITORY: '' }, 'npm run rehearse'],
  [{ ZK_LOCAL_MIRROR: 'maven.example' }, 'ZK_LOCAL_MIRROR: expected'],
  [{ ZK_LOCAL_MIRROR: 'https://user:secret@maven.example' }, 'without credentials'],
  [{ RELEASE_NPM: 'yes' }, 'RELEASE_NPM: unknown value "yes"'],
  [{ RELEASE_IMAGES: 'final,slim' }, 'RELEASE_IMAGES: unknown value "slim"'],
  [{ RELEASE_IMAGES: 'toolkit' }, 'lacks final'],
  [{ RELEASE_ARCHITECTURES: 'x64' }, 'RELEASE_ARCHITECTURES: unknown value'],
  [{ RELEASE_IMAGE: 'ghcr.io/Acme/zk' }, 'is not a repository name'],
  [{ RELEASE_IMAGE: 'acme/zk', ...credentials }, 'is not a repository name'],
  [{ RELEASE_CHART_PATH: 'oci://ghcr.io/acme' }, 'is not a repository name'],
  [{ RELEASE_CHART_PATH: 'docker.io/acme/charts', ...credentials }, 'Docker Hub rejects'],
  [{ RELEASE_CHART_PATH: 'ghcr.io/acme' }, 'the chart and the image would both be'],
  [{ RELEASE_IMAGE: 'a.example/zk', RELEASE_CHART_PATH: 'b.example', ...credentials }, 'same credentials'],
])('rejects %j', (variables, message) => {
  expect(() => read(variables)).toThrow(message);
});

it('reports all problems in one run', () => {
  expect(() => read({ GITHUB_REF_NAME: 'v1', RELEASE_IMAGE: 'registry.example/zk' })).toThrow(
    /not a release version.*needs RELEASE_REGISTRY_USER.*needs RELEASE_REGISTRY_PASSWORD/s,
  );
});
