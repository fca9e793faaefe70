// Tests dynamic membership without an API server, as in docker/compose.yaml. A server joins when it starts, and leaves
// through zk-member leave.

import { describe, expect, it } from 'vitest';
import { sendCommand } from '../../src/zookeeper/four-letter.ts';
import { create, read } from '../support/client/clients.ts';
import { until } from '../support/process/poll.ts';
import { launcherPath } from '../support/process/run.ts';
import { type NamespacedServer, NamespacedServers } from '../support/server/namespaced-servers.ts';
import { shortTicks } from '../support/server/ticks.ts';
import { current } from '../support/server/zookeeper-jars.ts';

const environment = {
  ZK_MEMBERSHIP: 'dynamic',
  ZK_REPLICAS: '3',
  ...shortTicks,
  // zk-member's generated password must also work with an algorithm other than the default, SHA-1.
  ZK_EXTRA_CONFIG: 'DigestAuthenticationProvider.digestAlg=SHA3-256',
};

async function untilMembers(server: NamespacedServer, ids: string): Promise<void> {
  let actualIds = '';
  await until(
    () =>
      `${server.host} to have the members ${ids}, got ${actualIds}; its output:\n${server.output.slice(-3000)}`,
    async () => {
      const reply = await sendCommand({ host: server.address, port: 2181, word: 'conf', timeoutMs: 1_000 });
      const text = reply.kind === 'answer' ? reply.text : '';
      actualIds = [...text.matchAll(/^server\.(\d+)=\S*:participant\b/gm)].map(([, id]) => id).join();
      return actualIds === ids;
    },
    120_000,
  );
}

describe.skipIf(process.getuid?.() !== 0)('dynamic membership without Kubernetes (needs root)', () => {
  it('grows from three to five, shrinks to three, and keeps its members across a restart', {
    timeout: 400_000,
  }, async () => {
    await using ensemble = await NamespacedServers.create(current, 5);
    const [first, second, , fourth, fifth] = ensemble.servers as [
      NamespacedServer,
      NamespacedServer,
      NamespacedServer,
      NamespacedServer,
      NamespacedServer,
    ];
    for (const server of ensemble.servers.slice(0, 3)) server.start(environment);
    await untilMembers(first, '1,2,3');
    await create(`${first.address}:2181`, '/before', '1');
    for (const server of [fourth, fifth]) server.start(environment);
    for (const server of ensemble.servers) await untilMembers(server, '1,2,3,4,5');
    for (const server of [fifth, fourth]) {
      const left = await server.exec([launcherPath('zk-member'), 'leave'], environment);
      expect(left.exitCode, left.stderr).toBe(0);
      await server.stop();
    }
    await second.stop();
    second.start(environment);
    await untilMembers(second, '1,2,3');
    // A removed server can rejoin with its old volume.
    fourth.start(environment);
    await untilMembers(fourth, '1,2,3,4');
    expect(await read(`${fourth.address}:2181`, '/before')).toBe('1');
  });
});
