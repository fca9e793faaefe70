// Tests how zk-member plans the next reconfiguration. The columns of the planStep tables are: title, committed members,
// desired members, IDs of the new servers that are already serving, other inputs (if any), and the expected step.

import { describe, expect, it } from 'vitest';
import { explainMissingQuorum, planStep, type ReconcileInput } from '../../../../src/tools/member/plan.ts';
import type { MemberIdAndRole } from '../../../../src/volume/membership/format.ts';
import { indexById, parseListedServer } from '../../../../src/zookeeper/member-list.ts';

const voters = (...ids: readonly number[]): readonly MemberIdAndRole[] =>
  ids.map((id) => ({ id, role: 'participant' }));
const observers = (...ids: readonly number[]): readonly MemberIdAndRole[] =>
  ids.map((id) => ({ id, role: 'observer' }));
const toServers = (members: readonly MemberIdAndRole[]) =>
  indexById(members.map(({ id, role }) => parseListedServer(id, `zk-${id}:2888:3888:${role};2181`)));

/** Plans a step, by default for server 1. Returns `done`, `wait`, or a change such as `add 2,3` or `add 3, remove 4`. */
function summarizeStep(
  committed: readonly MemberIdAndRole[],
  desired: readonly MemberIdAndRole[],
  readyIds: readonly number[],
  overrides: Partial<ReconcileInput> = {},
) {
  const input = { myId: 1, addPolicy: 'all', mayDelay: true, ...overrides } as const;
  const step = planStep({ committed: toServers(committed), desired, readyIds: new Set(readyIds), ...input });
  if (step.kind !== 'change') return step.kind;
  const parts: string[] = [];
  if (step.join.length > 0) parts.push(`add ${step.join.map(({ id }) => id)}`);
  if (step.leave.length > 0) parts.push(`remove ${step.leave}`);
  return parts.join(', ');
}

describe('planStep for a joining server', () => {
  it.each([
    ['finishes if the members match the desired members', voters(1, 2, 3), voters(1, 2, 3), [], {}, 'done'],
    ['adds itself', voters(1, 2), voters(1, 2, 3), [3], { myId: 3 }, 'add 3'],
    ['adds all serving members in one step', voters(1), voters(1, 2, 3), [2, 3], { myId: 3 }, 'add 2,3'],
    ['waits rather than pass through an even size', voters(1), voters(1, 2, 3), [2], { myId: 2 }, 'wait'],
    [
      'accepts an even size after the grace period',
      voters(1),
      voters(1, 2, 3),
      [2],
      { myId: 2, mayDelay: false },
      'add 2',
    ],
    [
      'adds a member immediately if the size becomes odd',
      voters(1, 2),
      voters(1, 2, 3, 4),
      [3],
      { myId: 3 },
      'add 3',
    ],
    ['never adds a member that is not serving', voters(1, 2, 3), voters(1, 2, 3, 4, 5), [], {}, 'done'],
    ['finishes if the only missing member is not serving', voters(1, 2), voters(1, 2, 3), [], {}, 'done'],
    ['waits for other new servers, even as an existing member', voters(1), voters(1, 2, 3), [2], {}, 'wait'],
    ['waits until it is serving itself', voters(1, 2, 3), voters(1, 2, 3, 4), [], { myId: 4 }, 'wait'],
    [
      'removes members that are no longer desired',
      voters(1, 2, 3, 4, 5),
      voters(1, 2, 3),
      [],
      {},
      'remove 4,5',
    ],
    ['replaces a member in one step', voters(1, 2, 4), voters(1, 2, 3), [3], { myId: 3 }, 'add 3, remove 4'],
    ['removes a member while additions are delayed', voters(1, 4), voters(1, 2, 3), [2], {}, 'remove 4'],
    ['keeps the last voter until its replacements are added', voters(4), voters(1, 2, 3), [1, 2], {}, 'wait'],
    [
      'ignores observers when it checks for an even size',
      voters(1),
      [...voters(1), ...observers(2, 3)],
      [2],
      { myId: 2 },
      'add 2',
    ],
    ['changes a role', [...voters(1, 2), ...observers(3)], voters(1, 2, 3), [3], {}, 'add 3'],
    ['never leaves the ensemble without voters', voters(1), observers(1), [1], {}, 'wait'],
    [
      'finishes if it is neither a member nor desired',
      voters(1, 2, 3),
      voters(1, 2, 3, 5),
      [],
      { myId: 4 },
      'done',
    ],
  ] as const)('%s', (_title, committed, desired, readyIds, overrides, expected) => {
    expect(summarizeStep(committed, desired, readyIds, overrides)).toBe(expected);
  });
});

it('names the servers that a step waits for', () => {
  const input = {
    committed: toServers(voters(1)),
    desired: voters(1, 2, 3),
    readyIds: new Set([2]),
    myId: 1,
  };
  expect(planStep({ ...input, addPolicy: 'all', mayDelay: true })).toEqual({
    kind: 'wait',
    why: 'servers 3 are still starting',
  });
});

// With this policy, a server may add other members only while it is also adding itself.
describe('planStep with the only-while-joining policy', () => {
  const policy = { addPolicy: 'only-while-joining' } as const;

  it.each([
    ['adds no other member if it is already a member', voters(1, 2), voters(1, 2, 3), [3], {}, 'done'],
    ['still removes members', voters(1, 2, 4), voters(1, 2, 3), [3], {}, 'remove 4'],
    ['adds itself', voters(1, 2), voters(1, 2, 3), [3], { myId: 3 }, 'add 3'],
    ['adds other servers of the same scale-up', voters(1), voters(1, 2, 3), [2, 3], { myId: 3 }, 'add 2,3'],
    ['changes its own role', [...voters(1, 2), ...observers(3)], voters(1, 2, 3), [3], { myId: 3 }, 'add 3'],
  ] as const)('%s', (_title, committed, desired, readyIds, overrides, expected) => {
    expect(summarizeStep(committed, desired, readyIds, { ...policy, ...overrides })).toBe(expected);
  });
});

describe('explainMissingQuorum', () => {
  it.each([
    {
      title: 'accepts two desired voters of three',
      members: voters(1, 2, 3),
      desired: voters(1, 2),
      lacksQuorum: false,
    },
    {
      title: 'reports one desired voter of three',
      members: voters(1, 2, 3),
      desired: voters(1),
      lacksQuorum: true,
    },
    {
      title: 'reports one desired voter of two',
      members: voters(1, 2),
      desired: voters(1),
      lacksQuorum: true,
    },
    {
      title: 'ignores desired servers that are not members',
      members: voters(1, 2, 3),
      desired: voters(3, 4, 5),
      lacksQuorum: true,
    },
    {
      title: 'ignores observers',
      members: [...voters(1), ...observers(2, 3)],
      desired: voters(1),
      lacksQuorum: false,
    },
    {
      title: 'accepts a configuration without voters',
      members: observers(1),
      desired: observers(1),
      lacksQuorum: false,
    },
  ])('$title', ({ members, desired, lacksQuorum }) => {
    for (const isPod of [true, false])
      expect(explainMissingQuorum(members, desired, isPod)?.includes('GitOps')).toBe(
        lacksQuorum ? isPod : undefined,
      );
  });
});

describe('planStep for a leaving server', () => {
  const leaver = { myId: 5, addPolicy: 'none', mayDelay: false } as const;

  it.each([
    ['removes itself and other undesired members', voters(1, 2, 3, 4, 5), voters(1, 2, 3), [], 'remove 4,5'],
    ['adds no member', voters(1, 2, 5), voters(1, 2, 3), [3], 'remove 5'],
    ['finishes once it has been removed', voters(1, 2), voters(1, 2, 3), [3], 'done'],
    ['never removes the last voter', voters(5), voters(1), [1], 'wait'],
  ] as const)('%s', (_title, committed, desired, readyIds, expected) => {
    expect(summarizeStep(committed, desired, readyIds, leaver)).toBe(expected);
  });
});

it.each([
  [
    'adds the last missing voter immediately, even if the size becomes even',
    voters(1),
    voters(1, 2),
    [2],
    { myId: 2 },
    'add 2',
  ],
  [
    'does not make an existing member wait if no new server is serving',
    voters(1, 2),
    voters(1, 2, 3),
    [],
    {},
    'done',
  ],
  [
    'does not add the local server under the none policy',
    voters(1, 2),
    voters(1, 2, 3),
    [3],
    { myId: 3, addPolicy: 'none' },
    'done',
  ],
] as const)('planStep %s', (_title, committed, desired, readyIds, overrides, expected) => {
  expect(summarizeStep(committed, desired, readyIds, overrides)).toBe(expected);
});

describe('planStep for observers that become voters', () => {
  const seven = voters(1, 2, 3, 4, 5, 6, 7);

  it.each([
    [
      'keeps the followers a majority',
      [...voters(1, 2, 3), ...observers(4, 5, 6, 7)],
      seven,
      [4, 5, 6, 7],
      {},
      'add 4,5',
    ],
    [
      'promotes the rest in the next step',
      [...voters(1, 2, 3, 4, 5), ...observers(6, 7)],
      seven,
      [6, 7],
      {},
      'add 6,7',
    ],
    [
      'counts new servers as followers',
      [...voters(1), ...observers(2)],
      voters(1, 2, 3),
      [2, 3],
      {},
      'add 2,3',
    ],
    [
      "first removes a single voter's observers",
      [...voters(1), ...observers(2, 3)],
      voters(1, 2, 3),
      [2, 3],
      {},
      'remove 2,3',
    ],
    [
      'waits for the observers that it removed',
      voters(1),
      voters(1, 2, 3),
      [],
      { removedIds: [2, 3] },
      'wait',
    ],
  ] as const)('%s', (_title, committed, desired, readyIds, overrides, expected) => {
    expect(summarizeStep(committed, desired, readyIds, overrides)).toBe(expected);
  });
});
