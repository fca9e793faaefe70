// Tests zk-member convert on real servers. The client port is not 2181, so that a fallback to the default would fail.

import { expect, it } from 'vitest';
import { isAtLeast } from '../../src/zookeeper/version.ts';
import { create, read } from '../support/client/clients.ts';
import { until } from '../support/process/poll.ts';
import { run } from '../support/process/run.ts';
import type { NamespacedServer } from '../support/server/namespaced-servers.ts';
import { Pods } from '../support/server/pods.ts';
import { StatefulSet } from '../support/server/stateful-set.ts';
import { shortTicks } from '../support/server/ticks.ts';
import { current, releaseMatrix } from '../support/server/zookeeper-jars.ts';

const isRoot = process.getuid?.() === 0;

it.skipIf(!isRoot)(
  'keeps the member line format through scaling and restarts until zk-member convert changes it (needs root)',
  { timeout: 400_000 },
  async () => {
    const environment = { ZK_CLIENT_PORT: '2191' };
    await using set = await StatefulSet.create({
      release: current,
      maxReplicas: 2,
      replicas: 1,
      environment,
    });
    const [first] = set.pods as [NamespacedServer];
    const untilLinesEndWith = (ending: string) =>
      until(
        () => `${set.replicas} serving members whose lines end with ${ending}\n${first.output.slice(-3000)}`,
        async () => {
          const { stdout } = await set.runMember(first, ['status']);
          const lines = stdout.match(new RegExp(` (?:leader|follower) .*${ending}$`, 'gm'));
          return lines?.length === set.replicas && /^ok: /m.test(await set.overview(first));
        },
        120_000,
      );
    const convert = async (action: string) =>
      expect(await set.runMember(first, ['convert', `--client-addresses=${action}`])).toMatchObject({
        exitCode: 0,
      });

    set.startAll();
    // A member line ends with its role, or with its client address once that is published.
    await untilLinesEndWith(':participant');
    await convert('publish');
    await set.scale(2);
    await untilLinesEndWith(';0.0.0.0:2191');
    await convert('remove');
    await untilLinesEndWith(':participant');
    await set.stop(first);
    set.start(first);
    await untilLinesEndWith(':participant');
  },
);

// Dynamic membership needs ZooKeeper 3.6. Since 3.10, a server closes a client port that is removed from its line.
it.each(releaseMatrix('3.10').filter((release) => isAtLeast(release, '3.6.0')))(
  'keeps the client port of ZooKeeper %s open after it has started with a published address',
  { timeout: 120_000 },
  async (release) => {
    await using pods = await Pods.create(1, { ZK_MEMBERSHIP: 'dynamic', ...shortTicks }, release);
    const pod = pods.pod(1);
    const convert = (action: string) =>
      run('zk-member', ['convert', `--client-addresses=${action}`], pod.environment());
    pod.start();
    await pod.untilServing();
    expect(await convert('publish')).toMatchObject({ status: 0 });
    await create(pod.address, '/published', 'yes');
    await pod.stop();
    pod.start();
    await pod.untilServing();

    const isRefused = isAtLeast(release, '3.10.0');
    const { status, stderr } = await convert('remove');
    expect(status, stderr).toBe(isRefused ? 78 : 0);
    expect(stderr.includes('error[members-not-convertible]')).toBe(isRefused);
    expect(await read(pod.address, '/published')).toBe('yes');
    expect(await pod.query('conf')).toMatch(isRefused ? /:participant;/ : /:participant$/m);
  },
);
