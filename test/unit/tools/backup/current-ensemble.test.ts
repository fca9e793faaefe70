// Tests under which ensemble ID a volume is backed up. The volume records aaaa, from which a recovery has created bbbb.
import { expect, it } from 'vitest';
import { exitCodes, OperationalError } from '../../../../src/base/problem.ts';
import type { PeerState } from '../../../../src/startup/decision/peer-state.ts';
import { parseProvenance } from '../../../../src/tools/backup/archive/provenance.ts';
import { readCurrentHistory } from '../../../../src/tools/backup/create/current-ensemble.ts';
import type { SurveyPeers } from '../../../../src/tools/backup/survey.ts';
import { readVolume } from '../../../../src/volume/read.ts';
import { zxidOf } from '../../../../src/zookeeper/data/zxid.ts';
import { parseIdentity } from '../../../../src/zookeeper/ensemble-id.ts';
import { writeData, writeHistory } from '../../../support/data-files/data-directories.ts';
import { temporaryDirectory } from '../../../support/process/run.ts';

const recovered = 'bbbb,created=2,epoch=65538,after=aaaa,fork=200000009';

function peerOf(identity: string): SurveyPeers {
  // Only the identity of the peer is read.
  const state = { kind: 'serving', identity: parseIdentity(identity) } as PeerState;
  return async () => new Map([[2, state]]);
}

it.each<[string, number, SurveyPeers, string]>([
  ['has followed the recovered leader', 65_539, peerOf(recovered), 'bbbb'],
  ['has missed the recovery, without querying a peer', 2, () => Promise.reject(new Error('queried')), 'aaaa'],
  ['has only an unrelated peer', 65_539, peerOf('cccc,created=2,epoch=65538'), 'aaaa'],
  [
    'has no valid server settings',
    65_539,
    () => Promise.reject(new OperationalError(exitCodes.configuration, [])),
    'aaaa',
  ],
])('names the ensemble of a volume that %s', async (_, epoch, surveyPeers, expected) => {
  using directory = temporaryDirectory();
  const dirs = { dataDir: directory.path, dataLogDir: directory.path };
  writeData(dirs);
  writeHistory(dirs, { ensemble: 'aaaa,created=1,epoch=0', volumeId: 'volume' });
  const { volume } = readVolume(dirs.dataDir, dirs.dataLogDir);
  const history = await readCurrentHistory(volume, zxidOf(epoch, 1), surveyPeers);
  expect(parseProvenance(history)).toMatchObject({ ensemble: expected, volume: 'volume' });
});
