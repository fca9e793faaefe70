// Tests how zk-ok derives the health of an ensemble from the states of its members.
//
// A string such as 'leader follower -' describes zk-0, zk-1 and zk-2: each word is a server's mode, and `-` is a server
// that is down. `@ZXID` after a mode sets the last zxid, whose upper 32 bits are the epoch. `!KEY=VALUE,...` sets the
// server's reply to mntr, with `+` for a space; without it, the server rejects mntr.

import { describe, expect, it } from 'vitest';
import { evaluateSync } from '../../../../src/health/ensemble/conclusion.ts';
import { evaluateEnsemble } from '../../../../src/health/ensemble/health.ts';
import { withCurrentIdentities } from '../../../../src/health/ensemble/identities.ts';
import { nameOf } from '../../../../src/health/ensemble/status.ts';
import { type MemberOverrides, memberStates } from '../../../support/fixtures/member-states.ts';
import { originalIdentity, recoveredIdentity } from '../../../support/fixtures/peer-states.ts';

/** Returns the summary line. `members` holds the role, group and weight that zoo.cfg gives each server. */
const summarize = (notation: string, members: readonly MemberOverrides[] = [], hasGroups = false) =>
  evaluateEnsemble(memberStates(notation, members), hasGroups).text;
const observer: MemberOverrides = { role: 'observer' };
const voter: MemberOverrides = { role: 'participant' };

describe('evaluateEnsemble with one server', () => {
  it.each([
    ['standalone', 'ok: zk-0 serves, standalone'],
    ['leader', 'ok: zk-0 serves, leader'],
    ['follower', 'ok: zk-0 serves, follower'],
    [
      '-',
      'down: zk-0:2181 refused the connection: the server has not started, or listens on another port or address',
    ],
  ])('summarizes the mode "%s" as "%s"', (notation, text) => {
    expect(summarize(notation)).toBe(text);
  });

  it('reports a read-only server as down', () => {
    expect(evaluateEnsemble(memberStates('read-only'), false)).toMatchObject({
      condition: 'down',
      serving: 0,
    });
  });
});

describe('evaluateEnsemble with two voters', () => {
  it.each([
    ['leader follower', 'ok: 2 of 2 serve, zk-0 leads'],
    ['leader -', 'down: 1 of 2 serves, a quorum needs 2 of 2'],
    ['- -', 'down: no leader, a quorum needs 2 of 2'],
  ])('summarizes the modes "%s" as "%s"', (notation, text) => {
    expect(summarize(notation)).toBe(text);
  });
});

describe('evaluateEnsemble with three voters', () => {
  it.each([
    ['leader follower follower', 'ok: 3 of 3 serve, zk-0 leads'],
    ['follower follower leader', 'ok: 3 of 3 serve, zk-2 leads'],
    ['leader follower -', 'degraded: 2 of 3 serve: one more failure stops writes'],
    ['leader follower read-only', 'degraded: 2 of 3 serve: one more failure stops writes'],
    ['leader - -', 'down: 1 of 3 serves, a quorum needs 2 of 3'],
    ['follower follower -', 'down: the leader of zk-0, zk-1 is not confirmed, a quorum needs 2 of 3'],
    ['read-only - -', 'down: no leader, a quorum needs 2 of 3'],
    ['- - -', 'down: no leader, a quorum needs 2 of 3'],
  ])('summarizes the modes "%s" as "%s"', (notation, text) => {
    expect(summarize(notation)).toBe(text);
  });
});

describe('evaluateEnsemble with five voters', () => {
  it.each([
    ['leader follower follower follower follower', 'ok: 5 of 5 serve, zk-0 leads'],
    ['leader follower follower follower -', 'degraded: 4 of 5 serve: 2 more failures stop writes'],
    ['leader follower follower - -', 'degraded: 3 of 5 serve: one more failure stops writes'],
    ['leader follower - - -', 'down: 2 of 5 serve, a quorum needs 3 of 5'],
  ])('summarizes the modes "%s" as "%s"', (notation, text) => {
    expect(summarize(notation)).toBe(text);
  });
});

describe('evaluateEnsemble with failing DNS lookups (?)', () => {
  it.each([
    ['follower ? ?', 'degraded: a quorum serves, according to zk-0', 1],
    ['leader ? ?', 'degraded: a quorum serves, according to zk-0', 1],
    ['follower follower ?', 'degraded: a quorum serves, according to zk-0, zk-1', 2],
    ['leader follower ?', 'degraded: 2 of 3 serve: one more failure stops writes', 2],
    ['? ? ?', 'down: no quorum is confirmed', 0],
    ['read-only ? ?', 'down: no quorum is confirmed', 0],
    ['follower ? - - -', 'down: no quorum is confirmed', 0],
  ])('summarizes the modes "%s" as "%s"', (notation, summary, serving) => {
    const text = expect.stringContaining(`${summary}; the DNS lookup failed for zk-`);
    expect(evaluateEnsemble(memberStates(notation), false)).toMatchObject({ text, serving });
  });
});

describe('evaluateEnsemble with observers', () => {
  it.each<[string, readonly MemberOverrides[], string]>([
    ['leader follower follower observer', [], 'ok: 3 of 3 voters serve, zk-0 leads'],
    [
      'leader follower - observer observer',
      [],
      'degraded: 2 of 3 voters serve: one more failure stops writes',
    ],
    // Without a list of roles, a server that is down counts as a voter.
    ['leader observer observer - -', [], 'down: 1 of 3 voters serves, a quorum needs 2 of 3'],
    [
      'leader follower -',
      [voter, voter, observer],
      'ok: 2 of 2 voters serve, zk-0 leads; 0 of 1 observers serve',
    ],
    [
      'leader observer -',
      [voter, observer, observer],
      'ok: 1 of 1 voters serves, zk-0 leads; 1 of 2 observers serves',
    ],
    ['- observer', [voter, observer], 'down: no leader, a quorum needs 1 of 1'],
    // The second server runs in a different role than zoo.cfg specifies.
    ['leader observer', [voter, voter], 'down: 1 of 2 serves, a quorum needs 2 of 2'],
  ])('counts only the voters in "%s" (case %#)', (notation, members, text) => {
    expect(summarize(notation, members)).toBe(text);
  });

  it('does not count a participant with weight 0', () => {
    const members = [1, 1, 0].map((weight) => ({ ...voter, group: 1, weight }));
    expect(summarize('leader follower -', members, true)).toMatch(/^ok: 2 of 2 voters serve/);
  });
});

describe('evaluateEnsemble with a hierarchical quorum', () => {
  // Three groups of three voters. A quorum needs a majority within each of two groups.
  const nine = Array.from({ length: 9 }, (_, index) => ({ ...voter, group: 1 + Math.floor(index / 3) }));

  it.each([
    [
      'leader follower follower follower follower follower follower follower follower',
      'ok: 9 of 9 serve, zk-0 leads',
    ],
    [
      'leader follower follower follower follower follower - - -',
      'degraded: 6 of 9 serve: 2 more failures stop writes',
    ],
    ['leader follower - follower follower - - - -', 'degraded: 4 of 9 serve: one more failure stops writes'],
    [
      'leader follower follower follower - - follower - -',
      'down: 5 of 9 serve, a quorum needs 2 of 3 groups',
    ],
  ])('summarizes the modes "%s" as "%s"', (notation, text) => {
    expect(summarize(notation, nine, true)).toBe(text);
    expect(evaluateEnsemble(memberStates(notation, nine), true).needed).toBe(2);
  });

  it('accepts a leader with less than a simple majority of synced followers', () => {
    const leader = 'leader!zk_server_state=leader,zk_quorum_size=9,zk_synced_followers=3';
    expect(summarize(`${leader} follower - follower follower - - - -`, nine, true)).toMatch(
      /^degraded: 4 of 9/,
    );
  });
});

describe('evaluateEnsemble across epochs', () => {
  const old = 'follower@0x100000009';
  it.each([
    [
      'counts followers before the first transaction of a new epoch',
      `leader@0x200000000 ${old} ${old}`,
      'ok: 3 of 3 serve, zk-0 leads',
    ],
    [
      'excludes a follower that missed the transactions of the new epoch',
      `leader@0x200000001 follower@0x200000001 ${old}`,
      'degraded: 2 of 3 serve: one more failure stops writes; zk-2 is not in sync',
    ],
    [
      'ignores a leader if a follower has seen a newer epoch',
      'leader@0x100000009 follower@0x200000001 -',
      'down: the leader of zk-1 is not confirmed, a quorum needs 2 of 3',
    ],
    [
      'reports a deposed leader',
      'leader@0x100000009 leader@0x200000001 follower@0x200000001',
      'degraded: 2 of 3 serve: one more failure stops writes; zk-0 leads too, in the older epoch 1',
    ],
    [
      // A server without data reports the zxid 0 or -1.
      'counts a follower without data',
      'leader@0x0 follower@0xffffffffffffffff follower@0x0',
      'ok: 3 of 3 serve, zk-0 leads',
    ],
  ])('%s', (_title, notation, text) => {
    expect(summarize(notation)).toBe(text);
  });
});

describe('evaluateEnsemble with servers that do not form one ensemble', () => {
  it.each([
    ['leader leader follower', 'down: zk-0, zk-1 are leaders at the same time: split brain'],
    ['standalone standalone', 'down: zk-0, zk-1 are standalone and share no data with the other servers'],
    ['leader follower standalone', 'down: zk-2 is standalone and shares no data with the other servers'],
    ['standalone - -', 'down: zk-0 is standalone and shares no data with the other servers'],
  ])('reports "%s" as down', (notation, text) => {
    expect(summarize(notation)).toBe(text);
  });
});

describe('ensemble checks with servers that are not in sync', () => {
  const syncing = 'follower!zk_server_state=follower,zk_peer_state=following+-+synchronization';
  const synced = 'follower!zk_server_state=follower,zk_peer_state=following+-+broadcast';
  const leader = 'leader!zk_server_state=leader,zk_quorum_size=3,zk_synced_followers=2';

  it.each([
    [
      'excludes a follower that is still syncing',
      `${leader} ${synced} ${syncing}`,
      'degraded: 2 of 3 serve: one more failure stops writes; zk-2 is not in sync',
    ],
    [
      'ignores a leader without synced followers',
      'leader!zk_server_state=leader,zk_quorum_size=3,zk_synced_followers=0 follower follower',
      'down: the leader of zk-1, zk-2 is not confirmed, a quorum needs 2 of 3; zk-0 is not in sync',
    ],
  ])('%s', (_title, notation, text) => {
    expect(summarize(notation)).toBe(text);
  });

  it.each([
    {
      title: 'passes --synced if every server is in sync',
      notation: `${leader} ${synced} ${synced}`,
      isHealthy: true,
      text: 'ok: 3 of 3 in sync',
    },
    {
      title: 'fails --synced if a server is still syncing',
      notation: `${leader} ${synced} ${syncing}`,
      isHealthy: false,
      text: 'not-synced: 2 of 3 in sync; zk-2:2181 is not in sync: zk_peer_state ',
    },
    {
      title: 'fails --synced if a server is down',
      notation: `${leader} ${synced} -`,
      isHealthy: false,
      text: 'not-synced: 2 of 3 in sync; zk-2:2181 refused ',
    },
    {
      title: 'fails --synced if a server rejects mntr',
      notation: `${leader} follower`,
      isHealthy: false,
      text: 'not-synced: 1 of 2 in sync; zk-1:2181 rejects mntr',
    },
  ])('$title', ({ notation, isHealthy, text }) => {
    const result = evaluateSync(memberStates(notation));
    expect(result.isHealthy).toBe(isHealthy);
    expect(result.text.slice(0, text.length)).toBe(text);
  });
});

it('returns the counts that --json prints', () => {
  const { leader, ...health } = evaluateEnsemble(memberStates('follower leader -'), false);
  expect(health).toEqual({
    condition: 'degraded',
    text: 'degraded: 2 of 3 serve: one more failure stops writes',
    voters: 3,
    serving: 2,
    needed: 2,
  });
  expect(leader && nameOf(leader)).toBe('zk-1');
});

it('accepts a leader without followers if its weight alone is a quorum', () => {
  const leader = 'leader!zk_server_state=leader,zk_quorum_size=3,zk_synced_followers=0';
  expect(summarize(`${leader} - -`, [{ weight: 3 }], true)).toMatch(/^degraded/);
});

// Each row lists the ensemble identities that the three servers publish. The recovered ensemble replaced the original.
it.each([
  ['accepts members with the same ensemble ID', [recoveredIdentity, recoveredIdentity, undefined], 'ok'],
  [
    'accepts a follower that kept running through a recovery',
    [recoveredIdentity, recoveredIdentity, originalIdentity],
    'ok',
  ],
  [
    'rejects a member of an unrelated ensemble',
    [recoveredIdentity, recoveredIdentity, { ...originalIdentity, id: 'ffff' }],
    'down',
  ],
])('%s', (_title, identities, condition) => {
  // The leader's zxid is in an epoch of the recovered ensemble.
  const states = memberStates('leader@0x1000300000000 follower follower').map((state, index) => ({
    ...state,
    identity: identities[index],
  }));
  expect(evaluateEnsemble(withCurrentIdentities(states), false).condition).toBe(condition);
});

// A member whose client port is unknown appears to be down, so its quorum ports are inspected instead. `presences`
// has the result for each member: `leader`, `running`, or undefined if there is no sign of a server there.
it.each([
  {
    title: 'both other members are running, and one of them leads',
    notation: 'follower - -',
    presences: [undefined, 'leader', 'running'],
    condition: 'ok',
    serving: 2,
  },
  {
    title: 'one other member leads, and the third is down',
    notation: 'follower - -',
    presences: [undefined, 'leader', undefined],
    condition: 'degraded',
    serving: 2,
  },
  {
    title: 'the leader reports both running members as synced',
    notation: 'leader!zk_server_state=leader,zk_quorum_size=3,zk_synced_followers=2 - -',
    presences: [undefined, 'running', 'running'],
    condition: 'ok',
    serving: 3,
  },
  {
    title: 'the leader reports one of two running members as synced',
    notation: 'leader!zk_server_state=leader,zk_quorum_size=3,zk_synced_followers=1 - -',
    presences: [undefined, 'running', 'running'],
    condition: 'degraded',
    serving: 2,
  },
  {
    title: 'two members are running without a leader',
    notation: '- - -',
    presences: [undefined, 'running', 'running'],
    condition: 'down',
    serving: 0,
  },
  {
    title: 'a leader is the only running member',
    notation: '- - -',
    presences: [undefined, 'leader', undefined],
    condition: 'down',
    serving: 0,
  },
] as const)(
  'reports an ensemble with unknown client ports as $condition if $title',
  ({ notation, presences, condition, serving }) => {
    const states = memberStates(notation).map((state, index) => ({
      ...state,
      seenOnQuorumPorts: presences[index],
    }));
    expect(evaluateEnsemble(states, false)).toMatchObject({ condition, serving });
  },
);
