// Tests how the stored member list is reconciled with the transaction log. A pending list is the member list of a
// reconfiguration that may not be committed yet.
import { mkdirSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { describe, expect, it } from 'vitest';
import { type DynamicConfigState, noDynamicConfig } from '../../../../src/volume/membership/directory.ts';
import { reconcileWithLog } from '../../../../src/volume/membership/pending-list.ts';
import { buildMemberList, parseListedServer } from '../../../../src/zookeeper/member-list.ts';
import { logOf } from '../../../support/data-files/transaction-log.ts';
import { temporaryDirectory } from '../../../support/process/run.ts';

const oneVoter = [parseListedServer(1, 'zk-0.zk:2888:3888:participant;2181')];
const pendingText = (version: bigint) => `server.1=a\nserver.2=b\nversion=${version.toString(16)}`;
// A list's version is the zxid of its reconfiguration. `logged` is the one in the log, and `before` is an earlier one.
const [before, logged] = [0x1_0000_0003n, 0x1_0000_0009n];

/** Reconciles the state of server 1 with a log that has a reconfiguration between other transactions. */
function reconcile(state: Partial<DynamicConfigState>): DynamicConfigState {
  using log = temporaryDirectory();
  mkdirSync(join(log.path, 'version-2'));
  const change = { zxid: logged, members: pendingText(logged) };
  writeFileSync(join(log.path, 'version-2/log.100000001'), logOf(logged - 1n, change, logged + 1n));
  writeFileSync(join(log.path, 'version-2/log.10000000b'), logOf(logged + 2n));
  return reconcileWithLog({ ...noDynamicConfig, ...state }, { dataDir: log.path, dataLogDir: log.path }, 1);
}

describe('reconcileWithLog with a logged member list', () => {
  it('treats the list as a pending list if the volume lacks it', () => {
    expect(reconcile({ storedList: buildMemberList(oneVoter, before) }).pendingListCopy).toBe(
      pendingText(logged),
    );
  });

  it.each<[string, Partial<DynamicConfigState>]>([
    ['the volume already has it', { storedList: buildMemberList(oneVoter, logged) }],
    ['the server is joining with it', { storedList: buildMemberList(oneVoter, logged - 1n) }],
    ['the ensemble has not served yet', { storedList: buildMemberList(oneVoter, 0n) }],
    ['the volume has no member list', {}],
    [
      'the pending list file is as new',
      { storedList: buildMemberList(oneVoter, before), pendingList: pendingText(logged) },
    ],
  ])('ignores the list if %s', (_, state) => {
    expect(reconcile(state).pendingListCopy).toBeUndefined();
  });
});

describe('reconcileWithLog with a pending list file', () => {
  // The last zxid in the log, and the next zxid, which was never logged.
  const [last, next] = [logged + 2n, logged + 3n];
  const twoVoters = [...oneVoter, parseListedServer(2, 'zk-1.zk:2888:3888:participant;2181')];

  it.each([
    {
      title: 'discards an unlogged pending list on the only voter',
      servers: oneVoter,
      version: next,
      isDiscarded: true,
    },
    { title: 'keeps a logged pending list', servers: oneVoter, version: last, isDiscarded: false },
    {
      title: 'keeps a pending list that other voters may have committed',
      servers: twoVoters,
      version: next,
      isDiscarded: false,
    },
    {
      title: 'keeps a pending list on a server that joins the only voter',
      servers: [parseListedServer(2, 'zk-1.zk:1:2:participant;3')],
      version: next,
      isDiscarded: false,
    },
  ])('$title', ({ servers, version, isDiscarded }) => {
    const storedList = buildMemberList(servers, logged);
    expect(reconcile({ storedList, pendingList: pendingText(version) }).isPendingListDiscarded).toBe(
      isDiscarded,
    );
  });
});
