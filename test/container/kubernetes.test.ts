// Runs the Kubernetes manifests on a simulated control plane and kubelet, with real containers, probes and DNS.

import { setTimeout as pause } from 'node:timers/promises';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { sendCommand } from '../../src/zookeeper/four-letter.ts';
import { Writer } from '../support/client/clients.ts';
import { runInShell } from '../support/container/documented-shell.ts';
import { buildImage } from '../support/container/images.ts';
import { examplesRunBy, extractCommands } from '../support/documents/examples.ts';
import { Cluster } from '../support/kubernetes/cluster.ts';
import { type Manifest, parseManifests } from '../support/kubernetes/manifests.ts';
import { renderings } from '../support/kubernetes/renderings.ts';
import { until } from '../support/process/poll.ts';
import { requirePid } from '../support/process/processes.ts';
import { temporaryDirectory } from '../support/process/run.ts';

let image: string;
beforeAll(async () => {
  image = await buildImage('final');
}, 900_000);

async function renderManifests(name: string): Promise<readonly Manifest[]> {
  const rendering = renderings.find((candidate) => candidate.name === name);
  if (!rendering) throw new Error(`expected a rendering called ${name}`);
  return parseManifests(await rendering.render());
}

/**
 * True if the server replies, or has accepted the connection and is only slow to reply. A running server closes its connections
 * when it loses its leader, so only a second query tells that from a server that is exiting.
 */
async function isAlive(address: string): Promise<boolean> {
  const [host = '', port = ''] = address.split(':');
  // A stopped container has no address.
  if (!host) return false;
  const query = () => sendCommand({ host, port: Number(port), word: 'ruok', timeoutMs: 2000 });
  const first = await query();
  const reply = first.kind === 'closed' ? await query() : first;
  return reply.kind === 'answer' || (reply.kind === 'timeout' && reply.isConnected);
}

it('starts a three-server ensemble from the default chart values', async () => {
  await using cluster = await Cluster.create(image, await renderManifests('chart-default'));
  await cluster.start();
  const table = await cluster.pod(0).container.exec(['zk-ok', '--host', cluster.hosts.join(',')]);
  expect(table.stdout).toMatch(/^ok: 3 of 3 serve/m);
});

describe('the plain manifests', () => {
  let cluster: Cluster;
  beforeAll(async () => {
    cluster = await Cluster.create(image, await renderManifests('base'));
  }, 120_000);
  afterAll(() => cluster[Symbol.asyncDispose]());

  it('start all pods in parallel and form a quorum without restarts', async () => {
    await cluster.start();
    expect(cluster.pods.map(({ restarts }) => restarts)).toEqual([0, 0, 0]);
    const { stdout } = await cluster.pod(0).container.exec(['zkCli.sh', 'create', '/foo', 'bar']);
    expect(stdout).not.toMatch(/Exception/);
    const result = await cluster.pod(2).container.exec(['zkCli.sh', 'get', '/foo']);
    expect(result.stdout).toMatch(/^bar$/m);
  });

  it.each(examplesRunBy('test/container/kubernetes.test.ts'))(
    'support the commands in $page, "$heading"',
    async (block) => {
      using binDirectory = temporaryDirectory();
      const containers = cluster.pods.map(({ container }) => container);
      const { status, stdout, stderr } = await runInShell(extractCommands(block), binDirectory.path, {
        containers,
      });
      expect(status, stderr).toBe(0);
      expect(stdout).toContain('zk-2');
    },
  );

  it('keep two pods up and every acknowledged write during a rolling update', async () => {
    const writer = new Writer([cluster.clientAddress], '/update');
    const minimum = { ready: 3, alive: 3 };
    let isDone = false;
    const watch = (async () => {
      while (!isDone) {
        const addresses = await Promise.all(
          [0, 1, 2].map((ordinal) => cluster.addressOf(ordinal).catch(() => '')),
        );
        const alive = (await Promise.all(addresses.map(isAlive))).filter(Boolean).length;
        const ready = cluster.pods.filter(({ isReady }) => isReady).length;
        minimum.alive = Math.min(minimum.alive, alive);
        minimum.ready = Math.min(minimum.ready, ready);
        await pause(100);
      }
    })();
    writer.start();
    try {
      await writer.untilWritten(50);
      await cluster.rollingUpdate();
      await writer.untilWritten(50);
    } finally {
      isDone = true;
      await Promise.all([watch, writer.stop()]);
    }
    expect(minimum).toEqual({ ready: 2, alive: 2 });
    for (const ordinal of [0, 1, 2]) {
      const missing = await writer.missingOn(await cluster.addressOf(ordinal));
      expect({ ordinal, missing }).toEqual({ ordinal, missing: [] });
    }
    expect(new Set(cluster.routedOrdinals)).toEqual(new Set([0, 1, 2]));
    expect(cluster.pods.map(({ restarts }) => restarts)).toEqual([0, 0, 0]);
  });

  it('route no client to a frozen server, and restart it', async () => {
    const frozen = cluster.pod(1);
    process.kill(requirePid((await frozen.container.inspect()).Pid), 'SIGSTOP');
    await until('the frozen pod to be unready', () => !frozen.isReady);
    const routedBefore = cluster.routedOrdinals.length;
    const writer = new Writer([cluster.clientAddress], '/frozen');
    writer.start();
    try {
      await until('the frozen pod to be restarted', () => frozen.restarts === 1, 120_000);
      const routedWhileFrozen = cluster.routedOrdinals.slice(routedBefore);
      expect(routedWhileFrozen.length).toBeGreaterThan(0);
      expect(routedWhileFrozen).not.toContain(1);
      await cluster.untilReady(1);
    } finally {
      await writer.stop();
    }
    expect(frozen.events.join('\n')).toMatch(/^readinessProbe: timeout: /m);
    expect(frozen.events.join('\n')).toMatch(/^livenessProbe: timeout: /m);
    expect(await writer.missingOn(await cluster.addressOf(1))).toEqual([]);
  });

  it('route no clients and restart no pod while the quorum is lost', async () => {
    const [last, ...others] = cluster.pods;
    for (const pod of others) await pod.delete();
    await until('the last pod to be unready', () => !last?.isReady);
    const routedBefore = cluster.routedOrdinals.length;
    const [host = '', port = ''] = cluster.clientAddress.split(':');
    const reply = await sendCommand({ host, port: Number(port), word: 'srvr', timeoutMs: 2000 });
    expect(reply.kind).toBe('closed');
    expect(cluster.routedOrdinals.length).toBe(routedBefore);
    await expect
      .poll(() => last?.events.at(-1), { timeout: 30_000 })
      .toMatch(/^readinessProbe: not-serving: /);
    expect(last?.restarts).toBe(0);
    expect((await last?.container.exec(['zk-ok']))?.status).toBe(0);
  });
});
