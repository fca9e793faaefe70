// Tests the quorum arithmetic for simple majorities and for hierarchical quorums with groups and weights.
import { describe, expect, it } from 'vitest';
import { emptyVotersAllowed, isSafeChange } from '../../../src/zookeeper/list-change.ts';
import {
  failuresUntilQuorumLoss,
  hasQuorum,
  isSameQuorum,
  majorityOf,
  type QuorumConfig,
  type Voter,
} from '../../../src/zookeeper/quorum.ts';

const voters = (...ids: readonly number[]): QuorumConfig => ({ voters: ids, observers: [], quorumLines: [] });
/** Builds a single group of voters 1, 2, and so on, with the given weights. */
const weighted = (...weights: readonly number[]): QuorumConfig => ({
  voters: weights.map((_, index) => index + 1),
  observers: [],
  quorumLines: [
    `group.1=${weights.map((_, index) => index + 1).join(':')}`,
    ...weights.map((weight, index) => `weight.${index + 1}=${weight}`),
  ],
});
const groups: QuorumConfig = {
  ...voters(1, 2, 3, 4, 5, 6),
  quorumLines: ['group.1=1:2:3', 'group.2=4:5', 'group.3=6'],
};

it.each<{ name: string; list: QuorumConfig; ids: readonly number[]; expected: boolean }>([
  { name: 'two of three', list: voters(1, 2, 3), ids: [1, 3], expected: true },
  { name: 'one of three', list: voters(1, 2, 3), ids: [1], expected: false },
  { name: 'two of four', list: voters(1, 2, 3, 4), ids: [1, 2], expected: false },
  { name: 'one voter with two non-members', list: voters(1, 2, 3), ids: [1, 4, 5], expected: false },
  { name: 'more than half of the weight', list: weighted(1, 3, 1), ids: [2], expected: true },
  { name: 'less than half of the weight', list: weighted(1, 3, 1), ids: [1, 3], expected: false },
  { name: 'a majority in two of three groups', list: groups, ids: [1, 2, 6], expected: true },
  { name: 'a majority in one of three groups', list: groups, ids: [1, 2, 3, 4], expected: false },
  {
    name: 'a majority in two of four groups',
    list: { ...voters(1, 2, 3, 4), quorumLines: ['group.1=1', 'group.2=2', 'group.3=3', 'group.4=4'] },
    ids: [1, 2],
    expected: false,
  },
  {
    name: 'a majority in the only group with weight',
    list: { ...groups, quorumLines: [...groups.quorumLines, 'weight.4=0', 'weight.5=0', 'weight.6=0'] },
    ids: [1, 2],
    expected: true,
  },
])('decides whether $name is a quorum', ({ list, ids, expected }) => {
  expect(hasQuorum(list, ids)).toBe(expected);
});

describe('isSafeChange', () => {
  it.each<[boolean, QuorumConfig, QuorumConfig]>([
    [true, voters(1, 2, 3), voters(1, 2, 3)],
    [true, voters(1, 2, 3), { ...voters(1, 2, 3), observers: [4] }],
    [true, voters(1, 2, 3), voters(1, 2, 3, 4)],
    [true, voters(1, 2, 3), voters(1, 2)],
    [true, voters(1, 2, 3), { ...voters(1, 2), observers: [3] }],
    [true, voters(1, 2, 3), voters(1, 2, 3, 4, 5)],
    [false, voters(1, 2, 3, 4, 5), voters(1, 2, 3)],
    [false, voters(1, 2, 3), voters(2, 3, 4)],
    [true, voters(1, 2, 3), weighted(1, 1, 1)],
    [false, voters(1, 2, 3), weighted(3, 1, 1)],
    [false, voters(1), weighted(1, 3, 1)],
    [true, voters(1), voters(1, 2, 3)],
    [true, voters(1, 2), voters(1, 2, 3, 4)],
    [true, voters(1), voters(1, 2)],
    [false, voters(1, 2), voters(1)],
    [true, voters(1), voters(1)],
  ])('returns %s for the change from %j to %j', (isSafe, previous, next) => {
    expect(isSafeChange(previous, next)).toBe(isSafe);
  });
});

describe('emptyVotersAllowed', () => {
  // Columns: previous voters, next voters, added voters that already have data, and added voters that may vote although
  // their volumes are empty.
  it.each<[QuorumConfig, QuorumConfig, readonly number[], readonly number[]]>([
    [voters(1), voters(1, 2, 3), [], [2]],
    [voters(1), voters(1, 2, 3), [3], []],
    [voters(1), voters(1, 2, 3, 4, 5), [], [2, 3]],
    [voters(1, 2), voters(1, 2, 3, 4), [], [3, 4]],
    [voters(1, 2, 3), voters(1, 2, 3, 4), [], [4]],
    [voters(1, 2, 3), voters(1, 2, 3, 4, 5), [], [4]],
    [voters(1), weighted(1, 3, 1), [], [3]],
  ])(
    'handles the change from %j to %j, where the added voters %j have data and %j may vote without data',
    (previous, next, withData, expected) => {
      expect(emptyVotersAllowed(previous, next, withData)).toEqual(expected);
    },
  );
});

/** Counts the failures that break the quorum. Each voter is written GROUP:WEIGHT, with a star if it is serving. */
function countFailuresUntilLoss(description: string): number {
  const voters = description.split(' ').map((voter) => {
    const [, group, weight, star] = /^(\d+):(\d+)(\*?)$/.exec(voter) ?? [];
    return { group: Number(group), weight: Number(weight), isServing: star === '*' };
  });
  return failuresUntilQuorumLoss<Voter>(
    voters,
    voters.filter(({ isServing }) => isServing),
  );
}

it.each([
  [1, 1],
  [2, 2],
  [3, 2],
  [4, 3],
  [5, 3],
])('computes that a majority of %i voters is %i', (count, majority) => {
  expect(majorityOf(count)).toBe(majority);
});

describe('failuresUntilQuorumLoss with a simple majority', () => {
  it.each([
    ['0:1*', 1],
    ['0:1', 0],
    ['0:1* 0:1*', 1],
    ['0:1* 0:1', 0],
    ['0:1* 0:1* 0:1*', 2],
    ['0:1* 0:1* 0:1', 1],
    ['0:1* 0:1 0:1', 0],
    ['0:1* 0:1* 0:1* 0:1*', 2],
    ['0:1* 0:1* 0:1* 0:1* 0:1*', 3],
    ['0:1* 0:1* 0:1* 0:1* 0:1', 2],
    ['0:1* 0:1* 0:1* 0:1 0:1', 1],
    ['0:1* 0:1* 0:1 0:1 0:1', 0],
  ])('finds that the voters %s lose their quorum after %i more failures', (voters, expected) => {
    expect(countFailuresUntilLoss(voters)).toBe(expected);
  });
});

describe('failuresUntilQuorumLoss with a hierarchical quorum', () => {
  it.each([
    ['three complete groups of three', '1:1* 1:1* 1:1* 2:1* 2:1* 2:1* 3:1* 3:1* 3:1*', 4],
    ['one lost group', '1:1* 1:1* 1:1* 2:1* 2:1* 2:1* 3:1 3:1 3:1', 2],
    ['two lost groups', '1:1* 1:1* 1:1* 2:1* 2:1 2:1 3:1 3:1 3:1', 0],
    ['the smallest possible quorum', '1:1* 1:1* 1:1 2:1* 2:1* 2:1 3:1 3:1 3:1', 1],
    ['five of nine servers that do not form a quorum', '1:1* 1:1* 1:1* 2:1* 2:1 2:1 3:1* 3:1 3:1', 0],
    ['a heavy server', '1:3* 1:1* 1:1* 2:1* 2:1* 2:1*', 1],
    ['a group that has lost its heavy server', '1:3 1:1* 1:1* 2:1* 2:1* 2:1*', 0],
    ['two groups that are both needed', '1:1* 2:1*', 1],
  ])('handles %s', (_what, voters, expected) => {
    expect(countFailuresUntilLoss(voters)).toBe(expected);
  });
});

it('counts the most fragile groups first, regardless of their position', () => {
  expect(countFailuresUntilLoss('1:1* 1:1* 1:1* 2:1* 3:1*')).toBe(2);
});

it.each([
  { same: true, quorumLines: ['group.7=3:1:2', 'group.8=5:4', 'group.9=6', 'weight.1=1', 'weight.2=1'] },
  { same: false, quorumLines: ['group.1=1:2:3', 'group.2=4:5', 'group.3=6', 'weight.1=2'] },
  { same: false, quorumLines: ['group.1=1:2', 'group.2=3:4:5', 'group.3=6'] },
  { same: false, quorumLines: [] },
])('compares groups and weights by their meaning: $quorumLines', ({ same, quorumLines }) => {
  expect(isSameQuorum(groups, { ...groups, quorumLines })).toBe(same);
});

// Columns: the voters and the lines of two lists.
it.each([
  [true, [1], 'group.1=1 weight.1=5', [1], ''],
  [true, [1], 'group.1=1 weight.1=5', [1], 'group.2=1 weight.1=2'],
  [false, [1], 'group.1=1', [2], 'group.1=2'],
  [false, [1], 'group.1=1', [1, 2], 'group.1=1:2 weight.2=0'],
  [false, [1, 2], 'group.1=1:2 weight.1=5', [1, 2], 'group.1=1:2 weight.2=5'],
  [false, [1, 2], 'group.1=1:2 weight.2=0', [1, 2], ''],
])(
  'ignores groups and weights only for the same sole voter (%s): %j %s, %j %s',
  (same, a, aText, b, bText) => {
    const toConfig = (voters: readonly number[], text: string) => ({
      voters,
      observers: [],
      quorumLines: text.split(' ').filter(Boolean),
    });
    expect(isSameQuorum(toConfig(a, aText), toConfig(b, bText))).toBe(same);
    expect(isSameQuorum(toConfig(b, bText), toConfig(a, aText))).toBe(same);
  },
);
