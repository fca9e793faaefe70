import { readFileSync } from 'node:fs';
import { expect, it } from 'vitest';
import {
  checkPinned,
  chooseVersion,
  listJars,
  newestVersionFor,
} from '../../../../../src/tools/local/release/versions.ts';

it.each([
  ['3.4', /^3\.4\.14$/],
  ['3.9', /^3\.9\.\d+$/],
  ['3.10', /^3\.10\.\d+$/],
  ['3.9.4', /^3\.9\.4$/],
])('resolves --zookeeper %s', (requested, version) => {
  expect(chooseVersion(requested)).toMatch(version);
});

it('defaults to the newest version that runs on the installed Java', () => {
  expect(newestVersionFor(11)).toBe(chooseVersion('3.9'));
  expect(newestVersionFor(17)).toBe(chooseVersion('3.10'));
  expect(newestVersionFor(undefined)).toBe(chooseVersion('3.10'));
});

// A pinned version has recorded checksums for its jars. A line is a minor release, such as 3.9.
it('combines the ZooKeeper jars of an unpinned version with the pinned libraries of its line', () => {
  const [pinned, unpinned] = [listJars(chooseVersion('3.9')), listJars('3.9.4')];
  const withoutChecksum = Object.keys(unpinned).filter((path) => unpinned[path] === undefined);
  expect(withoutChecksum).toEqual([
    'org/apache/zookeeper/zookeeper-jute/3.9.4/zookeeper-jute-3.9.4.jar',
    'org/apache/zookeeper/zookeeper/3.9.4/zookeeper-3.9.4.jar',
  ]);
  expect(Object.keys(unpinned)).toHaveLength(Object.keys(pinned).length);
  expect(checkPinned('3.9.4')).toHaveLength(1);
  expect(checkPinned(chooseVersion('3.9'))).toEqual([]);
});

it('builds the image with the pinned release of its line', () => {
  const [, version, line = ''] =
    /^ARG ZOOKEEPER_VERSION=((3\.\d+)\.\d+)$/m.exec(readFileSync('Dockerfile', 'utf8')) ?? [];
  expect(version).toBe(chooseVersion(line));
});
