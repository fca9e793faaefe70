// Tests that a server with any ID can join a dynamic ensemble that has a quorum password (docs/guard.md#quorum-authentication).
import { join } from 'node:path';
import { expect, it } from 'vitest';
import { supportsGuard } from '../../src/zookeeper/guard.ts';
import { create, untilRead } from '../support/client/clients.ts';
import { until } from '../support/process/poll.ts';
import { run } from '../support/process/run.ts';
import { untilPersisted } from '../support/server/persistence.ts';
import { expectNotServing, type Pod, Pods } from '../support/server/pods.ts';
import { renameInQuorumClasses } from '../support/server/renamed-classes.ts';
import { shortTicks } from '../support/server/ticks.ts';
import { current, releaseMatrix } from '../support/server/zookeeper-jars.ts';

const settings = { ZK_MEMBERSHIP: 'dynamic', ZK_QUORUM_PASSWORD: 'secret', ...shortTicks };

async function runOn(pod: Pod, command: string, ...args: readonly string[]): Promise<string> {
  const { status, stdout, stderr } = await run(command, args, pod.environment());
  expect(status, stdout + stderr).toBe(0);
  return stdout;
}

async function bootstrap(pods: Pods): Promise<void> {
  for (const pod of pods.all) pod.start();
  await pods.untilAllServe();
  await create(pods.pod(3).address, '/kept', 'value');
  await untilPersisted(pods.all, '/kept');
}

// ZooKeeper 3.6 looks a peer up among the voters, and later lines among all members.
it.each(releaseMatrix('3.6').filter(supportsGuard))(
  'lets the lowest ID of ZooKeeper %s rejoin only with the password',
  async (release) => {
    await using pods = await Pods.create(3, settings, release);
    await bootstrap(pods);
    const lowest = pods.pod(1);
    await runOn(lowest, 'zk-member', 'leave');
    await lowest.stop();
    lowest.loseVolume();
    expect(await runOn(pods.pod(3), 'zk-ok', '--all', '--strict', '--wait=60')).toContain(
      'configured server 1 is not a member',
    );

    for (const ZK_QUORUM_PASSWORD of ['wrong', undefined]) {
      lowest.start({ ZK_QUORUM_PASSWORD });
      await lowest.untilPrinted('waiting for this server to start serving');
      await expectNotServing(lowest);
      await lowest.stop();
    }
    lowest.start();
    await pods.untilAllVote();
    await untilRead(lowest.address, '/kept', 'value');
  },
);

it('returns to three voters without the guard by the steps that a waiting server links to', async () => {
  await using pods = await Pods.create(3, { ...settings, ZK_GUARD: 'off' }, current);
  await bootstrap(pods);
  await pods.killAll();
  for (const pod of pods.pods(1, 2)) {
    pod.loseVolume();
    pod.start();
    await pod.untilPrinted('waiting-for-peers');
  }
  await runOn(pods.pod(3), 'zk-member', 'recover');
  pods.pod(3).start();
  await pods.pod(3).untilServing();
  await pods.pod(1).untilPrinted('docs/troubleshooting.md#quorum-authentication-fails');

  const backup = join(pods.directory, 'zookeeper.tar');
  await runOn(pods.pod(3), 'zk-backup', `--output=${backup}`);
  await pods.stopAll();
  for (const pod of pods.all) pod.loseVolume();
  await runOn(pods.pod(1), 'zk-restore', '--lost=2,3', backup);
  for (const pod of pods.all) {
    pod.start();
    await until(`server ${pod.id} to be a member`, async () =>
      (await pods.pod(1).query('conf'))?.includes(`server.${pod.id}=`),
    );
  }
  await pods.untilAllVote();
  for (const { address } of pods.all) await untilRead(address, '/kept', 'value');
});

it.each(['getVotingView', 'initiateConnection', 'authLearner', 'hostname'])(
  'disables only the hook if ZooKeeper lacks %s',
  async (name) => {
    await using pods = await Pods.create(1, settings, current);
    const server = pods.pod(1);
    server.start(await renameInQuorumClasses(server, current, name));
    await server.untilServing();
    await create(server.address, '/guarded');
    expect(server.output).toMatch(new RegExp(`Starting without the quorum authentication hook.*${name}`));
    expect(server.output).toContain('The server guard is active');
  },
);
