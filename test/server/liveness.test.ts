// Tests the liveness checks of a real server before its JVM starts, at its connection limit, and frozen.

import { connect } from 'node:net';
import { expect, it, onTestFinished } from 'vitest';
import { loopback } from '../../src/tools/local/servers/ports.ts';
import { freePort } from '../support/process/free-port.ts';
import { until } from '../support/process/poll.ts';
import { run } from '../support/process/run.ts';
import { Pods } from '../support/server/pods.ts';
import { current } from '../support/server/zookeeper-jars.ts';

/** The AdminServer needs these jars, which Debian's zookeeper package installs. */
const adminServerJars = [
  ...['http', 'io', 'security', 'server', 'servlet', 'util', 'util-ajax'].map((name) => `jetty9-${name}`),
  ...['annotations', 'core', 'databind'].map((name) => `jackson-${name}`),
  'servlet-api',
].map((name) => `/usr/share/java/${name}.jar`);

it('answers on the AdminServer port while it waits, as ZooKeeper does without a quorum', async () => {
  await using pods = await Pods.create(
    2,
    { ZK_TICK_TIME: '500', CLASSPATH: adminServerJars.join(':') },
    current,
  );
  const port = await freePort();
  const queryAdminServer = async () => {
    const response = await fetch(`http://${loopback}:${port}/commands/ruok`);
    return { status: response.status, body: (await response.text()).trim() };
  };
  pods.pod(1).start({ ZK_ADMIN_PORT: String(port), ZK_EXTRA_CONFIG: `admin.serverAddress=${loopback}` });
  const whileWaiting = await until('the AdminServer port to open', () =>
    queryAdminServer().catch(() => undefined),
  );
  pods.pod(2).start();
  await pods.untilAllServe();
  expect((await queryAdminServer()).body).toContain('"error" : null');
  await pods.pod(2).kill();
  await expect.poll(queryAdminServer, { timeout: 60_000 }).toEqual(whileWaiting);
});

it('is alive at its connection limit, but not once it is frozen', async () => {
  await using pods = await Pods.create(1, {
    ZK_MAX_CNXNS: '2',
    ZK_EXTRA_CONFIG: 'nio.sessionlessCnxnTimeout=600000',
  });
  const pod = pods.pod(1);
  const probe = async () => (await run('zk-ok', ['--startup-seconds=3600'], pod.environment())).stdout;
  pod.start();
  await pod.untilServing();
  await until('the connection limit', async () => {
    const socket = connect(pod.ports.client, loopback).on('error', () => {});
    onTestFinished(() => void socket.destroy());
    // At the limit, the server's reset can arrive before Node reports the connection.
    await new Promise((resolve) => socket.once('connect', resolve).once('close', resolve));
    return (await pod.query('ruok')) === undefined && /^ok: .*ZK_MAX_CNXNS/.test(await probe());
  });
  await pod.freeze();
  expect(await probe()).toMatch(/^timeout: /);
});
