// Tests which data on a volume --replace-ensemble may discard if it names the peers' ensemble.
import { writeFileSync } from 'node:fs';
import { expect, it } from 'vitest';
import type { PeerState } from '../../../../../src/startup/decision/peer-state.ts';
import { confirmRestore } from '../../../../../src/tools/backup/restore/confirm.ts';
import { readExistingData } from '../../../../../src/tools/backup/restore/existing-data.ts';
import { withCurrentEnsemble } from '../../../../../src/tools/backup/restore/peers.ts';
import { markerPath } from '../../../../../src/volume/paths.ts';
import type { History } from '../../../../../src/volume/records/history.ts';
import { type RecoveryRequest, renderRequest } from '../../../../../src/volume/records/marker.ts';
import { renderIdentity } from '../../../../../src/zookeeper/ensemble-id.ts';
import { writeData, writeHistory } from '../../../../support/data-files/data-directories.ts';
import { temporaryDirectory } from '../../../../support/process/run.ts';

const identity = { id: '3f9c2a7b5d1e4c08', createdMs: 0, epoch: 5, ancestors: [] };
const other = { ...identity, id: 'aaaabbbbccccdddd' };
const peers = new Map<number, PeerState>([
  [2, { kind: 'serving', mode: 'leader', reportedVoters: undefined, identity, zxid: 0x9_0000_0001n }],
]);

interface Records {
  /** The differences from the history that a restore writes. */
  readonly history?: Partial<History>;
  readonly request?: RecoveryRequest;
}

function replaceEnsemble({ history, request }: Records) {
  using directory = temporaryDirectory();
  const dirs = { dataDir: `${directory.path}/data`, dataLogDir: `${directory.path}/log` };
  writeData(dirs);
  if (history) writeHistory(dirs, history);
  if (request) writeFileSync(markerPath(dirs.dataLogDir), renderRequest(request));
  const existing = readExistingData(dirs);
  expect.assert(existing);
  return confirmRestore(
    new Map([['replace-ensemble', identity.id]]),
    withCurrentEnsemble(existing, peers),
    peers,
  );
}

it('replaces a backup that no ensemble has claimed', () => {
  expect(replaceEnsemble({ history: {}, request: {} })).toMatchObject({ replaces: identity.id });
});

it.each<readonly [string, Records]>([
  ["another image's data", {}],
  [
    "another ensemble's data",
    { history: { origin: 'joined', volumeId: 'v', ensemble: renderIdentity(other) } },
  ],
  ['a backup that a server has served', { history: {} }],
  ['a backup that a startup has accepted', { history: {}, request: { proposedIdentity: other } }],
  ['a backup that replaces another ensemble', { history: {}, request: { replaces: other.id } }],
])('requires a separate confirmation for %s', (_title, records) => {
  expect(() => replaceEnsemble(records)).toThrow('0x200000009');
});
