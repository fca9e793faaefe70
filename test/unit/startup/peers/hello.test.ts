// Tests the wire format of the hello, the JSON line in which a starting server describes its volume to its peers.

import { describe, expect, it } from 'vitest';
import type { WaitingPeer } from '../../../../src/startup/decision/state.ts';
import { buildHello, decodeHello, encodeHello, toWaitingPeer } from '../../../../src/startup/peers/hello.ts';
import { parseMemberList } from '../../../../src/zookeeper/member-list.ts';

const members = ['server.1=a:2888:3888', 'server.2=b:2888:3888'];
const lastMembers = ['server.1=a:2888:3888'];

// The samples are literal, because released servers send and expect exactly these bytes.
const emptyVolumeLine =
  '{"id":1,"volume":"empty","stage":"waiting","members":["server.1=a:2888:3888","server.2=b:2888:3888"],"last":null,"isChosen":false,"seen":[],"membershipMode":"static"}\n';
const bootstrapLine =
  '{"id":1,"volume":"empty","stage":"decided","members":["server.1=a:2888:3888","server.2=b:2888:3888"],"last":null,"isChosen":false,"seen":[2],"isStarting":true,"membershipMode":"static"}\n';
const lastWriteLine =
  '{"id":1,"volume":"data","stage":"waiting","members":["server.1=a:2888:3888","server.2=b:2888:3888"],"last":["server.1=a:2888:3888"],"isChosen":true,"seen":[],"lastWrite":{"zxid":"100000001","time":"2026-03-01T14:29:51.310Z"},"leftBy":2,"membershipMode":"static"}\n';
const identityLine =
  '{"id":1,"volume":"data","stage":"waiting","members":["server.1=a:2888:3888","server.2=b:2888:3888"],"last":["server.1=a:2888:3888"],"isChosen":true,"seen":[],"lastWrite":{"zxid":"200000005","time":null},"membershipMode":"dynamic","epoch":2,"hasStoredList":true,"isRestored":true,"discardsNewer":true,"lost":[2],"replaces":"none","identity":"1f0c5e2a9b3d4c71,created=1000,epoch=0","proposal":"8d41b7e06a2f4e95,created=2000,epoch=65538,after=1f0c5e2a9b3d4c71,fork=200000005"}\n';

const emptyPeer: WaitingPeer = {
  id: 1,
  content: 'empty',
  isPrepared: false,
  isRecoverySource: false,
  configuredList: { voters: [1, 2], observers: [], quorumLines: [] },
  lastServedList: undefined,
  preparedVoters: [],
  membershipMode: 'static',
};
const recoverySource: WaitingPeer = {
  ...emptyPeer,
  content: 'data',
  isRecoverySource: true,
  lastServedList: { voters: [1], observers: [], quorumLines: [] },
};

interface Sample {
  readonly name: string;
  readonly line: string;
  readonly peer: WaitingPeer;
}

const samples: readonly Sample[] = [
  { name: 'an empty volume', line: emptyVolumeLine, peer: emptyPeer },
  {
    name: 'a bootstrapping voter',
    line: bootstrapLine,
    peer: { ...emptyPeer, isPrepared: true, preparedVoters: [2], isStarting: true },
  },
  {
    name: 'a superseded volume and its last write',
    line: lastWriteLine,
    peer: {
      ...recoverySource,
      lastWrite: { zxid: 0x100000001n, time: '2026-03-01T14:29:51.310Z' },
      supersededByPeer: 2,
    },
  },
  {
    name: 'a recovery request and its identities',
    line: identityLine,
    peer: {
      ...recoverySource,
      lastWrite: { zxid: 0x200000005n, time: null },
      membershipMode: 'dynamic',
      epoch: 2,
      hasStoredList: true,
      holdsRestoredBackup: true,
      discardsNewer: true,
      declaredLostIds: [2],
      replacedEnsembleId: 'none',
      identity: { id: '1f0c5e2a9b3d4c71', createdMs: 1_000, epoch: 0, ancestors: [] },
      proposedIdentity: {
        id: '8d41b7e06a2f4e95',
        createdMs: 2_000,
        epoch: 65_538,
        ancestors: ['1f0c5e2a9b3d4c71'],
        forkZxid: 0x200000005n,
      },
    },
  },
];

function receive(line: string): WaitingPeer | undefined {
  const hello = decodeHello(line);
  return hello && toWaitingPeer(hello);
}

describe('encodeHello', () => {
  it.each(samples)('encodes $name exactly as the last release does', ({ peer, line }) => {
    const lists = {
      members: parseMemberList(members),
      lastMembers: peer.lastServedList && parseMemberList(lastMembers),
    };
    expect(encodeHello(buildHello(lists, peer))).toBe(line);
  });

  it('omits optional flags that are false', () => {
    const peer = {
      ...emptyPeer,
      isStarting: false,
      hasStoredList: false,
      holdsRestoredBackup: false,
      discardsNewer: false,
    };
    expect(encodeHello(buildHello({ members: parseMemberList(members), lastMembers: undefined }, peer))).toBe(
      emptyVolumeLine,
    );
  });
});

describe('decodeHello', () => {
  const minimal = { id: 1, volume: 'empty', stage: 'waiting', members, seen: [], membershipMode: 'static' };

  it.each(samples)('decodes $name', ({ peer, line }) => {
    expect(receive(line)).toEqual(peer);
  });

  it.each([
    {
      sent: { zxid: '1a', time: '2026-01-01T00:00:00.000Z' },
      decoded: { zxid: '1a', time: '2026-01-01T00:00:00.000Z' },
    },
    { sent: { zxid: '1a' }, decoded: { zxid: '1a', time: null } },
    { sent: { zxid: '0x1a' }, decoded: undefined },
    { sent: { zxid: 10 }, decoded: undefined },
    { sent: null, decoded: undefined },
    { sent: '1a', decoded: undefined },
  ])('decodes the last write $sent as $decoded', ({ sent, decoded }) => {
    expect(decodeHello(JSON.stringify({ ...minimal, lastWrite: sent }))?.lastWrite).toEqual(decoded);
  });

  it('ignores unknown fields and invalid optional fields', () => {
    const ignored = {
      last: 'a',
      isChosen: 'yes',
      isStarting: 1,
      lastWrite: 'x',
      leftBy: '2',
      epoch: '2',
      hasStoredList: 1,
      isRestored: 1,
      discardsNewer: 1,
      lost: 2,
      replaces: 1,
      identity: 1,
      proposal: 1,
      addedLater: true,
    };
    expect(decodeHello(JSON.stringify({ ...minimal, ...ignored }))).toEqual(minimal);
  });

  it.each([
    '',
    'null',
    '1',
    '{}',
    JSON.stringify({ ...minimal, id: '1' }),
    JSON.stringify({ ...minimal, volume: 'full' }),
    JSON.stringify({ ...minimal, stage: 'done' }),
    JSON.stringify({ ...minimal, members: 'a' }),
    JSON.stringify({ ...minimal, seen: undefined }),
    JSON.stringify({ ...minimal, membershipMode: 'manual' }),
  ])('rejects %j', (line) => {
    expect(decodeHello(line)).toBeUndefined();
  });
});
