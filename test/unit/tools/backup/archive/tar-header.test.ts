// Tests that tar reads the headers that zk-backup writes.
import { execa } from 'execa';
import { expect, it } from 'vitest';
import { endOfArchive, renderHeader } from '../../../../../src/tools/backup/archive/tar-header.ts';

// OpenShift assigns IDs such as 1000650000, which exceed the seven octal digits of the field.
it.each([1000, 8 ** 7 - 1, 8 ** 7, 1_000_650_000])('records the user and group ID %i', async (id) => {
  const header = renderHeader({ path: 'myid', bytes: 0, modifiedMs: 0, uid: id, gid: id });
  const input = Buffer.concat([header, endOfArchive]);
  const { stdout } = await execa('tar', ['--numeric-owner', '-tvf', '-'], { input });
  expect(stdout).toMatch(new RegExp(` ${id}[/ ]+${id} `));
});
