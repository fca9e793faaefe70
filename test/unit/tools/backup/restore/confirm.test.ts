// Tests the flags with which an operator confirms that a restore replaces local data or a serving ensemble.
import { expect, it } from 'vitest';
import type { PeerState } from '../../../../../src/startup/decision/peer-state.ts';
import { confirmRestore } from '../../../../../src/tools/backup/restore/confirm.ts';
import { formatNextSteps } from '../../../../../src/tools/backup/restore/next-steps.ts';
import { peerEpochs, withCurrentEnsemble } from '../../../../../src/tools/backup/restore/peers.ts';

const identity = { id: '3f9c2a7b5d1e4c08', createdMs: 0, epoch: 5, ancestors: [] };
const peers = new Map<number, PeerState>([
  [2, { kind: 'serving', mode: 'leader', reportedVoters: undefined, identity, zxid: 0x9_0000_0001n }],
  [3, { kind: 'absent', reason: 'is down', cause: 'down' }],
]);
const reachable = new Map([...peers].filter(([, { kind }]) => kind !== 'absent'));
/** Local data that does not belong to the ensemble of the peers. */
const otherData = { dataDir: '/data', lastZxid: 7n, ensembleId: 'none' };
const flags = (values: Record<string, string>): Map<string, string> => new Map(Object.entries(values));

it('creates no recovery request for a plain --replace', () => {
  expect(confirmRestore(flags({ replace: '0x7' }), otherData, peers)).toBeUndefined();
});

it('checks the ensemble ID against the peers if the volume is empty', () => {
  expect(confirmRestore(flags({ 'replace-ensemble': identity.id }), undefined, peers)).toEqual({
    replaces: identity.id,
  });
  expect(() => confirmRestore(flags({ 'replace-ensemble': 'none' }), undefined, peers)).toThrow(identity.id);
});

it('requires a separate confirmation for local data from another ensemble', () => {
  expect(() => confirmRestore(flags({ 'replace-ensemble': identity.id }), otherData, peers)).toThrow('0x7');
});

it.each([
  [true, identity.id],
  [false, 'none'],
])(
  "assigns local data to the peers' ensemble only if it is an unclaimed backup (%s)",
  (isUnclaimedBackup, id) => {
    expect(withCurrentEnsemble({ ...otherData, isUnclaimedBackup }, peers).ensembleId).toBe(id);
  },
);

it('suggests the ID of the serving ensemble, and rejects any other ID', () => {
  expect(() => confirmRestore(flags({}), otherData, peers)).toThrow(
    expect.objectContaining({
      problems: [
        expect.objectContaining({
          fix: expect.stringContaining(`--replace-ensemble=${identity.id} --replace=0xffffffff to`),
        }),
      ],
    }),
  );
  expect(() => confirmRestore(flags({ 'replace-ensemble': 'none' }), otherData, peers)).toThrow(identity.id);
});

it('tells the operator to resync members on hold before the restart', () => {
  const held = new Map(reachable).set(4, { kind: 'absent', reason: 'is on hold', cause: 'on-hold' });
  expect(formatNextSteps({ replaces: identity.id }, held)).toMatch(/resync --force .*: server 4; restart/);
  expect(formatNextSteps({ replaces: identity.id }, reachable)).not.toContain('resync');
});

it('names the hosts of held and lost members, whose IDs are not their ordinals', () => {
  const held = new Map(reachable).set(4, { kind: 'absent', reason: 'is on hold', cause: 'on-hold' });
  const members = [2, 3, 4].map(
    (id) =>
      ({ id, host: `zk-${id - 1}`, serverPort: 2888, electionPort: 3888, role: 'participant' }) as const,
  );
  expect(formatNextSteps({ replaces: identity.id, lost: [2, 3] }, held, { myId: 1, members })).toContain(
    'on hold: server 4 (zk-3); fence the lost servers 2 (zk-1), 3 (zk-2):',
  );
});

it('does not tell the operator to restart a member on hold', () => {
  const held = new Map(reachable).set(4, { kind: 'absent', reason: 'is on hold', cause: 'on-hold' });
  expect(formatNextSteps({ replaces: identity.id }, held)).toMatch(/any other member that was not on hold$/);
  expect(formatNextSteps({ replaces: identity.id }, reachable)).toMatch(/restart all other members$/);
});

it.each(['down', 'name-not-found'] as const)('names a member that may be on hold, if it is %s', (cause) => {
  const absent = { kind: 'absent', reason: 'no reply', cause } as const;
  // Server 5 is only a guess of the survey.
  const unreachable = new Map(reachable).set(4, absent).set(5, absent);
  const members = [
    { id: 4, host: 'zk-3', serverPort: 2888, electionPort: 3888, role: 'participant' },
  ] as const;
  const ensemble = { myId: 1, members };
  expect(formatNextSteps({ replaces: identity.id }, unreachable, ensemble)).toMatch(
    /resync --force on each unreachable member .* on hold: server 4 \(zk-3\); restart .* that was not on hold$/,
  );
  expect(formatNextSteps({ replaces: identity.id, lost: [4] }, unreachable, ensemble)).not.toContain(
    'resync',
  );
  expect(formatNextSteps({ lost: [2] }, unreachable, ensemble)).not.toContain('resync');
});

it('rejects --lost for a server that is not a peer, and proposes no other server', () => {
  expect(() => confirmRestore(flags({ lost: '1' }), undefined, peers)).toThrow(
    expect.objectContaining({ problems: [expect.objectContaining({ fix: '--lost=ID,ID' })] }),
  );
});

it('takes the epoch of a serving peer from its zxid', () => {
  expect(Math.max(...peerEpochs(peers))).toBe(9);
});

it('does not take an unreadable ID for none, but still accepts none', () => {
  const unqueried = new Map<number, PeerState>([
    [2, { kind: 'serving', mode: 'leader', reportedVoters: undefined, isClientPortUnreachable: true }],
  ]);
  const confirm = (values: Record<string, string>) =>
    confirmRestore(flags(values), { ...otherData, ensembleId: identity.id }, unqueried);
  const fix = expect.stringMatching(`^stop all members.*only if.*--replace-ensemble=${identity.id} to`);
  expect(() => confirm({})).toThrow(
    expect.objectContaining({ problems: [expect.objectContaining({ fix })] }),
  );
  expect(confirm({ 'replace-ensemble': identity.id })?.replaces).toBe(identity.id);
  expect(confirm({ 'replace-ensemble': 'none', replace: '0x7' })?.replaces).toBe('none');
  expect(() => confirm({ 'replace-ensemble': '0123456789abcdef', replace: '0x7' })).toThrow('does not match');
});

it.each([
  [1, true],
  [4, false],
])('names the observers before the other members, unless server %i is the only one', (myId, isNamed) => {
  const members = [{ id: 4, host: 'zk-3', serverPort: 2888, electionPort: 3888, role: 'observer' }] as const;
  expect(
    /observers, then restart all/.test(
      formatNextSteps({ replaces: identity.id }, reachable, { myId, members }),
    ),
  ).toBe(isNamed);
});
