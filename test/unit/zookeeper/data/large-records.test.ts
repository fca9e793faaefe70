// Tests the records that are too large to buffer. They must give the same results as small records.
import { describe, expect, it } from 'vitest';
import { cutMarker } from '../../../../src/zookeeper/data/fields.ts';
import { logScanner } from '../../../../src/zookeeper/data/log.ts';
import { maxBufferedBytes } from '../../../../src/zookeeper/data/scanner.ts';
import { snapshotScanner } from '../../../../src/zookeeper/data/snapshot.ts';
import type { Transaction } from '../../../../src/zookeeper/data/transaction.ts';
import { flipped, scan } from '../../../support/data-files/data-set.ts';
import { int, long, snapshotWith } from '../../../support/data-files/snapshot.ts';
import { logOf, operations } from '../../../support/data-files/transaction-log.ts';

const chunkBytes = 100_003;
const large = 'x'.repeat(maxBufferedBytes + 1);
const scanLog = (bytes: Buffer) => scan(logScanner('full'), bytes, chunkBytes);

describe('a transaction log', () => {
  const manyPaths = Array.from({ length: 5 }, (_, index) => `/${index}${large.slice(0, 1_000_000)}`);

  it.each([
    ['create', (data: string) => operations.create('/a', data)],
    ['setData', (data: string) => operations.setData('/a', data)],
    ['multi', (data: string) => operations.multi(operations.create('/a', data), operations.setAcl('/b', 3))],
    ['failed multi', (data: string) => operations.multi(operations.create('/a', data), operations.error())],
  ])('decodes a large %s like a small one', (_, body) => {
    const logWith = (data: string): Buffer => logOf(1n, { zxid: 2n, treeDigest: 7n, ...body(data) }, 3n);
    const visit = (bytes: Buffer): readonly Transaction[] => {
      const visited: Transaction[] = [];
      const result = scan(
        logScanner('full', (transaction) => visited.push(transaction)),
        bytes,
        chunkBytes,
      );
      expect(result).toMatchObject({ fault: undefined, validBytes: bytes.length });
      return visited;
    };
    const expected = visit(logWith('small')).map((transaction) => ({
      ...transaction,
      operations: transaction.operations.map((operation) =>
        operation.dataBytes === 'small'.length ? { ...operation, dataBytes: large.length } : operation,
      ),
    }));
    expect(visit(logWith(large))).toEqual(expected);
    expect(scanLog(logWith(large)).largestRecordBytes).toBeGreaterThan(large.length);
  });

  it('decodes the end of a session with many ephemeral znodes', () => {
    const bytes = logOf({ zxid: 1n, treeDigest: 7n, ...operations.closeSession(...manyPaths) });
    const { runs } = scan(
      logScanner('full', () => {}),
      bytes,
      chunkBytes,
    );
    expect(runs[0]?.first.operations.map(({ path }) => path?.length)).toEqual([
      undefined,
      ...manyPaths.map(({ length }) => length),
    ]);
    expect(runs[0]?.first.treeDigest).toBe(7n);
  });

  it.each([
    ['the end of a session', operations.closeSession(...manyPaths), ['closeSession 1', 'deleteEphemeral 5']],
    [
      'a multi',
      operations.multi(...manyPaths.map((path) => operations.delete(path)), operations.create('/a')),
      ['delete 5', 'create 1'],
    ],
  ])('summarizes %s if no visitor needs its paths', (_, body, expected) => {
    const { runs } = scanLog(logOf({ zxid: 1n, ...body }));
    expect(runs[0]?.first.operations.map(({ name, count = 1 }) => `${name} ${count}`)).toEqual(expected);
  });

  it.each([
    ['alone', operations.create('/a', `start${large}`)],
    ['in a multi', operations.multi(operations.delete('/b'), operations.create('/a', `start${large}`))],
  ])('provides the data, its offset and the ACL of a selected path %s', (_, body) => {
    const bytes = logOf({ zxid: 1n, ...body });
    const { runs } = scan(
      logScanner('full', undefined, { needsContent: (path) => path === '/a' }),
      bytes,
      chunkBytes,
    );
    const { data, ...rest } = runs[0]?.first.operations.at(-1) ?? {};
    expect(data?.equals(Buffer.from(`start${large}`))).toBe(true);
    expect(rest).toMatchObject({ dataOffset: bytes.indexOf('start'), acl: [{ id: 'anyone' }] });
  });

  const log = logOf(1n, { zxid: 2n, ...operations.create('/a', large) });
  const secondRecord = logOf(1n).length;
  const withLength = (length: number): Buffer => {
    const bytes = Buffer.concat([logOf(1n, 2n, 3n), Buffer.alloc(5_000_000), logOf(4n).subarray(16)]);
    bytes.writeInt32BE(length, secondRecord + 8);
    return bytes;
  };
  const hole = { fault: 'hole', skipped: [{ zxid: 3n }, { zxid: 4n }], endsAtBlankSector: false };
  const zeroed = (bytes: number, whole = log): Buffer =>
    Buffer.concat([whole.subarray(0, -bytes), Buffer.alloc(5000)]);
  const padding = 'x'.repeat(512 - (log.length % 512));
  const endsWithSector = logOf(1n, { zxid: 2n, ...operations.create('/a', large + padding) });

  it('validates a large record in a quick scan', () => {
    expect(scan(logScanner('quick'), log, chunkBytes)).toMatchObject({
      fault: undefined,
      validBytes: log.length,
    });
  });

  it.each<[string, Buffer, object]>([
    ['a flipped bit', flipped(log, 1_000_000), { fault: 'crc' }],
    [
      'an unknown operation',
      logOf(1n, { zxid: 2n, type: 99, fields: [Buffer.from(large)] }),
      { fault: 'bad-record' },
    ],
    [
      'a count of paths that are only zeros',
      logOf(1n, { zxid: 2n, type: -11, fields: [int(maxBufferedBytes / 4), Buffer.alloc(maxBufferedBytes)] }),
      { fault: 'bad-record' },
    ],
    [
      'a truncated record',
      log.subarray(0, -1),
      { fault: undefined, partialRecordBytes: log.length - secondRecord - 13 },
    ],
    ['a record that ends in a blank sector', zeroed(2000), { fault: undefined, endsAtBlankSector: true }],
    ['a record without its end marker', zeroed(1), { fault: undefined, endsAtBlankSector: false }],
    [
      'a missing end marker just before a blank sector',
      zeroed(1, endsWithSector),
      { endsAtBlankSector: false },
    ],
    ['a corrupt length within the file', withLength(4_500_000), hole],
    ['a corrupt length beyond the file', withLength(200_000_000), hole],
    ['a length that no crash explains', withLength(2 ** 30), { fault: 'bad-length' }],
  ])('stops at %s', (_, bytes, expected) => {
    expect(scanLog(bytes)).toMatchObject({ validBytes: secondRecord, ...expected });
  });
});

describe('a snapshot', () => {
  it('is valid with a path and an ACL ID that are too long to buffer', () => {
    const znodes = [`/${large}`, `/${large}/child`, '/next'].map((path) => ({ path }));
    const bytes = snapshotWith({
      acls: [
        [
          ['sasl', large],
          ['sasl', 'app'],
        ],
      ],
      znodes,
    });
    const cutPaths: boolean[] = [];
    const visitor = {
      selects: () => true,
      visit: ({ path }: { path: string }) => cutPaths.push(path.endsWith(cutMarker)),
    };
    for (const scanner of [snapshotScanner('snapshot.1'), snapshotScanner('snapshot.1', visitor)])
      expect(scan(scanner, bytes, chunkBytes)).toMatchObject({
        isValid: true,
        znodes: 4,
        saslUsers: ['app'],
      });
    expect(cutPaths).toEqual([false, true, true, false]);
  });

  it('is rejected at the first ACL entry of zeros', () => {
    const start = [Buffer.from('ZKSN'), int(2), long(-1n), int(0), int(1), long(1n), int(2 ** 30)];
    expect(snapshotScanner('snapshot.1').write(Buffer.concat([...start, Buffer.alloc(100)]))).toBe(false);
  });
});
