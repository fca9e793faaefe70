// Tests `zk-backup deletes` and `zk-backup undelete` on real servers. The results are read with the client library.
import { createHash } from 'node:crypto';
import { writeFileSync } from 'node:fs';
import { connect } from 'node:net';
import { join } from 'node:path';
import zookeeper from 'node-zookeeper-client';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { reply } from '../../src/zookeeper/client.ts';
import { Connection, type Credentials } from '../../src/zookeeper/connection.ts';
import {
  createOperation,
  deleteOperation,
  type MultiOperation,
  measureRequests,
  runMulti,
  setDataOperation,
} from '../../src/zookeeper/requests.ts';
import { type Acl, openAcl, type Znode } from '../../src/zookeeper/znode.ts';
import { children, create, read, Writer, withSession } from '../support/client/clients.ts';
import { deleteAll, listSubtree, readSubtree } from '../support/client/subtree.ts';
import { readSectionCode } from '../support/documents/blocks.ts';
import { fakeServer } from '../support/fakes/fake-server.ts';
import { freePorts } from '../support/process/free-port.ts';
import { until } from '../support/process/poll.ts';
import { quickJvmFlags } from '../support/process/quick-start.ts';
import { printedIds, type RunResult, run } from '../support/process/run.ts';
import { startObjectStore } from '../support/server/object-store.ts';
import { untilPersisted } from '../support/server/persistence.ts';
import { type Environment, type Pod, Pods } from '../support/server/pods.ts';
import { current, releaseMatrix } from '../support/server/zookeeper-jars.ts';
import { createAuthority } from '../support/tls/authority.ts';
import { exportKey, projectSecret, secretFiles, valid } from '../support/tls/secrets.ts';

const jvmFlags = [
  quickJvmFlags,
  // Snapshots are frequent, so that some are written during the deletes.
  '-Dzookeeper.snapCount=100 -Dzookeeper.preAllocSize=64 -Dznode.container.checkIntervalMs=100',
].join(' ');

const owner = { name: 'owner', password: 'secret' };
const ownerId = `owner:${createHash('sha1').update('owner:secret').digest('base64')}`;
const readable = { permissions: zookeeper.Permission.READ, scheme: 'world', id: 'anyone' };
/** The server replaces the `auth` scheme with the identities of the session. */
const creatorOnly: Acl = [readable, { permissions: zookeeper.Permission.ALL, scheme: 'auth', id: '' }];

function znode(path: string, fields: Partial<Znode> = {}): MultiOperation {
  return createOperation({
    path,
    data: Buffer.from(path),
    acl: openAcl,
    mode: { kind: 'persistent' },
    ...fields,
  });
}

/** Writes with the toolkit's own client, because the library has neither container nor TTL znodes, nor SASL. */
async function write(
  pod: Pod,
  operations: readonly MultiOperation[],
  credentials: Credentials = { digests: [owner] },
): Promise<void> {
  const server = { host: '127.0.0.1', port: pod.ports.client, tls: undefined };
  await using connection = await Connection.open(server, credentials, 30_000);
  for (let start = 0; start < operations.length; start += 500)
    expect(await runMulti(connection, operations.slice(start, start + 500))).toBeUndefined();
}

function rewrites(path: string, count: number): readonly MultiOperation[] {
  return Array<MultiOperation>(count).fill(setDataOperation(path, Buffer.from('rewritten')));
}

function asOwner<Result>(pod: Pod, work: (client: zookeeper.Client) => Promise<Result>): Promise<Result> {
  return withSession(pod.address, (client) => {
    client.addAuthInfo('digest', Buffer.from('owner:secret'));
    return work(client);
  });
}

function contentsOf(pod: Pod, top: string): Promise<ReadonlyMap<string, string>> {
  return asOwner(pod, (client) => readSubtree(client, top));
}

let markers = 0;

/** Waits until the pod has logged and applied every earlier write. */
async function settle(pod: Pod): Promise<void> {
  const path = `/marker-${markers++}`;
  await create(pod.address, path);
  await untilPersisted([pod], path);
}

/** Returns the undelete flags for the last incident in a subtree. */
async function findIncident(pod: Pod, top: string): Promise<readonly string[]> {
  await settle(pod);
  const { stdout } = await run('zk-backup', ['deletes', '--json', `--path=${top}`], pod.environment());
  const { incident, path } = JSON.parse(stdout.split('\n').at(-1) ?? '');
  return [`--incident=${incident}`, `--path=${path}`];
}

async function deleteSubtree(pod: Pod, top: string): Promise<readonly string[]> {
  await asOwner(pod, async (client) => deleteAll(client, await listSubtree(client, top)));
  return findIncident(pod, top);
}

function undelete(pod: Pod, flags: readonly string[], environment: Environment = {}): Promise<RunResult> {
  return run('zk-backup', ['undelete', '--json', ...flags], pod.environment(environment));
}

/** Returns the exit code, followed by the problem IDs. */
function outcomeOf({ status, stderr }: RunResult): readonly unknown[] {
  return [status, ...printedIds(stderr)];
}

function createSequential(pod: Pod, prefix: string): Promise<string> {
  return withSession(pod.address, (client) =>
    reply<string>((callback) => client.create(prefix, zookeeper.CreateMode.PERSISTENT_SEQUENTIAL, callback)),
  );
}

describe('on an ensemble with dynamic membership', () => {
  let pods: Pods;
  let pod: Pod;
  beforeAll(async () => {
    const settings = {
      ZK_MEMBERSHIP: 'dynamic',
      ZK_JVM_FLAGS: jvmFlags,
      ZK_EXTRA_CONFIG: 'extendedTypesEnabled=true',
    };
    pods = await Pods.create(3, settings, current);
    pod = pods.pod(1);
    for (const member of pods.all) member.start();
    await pods.untilAllServe();
    // Give each server a snapshot that precedes the tests, even if it joined late.
    for (const member of pods.all) await settle(member);
  });
  afterAll(() => pods[Symbol.asyncDispose]());

  it('undoes a recursive delete of 10,000 znodes under a writer with the two documented commands', async () => {
    const writer = new Writer(
      pods.all.map(({ address }) => address),
      '/writes',
      2,
    );
    await using _ = { [Symbol.asyncDispose]: () => writer.stop() };
    writer.start();
    const contents = [
      {},
      { data: null },
      { data: Buffer.of(0, 255) },
      { data: Buffer.of() },
      { acl: creatorOnly },
    ];
    const groups = Array.from({ length: 99 }, (_, group) => [
      znode(`/app/${group}`, contents[group % contents.length]),
      ...Array.from({ length: 100 }, (_, index) =>
        znode(`/app/${group}/é${index}`, contents[index % contents.length]),
      ),
    ]);
    await write(pod, [znode('/app'), ...groups.flat()]);
    await writer.untilWritten(150);
    await asOwner(pod, (client) =>
      reply((callback) => client.setData('/app/0/é0', Buffer.alloc(900_000, 1), callback)),
    );
    const original = await contentsOf(pod, '/app');
    expect(original.size).toBe(10_000);
    expect(original.get('/app/4')).toContain(ownerId);
    await deleteSubtree(pod, '/app');
    await writer.untilWritten(150);

    const [list = [], restore = []] = readSectionCode('docs/undelete.md', 'Undo a delete')
      .filter((code) => code.includes('kubectl'))
      .map((code) => code.trim().replace('kubectl exec zk-0 -- zk-backup ', '').split(' '));
    const { stdout } = await run('zk-backup', list, pod.environment());
    const [, range] = / 10000 +(\S+) +\/app$/m.exec(stdout) ?? [];
    const args = restore.map((arg) => arg.replace(/0x.*/, String(range)));
    const preview = await run(
      'zk-backup',
      args.filter((arg) => arg !== '--apply'),
      pod.environment(),
    );
    expect(preview.stdout, preview.stderr).toContain('to restore: 10000 znodes');
    expect(await read(pod.address, '/app')).toBeUndefined();
    expect(outcomeOf(await run('zk-backup', args, pod.environment()))).toEqual([0]);

    await writer.untilWritten(10);
    await writer.stop();
    await settle(pods.pod(2));
    expect(await contentsOf(pods.pod(2), '/app')).toEqual(original);
    expect(await writer.missingOn(pod.address)).toEqual([]);
    expect(pods.all.map(({ output }) => output).join()).not.toMatch(
      /digest mismatch|Digests are not matching/i,
    );
  });

  it('continues on another server after an interruption, and then has nothing to do', async () => {
    const data = Buffer.alloc(10_000, 1);
    const paths = Array.from({ length: 10 }, (_, group) => [`${group}`, `${group}/a`, `${group}/b`]).flat();
    await write(pod, [znode('/big'), ...paths.map((path) => znode(`/big/${path}`, { data }))]);
    const original = await contentsOf(pod, '/big');
    const flags = [...(await deleteSubtree(pod, '/big')), '--apply'];
    await using proxy = await fakeServer((client) => {
      const server = connect(pod.ports.client, '127.0.0.1').on('error', () => client.destroy());
      client.pipe(server).pipe(client);
      client
        .on('data', () => client.bytesRead > 220_000 && client.destroy())
        .on('close', () => server.destroy());
    });
    const interrupted = await undelete(pod, [...flags, `--host=127.0.0.1:${proxy.port}`]);
    expect(outcomeOf(interrupted)).toEqual([69, 'undelete-server-unavailable']);
    expect((await contentsOf(pod, '/big')).size).toBeLessThan(original.size);

    const other = pods.pod(3);
    await settle(other);
    expect(outcomeOf(await undelete(other, flags))).toEqual([0]);
    expect(await contentsOf(other, '/big')).toEqual(original);
    expect(JSON.parse((await undelete(pod, flags)).stdout)).toMatchObject({ restored: [], recreated: [] });
  });

  it('restores beneath a recreated znode only with the flag, and overwrites nothing', async () => {
    await write(pod, [znode('/live', { data: Buffer.of() }), znode('/live/config'), znode('/live/old')]);
    const flags = [...(await deleteSubtree(pod, '/live')), '--apply'];
    await create(pod.address, '/live');
    await create(pod.address, '/live/config', 'new');
    const withheld = await undelete(pod, flags);
    expect(outcomeOf(withheld)).toEqual([1, 'undelete-znodes-withheld']);
    expect(JSON.parse(withheld.stdout)).toMatchObject({
      recreated: ['/live', '/live/config'],
      withheld: ['/live/old'],
    });
    expect(await children(pod.address, '/live')).toEqual(['config']);
    expect(outcomeOf(await undelete(pod, [...flags, '--beneath-recreated']))).toEqual([0]);
    expect([await read(pod.address, '/live/config'), await read(pod.address, '/live/old')]).toEqual([
      'new',
      '/live/old',
    ]);
  });

  it.each(['logs', 'a snapshot'])(
    'keeps container and TTL znodes from %s, and skips ephemeral znodes',
    async (source) => {
      const top = `/modes-in-${source.replace(' ', '-')}`;
      const ttl = { kind: 'ttl', ttlMs: 3_600_000n } as const;
      const server = { host: '127.0.0.1', port: pod.ports.client, tls: undefined };
      await using session = await Connection.open(server, { digests: [] }, 30_000);
      await runMulti(session, [
        znode(top, { mode: { kind: 'container' } }),
        znode(`${top}/lease`, { mode: ttl }),
        znode(`${top}/lock`, { mode: { kind: 'ephemeral' } }),
        znode(`${top}/member`),
        ...rewrites(top, 2),
        ...rewrites(`${top}/member`, 3),
      ]);
      // Failed transactions count toward snapCount too.
      if (source === 'a snapshot')
        await Promise.all(Array.from({ length: 300 }, () => runMulti(session, [deleteOperation('/absent')])));
      await write(
        pod,
        ['lease', 'lock', 'member'].map((name) => deleteOperation(`${top}/${name}`)),
      );
      const containerIsDeleted = async () => (await read(pod.address, top)) === undefined;
      await until('the server to delete the empty container', containerIsDeleted);

      const { stdout } = await undelete(pod, [...(await findIncident(pod, top)), '--apply']);
      expect(JSON.parse(stdout)).toMatchObject({ ephemeral: [`${top}/lock`], versionIncrements: 5 });
      expect((await children(pod.address, top)).toSorted()).toEqual(['lease', 'member']);
      await settle(pod);
      const log = await run('zk-backup', ['log', `--path=${top}/lease`], pod.environment());
      expect(log.stdout.match(/multi:\w+/g)).toEqual(['multi:createTTL', 'multi:delete', 'multi:createTTL']);
      await write(
        pod,
        ['lease', 'member'].map((name) => deleteOperation(`${top}/${name}`)),
      );
      await until('the server to delete the restored container', containerIsDeleted);
    },
  );

  it('restores a sequence counter that is beyond the last child, or refuses', async () => {
    const consumed = Array.from({ length: 2000 }, () => [znode('/queue/x'), deleteOperation('/queue/x')]);
    await write(pod, [znode('/queue'), znode('/queue/at-1772375820'), ...consumed.flat()]);
    const item = await createSequential(pod, '/queue/item-');
    await write(pod, consumed.slice(0, 10).flat());
    const flags = [...(await deleteSubtree(pod, '/queue')), '--apply'];
    const refused = await undelete(pod, [...flags, '--max-counter-increments=1000']);
    expect(outcomeOf(refused)).toEqual([78, 'undelete-counter-too-far']);
    expect(await read(pod.address, '/queue')).toBeUndefined();
    expect(outcomeOf(await undelete(pod, flags))).toEqual([0]);
    expect(JSON.parse((await undelete(pod, flags)).stdout)).toMatchObject({ counterIncrements: 0 });
    expect(item).toBe('/queue/item-0000002001');
    expect(await createSequential(pod, '/queue/item-')).toBe('/queue/item-0000002012');
    expect(await children(pod.address, '/queue')).toHaveLength(3);
  });

  it('restores versions up to the limits of a transaction, and names the other znodes', async () => {
    // An increment takes 21 bytes and the path.
    const maxVersion = Math.floor(0xfffff / 2 / (21 + '/v/high'.length));
    const versions = {
      '/v': 1,
      '/v/high': maxVersion,
      '/v/over': maxVersion + 1,
      '/v/full': 999,
      '/v/owned': 2,
    };
    for (const [path, version] of Object.entries(versions))
      await write(pod, [
        znode(path, path === '/v/owned' ? { acl: creatorOnly } : {}),
        ...rewrites(path, version),
      ]);
    const sizes = measureRequests({ path: '/v/full', acl: openAcl, mode: { kind: 'persistent' } });
    await write(pod, [
      setDataOperation('/v/full', Buffer.alloc(0xfffff - sizes.create - 1000 * sizes.setDataInMulti)),
    ]);
    const original = await contentsOf(pod, '/v');
    const result = await undelete(pod, [
      ...(await deleteSubtree(pod, '/v')),
      '--apply',
      `--host=${pod.address}`,
    ]);
    expect(outcomeOf(result)).toEqual([1, 'undelete-versions-lowered', 'undelete-versions-lowered']);
    const lowerVersions = ['/v/over', '/v/owned'];
    expect(JSON.parse(result.stdout)).toMatchObject({ lowerVersions });
    for (const member of pods.all) {
      await settle(member);
      const restored = await contentsOf(member, '/v');
      expect([...original.keys()].filter((path) => restored.get(path) !== original.get(path))).toEqual(
        lowerVersions,
      );
      expect(await read(member.address, '/v/over')).toBe('rewritten');
      expect(await member.query('mntr')).toMatch(/^zk_digest_mismatches_count\s0/m);
    }
  });

  it('restores a value that fills a setData request', async () => {
    await write(pod, [znode('/full')]);
    const data = Buffer.alloc(0xfffff - 20 - '/full'.length, 'x');
    await asOwner(pod, (client) => reply((callback) => client.setData('/full', data, callback)));
    expect(outcomeOf(await undelete(pod, [...(await deleteSubtree(pod, '/full')), '--apply']))).toEqual([0]);
    expect(await read(pod.address, '/full')).toHaveLength(data.length);
  });

  it('restores beneath an ACL that forbids creating children only as the superuser', async () => {
    await write(
      pod,
      ['/sealed', '/sealed/a', '/sealed/a/b'].map((path) => znode(path)),
    );
    const { READ, DELETE } = zookeeper.Permission;
    const acl = [new zookeeper.ACL(READ | DELETE, new zookeeper.Id('world', 'anyone'))];
    await asOwner(pod, (client) => reply((callback) => client.setACL('/sealed/a', acl, -1, callback)));
    const original = await contentsOf(pod, '/sealed');
    const flags = [...(await deleteSubtree(pod, '/sealed')), '--apply'];
    // With --host, the command does not use the local superuser.
    expect(outcomeOf(await undelete(pod, [...flags, `--host=${pod.address}`]))).toEqual([
      78,
      'undelete-not-authorized',
    ]);
    expect(await read(pod.address, '/sealed')).toBeUndefined();
    expect(outcomeOf(await undelete(pod, flags))).toEqual([0]);
    expect(await contentsOf(pod, '/sealed')).toEqual(original);
  });

  it('restores from a backup after an election, and warns that the backup cannot confirm the commit', async () => {
    await write(pod, [znode('/saved'), znode('/saved/a')]);
    const flags = [...(await deleteSubtree(pod, '/saved')), '--apply'];
    const backup = join(pods.directory, 'incident.tar');
    expect(await run('zk-backup', ['--all', `--output=${backup}`], pod.environment())).toMatchObject({
      status: 0,
    });
    const leader = pods.pod((await pods.untilAllServe()).indexOf('leader') + 1);
    await leader.kill();
    leader.start();
    await pods.untilAllServe();
    await settle(pod);
    expect(outcomeOf(await undelete(pod, [...flags, backup]))).toEqual([0, 'undelete-commit-unconfirmed']);
    expect(await read(pod.address, '/saved/a')).toBe('/saved/a');
  });

  it('restores from the newest backup in object storage', async () => {
    await using store = await startObjectStore();
    await write(pod, [znode('/uploaded'), znode('/uploaded/a')]);
    const flags = [...(await deleteSubtree(pod, '/uploaded')), '--apply'];
    const backup = await run(
      'zk-backup',
      ['--all', `--output=${store.url}/zk`],
      pod.environment(store.environment),
    );
    expect(backup).toMatchObject({ status: 0 });
    const result = await undelete(pod, [...flags, `${store.url}/zk`], store.environment);
    expect(result).toMatchObject({ status: 0 });
    expect(await read(pod.address, '/uploaded/a')).toBe('/uploaded/a');
  });
});

it('authenticates with SASL, and with a certificate over TLS', async () => {
  const [spare] = await freePorts(1);
  const securePort = String(spare?.client);
  await using pods = await Pods.create(1, { ZK_JVM_FLAGS: jvmFlags }, current);
  const pod = pods.pod(1);
  const authority = createAuthority('clients', valid);
  const serverCertificate = authority.issue({ commonName: 'zk', names: ['127.0.0.1'], validity: valid });
  const admin = authority.issue({ commonName: 'admin', names: ['admin'], validity: valid });
  const tlsDir = projectSecret(join(pods.directory, 'tls'), secretFiles(serverCertificate, [authority]));
  const adminFile = join(pods.directory, 'admin.pem');
  writeFileSync(adminFile, `${admin.certificate}${exportKey(admin.key)}`);
  const sasl = { name: 'app', password: 'Käse, größer' };
  const users = { ZK_SASL_USERS: `app:${sasl.password}` };
  pod.start({
    ...users,
    ZK_TLS_DIR: tlsDir,
    ZK_SECURE_CLIENT_PORT: securePort,
    ZK_SUPER_USER: 'x509:CN=admin',
  });
  await pod.untilServing();

  const credentials = { digests: [], sasl };
  await write(
    pod,
    [znode('/sasl', { acl: creatorOnly }), znode('/sasl/a'), ...rewrites('/sasl', 3)],
    credentials,
  );
  const original = await contentsOf(pod, '/sasl');
  const overTls = [`--host=127.0.0.1:${securePort}`, `--cert=${adminFile}`, `--ca=${tlsDir}/ca.crt`];
  for (const credentialFlags of [['--sasl-user=app'], overTls]) {
    await write(pod, [deleteOperation('/sasl/a'), deleteOperation('/sasl')], credentials);
    const flags = [...(await findIncident(pod, '/sasl')), '--apply'];
    const wrongPassword = await undelete(pod, [...flags, '--sasl-user=app'], { ZK_SASL_USERS: 'app:wrong' });
    expect(outcomeOf(wrongPassword)).toEqual([78, 'undelete-not-authorized']);
    expect(outcomeOf(await undelete(pod, [...flags, ...credentialFlags], users))).toEqual([0]);
    expect(await contentsOf(pod, '/sasl')).toEqual(original);
  }
});

it.each(releaseMatrix('3.4'))(
  'refuses without digest credentials, and restores with them, on ZooKeeper %s',
  async (release) => {
    await using pods = await Pods.create(1, { ZK_JVM_FLAGS: jvmFlags }, release);
    const pod = pods.pod(1);
    pod.start();
    await pod.untilServing();
    await write(pod, [
      znode('/app'),
      znode('/app/private', { acl: creatorOnly }),
      znode('/app/private/key'),
      ...rewrites('/app/private', 3),
    ]);
    const original = await contentsOf(pod, '/app');
    const flags = [...(await deleteSubtree(pod, '/app')), '--apply'];
    expect(outcomeOf(await undelete(pod, flags))).toEqual([78, 'undelete-not-authorized']);
    expect(await read(pod.address, '/app')).toBeUndefined();
    const file = join(pods.directory, 'credentials');
    writeFileSync(file, 'owner:secret\n');
    expect(outcomeOf(await undelete(pod, [...flags, `--digest-file=${file}`]))).toEqual([0]);
    expect(await contentsOf(pod, '/app')).toEqual(original);
    // The rerun recognizes the restored znodes by the request ID in the log.
    await settle(pod);
    expect(JSON.parse((await undelete(pod, flags)).stdout)).toMatchObject({ restored: [], recreated: [] });
  },
);
