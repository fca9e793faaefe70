// A leader whose transaction log has a gap must not pass the gap on to a lagging server.
import { expect, it } from 'vitest';
import { create, read, untilRead, Writer } from '../support/client/clients.ts';
import { until } from '../support/process/poll.ts';
import { type Pod, Pods } from '../support/server/pods.ts';
import { releaseMatrix } from '../support/server/zookeeper-jars.ts';

/** More than the 500 transactions that a leader keeps in memory, and than fit into one log. */
const missedWrites = 700;

async function znodeCount(pod: Pod): Promise<number> {
  return Number(/^Node count: (\d+)/m.exec((await pod.ask('srvr')) ?? '')?.[1]);
}

it.each(releaseMatrix())(
  'a lagging server of ZooKeeper %s gets the writes that its leader has only in a snapshot',
  async (release) => {
    await using pods = await Pods.make(
      4,
      { ZK_EXTRA_CONFIG: 'snapCount=400', ZK_TICK_TIME: '1000' },
      release,
    );
    const [one, two, three, observer] = pods.all as [Pod, Pod, Pod, Pod];
    const ZK_SERVERS = `${pods.list(1, 2, 3)} ${pods.list(4).replace(';', ':observer;')}`;
    const start = async (...some: readonly Pod[]) => {
      for (const pod of some) pod.start({ ZK_SERVERS });
      await pods.untilAllServe(...some.map(({ id }) => id));
    };
    await start(...pods.all);
    await create(one.address, '/before', '1');
    for (const { address } of [observer, three]) await untilRead(address, '/before', '1');
    await observer.stop();

    // Server 3 misses writes without a restart, so it continues in the same log after the snapshot.
    three.freeze();
    await Promise.all([one.stop(), two.stop()]);
    await start(one, two);
    const writer = new Writer([one.address], '/missed');
    writer.start();
    await writer.untilWritten(missedWrites);
    await writer.stop();
    three.thaw();
    // Without a session, so that a new epoch follows the gap, which no server can then detect.
    await until('server 3 to catch up', async () => (await znodeCount(three)) > missedWrites);

    await Promise.all([one.stop(), two.stop()]);
    await start(one);
    await create(three.address, '/after', '1');
    await start(observer);
    await untilRead(observer.address, '/after', '1');
    expect(await read(observer.address, `/missed/${writer.acknowledged[0]}`)).toBe('');
    expect(await three.mode()).toBe('leader');
  },
);
