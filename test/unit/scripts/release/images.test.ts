import { readFileSync } from 'node:fs';
import { describe, expect, it } from 'vitest';
import { advise, type Match } from '../../../../scripts/release/advice.ts';
import { listImages, readBuildArguments } from '../../../../scripts/release/images.ts';
import { rejectOtherCommits } from '../../../../scripts/release/published.ts';
import { findDefects } from '../../../../scripts/release/test-image.ts';
import { chooseVersion } from '../../../../src/tools/local/release/versions.ts';
import { plan } from '../../../support/release-plan.ts';

describe('the images of a release', () => {
  it('tags the ZooKeeper release and its line, and gives the short tag only to the default line', () => {
    const newest = chooseVersion('3.10');
    const images = listImages({ ...plan, imageNames: ['final', 'toolkit', 'compat-3.10'] });
    expect(images.map(({ tags }) => tags)).toEqual([
      ['1.2.3-zookeeper-3.9.7', '1.2.3-zookeeper-3.9', '1.2.3'],
      ['1.2.3-toolkit'],
      [`1.2.3-zookeeper-${newest}-compat`, '1.2.3-zookeeper-3.10-compat'],
    ]);
  });

  it('uses no tag twice, and only targets that the Dockerfile has', () => {
    const tags = listImages(plan).flatMap((image) => image.tags);
    expect(tags).toEqual([...new Set(tags)]);
    for (const { target } of listImages(plan))
      expect(readFileSync('Dockerfile', 'utf8')).toContain(` AS ${target}\n`);
  });

  it('finds every base image to pin', () => {
    const names = Object.keys(readBuildArguments(readFileSync('Dockerfile', 'utf8')));
    expect(names.filter((name) => name.endsWith('_IMAGE'))).toEqual([
      'NODE_IMAGE',
      'JRE_IMAGE',
      'JDK_IMAGE',
      'OFFICIAL_IMAGE',
    ]);
  });
});

describe('the test of a started image', () => {
  const image = { name: 'final', target: 'final', zookeeper: '3.9.7', tags: ['1.2.3'] } as const;
  const healthy = {
    log: 'INFO The server guard is active',
    mappings: '7f00 r--p /opt/zookeeper/class-archive/classes.aot\n',
    metrics: 'zk_version\t3.9.7-abc, built on 2026-01-01\n',
    toolkitVersion: '1.2.3',
  };

  it.each([
    [{}, []],
    [{ log: '' }, ['runs without the server guard']],
    [{ mappings: '7f00 r--p /opt/java/lib/server/classes.jsa\n' }, ['runs without its class archive']],
    [{ metrics: 'zk_version\t3.9.5-abc\n' }, ['runs ZooKeeper 3.9.5 instead of 3.9.7']],
    [{ toolkitVersion: '1.2.30' }, ['reports "1.2.30" instead of 1.2.3']],
  ])('finds the defects of %j', (change, defects) => {
    expect(findDefects({ ...healthy, ...change }, plan, image)).toEqual(defects);
  });
});

describe('a rerun', () => {
  it('accepts the parts from its own commit', () => {
    expect(() => rejectOtherCommits(plan, new Map([['image', plan.commit]]))).not.toThrow();
  });

  it.each(['decade', undefined])('rejects a part from the commit %s', (commit) => {
    const commits = new Map([
      ['image', plan.commit],
      ['chart', commit],
    ]);
    expect(() => rejectOtherCommits(plan, commits)).toThrow(/^error: chart is already published/);
  });
});

describe("the weekly scan's advice", () => {
  const match = (name: string, type: string, severity = 'High'): Match => ({
    vulnerability: { id: 'CVE-1', severity, fix: { versions: ['2'] } },
    artifact: { name, version: '1', type },
  });

  it('recommends a patch release if the rebuilt image is clean, and omits minor findings', () => {
    const published = [match('libc6', 'deb', 'Critical'), match('zlib', 'deb', 'Medium')];
    expect(advise('final', published, [match('zlib', 'deb')])).toEqual([
      { text: '- CVE-1 in libc6 1 (fixed in 2): a rebuild fixes it; tag a patch release', isAccepted: false },
    ]);
  });

  it.each([
    ['official', ['/usr/sbin/gosu'], 0],
    ['official', ['/usr/sbin/gosu', '/usr/bin/other'], 1],
    ['official', [], 1],
    ['compat', ['/usr/sbin/gosu'], 1],
  ])('reports the Go runtime in the %s image at %j %i times', (target, paths, count) => {
    const { vulnerability, artifact } = match('stdlib', 'go-module');
    const found = [{ vulnerability, artifact: { ...artifact, locations: paths.map((path) => ({ path })) } }];
    expect(advise(target, found, found)).toHaveLength(count);
  });

  it.each([
    ['final', 'libc6', 'deb', 'JRE_IMAGE'],
    ['official', 'libc6', 'deb', 'OFFICIAL_IMAGE'],
    ['final', 'node', 'binary', 'NODE_IMAGE'],
    ['final', 'pino', 'npm', 'package-lock.json'],
    ['final', 'netty-handler', 'java-archive', 'ZooKeeper'],
  ])('names what to update if the rebuilt %s image still has %s', (target, name, type, origin) => {
    expect(advise(target, [match(name, type)], [match(name, type)])).toEqual([
      { text: expect.stringContaining(`update ${origin}`), isAccepted: false },
    ]);
  });
});
