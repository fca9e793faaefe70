// Tests that concurrent jobs do not disturb each other in a directory.
import { readdirSync, readFileSync, utimesSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, it } from 'vitest';
import { directoryStore } from '../../../../src/tools/backup/store/directory.ts';
import type { Produce } from '../../../../src/tools/backup/store/store.ts';
import { temporaryDirectory } from '../../../support/process/run.ts';

/** Writes one character at a time, so that the writes of concurrent jobs alternate. */
const slowly =
  (text: string): Produce =>
  async (write) => {
    for (const character of text) await write(Buffer.from(character));
  };

function readFiles(directory: string): Readonly<Record<string, string>> {
  const read = (name: string) => [name, readFileSync(join(directory, name), 'utf8')];
  return Object.fromEntries(readdirSync(directory).map(read));
}

it('gives the next name to the job that finishes second', async () => {
  using directory = temporaryDirectory();
  const create = (text: string): Promise<string> => {
    let count = 0;
    return directoryStore(directory.path).create(() => `backup-${count++}`, slowly(text));
  };
  expect(await Promise.all([create('the long job'), create('short')])).toEqual(['backup-1', 'backup-0']);
  expect(readFiles(directory.path)).toEqual({ 'backup-0': 'short', 'backup-1': 'the long job' });
});

it('replaces an explicit file with the complete output of one job', async () => {
  using directory = temporaryDirectory();
  const store = directoryStore(directory.path);
  await Promise.all([store.write('backup', slowly('the long job')), store.write('backup', slowly('short'))]);
  expect(readFiles(directory.path)).toEqual({ backup: 'the long job' });
});

it("removes only a killed job's temporary file, and only after a day", async () => {
  using directory = temporaryDirectory();
  const [abandoned, running, foreign] = [
    '.zk-backup-0123456789abcdef.new',
    '.zk-backup-fedcba9876543210.new',
    '.zoo.cfg.new',
  ];
  for (const name of [abandoned, running, foreign]) writeFileSync(join(directory.path, name), '');
  for (const name of [abandoned, foreign]) utimesSync(join(directory.path, name), 1, 1);
  await directoryStore(directory.path).write('backup', slowly(''));
  expect(readdirSync(directory.path).sort()).toEqual([running, foreign, 'backup']);
});

it('explains that a file cannot be listed', async () => {
  await expect(directoryStore(import.meta.filename).list()).rejects.toMatchObject({
    problems: [{ id: 'backup-unreadable', fix: expect.stringContaining('zk-backup verify') }],
  });
});
