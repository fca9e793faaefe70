// Tests the advice of zk-restore after it has switched from root to the server's user.
import { chmodSync } from 'node:fs';
import { join } from 'node:path';
import { expect, it } from 'vitest';
import { settingsOf, writeData } from '../support/data-files/data-directories.ts';
import { run, temporaryDirectory } from '../support/process/run.ts';

it.runIf(process.getuid?.() === 0)("reports that the server's user needs access", async () => {
  using directory = temporaryDirectory();
  const path = (name: string): string => join(directory.path, name);
  writeData({ dataDir: path('backup'), dataLogDir: path('backup') });
  const environment = {
    ...settingsOf({ dataDir: path('data'), dataLogDir: path('log') }),
    ZK_USER: '4321:4321',
  };

  chmodSync(directory.path, 0o700);
  const { status, stderr } = await run('zk-restore', [path('backup')], environment);
  expect(status).toBe(74);
  expect(stderr).toContain("switched from root to the server's user");
  expect(stderr).not.toContain('as root');

  chmodSync(directory.path, 0o711);
  expect(await run('zk-restore', [path('backup')], environment)).toMatchObject({ status: 0 });
});
