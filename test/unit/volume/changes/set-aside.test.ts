// Tests which entries of a volume are set-aside copies, each of which disables the automatic resync.
import { mkdirSync, writeFileSync } from 'node:fs';
import { expect, it } from 'vitest';
import { listSetAsideCopies } from '../../../../src/volume/changes/set-aside.ts';
import { temporaryDirectory } from '../../../support/process/run.ts';

it('lists a set-aside directory, but not its archive', () => {
  using directory = temporaryDirectory();
  const copy = `${directory.path}/version-2.aside-20260101T000000000Z`;
  mkdirSync(copy);
  writeFileSync(`${copy}.tar.gz`, '');
  expect(listSetAsideCopies({ dataDir: directory.path, dataLogDir: directory.path })).toEqual([copy]);
});
