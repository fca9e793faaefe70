// Tests the query to a member whose stored address differs from its configured address.

import { describe, expect, it } from 'vitest';
import type { LocalState } from '../../../../src/startup/decision/state.ts';
import { listAddresses } from '../../../../src/startup/peers/addresses.ts';
import { helloPrefix } from '../../../../src/startup/peers/listener.ts';
import { queryMember } from '../../../../src/startup/peers/query-member.ts';
import type { Member } from '../../../../src/zookeeper/member.ts';
import { parseMemberList } from '../../../../src/zookeeper/member-list.ts';
import type { Reply } from '../../../../src/zookeeper/status.ts';
import { helloFrom } from '../../../support/fixtures/hello.ts';
import { intactMember, localState } from '../../../support/fixtures/peer-states.ts';

const stored: Member = { id: 2, host: 'stored', serverPort: 2888, electionPort: 3888, role: 'participant' };
const configured: Member = { ...stored, host: 'configured', clientPort: 2182 };
const hello = helloFrom(1, { volume: 'data' });

type Host = (word: string) => Promise<Reply>;

const down: Host = async () => ({ kind: 'refused' });
const silent: Host = () => new Promise(() => {});
const waitingWith =
  (volume: string): Host =>
  async () => ({ kind: 'answer', text: JSON.stringify({ ...hello, id: 2, volume }) });
const servingWith =
  (firstHost: string): Host =>
  async (word) =>
    word.startsWith(helloPrefix)
      ? { kind: 'closed' }
      : { kind: 'answer', text: `Mode: leader\nserver.1=${firstHost}:2888:3888\n` };
const serving = servingWith('zk-0');
const otherDeployment = servingWith('elsewhere');

function query(self: Partial<LocalState>, hosts: Readonly<Record<'stored' | 'configured', Host>>) {
  const input = {
    self: localState({ membershipMode: 'dynamic', ...self }),
    otherMembers: [configured],
    storedMembers: [stored],
    clientPort: 2181,
    members: parseMemberList([]),
    lastMembers: undefined,
    notes: [],
  };
  return queryMember(configured, input, hello, {
    lookup: async () => ({ kind: 'found', addresses: [] }),
    sendCommand: ({ host, word }) => (host === 'stored' ? hosts.stored : hosts.configured)(word),
  });
}

describe.each([
  ['stored', (live: Host, other: Host) => ({ stored: live, configured: other })],
  ['configured', (live: Host, other: Host) => ({ stored: other, configured: live })],
])('a member that runs at its %s address', (_title, place) => {
  it.each([
    ['is down', down],
    ['never replies', silent],
    ['has an empty leftover server', waitingWith('empty')],
    ['belongs to another deployment', otherDeployment],
  ])('is found by an intact member if the other address %s', async (_case, other) => {
    const late: Host = (word) => new Promise(setImmediate).then(() => waitingWith('data')(word));
    expect(await query(intactMember, place(late, other))).toMatchObject({ peer: { content: 'data' } });
  });

  it.each([
    ['a serving member to a waiting one', serving, waitingWith('data'), { kind: 'serving' }],
    [
      'a volume with data to an empty one',
      waitingWith('data'),
      waitingWith('empty'),
      { peer: { content: 'data' } },
    ],
    ['an empty member to another deployment', waitingWith('empty'), otherDeployment, { kind: 'waiting' }],
  ])('makes a recovery source prefer %s', async (_case, live, other, expected) => {
    const late: Host = (word) => new Promise(setImmediate).then(() => live(word));
    expect(await query({ ...intactMember, isRecoverySource: true }, place(late, other))).toMatchObject(
      expected,
    );
  });
});

it('names the stored address if the member is at neither', async () => {
  expect(await query(intactMember, { stored: down, configured: down })).toMatchObject({
    kind: 'absent',
    reason: 'connection refused at its stored address stored',
  });
});

it('queries an unchanged address once, on the configured client port', () => {
  const addresses = {
    otherMembers: [configured],
    storedMembers: [{ ...stored, host: 'configured' }],
    clientPort: 2181,
  };
  expect(listAddresses(configured, addresses)).toEqual([
    { id: 2, host: 'configured', port: 2182, electionPort: 3888 },
  ]);
});
