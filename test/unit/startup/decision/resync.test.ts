// Tests when a server may resync, that is, set its data aside and copy the leader's. Server 1 has data of the ensemble
// `originalIdentity`, and each case lists the states of servers 2 and 3. The result is `resync`, or the reason against it.

import { describe, expect, it } from 'vitest';
import type { PeerState } from '../../../../src/startup/decision/peer-state.ts';
import { decideResync, type ResyncRequest } from '../../../../src/startup/decision/resync.ts';
import type { LocalState } from '../../../../src/startup/decision/state.ts';
import {
  absent,
  follower,
  intactMember,
  leader,
  localState,
  originalIdentity,
  runningMember,
  toPeerStates,
  unrelatedIdentity,
  unresolved,
  writeAt,
} from '../../../support/fixtures/peer-states.ts';

describe('decideResync', () => {
  it.each<
    [
      title: string,
      self: Partial<LocalState>,
      peers: readonly PeerState[],
      request: ResyncRequest,
      result: string,
    ]
  >([
    [
      'allows a resync while a quorum is serving',
      {},
      [leader(originalIdentity), follower(originalIdentity)],
      {},
      'resync',
    ],
    [
      'allows a resync without identities if the addresses match',
      { identity: undefined },
      [leader(), follower()],
      {},
      'resync',
    ],
    [
      'rejects a resync without identities if the addresses changed',
      { identity: undefined, hasNewAddresses: true },
      [leader(), follower()],
      {},
      'other-data',
    ],
    [
      'cannot verify a quorum that needs a peer whose client port is unreachable',
      {},
      [
        leader(originalIdentity),
        { kind: 'running-without-quorum', reportedVoters: undefined, isClientPortUnreachable: true },
      ],
      {},
      'unverifiable',
    ],
    [
      'rejects a resync if the quorum needs this server',
      {},
      [leader(originalIdentity), absent],
      {},
      'no-quorum',
    ],
    [
      'blames DNS if an unresolved peer could complete the quorum',
      {},
      [leader(originalIdentity), unresolved],
      {},
      'dns-failure',
    ],
    ['does not blame DNS if the quorum is missing anyway', {}, [absent, unresolved], {}, 'no-quorum'],
    [
      'reports an election in progress',
      {},
      [runningMember(originalIdentity), runningMember(originalIdentity)],
      {},
      'electing',
    ],
    [
      'rejects a resync if no serving peer is the leader',
      {},
      [follower(originalIdentity), follower(originalIdentity)],
      {},
      'electing',
    ],
    [
      'allows a resync if one of the hosts is known',
      { hosts: ['zk-1'] },
      [leader(originalIdentity), follower(originalIdentity)],
      {},
      'resync',
    ],
    [
      'allows a resync if the leader has exactly the last write of this volume',
      { lastWrite: writeAt(0x300000000n) },
      [leader(originalIdentity), follower(originalIdentity)],
      {},
      'resync',
    ],
    [
      'rejects a resync if the leader is behind this volume',
      { lastWrite: writeAt(0x400000001n) },
      [leader(originalIdentity), follower(originalIdentity)],
      {},
      'other-data',
    ],
    [
      'rejects a resync from another ensemble',
      {},
      [leader(unrelatedIdentity), follower(unrelatedIdentity)],
      {},
      'other-data',
    ],
    [
      'allows a resync from another ensemble that the request names',
      {},
      [leader(unrelatedIdentity), follower(unrelatedIdentity)],
      { ensemble: unrelatedIdentity.id },
      'resync',
    ],
    [
      'rejects a resync if the request names the wrong ensemble',
      {},
      [leader(originalIdentity), follower(originalIdentity)],
      { ensemble: unrelatedIdentity.id },
      'other-data',
    ],
    [
      'asks for confirmation if the leader does not allow conf',
      { identity: undefined },
      [leader(undefined, { configuration: undefined }), follower()],
      {},
      'other-data',
    ],
    [
      'allows a confirmed resync if the leader does not allow conf',
      { identity: undefined },
      [leader(undefined, { configuration: undefined }), follower()],
      { ensemble: 'none' },
      'resync',
    ],
    [
      'rejects a confirmed resync if a leader without conf needs this server',
      { identity: undefined },
      [leader(undefined, { configuration: undefined }), absent],
      { ensemble: 'none' },
      'no-quorum',
    ],
    ['allows any resync with --force', {}, [absent, absent], { force: true }, 'resync'],
  ])('%s', (_title, self, peers, request, kind) => {
    expect(decideResync(localState({ ...intactMember, ...self }), toPeerStates(peers), request).kind).toBe(
      kind,
    );
  });
});
