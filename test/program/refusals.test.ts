// Tests that each command refuses to discard data or members when that is unsafe, and then leaves the volume unchanged.
// The peers are fake servers that answer four-letter commands.
import { globSync, mkdirSync, readFileSync, statSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { execa } from 'execa';
import { describe, expect, it } from 'vitest';
import { resyncRequestPath } from '../../src/volume/paths.ts';
import { renderHistory } from '../../src/volume/records/history-json.ts';
import { type EnsembleIdentity, renderIdentity } from '../../src/zookeeper/ensemble-id.ts';
import { publishedPath } from '../../src/zookeeper/published-state.ts';
import { writeData } from '../support/data-files/data-directories.ts';
import { fakeMember } from '../support/fakes/fake-member.ts';
import { closedPort, fakeServer } from '../support/fakes/fake-server.ts';
import { extract, findFix } from '../support/fixes/printed-fix.ts';
import { originalIdentity, unrelatedIdentity } from '../support/fixtures/peer-states.ts';
import { buildHistory, historyOf } from '../support/fixtures/volume.ts';
import { ApiServer } from '../support/kubernetes/api-server.ts';
import { freePorts } from '../support/process/free-port.ts';
import { until } from '../support/process/poll.ts';
import { launcherPath, printedIds, run, temporaryDirectory } from '../support/process/run.ts';
import { createFakeHome, serverEnvironment } from '../support/server/one-shot-server.ts';

type Variables = Readonly<Record<string, string | undefined>>;

/** Creates server 1 of three, whose peers are down. Its data ends at zxid 0x200000009. */
async function createMember({ hasData = true } = {}) {
  const directory = temporaryDirectory();
  const [dataDir, dataLogDir] = [join(directory.path, 'data'), join(directory.path, 'log')];
  const ports = await freePorts(3);
  const lines = ports.map(
    ({ server, election }, index) => `server.${index + 1}=127.0.0.1:${server}:${election}`,
  );
  const environment = {
    ...serverEnvironment(directory.path),
    ZK_HOME: createFakeHome(directory.path, '#!/bin/sh\necho started\n'),
    ZK_REPLICAS: undefined,
    ZK_MY_ID: '1',
    ZK_SERVERS: lines.map((line, index) => `${line};${ports[index]?.client}`).join(' '),
    ZK_CLIENT_PORT: String(ports[0]?.client),
  };
  if (hasData) {
    writeData({ dataDir, dataLogDir });
    const history = { ...JSON.parse(historyOf(lines)), ensemble: renderIdentity(originalIdentity) };
    writeFileSync(join(dataDir, 'zk-bootstrap.json'), JSON.stringify(history));
  }
  const readVolume = () =>
    globSync(['data/**', 'log/**'], { cwd: directory.path })
      .filter((name) => statSync(join(directory.path, name)).isFile() && !name.endsWith('.lock'))
      .sort()
      .map((name) => [name, readFileSync(join(directory.path, name), 'latin1')]);

  return {
    dataDir,
    environment,
    [Symbol.dispose]: directory[Symbol.dispose],

    /** Expects the command to fail with the problem and to change no file. Returns its log. */
    async expectRefusal(id: string, [name = '', ...args]: readonly string[], overrides: Variables = {}) {
      const before = readVolume();
      const { status, stdout, stderr } = await run(name, args, { ...environment, ...overrides });
      expect({ status, stdout, lastId: printedIds(stderr).at(-1) }, stderr).toEqual({
        status: 78,
        stdout: '',
        lastId: id,
      });
      expect(readVolume()).toEqual(before);
      return stderr;
    },

    /** Starts servers 2 and 3 as a serving quorum. */
    async startPeers(identity: EnsembleIdentity, zxid = '0x200000009'): Promise<AsyncDisposable> {
      const published = publishedPath({
        voters: [1, 2, 3],
        startedAs: 'same',
        membershipMode: 'static',
        identity,
      });
      const starting = ['leader', 'follower'].map((mode, index) => {
        const replies: Variables = {
          srvr: `Zookeeper version: 3.9.4\nZxid: ${zxid}\nMode: ${mode}\n`,
          envi: `Environment:\njava.class.path=${published}\n`,
          conf: `serverId=${index + 2}\nmembership: \n${lines.join('\n')}\nversion=0`,
        };
        return fakeServer(
          (socket) =>
            socket.once('data', (chunk) => socket.end(replies[chunk.toString('latin1', 0, 4)] ?? '')),
          { port: ports[index + 1]?.client },
        );
      });
      const peers = await Promise.all(starting);
      return {
        [Symbol.asyncDispose]: async () =>
          void (await Promise.all(peers.map((peer) => peer[Symbol.asyncDispose]()))),
      };
    },
  };
}

describe('a resync', () => {
  const resync = ['zk-member', 'resync'];

  it('is accepted if a quorum has every write', async () => {
    using member = await createMember();
    await using _peers = await member.startPeers(originalIdentity);
    expect(await run('zk-member', ['resync'], member.environment)).toMatchObject({ status: 0 });
  });

  it.each([
    ['on a single server', { ZK_SERVERS: undefined, ZK_REPLICAS: '1' }, 'no peer to copy from'],
    ['on a release that lets an empty volume vote', { ZK_VERSION: '3.5.10' }, 'lets an empty volume vote'],
    ['without a quorum', {}, 'no quorum'],
  ])('is refused %s', async (_name, overrides, reason) => {
    using member = await createMember();
    expect(await member.expectRefusal('resync-refused', resync, overrides)).toContain(reason);
  });

  it.each([
    ['from another ensemble', unrelatedIdentity, '0x200000009', `--ensemble=${unrelatedIdentity.id}`],
    ['from a leader that is behind', originalIdentity, '0x200000008', 'newer transactions'],
  ])('is refused %s', async (_name, identity, zxid, reason) => {
    using member = await createMember();
    await using _peers = await member.startPeers(identity, zxid);
    expect(await member.expectRefusal('resync-refused', resync)).toContain(reason);
  });

  it('is not attempted automatically by a standalone server', async () => {
    using member = await createMember();
    writeFileSync(
      join(member.dataDir, 'zk-bootstrap.json'),
      renderHistory(buildHistory([], { loggedZxid: 0x2000000ffn })),
    );
    const standalone = { ZK_SERVERS: undefined, ZK_REPLICAS: '1', ZK_AUTO_RESYNC: 'true' };
    const log = await member.expectRefusal('transactions-missing', ['zk-entrypoint'], standalone);
    expect(log).toMatch(
      /put the intact logs back; if you replaced the data on purpose, .*zk-restore --salvage/,
    );
  });

  it('is not repeated automatically on a volume that was corrupt before', async () => {
    using member = await createMember();
    await using _peers = await member.startPeers(originalIdentity);
    writeFileSync(join(member.dataDir, 'version-2/currentEpoch'), '');
    mkdirSync(join(member.dataDir, 'version-2.aside-20260101T000000000Z'));
    const log = await member.expectRefusal('resync-refused', ['zk-entrypoint'], { ZK_AUTO_RESYNC: 'true' });
    expect(log).toContain('already set aside');
  });
});

const listOf = (ids: readonly number[]) =>
  ids.map((id) => `server.${id}=127.0.0.1:${id}1:${id}2:participant\n`).join('');

function writeLists(dataDir: string, committed: readonly number[], pending: readonly number[]): void {
  const path = join(dataDir, 'membership/zoo.cfg');
  mkdirSync(join(dataDir, 'membership'));
  writeFileSync(path, `dynamicConfigFile=${path}.dynamic.200000002\n`);
  writeFileSync(`${path}.dynamic.200000002`, listOf(committed));
  if (pending.length > 0) writeFileSync(`${path}.dynamic.next`, `${listOf(pending)}version=200000009`);
}

describe('zk-member forget', () => {
  const dynamic = { ZK_MEMBERSHIP: 'dynamic' };

  it.each([
    ['if no change is pending', [1], [], 'no pending'],
    ['a change that another voter may have committed', [1, 2], [1, 2, 3], 'another one may have committed'],
  ])('refuses %s', async (_name, committed, pending, reason) => {
    using member = await createMember();
    writeLists(member.dataDir, committed, pending);
    expect(await member.expectRefusal('change-not-forgotten', ['zk-member', 'forget'], dynamic)).toContain(
      reason,
    );
  });

  it('refuses while the server is serving, and accepts once it has stopped', async () => {
    using member = await createMember();
    writeLists(member.dataDir, [1], [1, 2]);
    const single = { ...dynamic, ZK_SERVERS: '127.0.0.1:11:12' };
    await using server = await fakeMember({ servers: new Map([[1, '127.0.0.1:11:12:participant']]) });
    const serving = { ...single, ZK_CLIENT_PORT: String(server.port) };
    expect(await member.expectRefusal('change-not-forgotten', ['zk-member', 'forget'], serving)).toContain(
      'serving',
    );
    const stopped = { ...member.environment, ...single, ZK_CLIENT_PORT: String(await closedPort()) };
    expect(await run('zk-member', ['forget'], stopped)).toMatchObject({ status: 0 });
  });
});

it.each([
  [['resync', '--force', '--data-dir=copy'], '--data-dir'],
  [['resync', '--force', '--client-port=218l'], '--client-port'],
  [['status', '--server-list=a,b,c'], '--server-list'],
])('zk-member %j names the invalid setting instead of using its default', async (args, subject) => {
  using member = await createMember();
  expect(await member.expectRefusal('invalid-value', ['zk-member', ...args])).toContain(subject);
});

it('zk-member works despite an invalid setting that it does not need', async () => {
  using member = await createMember();
  const environment = { ...member.environment, ZK_HEAP_SIZE: 'large' };
  expect(await run('zk-member', ['resync', '--force'], environment)).toMatchObject({ status: 0 });
});

it('zk-member recover lists the IDs that --lost accepts', async () => {
  using member = await createMember();
  const { status, stderr } = await run('zk-member', ['recover', '--lost=1,2'], member.environment);
  expect(status).toBe(64);
  expect(stderr).toMatch(/this is server 1, and the others are server 2 .*, server 3 /);
});

it('zk-member leave does not let a voter stop because its settings make it an observer', async () => {
  using member = await createMember();
  writeLists(member.dataDir, [1, 2, 3], []);
  const { status, stderr } = await run('zk-member', ['leave', '--timeout=1'], {
    ...member.environment,
    ZK_MEMBERSHIP: 'dynamic',
    ZK_SERVERS: member.environment.ZK_SERVERS.replace(';', ':observer;'),
  });
  expect(stderr).toContain('is still a member');
  expect(status).toBe(1);
});

it('zk-member record does not mistake the end of a piped stdin for the exit of the server', async () => {
  using member = await createMember();
  await using server = await fakeMember({ servers: new Map([[1, '127.0.0.1:11:12:participant']]) });
  const environment = {
    ...member.environment,
    ZK_CLIENT_PORT: String(server.port),
    ZK_SERVED_RECORD: 'zk-served',
  };
  const { stderr } = await run('zk-member', ['record'], environment, [
    'sh',
    '-c',
    ': | "$@"',
    '-',
    launcherPath('zk-member'),
  ]);
  // Outside a pod, the attempt to write the record ends here.
  expect(stderr).toContain('no ServiceAccount token');
});

it('zk-member leave does not remove a static member', async () => {
  using member = await createMember();
  await member.expectRefusal('members-are-static', ['zk-member', 'leave']);
});

// The service account has a fixed path, and only root can mount it there.
it.runIf(process.getuid?.() === 0)(
  'zk-member settle does not remove a member of the StatefulSet',
  async () => {
    using member = await createMember();
    await using api = await ApiServer.start('zk', 3, '127.0.0.1');
    const pod = {
      ZK_MEMBERSHIP: 'dynamic',
      ZK_SERVERS: undefined,
      ZK_REPLICAS: '3',
      ZK_DOMAIN: 'zk.invalid',
    };
    const { status, stderr } = await run(
      'zk-member',
      ['settle', '--remove=3,4', '--timeout=1'],
      { ...member.environment, ...api.environment, ...pod },
      api.withServiceAccount(launcherPath('zk-member')),
    );
    expect({ status, ids: printedIds(stderr) }, stderr).toEqual({
      status: 78,
      ids: ['removed-member-wanted'],
    });
  },
);

it('zk-member status points out an expired resync', async () => {
  using member = await createMember();
  const deadline = '2020-01-01T00:00:00.000Z';
  writeFileSync(resyncRequestPath(member.dataDir), `force expires=${deadline},epoch=2\n`);
  const { stdout } = await run('zk-member', ['status'], member.environment);
  expect(stdout).toContain(`it expired at ${deadline}`);
});

it.runIf(process.getuid?.() === 0)('zk-member names the namespace of the pod to delete', async () => {
  using member = await createMember();
  await using api = await ApiServer.start('zk', 3, '127.0.0.1');
  const { stderr } = await run(
    'zk-member',
    ['resync', '--force'],
    { ...member.environment, ...api.environment },
    api.withServiceAccount(launcherPath('zk-member')),
  );
  expect(stderr).toContain('kubectl -n default delete pod ');
});

describe('startup', () => {
  it('does not let another ensemble overwrite the volume', async () => {
    using member = await createMember();
    // A newer ensemble would also be recorded in the history.
    await using _peers = await member.startPeers({ ...unrelatedIdentity, createdMs: 1 });
    await member.expectRefusal('ensemble-identity-mismatch', ['zk-entrypoint']);
  });

  const later = { ...unrelatedIdentity, createdMs: originalIdentity.createdMs + 1 };
  it.each([
    ['replaced it', { ...later, epoch: 70_000, ancestors: [originalIdentity.id] }, `--ensemble=${later.id}`],
    ['was reinstalled', later, '--force'],
  ])('advises the right resync first, also later, if the serving ensemble %s', async (_, identity, flag) => {
    using member = await createMember();
    const findFirstResync = async () => {
      const { stderr } = await run('zk-entrypoint', [], member.environment);
      return extract(findFix(stderr, 'ensemble-identity-mismatch'), /zk-member resync ([\w=-]+)/);
    };
    {
      await using _peers = await member.startPeers(
        identity,
        `0x${(identity.epoch + 2).toString(16)}00000009`,
      );
      expect(await findFirstResync()).toBe(flag);
    }
    expect(await findFirstResync()).toBe(flag);
  });

  it('does not generate a static member list for a dynamic member', async () => {
    using member = await createMember();
    await member.expectRefusal('dynamic-needs-entrypoint', ['zk-gen-config'], { ZK_MEMBERSHIP: 'dynamic' });
  });

  it.each(['static', 'dynamic'])(
    'advises only zk-entrypoint for a stored member list and %s membership',
    async (ZK_MEMBERSHIP) => {
      using member = await createMember();
      const path = join(member.dataDir, 'zk-bootstrap.json');
      writeFileSync(
        path,
        JSON.stringify({ ...JSON.parse(readFileSync(path, 'utf8')), membership: 'dynamic' }),
      );
      const log = await member.expectRefusal('dynamic-needs-entrypoint', ['zk-gen-config'], {
        ZK_MEMBERSHIP,
      });
      expect(log).not.toContain('ZK_MEMBERSHIP=static');
    },
  );

  const restore = { ZK_SERVERS: undefined, ZK_REPLICAS: '1', ZK_RESTORE_FROM: '/nowhere/backup.tar' };

  it('does not prepare an empty server if only zk-entrypoint could restore its backup', async () => {
    using member = await createMember({ hasData: false });
    await member.expectRefusal('restore-from-needs-entrypoint', ['zk-gen-config'], restore);
  });

  it('does not start empty if the backup cannot be restored', async () => {
    using member = await createMember({ hasData: false });
    const env = { ...member.environment, ...restore };
    const startup = execa(launcherPath('zk-entrypoint'), {
      env,
      extendEnv: false,
      reject: false,
      stdin: 'ignore',
    });
    let log = '';
    startup.stderr.on('data', (chunk) => {
      log += chunk;
    });
    try {
      await until('the restore to fail', () => printedIds(log).includes('restore-from-failed'));
    } finally {
      startup.kill();
    }
    expect(await startup).toMatchObject({ exitCode: 143, stdout: '' });
    expect(globSync('**/initialize', { cwd: join(member.dataDir, '..') })).toEqual([]);
  });
});
