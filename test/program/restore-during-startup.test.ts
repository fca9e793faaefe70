// Tests zk-restore on a server that is waiting or on hold. The server must not exit in response, because the end of its
// container would kill the command.
import { closeSync, existsSync, globSync, openSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { execa } from 'execa';
import { expect, it, onTestFinished } from 'vitest';
import { isRestorePending } from '../../src/volume/changes/staged-restore.ts';
import { markerPath, restoreLockPath } from '../../src/volume/paths.ts';
import { parseRequest } from '../../src/volume/records/marker.ts';
import { writeData } from '../support/data-files/data-directories.ts';
import { snapshotWith } from '../support/data-files/snapshot.ts';
import { freePorts } from '../support/process/free-port.ts';
import { until } from '../support/process/poll.ts';
import { launcherPath, printedIds, run, temporaryDirectory } from '../support/process/run.ts';
import { createFakeHome, serverEnvironment } from '../support/server/one-shot-server.ts';
import { type Environment, ServerProcess } from '../support/server/server-process.ts';

const isRoot = process.getuid?.() === 0;
const waiting = 'note[waiting-for-peers]';
const launched = 'the fake server runs';

class Startup extends ServerProcess {
  start([file = '', ...args]: readonly string[], environment: Environment): void {
    this.spawn(file, args, environment);
  }
}

/** Creates server 1, whose peers are down, and a backup. */
async function createServer(size: number, overrides: Environment = {}) {
  const directory = temporaryDirectory();
  const { path } = directory;
  const ports = await freePorts(size);
  const members = ports.map(({ client, server, election }) => `127.0.0.1:${server}:${election};${client}`);
  const environment = {
    ...serverEnvironment(path),
    ZK_HOME: createFakeHome(path, `#!/bin/sh\necho ${launched}\nexec sleep 600\n`),
    ZK_REPLICAS: undefined,
    ZK_SERVERS: members.join(' '),
    ZK_MY_ID: '1',
    ZK_CLIENT_PORT: String(ports[0]?.client),
    ZK_MEMBERSHIP: 'static',
    ZK_ENSEMBLE_STATE: 'existing',
    ...overrides,
  };
  const backup = `${path}/backup`;
  writeData({ dataDir: backup, dataLogDir: backup });
  const startup = new Startup('the server', `${path}/server.log`);
  onTestFinished(async () => {
    await startup.kill();
    directory[Symbol.dispose]();
  });
  return {
    startup,
    environment,
    backup,
    dirs: { dataDir: `${path}/data`, dataLogDir: `${path}/log` },
    restore: (...flags: string[]) => run('zk-restore', [...flags, backup], environment),
    async start(text: string, command: readonly string[] = [launcherPath('zk-entrypoint')]) {
      startup.start(command, environment);
      await startup.untilPrinted(text);
    },
    /** Returns the server's output once it has printed the text, or has exited. */
    async readOutput(text: string): Promise<string> {
      await until(
        () => `${text} in:\n${startup.output}`,
        () => startup.output.includes(text) || !startup.isRunning,
      );
      return startup.output;
    },
  };
}

it.skipIf(!isRoot)('does not kill a command in the container of a waiting server', async () => {
  const { startup, start, backup, environment, dirs } = await createServer(3);
  await start(waiting, ['unshare', '--pid', '--mount-proc', '--kill-child', launcherPath('zk-entrypoint')]);
  const pid1 = readFileSync(`/proc/${startup.pid}/task/${startup.pid}/children`, 'utf8').trim();
  // The shell outlives the server's reaction, as zk-restore itself can on a busy node.
  const script = '"$0" "$1" && until [ -e "$2" ]; do sleep 0.1; done';
  const args = [script, launcherPath('zk-restore'), backup, markerPath(dirs.dataLogDir)];
  const result = await run('', args, environment, [
    'nsenter',
    `--target=${pid1}`,
    '--pid',
    '--mount',
    'sh',
    '-c',
  ]);
  expect(result, startup.output).toMatchObject({ status: 0, signal: undefined });
});

it('starts a server that was on hold, after a confirmed restore', async () => {
  const { start, restore, readOutput, dirs } = await createServer(1, { ZK_HOLD_ON_VOLUME_ERROR: 'true' });
  writeData(dirs);
  writeFileSync(`${dirs.dataDir}/zk-bootstrap.json`, 'corrupt');
  await start('startup is on hold');
  expect(printedIds((await restore()).stderr)).toEqual(['restore-over-data']);
  expect(isRestorePending(dirs)).toBe(false);
  expect(await restore('--replace=0x2ffffffff')).toMatchObject({ status: 0 });
  expect(await readOutput(launched)).toContain(launched);
});

it('does not replace a log that a server without the lock is writing', async () => {
  const { start, restore, readOutput, dirs } = await createServer(1, { ZK_HOLD_ON_VOLUME_ERROR: 'true' });
  writeData(dirs);
  writeFileSync(`${dirs.dataDir}/zk-bootstrap.json`, 'corrupt');
  await start('startup is on hold');
  const log = openSync(globSync(`${dirs.dataLogDir}/version-2/log.*`)[0] ?? '', 'r+');
  onTestFinished(() => closeSync(log));
  await restore('--replace=0x2ffffffff');
  expect(await readOutput(launched)).toContain('error[restore-not-finished]');
  expect(isRestorePending(dirs)).toBe(true);
});

it('applies a restore while zk-gen-config waits', async () => {
  const { start, restore, readOutput } = await createServer(3);
  await start(waiting, [launcherPath('zk-gen-config'), '--wait']);
  expect(await restore()).toMatchObject({ status: 0 });
  expect(await readOutput('volume has data')).toContain('volume has data');
});

it("warns about the SASL users in the backup's ACLs", async () => {
  const { start, restore, readOutput, backup } = await createServer(3);
  writeFileSync(`${backup}/version-2/snapshot.200000006`, snapshotWith({ acls: [[['sasl', 'app']]] }));
  await start(waiting);
  expect(await restore()).toMatchObject({ status: 0 });
  expect(printedIds(await readOutput('volume has data'))).toContain('sasl-users-missing');
});

it('rejects --cancel from the moment that a waiting server applies the backup until it is replaced', async () => {
  const { startup, start, restore, readOutput, environment } = await createServer(3);
  const cancel = () => run('zk-restore', ['--cancel'], environment);
  await start(waiting);
  expect(await cancel()).toMatchObject({ status: 0 });
  await restore();
  await readOutput('volume has data');
  const { status, stderr } = await cancel();
  expect([status, printedIds(stderr)]).toEqual([78, ['restore-already-applied']]);
  // A restore onto an empty volume never expires.
  expect(stderr).not.toContain('expires');
  await run('zk-member', ['resync', '--force'], environment);
  // The server also reported lost data before the restore.
  await startup.untilPrinted(/volume has data.*volume has lost its data/s);
  expect(await cancel()).toMatchObject({ status: 0 });
});

it('rejects --cancel after a startup that has not served the backup, and accepts it afterward', async () => {
  const { startup, start, restore, environment, dirs } = await createServer(1);
  const cancel = () => run('zk-restore', ['--cancel'], environment);
  await restore();
  const { status, stderr } = await cancel();
  expect([status, stderr.includes('resync')], stderr).toEqual([78, false]);
  await start(launched);
  await startup.kill();
  expect(await cancel()).toMatchObject({ status: 78 });
  // A server takes a snapshot before it serves. ZooKeeper 3.4 and 3.5 leave the marker in place.
  writeFileSync(`${dirs.dataDir}/version-2/snapshot.7fffffff00000001`, snapshotWith({}));
  expect(await cancel()).toMatchObject({ status: 0 });
});

it('accepts --cancel once a server without the toolkit has loaded the backup', async () => {
  const { restore, environment, dirs } = await createServer(1);
  await restore();
  rmSync(markerPath(dirs.dataLogDir));
  expect(await run('zk-restore', ['--cancel'], environment)).toMatchObject({ status: 0 });
});

it('does not present the backup as a recent write in zk-member recover', async () => {
  const { start, restore, readOutput, environment } = await createServer(3);
  await start(waiting);
  await restore();
  await readOutput('volume has data');
  const { stdout } = await run('zk-member', ['recover'], environment);
  expect(stdout).toMatch(/^1 +- +this volume, with a restored backup/m);
});

it('proposes another ensemble ID after a second restore', async () => {
  const { start, restore, dirs } = await createServer(3);
  const marker = markerPath(dirs.dataLogDir);
  const readId = () => parseRequest(readFileSync(marker, 'utf8'))?.proposedIdentity?.id;
  const untilAccepted = () => until('an ID', () => !isRestorePending(dirs) && existsSync(marker) && readId());
  await start(waiting);
  expect(await restore('--lost=2,3')).toMatchObject({ status: 0 });
  const firstId = await untilAccepted();
  expect(await restore('--lost=2,3', '--replace=0x7fffffffffffffff')).toMatchObject({ status: 0 });
  expect(await untilAccepted()).not.toBe(firstId);
});

it.each([
  ['applies the restore', [], 'restored; startup continues', true],
  [
    'discards an expired restore',
    ['--replace-ensemble=none', '--expire-after=1s'],
    '[request-expired]',
    false,
  ],
])('%s only after zk-restore has released its lock', async (_, flags, result, isApplied) => {
  const { startup, start, restore, readOutput, dirs } = await createServer(3);
  await start(waiting);
  await startup.freeze();
  const [, deadline] = /expires at (\S+)/.exec((await restore(...flags)).stderr) ?? [];
  if (deadline) await until('the deadline', () => Date.now() > Date.parse(deadline));
  const holder = execa('flock', [restoreLockPath(dirs.dataDir), '-c', 'echo locked; cat']);
  onTestFinished(() => void holder.stdin.end());
  await holder[Symbol.asyncIterator]().next();
  startup.thaw();
  expect(await readOutput('waiting for zk-restore')).toContain('waiting for zk-restore');
  expect(isRestorePending(dirs)).toBe(true);

  holder.stdin.end();
  expect(await readOutput(result)).toContain(result);
  expect([isRestorePending(dirs), existsSync(markerPath(dirs.dataLogDir))]).toEqual([false, isApplied]);
});

it('keeps a restore pending while ZooKeeper is running', async () => {
  const { start, restore, dirs } = await createServer(1, { ZK_ENSEMBLE_STATE: undefined });
  await start(launched);
  expect((await restore()).stderr).toContain('the restore is pending until this server restarts');
  expect(isRestorePending(dirs)).toBe(true);
});
