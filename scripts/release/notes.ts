// Renders the commands that install and verify a release, for its notes and its README.
import manifest from '../../package.json' with { type: 'json' };
import { listImages } from './images.ts';
import { chartOf, helmFlags, type Plan, projectName, tagOf } from './plan.ts';

const codeBlock = (...lines: readonly string[]): string => ['```sh', ...lines, '```'].join('\n');

const assetUrl = (plan: Plan, file: string): string =>
  `${plan.repositoryUrl}/releases/download/${tagOf(plan)}/${file}`;
const download = (plan: Plan, file: string): string => `curl -fsSLO ${assetUrl(plan, file)}`;

export const packageFile = ({ version }: Plan): string => `${projectName}-npm-${version}.tgz`;
export const chartFile = ({ version }: Plan): string => `${projectName}-${version}.tgz`;
export const signatureFile = 'SHA256SUMS.sigstore.json';

/** Returns the arguments that select the published chart in a Helm command. */
export function chartArguments(plan: Plan): string {
  return [`oci://${chartOf(plan)}`, '--version', plan.version, ...helmFlags(plan)].join(' ');
}

/** Returns the cosign flags that accept only this release's signer. A local key's signatures are in no transparency log. */
export function verifyFlags(plan: Plan, publicKey: string): readonly string[] {
  if (plan.signingKey !== undefined) return ['--key', publicKey, '--insecure-ignore-tlog'];
  return [
    ...[
      '--certificate-identity',
      `${plan.repositoryUrl}/.github/workflows/release.yml@refs/tags/${tagOf(plan)}`,
    ],
    ...['--certificate-oidc-issuer', 'https://token.actions.githubusercontent.com'],
  ];
}

export function installPackageCommands(plan: Plan): readonly string[] {
  if (plan.publishesToNpm) return [`npm install --save-dev ${projectName}@${plan.version}`];
  return [download(plan, packageFile(plan)), `npm install --save-dev ./${packageFile(plan)}`];
}

export function renderInstallation(plan: Plan): string {
  return [
    'With Helm:',
    codeBlock(
      `helm install zk ${chartArguments(plan)} \\`,
      '  --namespace zookeeper --create-namespace --wait',
      'helm test zk --namespace zookeeper',
    ),
    'With kubectl, in the current namespace:',
    codeBlock(
      `kubectl apply -f ${assetUrl(plan, 'zookeeper.yaml')}`,
      'kubectl rollout status statefulset/zk',
    ),
    'With Docker Compose, on 127.0.0.1:2181-2183:',
    codeBlock(download(plan, 'compose.yaml'), 'docker compose up --wait'),
    `For application tests, with Java${plan.localMirror ? '' : ', Maven'} and Node.js ${manifest.engines.node.replace('>=', '')} or later:`,
    codeBlock(...installPackageCommands(plan), 'npx zk-local --exit'),
  ].join('\n\n');
}

export function renderNotes(plan: Plan): string {
  const flags = verifyFlags(plan, 'cosign.pub').join(' ');
  const files = ['SHA256SUMS', signatureFile, ...(plan.signingKey === undefined ? [] : ['cosign.pub'])];
  const rows = listImages(plan).map(({ target, zookeeper, tags }) => {
    const contents = target === 'toolkit' ? 'none' : zookeeper;
    return `| \`${target}\` | ${contents} | ${tags
      .toReversed()
      .map((tag) => `\`${tag}\``)
      .join(', ')} |`;
  });
  const sections = [
    `[Manual](${plan.siteUrl}) · [Changelog](${plan.repositoryUrl}/blob/${tagOf(plan)}/CHANGELOG.md)`,
    '## Install',
    renderInstallation(plan),
    '## Verify',
    'These commands need cosign 3.0.5 or later. They verify the image, the chart and the checksums, and then check every file, downloading those that you lack.',
    codeBlock(
      ...files.map((file) => download(plan, file)),
      `cosign verify ${plan.image}:${plan.version} \\\n  ${flags}`,
      `cosign verify ${chartOf(plan)}:${plan.version} \\\n  ${flags}`,
      `cosign verify-blob SHA256SUMS --bundle ${signatureFile} \\\n  ${flags}`,
      `while read -r _ file; do [ -e "$file" ] || ${download(plan, '"$file"')}; done < SHA256SUMS`,
      'sha256sum --check SHA256SUMS',
    ),
    '## Images',
    `\`${plan.image}\`, for ${plan.architectures.join(' and ')}. \`sboms.tar.gz\` has a CycloneDX SBOM for each image and architecture.`,
    [`| [Target](${plan.siteUrl}images.html) | ZooKeeper | Tags |`, '| --- | --- | --- |', ...rows].join(
      '\n',
    ),
  ];
  return `${sections.join('\n\n')}\n`;
}
