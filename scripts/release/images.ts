// Lists the images of a release and their tags.

import { chooseVersion } from '../../src/tools/local/release/versions.ts';
import { testedLines } from '../../src/zookeeper/release-lines.ts';
import type { Plan } from './plan.ts';

export interface Image {
  readonly name: string;
  /** The Dockerfile target. */
  readonly target: string;
  /** The ZooKeeper release. The toolkit image has none, and its guard is compiled against this release. */
  readonly zookeeper: string;
  /** The first tag is the most specific. */
  readonly tags: readonly [string, ...string[]];
}

interface Variant {
  readonly target: string;
  /** A release line other than the Dockerfile's default. */
  readonly line?: string;
}

/** The lines after the Dockerfile's default. */
const newerLines = testedLines.slice(testedLines.indexOf('3.9') + 1);

const variants: readonly Variant[] = [
  ...['final', 'compat', 'confluent', 'official', 'toolkit'].map((target) => ({ target })),
  ...newerLines.flatMap((line) => ['final', 'compat', 'confluent'].map((target) => ({ target, line }))),
];

const nameOf = ({ target, line }: Variant): string => (line === undefined ? target : `${target}-${line}`);

export const allImageNames: readonly string[] = variants.map(nameOf);

export function listImages({ version, zookeeper, imageNames }: Plan): readonly Image[] {
  return variants
    .filter((variant) => imageNames.includes(nameOf(variant)))
    .map((variant): Image => {
      const { target, line } = variant;
      const release = line === undefined ? zookeeper : chooseVersion(line);
      const image = { name: nameOf(variant), target, zookeeper: release };
      const suffix = target === 'final' ? '' : `-${target}`;
      const shortTag = `${version}${suffix}`;
      if (target === 'toolkit') return { ...image, tags: [shortTag] };
      const tagWith = (selector: string) => `${version}-zookeeper-${selector}${suffix}`;
      const lineTag = tagWith(release.replace(/\.\d+$/, ''));
      return { ...image, tags: [tagWith(release), lineTag, ...(line === undefined ? [shortTag] : [])] };
    });
}

/** Names one architecture's image, both in the Docker engine and in the registry. */
export function platformReference({ image }: Plan, { tags }: Image, architecture: string): string {
  return `${image}:${tags[0]}-${architecture}`;
}

/** Reads the defaults of a Dockerfile's arguments. Arguments without a default are omitted. */
export function readBuildArguments(dockerfile: string): Readonly<Record<string, string>> {
  const matches = [...dockerfile.matchAll(/^ARG (\w+)=(\S+)$/gm)];
  return Object.fromEntries(matches.map(([, name = '', value = '']) => [name, value]));
}
