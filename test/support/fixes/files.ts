// Cases for the fixes that move, overwrite or replace files.

import { cpSync, readFileSync, rmSync } from 'node:fs';
import { expect } from 'vitest';
import { type Deployment, defaultDirs } from './deployment.ts';
import type { FixCase } from './fix-case.ts';
import { alternative, extract, findFix } from './printed-fix.ts';

const { dataDir, dataLogDir } = defaultDirs;
const history = `${dataDir}/zk-bootstrap.json`;
/** `Deployment.addBackup` mounts this file. */
const restore = 'zk-restore /backups/*.tar';

/** Lists the contents of the files whose path starts with `prefix`. */
async function readAll(server: Deployment, prefix: string): Promise<string> {
  return (await server.run(`cat ${prefix}*`)).stdout;
}

/** Runs a restore, and repeats it with the flag for this volume if it prints one. */
export async function confirmRestore(server: Deployment, command: string): Promise<void> {
  const { status, stderr } = await server.run(command);
  if (status === 0) return;
  const fix = findFix(stderr, 'restore-over-data');
  await server.succeed(`${command} ${extract(fix, /(--replace=\w+)/)}`);
}

/** Holds the volume lock as a running server does, so that the restore stays pending. */
async function requestRestore(server: Deployment): Promise<void> {
  server.useStandalone();
  server.addBackup();
  await confirmRestore(server, `flock ${dataDir}/zk-bootstrap.lock ${restore}`);
}

function suffixedCopy(id: FixCase['id'], directory: string, name: string): FixCase {
  const suffixed = `${name}.Bob's copy`;
  return {
    id,
    title: `and an earlier copy of ${name}`,
    arrange(server) {
      server.useMember();
      server.write(`${directory}/version-2/${suffixed}`, 'second');
      server.write(`${directory}/${suffixed}`, 'first');
    },
    async follow(fix, server) {
      await server.follow(fix);
      expect(await readAll(server, `${directory}/${name}`)).toMatch(/^(?:firstsecond|secondfirst)$/);
    },
  };
}

export const fileCases: readonly FixCase[] = [
  {
    id: 'history-invalid',
    title: 'and the file that an earlier attempt moved',
    arrange(server) {
      server.useMember();
      server.write(history, 'second');
      server.write(`${history}.damaged`, 'first');
    },
    async follow(fix, server) {
      await server.follow(alternative(fix, /move it aside/));
      expect(await readAll(server, history)).toBe('secondfirst');
    },
  },
  {
    id: 'script-has-carriage-returns',
    title: 'and the script',
    arrange(server) {
      server.useStandalone();
      server.mount('/opt/zookeeper/conf');
      server.write('/opt/zookeeper/conf/java.env', 'ONE=1\r\nTWO=2\r\n');
    },
    async follow(fix, server) {
      await server.follow(fix);
      expect(server.read('/opt/zookeeper/conf/java.env')).toBe('ONE=1\nTWO=2\n');
    },
  },
  ...(['data-missing', 'existing-standalone-empty'] as const).map(
    (id): FixCase => ({
      id,
      title: 'of a backup',
      arrange(server) {
        server.useStandalone();
        server.addBackup();
        for (const directory of [dataDir, dataLogDir])
          rmSync(server.hostPath(`${directory}/version-2`), { recursive: true });
        if (id === 'existing-standalone-empty') server.environment.ZK_ENSEMBLE_STATE = 'existing';
      },
      async follow(fix, server) {
        expect(fix).toMatch(/^attach or restore the volume/);
        await server.succeed(restore);
      },
    }),
  ),
  {
    id: 'restore-over-data',
    title: 'of the backup, and sets the current data aside',
    arrange(server) {
      server.useMember();
      server.addBackup();
    },
    command: restore,
    async follow(fix, server) {
      const log = readFileSync(server.hostPath(`${dataLogDir}/version-2/log.100000001`));
      await server.succeed(`${restore} ${extract(fix, /^confirm with (\S+)/)}`);
      server.write('/backups/log', log);
      await server.succeed(`cmp /backups/log ${dataLogDir}/version-2.*/log.100000001`);
      // The other members would have to agree.
      server.startCommand = `zk-backup du --json`;
    },
  },
  {
    id: 'restore-pending',
    title: 'when it withdraws the restore',
    arrange: requestRestore,
    command: restore,
    follow: (fix, server) => server.succeed(extract(fix, /^withdraw it with (.*?),/)),
  },
  {
    id: 'restore-not-finished',
    title: 'of the backup',
    arrange: requestRestore,
    command: 'zk-gen-config',
    follow: (fix, server) => server.succeed(extract(fix, /^restart the server with (\S+),/)),
  },
  {
    id: 'request-expired',
    title: 'of the backup',
    async arrange(server) {
      await requestRestore(server);
      const expiry = `${dataDir}/zk-restore/expiry`;
      server.write(expiry, server.read(expiry).replace(/\d{4}(?=-\d\d-\d\dT)/g, '2020'));
    },
    follow: (fix, server) =>
      confirmRestore(server, `${extract(fix, /run (zk-restore) again$/)} /backups/*.tar`),
  },
  {
    id: 'restore-from-needs-entrypoint',
    title: 'of the backup',
    arrange(server) {
      server.mount('/var/lib/zookeeper');
      server.addBackup();
      server.environment = { ZK_REPLICAS: '1', ZK_RESTORE_FROM: '/backups/backup.tar' };
      cpSync(server.hostPath("/backups/last night's.tar"), server.hostPath('/backups/backup.tar'));
    },
    command: 'zk-gen-config',
    follow: (fix, server) => server.succeed(extract(fix, /^start the server with (\S+),/)),
  },
  suffixedCopy('suffixed-file-loaded', dataDir, 'snapshot.200000001'),
  {
    ...suffixedCopy('suffixed-file-unused', dataLogDir, 'log.100000001'),
    arrange(server) {
      suffixedCopy('suffixed-file-unused', dataLogDir, 'log.100000001').arrange(server);
      // Releases before 3.6 do not load such a file.
      server.environment.ZK_VERSION = '3.5.10';
    },
  },
];
