// Tests what zk-restore does with a pending restore, as at the beginning of startup: it applies the restore, or discards it
// because it has expired. Also tests that startup completes an interrupted undo.
import {
  existsSync,
  globSync,
  mkdirSync,
  readdirSync,
  readFileSync,
  renameSync,
  rmSync,
  writeFileSync,
} from 'node:fs';
import { dirname } from 'node:path';
import { fileURLToPath } from 'node:url';
import { expect, it, onTestFinished } from 'vitest';
import { lockPath } from '../../src/volume/paths.ts';
import { addTime } from '../../src/volume/records/expiry.ts';
import type { DataDirs } from '../../src/volume/volume.ts';
import { settingsOf, writeData, writeHistory } from '../support/data-files/data-directories.ts';
import type { Faults } from '../support/process/fault-injection.ts';
import { launcherPath, printedIds, run, temporaryDirectory, withNodeFlags } from '../support/process/run.ts';
import { serverEnvironment } from '../support/server/one-shot-server.ts';

const faultInjector = fileURLToPath(new URL('../support/process/fault-injection.ts', import.meta.url));

function createVolume(): DataDirs {
  const directory = temporaryDirectory();
  onTestFinished(() => directory[Symbol.dispose]());
  return { dataDir: `${directory.path}/data`, dataLogDir: `${directory.path}/log` };
}

/** Runs zk-restore without a file, and describes the result. */
async function finishPendingRestore(dirs: DataDirs) {
  const { status, stderr } = await run('zk-restore', [], settingsOf(dirs));
  expect([status, readdirSync(dirs.dataDir).includes('zk-restore')], stderr).toEqual([0, false]);
  return { isApplied: existsSync(`${dirs.dataLogDir}/initialize`), problems: printedIds(stderr) };
}

const applied = { isApplied: true, problems: [] };
const discarded = { isApplied: false, problems: ['request-expired'] };

it.each([
  ['applies a restore if the epoch is unchanged', '2', 0, applied],
  ['discards a restore after an election', '3', 0, discarded],
  ['discards a restore if the clock is a day behind', '2', 86_400_000, discarded],
])('%s', async (_, epoch, clockLagMs, expected) => {
  const [dirs, backup] = [createVolume(), createVolume()];
  writeData(dirs);
  writeData({ ...backup, dataLogDir: backup.dataDir });
  // Holding the volume lock simulates a running server.
  const whileLocked = ['flock', lockPath(dirs.dataDir), launcherPath('zk-restore')] as const;
  const staged = await run(
    'zk-restore',
    ['--replace-ensemble=none', backup.dataDir],
    settingsOf(dirs),
    whileLocked,
  );
  expect(staged.stderr).toContain('the restore expires at');
  writeFileSync(`${dirs.dataDir}/version-2/currentEpoch`, epoch);
  // Moving the recorded times forward has the same effect as setting the clock back.
  const expiryFile = `${dirs.dataDir}/zk-restore/expiry`;
  writeFileSync(
    expiryFile,
    readFileSync(expiryFile, 'utf8').replace(/\d{4}-[^,]+?Z/g, (time) => addTime(time, clockLagMs)),
  );
  expect(await finishPendingRestore(dirs)).toEqual(expected);
});

/** Writes the files with which releases without an expiry staged a restore. */
function stageAsEarlierRelease({ dataDir, dataLogDir }: DataDirs, marker?: string): void {
  writeData({ dataDir: `${dataDir}/zk-restore`, dataLogDir: `${dataLogDir}/zk-restore` });
  if (marker) writeFileSync(`${dataDir}/zk-restore/initialize`, marker);
  writeFileSync(`${dataDir}/zk-restore/order`, '20260301T143000Z\n');
}

it('discards a restore over data that an earlier release staged', async () => {
  const dirs = createVolume();
  writeData(dirs);
  stageAsEarlierRelease(dirs);
  expect(await finishPendingRestore(dirs)).toEqual(discarded);
});

it.each([
  ['applies', undefined, applied],
  ['discards', 'chosen\nreplaces 3f9c2a7b5d1e4c08\n', discarded],
])("%s an earlier release's restore onto an empty volume with the marker %j", async (_, marker, expected) => {
  const dirs = createVolume();
  mkdirSync(dirs.dataDir);
  stageAsEarlierRelease(dirs, marker);
  expect(await finishPendingRestore(dirs)).toEqual(expected);
});

it('completes a partly applied restore, however old it is', async () => {
  const dirs = createVolume();
  writeData(dirs);
  stageAsEarlierRelease(dirs);
  renameSync(`${dirs.dataLogDir}/version-2`, `${dirs.dataLogDir}/version-2.before-20260301T143000Z`);
  expect(await finishPendingRestore(dirs)).toEqual(applied);
});

it('completes the undo of a restore at the next startup, after being killed at any step', {
  timeout: 180_000,
}, async () => {
  const dirs = createVolume();
  const directory = dirname(dirs.dataDir);
  const stamp = '20260301T143000Z';
  const environment = { ...serverEnvironment(directory), ZK_VERSION: '3.9.4' };
  const command = withNodeFlags('zk-gen-config', '--import', faultInjector);
  const start = (faults: Faults) =>
    run('zk-gen-config', ['--wait'], { ...environment, FAULTS: JSON.stringify(faults) }, command);
  const prepareUndo = () => {
    for (const name of ['conf', 'data', 'log', 'logs'])
      rmSync(`${directory}/${name}`, { recursive: true, force: true });
    writeData(dirs);
    for (const path of Object.values(dirs)) {
      renameSync(`${path}/version-2`, `${path}/version-2.before-${stamp}`);
      mkdirSync(`${path}/version-2`);
      writeFileSync(`${path}/version-2/restored`, '');
    }
    writeHistory(dirs, {});
    writeFileSync(`${dirs.dataLogDir}/initialize`, 'restored\n');
    writeFileSync(`${dirs.dataDir}/zk-restore-undo`, `${stamp}\n`);
  };
  const listFiles = () => globSync('{data,log}/**', { cwd: directory }).sort();

  prepareUndo();
  const trace = `${directory}/trace`;
  await start({ directory, trace });
  const expected = listFiles();
  expect(expected).toContain('log/version-2/log.200000005');
  expect(expected.filter((name) => /restore|undo|before/.test(name))).toEqual([]);

  const calls = readFileSync(trace, 'utf8').split('\n');
  const firstCall = calls.findIndex((call) => call.startsWith('rename /data/version-2 '));
  const lastCall = calls.findLastIndex((call) => call.includes('undo'));
  for (let index = firstCall; index <= lastCall; index++) {
    // A kill leaves the same files before and after an fsync.
    if (calls[index]?.startsWith('fsync')) continue;
    prepareUndo();
    expect((await start({ directory, killAt: index + 1 })).signal).toBe('SIGKILL');
    const { status, stderr } = await start({ directory });
    expect(status, stderr).toBe(0);
    expect(listFiles(), `after the kill before ${calls[index]}`).toEqual(expected);
  }
});
