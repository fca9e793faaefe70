// Tests how deletes are grouped into incidents.

import { writeFileSync } from 'node:fs';
import { expect, it } from 'vitest';
import { adviseOnIncidents } from '../../../../../src/tools/backup/undelete/advice.ts';
import {
  findIncidents,
  formatRanges,
  groupIncidents,
  type Incident,
} from '../../../../../src/tools/backup/undelete/incidents.ts';
import { type LogRecord, logOf, operations } from '../../../../support/data-files/transaction-log.ts';
import { temporaryDirectory } from '../../../../support/process/run.ts';

const { delete: remove, multi, error, create, createEphemeral, closeSession, deleteContainer } = operations;

type Transaction = Omit<LogRecord, 'zxid'>;

/** The transactions get the zxids 1, 2, 3 and so on. */
async function incidentsOf(
  transactions: readonly Transaction[],
  subtree: string,
): Promise<readonly Incident[]> {
  using directory = temporaryDirectory();
  const log = { kind: 'log', name: 'log.1', path: `${directory.path}/log.1`, zxid: 1n } as const;
  writeFileSync(
    log.path,
    logOf(...transactions.map((body, index) => ({ ...body, zxid: BigInt(index + 1) }))),
  );
  return (await findIncidents('', [log], { subtree, isInPeriod: () => true }, () => {})).incidents;
}

// Columns: title, transactions, subtree, `RANGE PATH COUNT` of each incident.
it.each<[string, Transaction[], string, string[]]>([
  [
    'a recursive delete between other writes',
    [multi(remove('/app/a/x'), remove('/app/b')), create('/other'), multi(remove('/app/a'), remove('/app'))],
    '/',
    ['0x1-0x3 /app 4'],
  ],
  ['siblings', [remove('/app/queue/a'), remove('/app/queue/ab')], '/', ['0x1-0x2 /app/queue 2']],
  ['two top-level znodes', [remove('/app'), remove('/apple')], '/', ['0x1-0x1 /app 1', '0x2-0x2 /apple 1']],
  [
    'two sessions',
    [remove('/app/a'), { ...remove('/app/b'), session: 2n }, remove('/app/c')],
    '/',
    ['0x1-0x3 /app 2', '0x2-0x2 /app/b 1'],
  ],
  [
    'a long pause',
    [remove('/app/a'), { ...remove('/app/b'), timeMs: 60_000 }],
    '/',
    ['0x1-0x1 /app/a 1', '0x2-0x2 /app/b 1'],
  ],
  ['one subtree', [remove('/app/a'), remove('/app/ab')], '/app/a', ['0x1-0x1 /app/a 1']],
  ['a failed multi', [multi(remove('/app'), error())], '/', []],
  ['a released lock', [createEphemeral('/lock'), remove('/lock')], '/', []],
  [
    'a path that was ephemeral earlier',
    [createEphemeral('/a'), create('/a'), remove('/a')],
    '/',
    ['0x3-0x3 /a 1'],
  ],
  ["the server's own deletes", [closeSession('/lock'), deleteContainer('/locks')], '/', []],
])('finds the incidents for %s', async (_, transactions, subtree, expected) => {
  const incidents = await incidentsOf(transactions, subtree);
  expect(
    incidents.map((incident) => `${formatRanges([incident])} ${incident.path} ${incident.deletes}`),
  ).toEqual(expected);
});

const minutes = 60_000;

function removeAt(timeMs: number, path: string, session: bigint): Transaction {
  return { ...remove(path), timeMs, session };
}

// Columns: title, transactions, `FIRST ZXIDS PATH` of each group.
it.each<[string, Transaction[], string[]]>([
  ['a pause', [removeAt(0, '/app/a/x', 1n), removeAt(10 * minutes, '/app/b/y', 1n)], ['1,2 /app']],
  [
    'a pause that is too long',
    [removeAt(0, '/app/a', 1n), removeAt(10 * minutes + 1, '/app', 1n)],
    ['1 /app/a', '2 /app'],
  ],
  [
    'a later delete of an ancestor',
    [removeAt(0, '/app/a/x', 1n), removeAt(10 * minutes, '/app', 2n)],
    ['1,2 /app'],
  ],
  [
    'a later delete of a descendant',
    [removeAt(0, '/app/a', 1n), removeAt(0, '/app/a/x/y', 2n)],
    ['1,2 /app/a'],
  ],
  ['siblings', [removeAt(0, '/app/a', 1n), removeAt(0, '/app/b', 2n)], ['1,2 /app']],
  ['distant paths', [removeAt(0, '/app/a/x', 1n), removeAt(0, '/app/b', 2n)], ['1 /app/a/x', '2 /app/b']],
  [
    'another top-level znode in between',
    [removeAt(0, '/app/a', 1n), removeAt(0, '/other', 1n), removeAt(0, '/app', 2n)],
    ['2 /other', '1,3 /app'],
  ],
  [
    'a periodic cleanup',
    [removeAt(0, '/app/a', 1n), removeAt(6 * minutes, '/app/b', 1n), removeAt(12 * minutes, '/app/c', 1n)],
    ['1 /app/a', '2,3 /app'],
  ],
  [
    'a session that began deleting long before',
    [removeAt(0, '/app/a', 1n), removeAt(10_000, '/app/b', 1n), removeAt(10 * minutes + 1, '/app', 2n)],
    ['1 /app', '3 /app'],
  ],
  [
    'an application that keeps writing',
    [
      removeAt(0, '/app/a', 1n),
      { ...create('/app/b'), session: 1n },
      removeAt(0, '/app', 2n),
      removeAt(minutes, '/app/c', 1n),
    ],
    ['1 /app/a', '3 /app', '4 /app/c'],
  ],
  [
    'a session that wrote only before its deletes',
    [{ ...create('/app/a'), session: 1n }, removeAt(0, '/app/a', 1n), removeAt(0, '/app', 2n)],
    ['2,3 /app'],
  ],
])('groups the incidents for %s', async (_, transactions, expected) => {
  const groups = groupIncidents(await incidentsOf(transactions, '/'));
  const actual = groups.map((group) => `${group.incidents.map(({ first }) => first)} ${group.path}`);
  expect(actual).toEqual(expected);
});

const application = 9n;
const applicationStart = { ...createEphemeral('/app/leader'), session: application, timeMs: 0 };

// Columns: title, transactions, the suggested incident if any, the listed candidates.
it.each<[string, Transaction[], string | undefined, string[]]>([
  ['a single incident', [removeAt(0, '/app/a', 1n)], '0x1-0x1', []],
  [
    "an application's reaction in a sibling",
    [applicationStart, removeAt(0, '/app/a', 1n), removeAt(10 * minutes, '/app/b', application)],
    '0x2-0x2',
    [],
  ],
  [
    "an application's delete long after a cleanup",
    [applicationStart, removeAt(0, '/app/a', 1n), removeAt(10 * minutes + 1, '/app/b', application)],
    undefined,
    ['0x2-0x2'],
  ],
  ["only an application's delete", [applicationStart, removeAt(0, '/app/b', application)], undefined, []],
  [
    'two unrelated incidents',
    [removeAt(0, '/a', 1n), removeAt(0, '/b', 2n)],
    undefined,
    ['0x1-0x1', '0x2-0x2'],
  ],
  [
    'a second session that recreated what it deleted',
    [removeAt(0, '/a', 1n), removeAt(0, '/b', 2n), { ...create('/b'), session: 2n }],
    undefined,
    ['0x1-0x1'],
  ],
  [
    'more candidates than are listed',
    [...'abcdef'].map((name) => removeAt(0, `/${name}`, 1n)),
    undefined,
    ['0x2-0x2', '0x3-0x3', '0x4-0x4', '0x5-0x5', '0x6-0x6'],
  ],
])(
  'suggests an undelete only if the accident is clear, for %s',
  async (_, transactions, suggested, candidates) => {
    const advice = adviseOnIncidents(groupIncidents(await incidentsOf(transactions, '/')), []).join('\n');
    expect(/run: zk-backup undelete --incident=(\S+)/.exec(advice)?.[1]).toBe(suggested);
    expect(advice.match(/(?<=a candidate.*--incident=)\S+/g) ?? []).toEqual(candidates);
  },
);

it('calls an incident routine only if its session wrote after that incident', async () => {
  const incidents = await incidentsOf(
    [
      { ...remove('/app/old'), timeMs: 1_000 },
      { ...create('/app/new'), timeMs: 2_000 },
      { ...multi(remove('/app/new'), remove('/app')), timeMs: 300_000 },
    ],
    '/',
  );
  expect(incidents.map(({ isRoutine }) => isRoutine)).toEqual([true, false]);
});
