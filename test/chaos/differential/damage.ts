// The steps that change the files of stopped servers, as crashes, storage and administrators do.
import { cpSync, mkdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { guardRecordPath } from '../../../src/volume/paths.ts';
import { readLastWrite } from '../../../src/volume/read.ts';
import { readGuardRecords, renderGuardRecord } from '../../../src/volume/records/guard-record.ts';
import { blockBytes } from './disk.ts';
import { first, running, type Step, stopped } from './history.ts';
import type { Member } from './member.ts';
import { end, select, untilDecided } from './outages.ts';

/** Returns a step that durably changes the first stopped member. */
function damage(description: string, change: (member: Member) => void): Step {
  return {
    description,
    async run(deployment) {
      const member = first(stopped(deployment));
      change(member);
      member.disk.sync();
    },
  };
}

export const lostVolume = damage('lost volume', ({ disk }) => disk.format());

export const deletedLogs = damage('deleted logs', ({ logs }) => {
  for (const { path } of logs) rmSync(path);
});

export const leftovers = {
  emptyLog: damage('empty next log', (member) =>
    writeFileSync(`${member.dataLogDir}/version-2/log.${(lastZxid(member) + 1n).toString(16)}`, ''),
  ),
  epochs: damage('temporary epoch files', ({ dataDir }) => {
    for (const name of ['acceptedEpoch', 'currentEpoch'])
      writeFileSync(`${dataDir}/version-2/${name}.tmp`, '');
  }),
  unrelated: damage('unrelated files', ({ dataDir }) => {
    mkdirSync(join(dataDir, 'lost+found'), { recursive: true });
    for (const name of ['zookeeper_server.pid', '.zk-bootstrap.json.new', 'version-2/.nfs0001'])
      writeFileSync(join(dataDir, name), '1');
  }),
  directoryCopy: damage('copy of version-2', ({ dataDir }) =>
    cpSync(join(dataDir, 'version-2'), join(dataDir, 'backup', 'version-2'), { recursive: true }),
  ),
  snapshotCopy: damage('snapshot.bak', ({ snapshots }) => {
    for (const { path } of snapshots.slice(-1)) cpSync(path, `${path}.bak`);
  }),
  logCopy: damage('log.bak', ({ logs }) => {
    for (const { path } of logs.slice(-1)) cpSync(path, `${path}.bak`);
  }),
} as const;

/** A power cut during a rollover leaves the new snapshot and log empty, and drops the unsynced end of the previous log. */
export const tornRollover = damage('torn log rollover', (member) => {
  const zxid = lastZxid(member);
  const unsyncedWrites = 8n;
  writeFileSync(`${member.dataDir}/version-2/snapshot.${zxid.toString(16)}`, '');
  writeFileSync(`${member.dataLogDir}/version-2/log.${(zxid + unsyncedWrites + 1n).toString(16)}`, '');
});

/**
 * A power cut persists only some blocks of the last flush. A loop device does not reorder writes, so the flush completes and
 * is torn afterwards. If that happens on every server, no client would have had a reply, so the writes are not required.
 */
export function tornFlush(lost: 'one block' | 'the last blocks', target: 'a follower' | 'all'): Step {
  return {
    description: `flush without ${lost} on ${target}`,
    async run(deployment) {
      const victims = await select(deployment, target);
      const zxidBefore = lastZxid(first(victims));
      const names = await deployment.workload.write(first(victims), 16, 1000);
      await end(victims, 'kill');
      if (target === 'all') for (const name of names) deployment.workload.acknowledged.delete(name);
      for (const { logs, snapshots, disk, dataLogDir } of victims) {
        for (const { path, name } of logs.slice(-1)) {
          const bytes = readFileSync(path);
          const flushStart = bytes.indexOf(first(names));
          // A new log or a snapshot shows that these writes were not one flush, and that some of them were synced.
          if (flushStart < 0 || snapshots.some(({ zxid }) => zxid > zxidBefore)) continue;
          const block = (Math.floor(flushStart / blockBytes) + 1) * blockBytes;
          writeFileSync(path, bytes.fill(0, block, lost === 'one block' ? block + blockBytes : bytes.length));
          // The guard records a flush only after it has completed.
          if (readGuardRecords(dataLogDir)[0]?.loggedZxid)
            writeFileSync(guardRecordPath(dataLogDir), renderGuardRecord(name, zxidBefore));
        }
        disk.sync();
      }
    },
  };
}

/**
 * A follower with a new, small volume is killed repeatedly while it receives a snapshot. That takes milliseconds here, so the
 * step writes the partial file itself.
 */
export function interruptedSyncs(count: number): Step {
  return {
    description: `${count} interrupted syncs onto a small volume`,
    async run(deployment) {
      const { workload } = deployment;
      const member = first(await select(deployment, 'a follower'));
      await member.stop();
      const source = first(running(deployment));
      await workload.write(source, 4, 250_000);
      const { snapshotBytes } = workload;
      member.disk.format(Math.round(3.5 * snapshotBytes));
      const partial = Buffer.alloc(Math.round(0.9 * snapshotBytes), 'x');
      partial.write('ZKSN\0\0\0\x02');
      for (let sync = 0; sync < count; sync++) {
        member.start();
        await untilDecided(member);
        await member.stop();
        mkdirSync(`${member.dataDir}/version-2`, { recursive: true });
        writeFileSync(`${member.dataDir}/version-2/snapshot.${lastZxid(source).toString(16)}.tmp`, partial);
      }
    },
  };
}

function lastZxid({ dataLogDir, snapshots }: Member): bigint {
  return readLastWrite(dataLogDir, snapshots.at(-1)?.zxid ?? null)?.zxid ?? 0n;
}
