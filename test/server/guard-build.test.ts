// Tests that the guard compiles without the optional parts that a ZooKeeper build does not fit.
import { join } from 'node:path';
import { execa } from 'execa';
import { expect, it } from 'vitest';
import { Pods } from '../support/server/pods.ts';
import { renameInQuorumClasses } from '../support/server/renamed-classes.ts';
import { current } from '../support/server/zookeeper-jars.ts';

it.each([
  ['getVotingView', ['GuardedPeer', 'ObservingPeer', 'ResolvingPeer']],
  ['findLeader', ['GuardedPeer', 'ObservingPeer']],
  ['pollRecvQueue', ['GuardedPeer']],
])('builds the guard if ZooKeeper lacks %s, with the peers %j', async (name, peers) => {
  await using pods = await Pods.create(1, {}, current);
  const { JVMFLAGS = '' } = await renameInQuorumClasses(pods.pod(1), current, name);
  const directory = join(pods.directory, 'guard');
  const { stderr } = await execa('sh', ['guard/build.sh', JVMFLAGS.replace('-cp ', ''), directory]);
  expect(stderr).toContain('built the server guard without');
  const { stdout } = await execa('jar', ['tf', join(directory, 'zk-bootstrap-guard.jar')]);
  expect(stdout.match(/\w+Peer(?=\.class)/g)?.sort()).toEqual(peers);
});
