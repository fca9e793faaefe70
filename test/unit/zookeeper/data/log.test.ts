// Tests the streaming transaction log parser against generated logs. A log is a 16-byte header followed by records.
import { describe, expect, it } from 'vitest';
import { renderClosingLog } from '../../../../src/zookeeper/data/closing-log.ts';
import { isUnflushedTail } from '../../../../src/zookeeper/data/hole.ts';
import {
  type Depth,
  type LogFault,
  logScanner,
  type VisitTransaction,
} from '../../../../src/zookeeper/data/log.ts';
import { flipped, scan } from '../../../support/data-files/data-set.ts';
import { int } from '../../../support/data-files/snapshot.ts';
import { logOf, operations } from '../../../support/data-files/transaction-log.ts';

const log = logOf(1n, 2n, 3n);
const recordBytes = (log.length - 16) / 3;
const padded = (bytes: Buffer): Buffer => Buffer.concat([bytes, Buffer.alloc(100_000)]);

function withShortSecondRecord(): Buffer {
  const bytes = Buffer.from(log);
  // The length field, the first byte of the transaction, and the end marker.
  Buffer.concat([int(1), Buffer.from('xB')]).copy(bytes, 16 + recordBytes + 8);
  return bytes;
}

/** Returns the runs of consecutive zxids, such as `1-1,3-4`, and the fault that stopped the scan, if any. */
function summaryOf(bytes: Buffer, depth: Depth = 'full'): readonly [string, LogFault | undefined] {
  const { runs, fault } = scan(logScanner(depth), bytes, 37);
  return [runs.map(({ first, last }) => `${first.zxid}-${last.zxid}`).join(), fault];
}

describe.each<Depth>(['quick', 'full'])('logScanner with depth %s', (depth) => {
  it.each<[string, Buffer, string, LogFault | undefined]>([
    ['a complete log', log, '1-3', undefined],
    ['preallocated space', padded(log), '1-3', undefined],
    ['a partial record', log.subarray(0, -2), '1-2', undefined],
    ['a partial record in preallocated space', padded(log.subarray(0, -20)), '1-2', undefined],
    ['a jump', logOf(1n, 3n, 4n), '1-1,3-4', undefined],
    ['no record', logOf(), '', undefined],
    ['half a header', log.subarray(0, 8), '', 'truncated-header'],
    ['zeros', Buffer.alloc(500), '', 'zero-filled'],
    ['another format', Buffer.alloc(500, 'x'), '', 'bad-magic'],
    ['a corrupt zxid', flipped(log, log.length - 24), '1-2', 'crc'],
    ['a negative length', flipped(log, 24 + recordBytes, 7), '1-1', 'bad-length'],
    ['an unknown operation', logOf({ zxid: 1n, type: 99, fields: [] }), '', 'bad-record'],
    [
      'a record that is shorter than a header',
      Buffer.concat([log, Buffer.alloc(8), int(1), Buffer.from('xB')]),
      '1-3',
      'crc',
    ],
    ['a corrupt length that ends within a valid header', withShortSecondRecord(), '1-1', 'crc'],
    ['a corrupt time', flipped(log, log.length - 17), '1-2', 'crc'],
    ['missing fields', logOf({ zxid: 1n, type: 1, fields: [] }), '', 'bad-record'],
  ])('reports the runs and the fault for %s', (_, bytes, runs, fault) => {
    expect(summaryOf(bytes, depth)).toEqual([runs, fault]);
  });

  it('finds the end, the last time and the last reconfiguration', () => {
    const bytes = logOf(
      { zxid: 1n, members: 'old' },
      { zxid: 2n, members: 'new' },
      { zxid: 3n, timeMs: 1_800_000_000_003, ...operations.createSession() },
    );
    expect(scan(logScanner(depth), padded(bytes))).toMatchObject({
      validBytes: bytes.length,
      runs: [{ last: { timeMs: 1_800_000_000_003 } }],
      config: 'new',
      skipped: [],
    });
  });
});

it('stops at a record with a flipped bit, and reports a fault unless it looks like a partial last record', () => {
  for (let at = 16; at < log.length; at += 1) {
    // The number of intact records before the damaged one.
    const before = Math.floor((at - 16) / recordBytes);
    const [runs, fault] = summaryOf(flipped(log, at));
    expect(runs, `byte ${at}`).toBe(before === 0 ? '' : `1-${before}`);
    if (before < 2) expect(fault, `byte ${at}`).toBeDefined();
  }
});

it.each([
  ['with', padded(log)],
  ['without', log],
])('never mistakes a flipped bit for an interrupted flush, in a log %s padding', (_, bytes) => {
  for (let at = 16; at < log.length; at += 1)
    for (let bit = 0; bit < 8; bit += 1) {
      const damaged = scan(logScanner('full'), flipped(bytes, at, bit), 65_536);
      expect(isUnflushedTail(damaged), `byte ${at}, bit ${bit}`).toBe(false);
    }
});

it('reports records after zeros as a hole', () => {
  expect(summaryOf(Buffer.concat([padded(log), logOf(9n).subarray(16)]))).toEqual(['1-3', 'hole']);
});

it.each<[string, Buffer, LogFault | undefined]>([
  ['the shortest valid record', renderClosingLog([0n], 9n, 0).subarray(16), 'hole'],
  ['a record with a wrong checksum', flipped(logOf(9n).subarray(16), 7), undefined],
  ['a record without its end marker', logOf(9n).subarray(16, -1), undefined],
  [
    'a valid checksum of one byte',
    Buffer.concat([int(0), int(0x10001), int(1), Buffer.from('\0B')]),
    undefined,
  ],
])('decides whether %s after zeros shows a hole', (_, record, fault) => {
  expect(summaryOf(padded(Buffer.concat([padded(log), record])))).toEqual(['1-3', fault]);
});

it('ends at a record of length 0, even if an end marker follows', () => {
  expect(summaryOf(Buffer.concat([log, Buffer.alloc(12), Buffer.from('B')]))).toEqual(['1-3', undefined]);
});

describe('endsAtBlankSector', () => {
  /** Returns a log of this size, whose last record is a large create. */
  function logOfSize(bytes: number): Buffer {
    const withData = (length: number) =>
      logOf(1n, { zxid: 2n, ...operations.create('/a', 'x'.repeat(length)) });
    return withData(bytes - withData(0).length);
  }
  const withByteAt = (offset: number, bytes: Buffer) => padded(bytes).fill(1, offset, offset + 1);

  // Sectors start at multiples of 512.
  it.each<[string, Buffer, boolean]>([
    ['zeros from the last record to the end of its sector', withByteAt(1024, logOfSize(1012)), true],
    ['a byte at the end of that sector', withByteAt(1023, logOfSize(600)), false],
    [
      'a byte in the checksum of an empty record that spans two sectors',
      withByteAt(1023, logOfSize(1020)),
      false,
    ],
    ['an end marker that starts a blank sector', padded(logOfSize(1025).subarray(0, -1)), true],
    ['a missing end marker that ends a written sector', padded(logOfSize(1024).subarray(0, -1)), false],
    ['a negative length', flipped(log, 24, 7), false],
  ])('evaluates %s', (_, bytes, expected) => {
    expect(scan(logScanner('full'), bytes, 37).endsAtBlankSector).toBe(expected);
  });
});

it('renders a log that closes sessions with consecutive zxids', () => {
  expect(scan(logScanner('full'), renderClosingLog([0xffn << 56n, 2n], 7n, 1234))).toMatchObject({
    fault: undefined,
    runs: [
      {
        first: { zxid: 7n, timeMs: 1234, session: 0xffn << 56n, operations: [{ name: 'closeSession' }] },
        last: { zxid: 8n, session: 2n },
      },
    ],
  });
});

it('reports the file offsets of the data and the end of a record', () => {
  const bytes = logOf(1n, { zxid: 2n, ...operations.create('/a', 'content') });
  const offsets: unknown[] = [];
  const visit: VisitTransaction = ({ operations: [first] }, end) => offsets.push([first?.dataOffset, end]);
  scan(logScanner('full', visit, { needsContent: () => true }), bytes);
  expect(offsets.at(-1)).toEqual([bytes.indexOf('content'), bytes.length]);
});

it('does not blame the log for an error in the path filter', () => {
  const failingFilter = () => {
    throw new Error('bug');
  };
  const bytes = logOf({ zxid: 1n, ...operations.create('/a') });
  expect(() => scan(logScanner('full', undefined, { needsContent: failingFilter }), bytes)).toThrow('bug');
});

it('parses a range of transactions, and searches for a hole only if the range is incomplete', () => {
  const withHole = Buffer.concat([padded(logOf(1n, 2n, 3n, 4n)), logOf(5n).subarray(16)]);
  const visited: bigint[] = [];
  const scanner = logScanner({ first: 3n, last: 3n }, ({ zxid }) => visited.push(zxid));
  expect(scan(scanner, withHole)).toMatchObject({ runs: [{ last: { zxid: 4n } }], fault: undefined });
  // The first transaction of a run is always parsed.
  expect(visited).toEqual([1n, 3n]);
  expect(scan(logScanner({ first: 3n, last: 4n }), withHole).fault).toBeUndefined();
  expect(scan(logScanner({ first: 3n, last: 5n }), withHole).fault).toBe('hole');
});

// Columns: transaction, and its decoded operations with their fields joined by spaces.
it.each([
  [
    operations.multi(operations.create('/a', 'x'), operations.delete('/b')),
    ['create /a 1 false 0', 'delete /b'],
  ],
  [operations.multi(operations.delete('/b'), operations.error()), ['error']],
  [operations.closeSession('/abc'), ['closeSession', 'deleteEphemeral /abc']],
  // Type -11 is closeSession, here without a list of ephemeral znodes.
  [{ type: -11, fields: [] }, ['closeSession']],
  [operations.setAcl('/a', 3), ['setACL /a 3']],
])('decodes transaction %# with and without a digest', (body, expected) => {
  for (const digest of [{}, { treeDigest: 77n }]) {
    const transaction = scan(logScanner('full'), logOf({ zxid: 1n, ...body, ...digest })).runs[0]?.first;
    expect(transaction?.operations.map((operation) => Object.values(operation).join(' '))).toEqual(expected);
    expect(transaction?.treeDigest).toBe(digest.treeDigest);
  }
});

it('finds the record after a hole, even if its leading zeros complete a block of zeros', () => {
  for (let holeBytes = 4096 - 16; holeBytes <= 4096 + 32; holeBytes++) {
    const bytes = Buffer.concat([logOf(1n), Buffer.alloc(holeBytes), logOf(3n).subarray(16)]);
    const { skipped } = scan(logScanner('full'), bytes, bytes.length);
    expect(skipped, `after ${holeBytes} zeros`).toMatchObject([{ zxid: 3n }]);
  }
});
