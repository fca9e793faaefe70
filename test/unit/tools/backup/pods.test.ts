// Tests `zk-backup --pods` against a fake Kubernetes API server. test/cluster covers the real one.
import { readdirSync, readFileSync } from 'node:fs';
import { createServer } from 'node:https';
import type { Server, Socket } from 'node:net';
import { join } from 'node:path';
import { afterAll, expect, it } from 'vitest';
import type { Manifest } from '../../../../src/tools/backup/archive/manifest.ts';
import { collect } from '../../../../src/tools/backup/create/collect.ts';
import { backUpPods, selectPodFlags } from '../../../../src/tools/backup/create/pods.ts';
import { writeArchive } from '../../../../src/tools/backup/create/write.ts';
import { openStore } from '../../../../src/tools/backup/store/open.ts';
import { writeData } from '../../../support/data-files/data-directories.ts';
import { fakeServer } from '../../../support/fakes/fake-server.ts';
import { temporaryDirectory } from '../../../support/process/run.ts';
import { createCertificate } from '../../../support/server/certificates.ts';

const manifest: Manifest = {
  format: 1,
  time: '2026-01-01T00:00:00.000Z',
  toolkit: '0.1.0',
  zookeeper: '3.9.4',
  host: 'zk-0.zk',
  id: '1',
  members: [],
  snapshot: 'snapshot.200000006',
  last: { zxid: '0x200000009', time: null },
};
const work = temporaryDirectory();
afterAll(() => work[Symbol.dispose]());
const certificate = await createCertificate(work.path, 'IP:127.0.0.1');
const archive = await buildArchive();

/** The archive is padded, so that a pod can fail after the job has started to save it. */
async function buildArchive(): Promise<Buffer> {
  const dirs = { dataDir: work.path, dataLogDir: work.path };
  writeData(dirs);
  using collected = await collect(dirs, { includeOlder: false });
  const chunks: Buffer[] = [];
  await writeArchive(
    collected.files,
    () => undefined,
    manifest,
    async (chunk) => void chunks.push(Buffer.from(chunk)),
  );
  return Buffer.concat([...chunks, Buffer.alloc(2 * 1024 ** 2)]);
}

/** Encodes a WebSocket message, with the shortest of the three length encodings that fits. */
function message(channel: number, content: Buffer | string): Buffer {
  const payload = Buffer.concat([Buffer.of(channel), Buffer.from(content)]);
  const length = Buffer.alloc(8);
  length.writeBigUInt64BE(BigInt(payload.length));
  if (payload.length < 126) return Buffer.concat([Buffer.of(0x82, payload.length), payload]);
  if (payload.length < 65_536) return Buffer.concat([Buffer.of(0x82, 126), length.subarray(6), payload]);
  return Buffer.concat([Buffer.of(0x82, 127), length, payload]);
}

const ping = Buffer.of(0x89, 0);
const success = message(3, '{"status":"Success"}');
const failure = message(3, '{"status":"Failure","message":"exit code 1"}');
const output = [
  message(1, ''),
  message(1, archive.subarray(0, 1000)),
  ping,
  message(1, archive.subarray(1000)),
];

/** What each pod sends for each command. */
const pods: Readonly<Record<string, Readonly<Record<string, readonly Buffer[]>>>> = {
  healthy: { 'zk-ok --ready': [success], 'zk-backup --all': [...output, success] },
  'not-ready': { 'zk-ok --ready': [failure], 'zk-backup --all': [...output, success] },
  corrupt: { 'zk-ok --ready': [success], 'zk-backup --all': [failure] },
  'fails-late': { 'zk-ok --ready': [success], 'zk-backup --all': [...output, failure] },
  disconnects: { 'zk-ok --ready': [success], 'zk-backup --all': output },
};

function createApiServer(listener: (socket: Socket) => void): Server {
  return createServer({ key: readFileSync(certificate.key), cert: readFileSync(certificate.certificate) })
    .on('connection', listener)
    .on('upgrade', ({ url = '' }, socket) => {
      const { pathname, searchParams } = new URL(url, 'https://127.0.0.1');
      const messages = pods[pathname.split('/').at(-2) ?? '']?.[searchParams.getAll('command').join(' ')];
      const upgrade = 'HTTP/1.1 101 Switching Protocols\r\nConnection: Upgrade\r\nUpgrade: websocket\r\n\r\n';
      socket.on('error', () => {});
      socket.end(
        messages ? Buffer.concat([Buffer.from(upgrade), ...messages]) : 'HTTP/1.1 404 Not Found\r\n\r\n',
      );
    });
}

async function backUp(names: readonly string[], directory: string): Promise<Manifest> {
  await using server = await fakeServer(() => {}, { make: createApiServer });
  const ca = readFileSync(certificate.certificate, 'utf8');
  const api = { host: '127.0.0.1', port: String(server.port), namespace: 'default', token: 'a-token', ca };
  const store = await openStore(directory);
  return await backUpPods(api, names, ['--all'], { kind: 'destination', store, keep: 7 });
}

const unhealthyPods = ['absent', 'not-ready', 'corrupt', 'fails-late', 'disconnects'];

it('saves the archive of the first healthy pod', async () => {
  using target = temporaryDirectory();
  expect(await backUp([...unhealthyPods, 'healthy', 'healthy'], target.path)).toEqual(manifest);
  expect(readdirSync(target.path)).toEqual(['zookeeper-20260101T000000Z.tar']);
  expect(readFileSync(join(target.path, 'zookeeper-20260101T000000Z.tar')).equals(archive)).toBe(true);
});

it.each(unhealthyPods)('fails and saves nothing if the only pod is "%s"', async (pod) => {
  using target = temporaryDirectory();
  await expect(backUp([pod], target.path)).rejects.toMatchObject({
    problems: [{ id: 'backup-pods-unavailable' }],
  });
  expect(readdirSync(target.path)).toEqual([]);
});

it('forwards only the flags that select the content of the archive', () => {
  const local = Object.entries({ pods: 'zk-0', output: '/backups', keep: '7', json: '' });
  expect(selectPodFlags(new Map(local))).toEqual([]);
  expect(selectPodFlags(new Map([...local, ['all', '']]))).toEqual(['--all']);
});
