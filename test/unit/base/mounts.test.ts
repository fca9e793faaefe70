// Tests how a path is classified by its mount: a volume that the container runtime created and named with 64 hex digits
// (anonymous), a writable volume that the operator mounted (explicit), or neither (none).
import { describe, expect, it } from 'vitest';
import {
  findMount,
  findMountSource,
  hasContainerRoot,
  isPersistent,
  parseMounts,
} from '../../../src/base/mounts.ts';

describe('findMount', () => {
  const id = 'a1'.repeat(32);
  // The format of /proc/self/mountinfo. Fields 4 to 6 are the source path, the mount point and the options; \040 is a space.
  const mounts = parseMounts(`1 0 0:1 / / rw - overlay overlay rw
2 1 8:1 /docker/volumes/${id}/_data /var/lib/zookeeper/data rw - ext4 /dev/sda rw
3 1 8:1 /docker/volumes/zk/_data /var/lib/zookeeper rw - ext4 /dev/sda rw
4 1 8:1 /containers/${id}/volumes/${id} /logs rw - ext4 /dev/sda rw
5 1 8:2 / /data rw,relatime - ext4 /dev/sdb rw
6 1 8:1 /conf /conf ro,relatime - ext4 /dev/sda rw
7 1 8:1 /srv /my\\040data rw - ext4 /dev/sda rw
`);

  it.each([
    ['/var/lib/zookeeper/data', 'anonymous'],
    ['/var/lib/zookeeper/log', 'explicit'],
    ['/logs', 'anonymous'],
    ['/data', 'explicit'],
    ['/datalog', 'none'],
    ['/conf', 'none'],
    ['/my data', 'explicit'],
  ])('reports the volume kind of %s as %s', (path, kind) => {
    expect(findMount(path, mounts).kind).toBe(kind);
  });
});

it.each([
  ['a PVC', '/ /data rw - ext4', true],
  ["a directory of the host's tmpfs", '/zk /data rw - tmpfs', true],
  ['a tmpfs', '/ /data rw - tmpfs', false],
  ['an emptyDir', '/var/lib/kubelet/pods/1/volumes/kubernetes.io~empty-dir/data /data rw - ext4', false],
  ['a read-only volume', '/ /data ro - ext4', false],
])('isPersistent classifies %s', (_name, fields, expected) => {
  expect(parseMounts(`2 1 8:1 ${fields} source rw`).map(isPersistent)).toEqual([expected]);
});

it.each([
  ['/ / rw shared:1 - overlay', true],
  ['/ / rw - ext4', false],
  ['/ /var/lib/docker/overlay2/1/merged rw - overlay', false],
])('hasContainerRoot classifies %s', (fields, expected) => {
  expect(hasContainerRoot(`1 0 0:1 / /proc rw - proc proc rw\n2 1 0:2 ${fields} source rw\n`)).toBe(expected);
});

it('finds the source of the last mount at a path', () => {
  const mountinfo = ['/first', '/pods/0b6f3c1e/etc-hosts']
    .map((source) => `7 6 8:1 ${source} /etc/hosts rw - ext4 /dev/sda1 rw\n`)
    .join('');
  expect(findMountSource(mountinfo, '/etc/hosts')).toBe('/pods/0b6f3c1e/etc-hosts');
  expect(findMountSource(mountinfo, '/etc')).toBeUndefined();
});
