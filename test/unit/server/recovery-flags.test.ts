import { expect, it } from 'vitest';
import { recoveryFlags, snapshotSyncFlags } from '../../../src/server/recovery-flags.ts';
import { emptyVolume, type Volume } from '../../../src/volume/volume.ts';
import { originalIdentity, recoveredIdentity } from '../../support/fixtures/peer-states.ts';
import { buildHost, buildServer } from '../../support/fixtures/settings.ts';

function volumeWithLog(epoch: number): Volume {
  const fingerprint = {
    ...emptyVolume.fingerprint,
    newestSnapshot: 0n,
    newestLog: (BigInt(epoch) << 32n) + 1n,
  };
  return { ...emptyVolume, hasValidSnapshot: true, hasTransactionLogs: true, fingerprint };
}

const beforeRecovery = volumeWithLog(2);
const afterRecovery = volumeWithLog(recoveredIdentity.epoch + 1);

it.each([
  ['forces snapshots on the source', '3', beforeRecovery, 'recovered', recoveredIdentity, true],
  ['forces snapshots on another member with data', '3', beforeRecovery, 'joined', recoveredIdentity, true],
  ['adds no flags after the first write', '3', afterRecovery, 'joined', recoveredIdentity, false],
  ['adds no flags on an empty volume', '3', emptyVolume, 'joined', recoveredIdentity, false],
  ['adds no flags without a recovery', '3', beforeRecovery, 'joined', originalIdentity, false],
  ['adds no flags on a standalone server', '1', beforeRecovery, 'recovered', recoveredIdentity, false],
] as const)('%s, with static membership', (_title, replicas, volume, kind, identity, isForced) => {
  const server = buildServer({ ZK_REPLICAS: replicas, ZK_MEMBERSHIP: 'static' }, buildHost('zk-0.zk'), {
    volume,
  });
  expect(recoveryFlags(server, { kind, identity })).toEqual(isForced ? snapshotSyncFlags : []);
});
