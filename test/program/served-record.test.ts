// Tests how a single server reads and writes the served record, with a fake API server and a fake ZooKeeper.
import { existsSync } from 'node:fs';
import { join } from 'node:path';
import { execa } from 'execa';
import { describe, expect, it } from 'vitest';
import { writeData } from '../support/data-files/data-directories.ts';
import { fakeMember } from '../support/fakes/fake-member.ts';
import { ApiServer } from '../support/kubernetes/api-server.ts';
import { freePorts } from '../support/process/free-port.ts';
import { until } from '../support/process/poll.ts';
import { launcherPath, printedIds, run, temporaryDirectory } from '../support/process/run.ts';
import { createFakeHome, serverEnvironment } from '../support/server/one-shot-server.ts';

/** This server needs the replica count from the API server too. It listens on all addresses, so its name need not resolve. */
const statefulSetPod = {
  ZK_SERVERS: '',
  ZK_MY_ID: '',
  ZK_REPLICAS: '1',
  ZK_HOST_NAME: 'zk-0',
  ZK_QUORUM_LISTEN_ON_ALL_IPS: 'true',
};

/** Creates a server with an empty volume, whose ensemble has served. */
async function createPod(variables: Readonly<Record<string, string>> = {}) {
  const resources = new AsyncDisposableStack();
  const { path } = resources.use(temporaryDirectory());
  const api = resources.use(await ApiServer.start('zk', 1, '127.0.0.1'));
  api.record = { ensemble: 'earlier' };
  const [ports] = await freePorts(1);
  const env = {
    ...serverEnvironment(path),
    ...api.environment,
    ZK_HOME: createFakeHome(path, '#!/bin/sh\necho started\nexec sleep 60\n'),
    ZK_REPLICAS: undefined,
    ZK_MY_ID: '1',
    ZK_SERVERS: `127.0.0.1:${ports?.server}:${ports?.election}`,
    ZK_CLIENT_PORT: String(ports?.client),
    ZK_SERVED_RECORD: 'zk-served',
    ...variables,
  };
  let output = '';
  return {
    api,
    env,
    output: () => output,
    hasStartOverRequest: () => existsSync(join(path, 'conf/zk-member/start-over')),
    isRemembered: () => existsSync(join(path, 'data/zk-seen-record')),
    run(program: string, ...programArgs: readonly string[]) {
      const [command, ...args] = api.withServiceAccount(launcherPath(program));
      return execa(command, [...args, ...programArgs], { env, extendEnv: false, reject: false });
    },
    addData: () => writeData({ dataDir: join(path, 'data'), dataLogDir: join(path, 'log') }),
    untilLogged: (text: string) =>
      until(
        () => `${text}, got:\n${output}`,
        () => output.includes(text),
        30_000,
      ),
    start() {
      const [command, ...args] = api.withServiceAccount(launcherPath('zk-entrypoint'));
      const child = execa(command, args, { env, extendEnv: false, reject: false, all: true });
      child.all.on('data', (chunk) => {
        output += chunk;
      });
      resources.defer(async () => {
        child.kill();
        await child;
      });
    },
    async serve() {
      const servers = new Map([[1, `${env.ZK_SERVERS}:participant`]]);
      resources.use(await fakeMember({ servers, port: Number(env.ZK_CLIENT_PORT) }));
    },
    [Symbol.asyncDispose]: () => resources.disposeAsync(),
  };
}

describe.runIf(process.getuid?.() === 0).concurrent('a server with a served record', () => {
  it.each(['static', 'dynamic'])(
    'waits until it is cleared, and writes it once serving (%s)',
    async (mode) => {
      await using pod = await createPod({ ZK_MEMBERSHIP: mode });
      pod.start();
      await pod.untilLogged('error[ensemble-has-served]');
      await until('a second read', () => pod.api.recordRequests.length > 1, 30_000);
      expect(pod.output()).not.toContain('started\n');
      const probe = await run('zk-ok', ['--ready'], pod.env);
      expect(probe.stdout + probe.stderr).toContain('error[ensemble-has-served]');
      expect((await pod.run('zk-ok', '--all')).stdout).toContain('error[ensemble-has-served]');

      pod.api.record = undefined;
      await pod.untilLogged('started\n');
      expect(pod.api.recordRequests).not.toContain('PATCH');
      await pod.serve();
      await pod.untilLogged('recorded in');
      expect(pod.api.record).toEqual({ ensemble: expect.stringMatching(/^[0-9a-f]{16}$/) });
    },
  );

  it('keeps waiting after a reinstallation, until the printed patch is applied', async () => {
    await using pod = await createPod();
    pod.start();
    await pod.untilLogged('error[ensemble-has-served]');
    Object.assign(pod.api, { record: undefined, recordUid: 'second' });
    await pod.untilLogged(`kubectl -n default patch configmap zk-served -p 'data: {ensemble: ""}'`);
    expect(pod.output()).not.toContain('started\n');
    pod.api.record = { ensemble: '' };
    await pod.untilLogged('started\n');
  });

  it.each([
    ['static', {}],
    ['dynamic', statefulSetPod],
  ])('keeps waiting without its Role, until it is told to start over (%s)', async (mode, variables) => {
    await using pod = await createPod({ ZK_MEMBERSHIP: mode, ...variables });
    pod.start();
    await pod.untilLogged('error[ensemble-has-served]');
    pod.api.isForbidden = true;
    await pod.untilLogged('-- zk-member record --start-over');
    expect(pod.output()).not.toContain('started\n');
    expect(pod.isRemembered()).toBe(true);
    expect(await pod.run('zk-member', 'record', '--start-over')).toMatchObject({ exitCode: 0 });
    await pod.untilLogged('started\n');
    expect(pod.isRemembered()).toBe(false);
    expect(pod.hasStartOverRequest()).toBe(false);
  });

  it('refuses to start over with data', async () => {
    await using pod = await createPod();
    pod.addData();
    const { exitCode, stderr } = await pod.run('zk-member', 'record', '--start-over');
    expect({ exitCode, ids: printedIds(stderr) }).toEqual({ exitCode: 78, ids: ['start-over-refused'] });
  });

  it.each([
    ['zk-ok', '--all'],
    ['zk-member', 'status'],
  ])('makes %s %s warn, but pass, while it is not written', async (program, argument) => {
    await using pod = await createPod();
    await pod.serve();
    const check = async () => {
      const { exitCode, stderr } = await pod.run(program, argument);
      return { exitCode, warns: stderr.includes('warning[served-record-not-written]') };
    };
    expect(await check()).toEqual({ exitCode: 0, warns: false });
    pod.api.record = undefined;
    expect(await check()).toEqual({ exitCode: 0, warns: true });
  });

  it('waits while the API server fails, but only warns if the ConfigMap is missing', async () => {
    await using pod = await createPod();
    pod.api.recordStatus = 503;
    pod.start();
    await pod.untilLogged('note[waiting-for-served-record]');
    pod.api.recordStatus = 404;
    await pod.untilLogged('warning[served-record-inaccessible]');
    await pod.untilLogged('started\n');
  });

  it.each([403, 503])('starts with data without reading it, and retries a write after %i', async (status) => {
    await using pod = await createPod();
    pod.addData();
    pod.api.recordStatus = status;
    pod.start();
    await pod.untilLogged('started\n');
    await pod.serve();
    await pod.untilLogged('warning[served-record-not-written]');
    pod.api.recordStatus = 200;
    await pod.untilLogged('recorded in');
    expect(pod.api.recordRequests).not.toContain('GET');
  });

  it('starts empty if ZK_ENSEMBLE_STATE=new accepts the data loss', async () => {
    await using pod = await createPod({ ZK_ENSEMBLE_STATE: 'new' });
    pod.start();
    await pod.untilLogged('started\n');
    expect(pod.api.recordRequests).toEqual([]);
  });
});

it('zk-gen-config does not prepare an empty server that has a served record', async () => {
  await using pod = await createPod();
  const { status, stderr } = await run('zk-gen-config', [], pod.env);
  expect({ status, ids: printedIds(stderr) }).toEqual({ status: 78, ids: ['setting-without-effect'] });
});
