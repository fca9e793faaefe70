// Tests each condition of the plan on small trees.
import { describe, expect, it } from 'vitest';
import { RowSet } from '../../../../../src/tools/backup/undelete/columns.ts';
import {
  type Existing,
  isIncomplete,
  listWrites,
  type Original,
  type PlanOptions,
  planUndelete,
  type Surveyed,
  type Tree,
} from '../../../../../src/tools/backup/undelete/plan.ts';
import { parentOf } from '../../../../../src/zookeeper/znode.ts';

type Znode = Partial<Original> & { readonly live?: Surveyed; readonly wasSeen?: boolean };

function existing(creator: Existing['creator'], fields: Partial<Existing> = {}): Existing {
  return {
    creator,
    isRecreatedWithSameData: false,
    isBlank: false,
    hasLowerVersion: false,
    sequenceCounter: 0,
    ...fields,
  };
}

/**
 * Returns the writes, and the other parts of the plan that are not empty.
 * @param znodes in depth-first order. By default, a znode was deleted and is missing.
 */
function plan(
  znodes: Readonly<Record<string, Znode>>,
  options: Partial<PlanOptions> = {},
): Record<string, unknown> {
  const all = Object.entries<Znode>({ '/': { isDeleted: false, live: existing('original') }, ...znodes });
  const paths = all.map(([path]) => path);
  const tree: Tree = {
    rows: [...paths.keys()],
    original: (row) => ({
      parent: paths.indexOf(parentOf(paths[row] ?? '')),
      isDeleted: true,
      kind: 'persistent',
      sequenceCounter: 0,
      minParentCounter: 0,
      createBytes: 50,
      twoStepBytes: 50,
      version: 0,
      versionIncrementBytes: 0,
      ...all[row]?.[1],
    }),
  };
  const doNotRecreate = new RowSet([...paths.keys()].filter((row) => all[row]?.[1].wasSeen));
  const defaults = {
    beneathRecreated: false,
    allowLowerCounters: false,
    incrementsBeforeLowering: 1000,
    maxRequestBytes: 100,
  };
  const result = planUndelete(
    tree,
    { get: (row) => all[row]?.[1].live ?? 'missing' },
    { ...defaults, doNotRecreate, ...options },
  );
  const {
    create: _,
    twoStepCreate: __,
    counterRows,
    incrementsByRow,
    totalIncrements,
    minIncrements,
    ...sets
  } = result;
  const writes = Array.from(listWrites(tree, result), ({ kind, row }) =>
    kind === 'advance-counter' ? `${paths[row]} +${incrementsByRow.get(row)}` : `${kind} ${paths[row]}`,
  );
  const lists = Object.entries(sets).map(
    ([name, rows]) => [name, Array.from(rows, (row) => paths[row])] as const,
  );
  return {
    writes,
    ...Object.fromEntries(lists.filter(([, list]) => list.length > 0)),
    ...(totalIncrements > 0 && {
      cost: [totalIncrements, minIncrements, ...counterRows.map((row) => paths[row])],
    }),
    ...(isIncomplete(result) && { isIncomplete: true }),
  };
}

const beneathRecreated = { beneathRecreated: true };

describe('missing znodes', () => {
  it('creates parents first, and skips ephemeral znodes', () => {
    expect(plan({ '/a': { sequenceCounter: 2 }, '/a/lock': { kind: 'ephemeral' }, '/a/b': {} })).toEqual({
      writes: ['create /a', '/a +1', 'create /a/b'],
      ephemeral: ['/a/lock'],
      cost: [1, 0, '/a'],
    });
  });

  it.each(['original', 'undelete'] as const)('creates beneath the %s', (creator) => {
    expect(plan({ '/a': { live: existing(creator) }, '/a/b': {} })).toEqual({ writes: ['create /a/b'] });
  });

  it('never creates a znode that the run has seen, nor anything beneath it', () => {
    const znodes = {
      '/a': { wasSeen: true, sequenceCounter: 5 },
      '/a/b': { wasSeen: true },
      '/a/c': {},
      '/d': {},
    };
    expect(plan(znodes, beneathRecreated)).toEqual({
      writes: ['create /d'],
      withheld: ['/a/c'],
      isIncomplete: true,
    });
  });
});

describe("the application's znodes", () => {
  const copy = existing('application', { isRecreatedWithSameData: true });

  it.each<[string, Surveyed]>([
    ["an undelete's znode", existing('undelete')],
    ['an unreadable znode', 'unreadable'],
  ])('withholds everything beneath one, even beneath %s', (_, live) => {
    const znodes = {
      '/a': { live: existing('application') },
      '/a/b': { live },
      '/a/b/c': {},
      '/a/b/c/d': {},
    };
    const withheld = ['/a/b/c', '/a/b/c/d'];
    expect(plan(znodes)).toEqual({ writes: [], recreated: ['/a'], withheld, isIncomplete: true });
  });

  it('restores beneath them with the flag', () => {
    const znodes = { '/a': { live: existing('application') }, '/a/b': { live: copy }, '/a/b/c': {} };
    expect(plan(znodes, beneathRecreated)).toEqual({ writes: ['create /a/b/c'], recreated: ['/a'] });
  });

  it('accepts an equal copy only of a znode that never had children', () => {
    const parent = { sequenceCounter: 1, live: { ...copy, sequenceCounter: 1 } };
    expect(plan({ '/leaf': { live: copy }, '/parent': parent })).toEqual({
      writes: [],
      recreated: ['/parent'],
    });
  });

  it('reports a sequential name as reused only if the data differs', () => {
    const root = { live: existing('original', { sequenceCounter: 2 }) };
    const znodes = {
      '/0': { minParentCounter: 1, live: copy },
      '/1': { minParentCounter: 2, live: existing('application') },
    };
    expect(plan({ '/': root, ...znodes })).toEqual({
      writes: [],
      recreated: ['/1'],
      reusedNames: ['/1'],
      isIncomplete: true,
    });
  });

  it('advances their counters only with the flag', () => {
    const znodes = { '/a': { sequenceCounter: 10, live: { ...copy, sequenceCounter: 3 } } };
    expect(plan(znodes)).toEqual({
      writes: [],
      recreated: ['/a'],
      countersWithheld: ['/a'],
      isIncomplete: true,
    });
    expect(plan(znodes, beneathRecreated)).toEqual({
      writes: ['/a +7'],
      recreated: ['/a'],
      cost: [7, 0, '/a'],
    });
  });
});

describe('unreadable znodes', () => {
  it.each<[string, Znode, Record<string, Znode>, boolean]>([
    ['has a missing child', { isDeleted: false }, { '/a/b': {} }, true],
    ['was deleted with a counter', { sequenceCounter: 1 }, {}, true],
    ['was deleted without a counter', {}, {}, false],
    ['is only an ancestor', { isDeleted: false, sequenceCounter: 1 }, {}, false],
  ])('decides whether one that %s prevents the undelete', (_, fields, children, prevents) => {
    const { unreadable, cost } = plan({ '/a': { live: 'unreadable', ...fields }, ...children });
    expect({ unreadable, cost }).toEqual({ unreadable: prevents ? ['/a'] : undefined });
  });
});

describe('sequence counters', () => {
  const items = { '/q/9': { minParentCounter: 10 }, '/q/3': { minParentCounter: 4 } };
  const creates = ['create /q/9', 'create /q/3'];

  it('advances a counter to the original, less the children that are created', () => {
    expect(plan({ '/q': { sequenceCounter: 50 }, ...items })).toEqual({
      writes: ['create /q', '/q +48', ...creates],
      cost: [48, 8, '/q'],
    });
  });

  it.each([
    ['undelete', 5, ['/q +43']],
    ['undelete', 48, []],
    ['undelete', 60, []],
    ['original', 5, ['/q +3']],
    ['original', 8, []],
  ] as const)('continues from the counter of the %s at %i', (creator, sequenceCounter, expected) => {
    const parent = { sequenceCounter: 50, live: existing(creator, { sequenceCounter }) };
    expect(plan({ '/q': parent, ...items }).writes).toEqual([...expected, ...creates]);
  });

  it.each(['container', 'ttl'] as const)(
    'advances the counter of a %s znode after its children exist',
    (kind) => {
      const { writes } = plan({ '/q': { kind, sequenceCounter: 50 }, ...items });
      expect(writes).toEqual(['create /q', ...creates, '/q +48']);
    },
  );

  describe('with 136 increments, of which 38 are needed to pass the children', () => {
    const znodes = {
      '/small': { sequenceCounter: 7 },
      '/q': { sequenceCounter: 50 },
      ...items,
      '/needed': { sequenceCounter: 31 },
      '/needed/30': { minParentCounter: 31 },
      '/lock': { sequenceCounter: 51 },
    };

    it.each([
      [false, 0, undefined, [136, 38, '/lock', '/q', '/needed', '/small']],
      [true, 136, undefined, [136, 38, '/lock', '/q', '/needed', '/small']],
      [true, 135, ['/lock'], [85, 38, '/q', '/needed', '/small']],
      [true, 84, ['/q', '/lock'], [45, 38, '/needed', '/q', '/small']],
      [true, 0, ['/small', '/q', '/lock'], [38, 38, '/needed', '/q']],
    ])(
      'lowers as few as possible if the flag is %s and the limit %i',
      (allowLowerCounters, incrementsBeforeLowering, ...expected) => {
        const { countersLowered, cost, isIncomplete } = plan(znodes, {
          allowLowerCounters,
          incrementsBeforeLowering,
        });
        expect([countersLowered, cost, isIncomplete]).toEqual([...expected, undefined]);
      },
    );
  });
});

describe('large values', () => {
  const large = { createBytes: 101, twoStepBytes: 100 };

  it.each<[Znode, object]>([
    [{ createBytes: 100 }, { writes: ['create /a'] }],
    [large, { writes: ['create /a', 'set-data /a'] }],
    [
      { ...large, twoStepBytes: 101 },
      { writes: ['create /a'], oversized: ['/a'] },
    ],
  ])('chooses the requests for %j', (znode, expected) => {
    expect(plan({ '/a': znode })).toEqual(expected);
  });

  it.each<[Surveyed, readonly string[]]>([
    [existing('undelete', { isBlank: true }), ['set-data /a']],
    [existing('undelete'), []],
    [existing('original', { isBlank: true }), []],
    [existing('application', { isBlank: true }), []],
    ['unreadable', []],
  ])('sets the data of an existing znode only if an undelete left it blank: %j', (live, writes) => {
    expect(plan({ '/a': { ...large, live } }, beneathRecreated).writes).toEqual(writes);
  });
});
