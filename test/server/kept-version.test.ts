// Tests that a static server which takes over a volume of a dynamic ensemble can lead the servers that were taken over before it.
import { rmSync } from 'node:fs';
import { expect, it } from 'vitest';
import { dynamicConfigDir, historyPath, logVolumeIdPath } from '../../src/volume/paths.ts';
import { create, untilRead } from '../support/client/clients.ts';
import { untilPersisted } from '../support/server/persistence.ts';
import { Pods } from '../support/server/pods.ts';

it.each([
  ['waiting for a quorum', 'true'],
  ['in an election', 'false'],
])('takes the version of the member list from a peer that is %s', async (_state, waitsForQuorum) => {
  await using pods = await Pods.create(3, { ZK_MEMBERSHIP: 'static' });
  const [peer, adopted] = [pods.pod(1), pods.pod(3)];
  const queryVersion = async () => /^version=(\w+)/m.exec((await adopted.query('conf')) ?? '')?.[1];
  for (const pod of pods.all) pod.start({ ZK_MEMBERSHIP: 'dynamic' });
  await pods.untilAllServe();
  await create(peer.address, '/before', 'value');
  await untilPersisted(pods.all, '/before');
  const version = await queryVersion();
  expect(version).toMatch(/^[1-9]/);
  // The peer stops first, so that it cannot have the later zxid and win the election.
  await peer.kill();
  await pods.killAll();
  // Another image keeps the member list in its configuration directory.
  const { dataDir, dataLogDir } = adopted;
  for (const path of [dynamicConfigDir(dataDir), historyPath(dataDir), logVolumeIdPath(dataLogDir)])
    rmSync(path, { recursive: true });

  peer.start({ ZK_WAIT_FOR_QUORUM: waitsForQuorum });
  if (waitsForQuorum === 'false') await peer.untilPrinted('launching zkServer.sh');
  await peer.untilAlive();
  adopted.start();
  await pods.untilAllServe(1, 3);
  expect(await queryVersion()).toBe(version);
  await untilRead(peer.address, '/before', 'value');
});
