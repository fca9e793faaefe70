// Tests the liveness checks of a server that cannot answer normally: it waits for its peers, loads its data, or is full.

import { mkdirSync, readdirSync, readlinkSync, writeFileSync } from 'node:fs';
import { uptime } from 'node:os';
import { join } from 'node:path';
import { execa } from 'execa';
import { describe, expect, it, onTestFinished } from 'vitest';
import { ignoreErrors, readText } from '../../src/base/files.ts';
import { sendCommand } from '../../src/zookeeper/four-letter.ts';
import { answering, fakeServer, frozenServer } from '../support/fakes/fake-server.ts';
import { srvrReply } from '../support/fixtures/replies.ts';
import { freePort, freePorts } from '../support/process/free-port.ts';
import { until } from '../support/process/poll.ts';
import { requirePid } from '../support/process/processes.ts';
import { launcherPath, run, temporaryDirectory } from '../support/process/run.ts';
import { createFakeHome, serverEnvironment } from '../support/server/one-shot-server.ts';
import { createAuthority } from '../support/tls/authority.ts';
import { projectSecret, secretFiles, valid } from '../support/tls/secrets.ts';

/** A container whose ZooKeeper exits immediately, which leaves the client port to the test. */
async function createContainer(clientPort?: number) {
  const directory = temporaryDirectory();
  onTestFinished(() => directory[Symbol.dispose]());
  const { path } = directory;
  const port = clientPort ?? (await freePort());
  const env = {
    ...serverEnvironment(path),
    ZK_HOME: createFakeHome(path, '#!/bin/sh\n'),
    ZK_CLIENT_PORT: String(port),
  };
  mkdirSync(join(path, 'conf'));
  return {
    path,
    port,
    env,
    recordStart: (secondsAgo: number, recordedPort = port) =>
      writeFileSync(
        join(path, 'conf/.zk-starting'),
        `${Math.floor(uptime()) - secondsAgo} ${recordedPort}\n`,
      ),
    probe: async (...args: readonly string[]) => (await run('zk-ok', args, env)).stdout,
  };
}

describe.each([
  ['the bash script', []],
  ['the Node program', ['--timeout=2000']],
])('zk-ok --startup-seconds in %s', (_title, flags) => {
  const liveness = ['--startup-seconds', '300', ...flags];

  it('passes from the start until the first answer to any probe', async () => {
    const { env, port, probe } = await createContainer();
    expect((await run('zk-entrypoint', [], env)).status).toBe(0);
    expect(await probe(...flags)).toMatch(/^refused: /);
    expect(await probe(...liveness)).toBe(`ok: 127.0.0.1:${port} is starting`);
    {
      await using _server = await fakeServer(answering(srvrReply('leader')), { port });
      expect(await probe('--ready', ...flags)).toMatch(/^ok: /);
    }
    expect(await probe(...liveness)).toMatch(/^refused: /);
  });

  it('passes while the port is bound, but accepts no connection', async () => {
    await using server = await frozenServer();
    const { probe, recordStart } = await createContainer(server.port);
    recordStart(0);
    expect(await probe(...liveness)).toMatch(/^ok: .* is starting$/);
  });

  it.each([
    ['the time is up', 5, undefined],
    ['the record is from before a reboot', -1_000, undefined],
    ['the record is for another port', 0, 1],
  ])('fails if %s', async (_case, secondsAgo, port) => {
    const { probe, recordStart } = await createContainer();
    recordStart(secondsAgo, port);
    expect(await probe('--startup-seconds=5', ...flags)).toMatch(/^refused: /);
  });

  it('does not count an answer from just before the start', async () => {
    const { port, probe, recordStart } = await createContainer();
    recordStart(5);
    {
      await using _entrypoint = await fakeServer(
        (socket) => {
          recordStart(0);
          answering('imok')(socket);
        },
        { port },
      );
      expect(await probe(...flags)).toMatch(/is alive$/);
    }
    expect(await probe(...liveness)).toMatch(/is starting$/);
  });
});

it.each(['', '=0', '=86401', '=5x', '=5 --ready'])('rejects --startup-seconds%s', async (rest) => {
  await using server = await fakeServer(answering('imok'));
  const args = `${server.port} --startup-seconds${rest}`.split(' ');
  expect((await run('zk-ok', args)).status).toBe(64);
});

it('passes only the liveness check of the local server if it closes connections', async () => {
  await using server = await fakeServer((socket) => socket.destroy());
  const { path, port, probe } = await createContainer(server.port);
  writeFileSync(join(path, 'conf/zoo.cfg'), `clientPort=${port}\n`);
  expect(await probe()).toMatch(/^ok: .*ZK_MAX_CNXNS/);
  expect(await probe('--ready')).toMatch(/^silent: /);
  expect(await probe('--host=127.0.0.1')).toMatch(/^silent: /);
  writeFileSync(join(path, 'conf/zoo.cfg'), `clientPort=1\nsecureClientPort=${port}\n`);
  expect(await probe()).toMatch(/^silent: /);
});

it('answers on the AdminServer port and the secure port while it waits for its peers', async () => {
  const { path, port, env, probe } = await createContainer();
  const [adminPort, securePort] = [await freePort(), await freePort()];
  const [own, peer] = await freePorts(2);
  const authority = createAuthority('zk', valid);
  const identity = authority.issue({ commonName: 'zk', names: ['localhost'], validity: valid });
  projectSecret(join(path, 'tls'), secretFiles(identity, [authority]));
  const settings = {
    ZK_REPLICAS: undefined,
    ZK_SERVERS: `localhost:${own?.server}:${own?.election} localhost:${peer?.server}:${peer?.election}`,
    ZK_MY_ID: '1',
    ZK_TLS_DIR: join(path, 'tls'),
    ZK_CLIENT_TLS: 'allow',
    ZK_QUORUM_TLS_DIR: join(path, 'tls'),
    ZK_SECURE_CLIENT_PORT: String(securePort),
    ZK_ADMIN_PORT: String(adminPort),
    ZK_EXTRA_CONFIG: 'admin.serverAddress=127.0.0.1\nadmin.commandURL=/zk\nadmin.portUnification=true',
  };
  const child = execa(launcherPath('zk-entrypoint'), {
    env: { ...env, ...settings },
    extendEnv: false,
    reject: false,
  });
  onTestFinished(async () => {
    child.kill();
    await child;
  });
  const target = { host: '127.0.0.1', timeoutMs: 20_000, tls: { rejectUnauthorized: false } };
  const querySecurePort = (word: string) => sendCommand({ ...target, port: securePort, word });
  await until('the secure port to open', async () => (await querySecurePort('ruok')).kind !== 'refused');
  expect(await querySecurePort('ruok')).toEqual({ kind: 'answer', text: 'imok' });
  expect(await querySecurePort('srvr')).toEqual({ kind: 'closed' });

  const response = await fetch(`http://127.0.0.1:${adminPort}/zk/ruok`);
  expect(response.status).toBe(200);
  expect(await response.json()).toEqual({
    command: 'ruok',
    error: expect.stringContaining('not currently serving'),
  });
  expect((await fetch(`http://127.0.0.1:${adminPort}/commands/ruok`)).status).toBe(404);
  const head = { ...target, port: adminPort, word: 'HEAD /zk/ruok HTTP/1.0\r\n\r\n' };
  expect(await sendCommand(head)).toMatchObject({
    text: expect.stringMatching(/^HTTP\/1.1 200 .*\r\n\r\n$/s),
  });
  expect(await sendCommand({ ...head, host: '127.0.0.2' })).toEqual({ kind: 'refused' });
  expect(await probe('--ready', String(port))).toMatch(/^not-serving: /);
});

it('opens no AdminServer port while it waits if ZooKeeper chooses that port', async () => {
  const { port, env } = await createContainer();
  const [own, peer] = await freePorts(2);
  const settings = {
    ZK_REPLICAS: undefined,
    ZK_SERVERS: `localhost:${own?.server}:${own?.election} localhost:${peer?.server}:${peer?.election}`,
    ZK_MY_ID: '1',
    ZK_ADMIN_PORT: '0',
    ZK_EXTRA_CONFIG: 'admin.serverAddress=127.0.0.1',
  };
  const child = execa(launcherPath('zk-entrypoint'), {
    env: { ...env, ...settings },
    extendEnv: false,
    reject: false,
  });
  onTestFinished(async () => {
    child.kill();
    await child;
  });
  let log = '';
  child.stderr.on('data', (chunk) => {
    log += chunk;
  });
  await until('the wait for the peer', () => log.includes('waiting-for-peers') || child.stderr.readableEnded);
  expect(log).toContain('waiting-for-peers');
  const isPeerPort = (open: number) => open === own?.server || open === own?.election;
  expect(listListeningPorts(requirePid(child.pid)).filter((open) => !isPeerPort(open))).toEqual([port]);
});

function listListeningPorts(pid: number): readonly number[] {
  const descriptors = `/proc/${pid}/fd`;
  const open = readdirSync(descriptors).map((name) =>
    ignoreErrors(() => readlinkSync(join(descriptors, name))),
  );
  const sockets = ['tcp', 'tcp6'].flatMap((name) =>
    (ignoreErrors(() => readText(`/proc/net/${name}`)) ?? '').split('\n'),
  );
  return sockets.flatMap((line) => {
    const [, address = '', , state, , , , , , inode] = line.trim().split(/ +/);
    const isListening = state === '0A' && open.includes(`socket:[${inode}]`);
    return isListening ? [Number.parseInt(address.slice(-4), 16)] : [];
  });
}
