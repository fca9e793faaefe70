// Tests the list of tested ZooKeeper release lines, and that everything which cannot be derived from it agrees with it.
import { readFileSync } from 'node:fs';
import { expect, it } from 'vitest';
import { releases as pinned } from '../../../src/tools/local/release/jars.ts';
import { isNewerThanTested, newestTestedLine, testedLines } from '../../../src/zookeeper/release-lines.ts';
import { isAtLeast, versionFromJarNames } from '../../../src/zookeeper/version.ts';
import { releases as recorded } from '../../support/monitoring/metrics-jars.ts';

const lineOf = (release: string): string => release.replace(/\.\d+$/, '');
const nextLine = newestTestedLine.replace(/\d+$/, (minor) => String(Number(minor) + 1));

it.each([
  [undefined, false],
  ['3.9.99', false],
  [newestTestedLine, false],
  [`${newestTestedLine}.99`, false],
  [nextLine, true],
  [`${nextLine}.0-alpha`, true],
  [versionFromJarNames(['zookeeper-4.0.0.jar']), true],
])('isNewerThanTested(%s) is %s', (version, expected) => {
  expect(isNewerThanTested(version)).toBe(expected);
});

it('pins one release of each line for zk-local', () => {
  expect(Object.keys(pinned).map(lineOf)).toEqual(testedLines);
});

it('records the metrics of each line that has a Prometheus provider', () => {
  expect(recorded.map(lineOf)).toEqual(testedLines.filter((line) => isAtLeast(line, '3.6')));
});

it('states the newest line in every supported range of the manual', () => {
  const ranges = ['README.md', 'docs/versions.md', 'docs/guard.md'].flatMap((page) =>
    [...readFileSync(page, 'utf8').matchAll(/\b3\.[46] to (3\.\d+)\b/g)].map(([, last]) => ({ page, last })),
  );
  expect(ranges).not.toEqual([]);
  expect(ranges.filter(({ last }) => last !== newestTestedLine)).toEqual([]);
});
