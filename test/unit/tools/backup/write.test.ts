// Tests that a backup fails if the server changes a file after it was collected, as it can after an election.
import { mkdirSync, truncateSync, utimesSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, it } from 'vitest';
import { collect } from '../../../../src/tools/backup/create/collect.ts';
import { writeArchive } from '../../../../src/tools/backup/create/write.ts';
import { writeData } from '../../../support/data-files/data-directories.ts';
import { stored } from '../../../support/fixtures/catalog.ts';
import { temporaryDirectory } from '../../../support/process/run.ts';

it.each<[string, (path: string) => void]>([
  ['log.200000005', (path) => truncateSync(path, 100)],
  ['snapshot.200000006', (path) => utimesSync(path, 2, 2)],
])('rejects a change of %s', async (name, change) => {
  using directory = temporaryDirectory();
  const dirs = { dataDir: directory.path, dataLogDir: directory.path };
  writeData(dirs);
  using collected = await collect(dirs, { includeOlder: false });
  change(join(directory.path, 'version-2', name));
  const { manifest } = stored('aaaa', 1).description;
  await expect(
    writeArchive(
      collected.files,
      () => undefined,
      manifest,
      async () => {},
    ),
  ).rejects.toMatchObject({
    problems: [{ id: 'backup-changed-meanwhile', subject: name }],
  });
});

it('names a file that fails while it is read', async () => {
  using directory = temporaryDirectory();
  const dirs = { dataDir: directory.path, dataLogDir: directory.path };
  writeData(dirs);
  // Like a file on a failing disk, a directory can be opened but not read. Its entry gives it a size on every file system.
  const path = join(directory.path, 'version-2/snapshot.1');
  mkdirSync(path);
  writeFileSync(join(path, 'entry'), '');
  using collected = await collect(dirs, { includeOlder: true });
  const { manifest } = stored('aaaa', 1).description;
  await expect(
    writeArchive(
      collected.files,
      () => undefined,
      manifest,
      async () => {},
    ),
  ).rejects.toMatchObject({
    problems: [{ id: 'backup-unreadable', subject: path }],
  });
});
