// Tests which files make a volume look unrelated to ZooKeeper, which suppresses the warning data-not-on-volume.
import { mkdirSync } from 'node:fs';
import { expect, it } from 'vitest';
import { createStorageReader } from '../../../src/server/read-storage.ts';
import { formatStamp } from '../../../src/volume/changes/set-aside.ts';
import { formatRestoreStamp } from '../../../src/volume/changes/undo-restore.ts';
import * as paths from '../../../src/volume/paths.ts';
import { temporaryDirectory } from '../../support/process/run.ts';

function isUnrelated(name: string): boolean {
  using directory = temporaryDirectory();
  mkdirSync(`${directory.path}/${name}`, { recursive: true });
  return createStorageReader()(directory.path).hasOtherFiles;
}

it('recognizes every file that the toolkit keeps on a volume', () => {
  const { asidePath, replacedPath, undonePath, ...others } = paths;
  const names = Object.values(others).flatMap((path) =>
    typeof path === 'function' ? path('.', 'currentEpoch') : [],
  );
  const time = '2026-03-01T14:30:07.482Z';
  const earlier = [...names, 'log.1', 'snapshot.2.bak'].flatMap((name) => [
    asidePath(name, formatStamp(time)),
    replacedPath(name, formatRestoreStamp(time)),
    undonePath(name, formatRestoreStamp(time)),
  ]);
  expect(names).toContain('./guard-record');
  expect([...names, ...earlier].filter(isUnrelated)).toEqual([]);
});

it.each(['index.html', 'membership.csv', 'db.before-upgrade'])('treats %s as unrelated', (name) => {
  expect(isUnrelated(name)).toBe(true);
});
