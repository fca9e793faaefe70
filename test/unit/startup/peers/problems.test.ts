// Tests the fixes that a server prints while it waits for its peers.
import { describe, expect, it, vi } from 'vitest';
import { runsInPod } from '../../../../src/base/pod.ts';
import { selectFix } from '../../../../src/base/problem.ts';
import { type BlockCause, describeBlocker } from '../../../../src/startup/decision/blocker.ts';
import type { PeerState } from '../../../../src/startup/decision/peer-state.ts';
import type { WaitingPeer } from '../../../../src/startup/decision/state.ts';
import { incompatiblePeer, waitingForPeers } from '../../../../src/startup/peers/problems.ts';
import { emptyVolume, list, originalIdentity, waiting } from '../../../support/fixtures/peer-states.ts';

/** The causes are those of servers 2, 3 and so on. */
function fixFor(self: Partial<WaitingPeer>, ...causes: readonly BlockCause[]): string {
  const blockers = causes.map((cause, index) => ({ id: index + 2, reason: '', cause }));
  // The note reads no other field.
  return selectFix(
    waitingForPeers(blockers, { content: 'data', ...self } as WaitingPeer, new Map(), [], 60_000),
    runsInPod(),
  ).fix;
}

it('names only the members that a restore still needs restarted', () => {
  const fix = fixFor({ replacedEnsembleId: 'a1' }, 'not-declared-lost', 'ensemble-still-running');
  expect(fix).toContain('not waiting yet: server 3;');
});

it('advises waiting for the expiry only until the restore is accepted', () => {
  const source = { replacedEnsembleId: 'a1', isRecoverySource: true };
  expect(fixFor(source, 'ensemble-still-running')).toContain('expires');
  expect(fixFor({ ...source, proposedIdentity: originalIdentity }, 'ensemble-still-running')).not.toContain(
    'expires',
  );
});

describe('a restore that waits for running members', () => {
  const { id } = originalIdentity;
  const serving = { kind: 'serving', identity: originalIdentity } as PeerState;
  const withoutQuorum = { kind: 'running-without-quorum', identity: originalIdentity } as PeerState;
  const withoutId = { kind: 'serving' } as PeerState;
  const foreign = { ...originalIdentity, id: 'a1' };

  /** Server 2 is running, and server 3 is not a blocker. */
  function restoreFix(self: Partial<WaitingPeer>, ...states: readonly PeerState[]): string {
    const source = { content: 'data', holdsRestoredBackup: true, ...self } as WaitingPeer;
    const peers = new Map(states.map((state, index) => [index + 2, state]));
    return waitingForPeers([{ id: 2, reason: '', cause: 'ensemble-still-running' }], source, peers, []).fix;
  }

  it.each([
    ['none', serving],
    ['none', withoutQuorum],
    ['a1', serving],
    [undefined, serving],
  ])(
    'advises another restore if it replaces %s instead of their ensemble (%#)',
    (replacedEnsembleId, state) => {
      const fix = restoreFix({ replacedEnsembleId }, state);
      expect(fix).toMatch(new RegExp(`resync --ensemble=${id} .*zk-restore --replace-ensemble=${id} FILE$`));
      expect(fix).not.toMatch(/restart|expires/);
    },
  );

  it.each([
    ['their ensemble', id, [serving]],
    ['an ensemble without an ID', 'none', [withoutId]],
    ['an ensemble whose ID they do not report', id, [withoutId]],
    ["a waiting member's ensemble", 'a1', [serving, waiting({ identity: foreign })]],
    ['their ensemble, alongside a foreign volume', 'none', [withoutId, waiting({ identity: foreign })]],
  ])('advises a restart if it replaces %s', (_title, replacedEnsembleId, states) => {
    expect(restoreFix({ replacedEnsembleId }, ...states)).toContain('restart all other members that');
  });

  it('advises no restore for a recovery', () => {
    expect(restoreFix({ holdsRestoredBackup: false }, serving)).not.toContain('restore');
  });
});

it('names the pod management policy if too few members are present', () => {
  vi.stubEnv('KUBERNETES_SERVICE_HOST', '127.0.0.1');
  expect(fixFor({}, 'too-few-members')).toContain('podManagementPolicy: Parallel');
});

it.each([
  [
    'first if a name is not found in a pod',
    'name-not-found',
    true,
    /^check that the headless Service.*; if so, start these.*zk-member recover/,
  ],
  ['nowhere if the names resolve', 'down', true, /^start these servers(?!.*headless)/],
  ['nowhere outside a pod', 'name-not-found', false, /^start these servers(?!.*headless)/],
] as const)('tells a member with data to check the headless Service %s', (_title, cause, isPod, expected) => {
  const peers = new Map<number, PeerState>([
    [2, { kind: 'absent', cause: 'down', reason: '' }],
    [3, { kind: 'absent', cause, reason: '' }],
  ]);
  const blockers = [2, 3].map((id) => ({ id, reason: '', cause: 'too-few-members' as const }));
  const note = waitingForPeers(blockers, { content: 'data' } as WaitingPeer, peers, []);
  expect(selectFix(note, isPod).fix).toMatch(expected);
});

it.each(['too-few-members', 'tls-failed', 'unexpected-process'] as const)(
  'warns of a rolling update for %s only in a pod',
  (cause) => {
    expect(fixFor({}, cause)).not.toContain('update');
    vi.stubEnv('KUBERNETES_SERVICE_HOST', '127.0.0.1');
    expect(fixFor({}, cause)).toContain('#repair-a-pod-before-an-update');
  },
);

it.each([
  ['a longer list to undo or complete the scaling', [1, 2, 3], /previous ZK_REPLICAS.*together/],
  [
    'a shorter list to start only the peer that is down',
    [1, 2, 3, 4, 5, 6],
    /^start these servers \(server 3\),/,
  ],
])('advises a member with %s', (_title, voters, expected) => {
  const configuredList = { voters: [1, 2, 3, 4, 5], observers: [], quorumLines: [] };
  const self = { id: 1, content: 'data', configuredList } as unknown as WaitingPeer;
  const peer = { kind: 'serving', mode: 'leader', reportedVoters: { voters } } as PeerState;
  expect(fixFor(self, describeBlocker(self, 2, peer).cause, 'down')).toMatch(expected);
});

it('shows the groups and weights in which two member lists differ', () => {
  const configuredList = { ...list(1, 2, 3), quorumLines: ['group.1=1:2:3', 'weight.1=2'] };
  const peers = new Map([[2, waiting({ configuredList })]]);
  expect(incompatiblePeer({ kind: 'reject-member-list', id: 2 }, emptyVolume, peers, [])).toMatchObject({
    message: expect.stringContaining('there: voters 1 2 3 with group.1=1:2:3 weight.1=2'),
    fix: expect.stringContaining('groups and weights'),
  });
});

it.each(['too-few-members', 'smaller-member-list', 'name-not-found'] as const)(
  'names the StatefulSet or GitOps for %s only in a pod',
  (cause) => {
    expect(fixFor({}, cause)).not.toMatch(/StatefulSet|GitOps|pod/);
    vi.stubEnv('KUBERNETES_SERVICE_HOST', '127.0.0.1');
    expect(fixFor({}, cause)).toContain('GitOps');
  },
);

it.each([
  ['in a pod', '127.0.0.1'],
  ['elsewhere', undefined],
])('advises a recovery first only after every missing member has replied, %s', (_place, apiHost) => {
  vi.stubEnv('KUBERNETES_SERVICE_HOST', apiHost);
  expect(fixFor({}, 'too-few-volumes')).toMatch(/^[^;]*zk-member recover[^;]*discards[^;]*$/);
  expect(fixFor({}, 'too-few-volumes', 'too-few-members')).toMatch(
    /^start these servers \(server 3\).*recover.*discards.*ZK_WAIT_FOR_QUORUM.*overwrite/,
  );
});
