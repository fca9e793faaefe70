import { describe, expect, it } from 'vitest';
import {
  compareZxids,
  counterOf,
  isNewer,
  maxZxid,
  zxidFromHex,
  zxidText,
  zxidToHex,
} from '../../../../src/zookeeper/data/zxid.ts';

const write = (zxid: bigint) => ({ zxid, time: null });

describe('isNewer', () => {
  it.each([
    { a: 0x100000002n, b: 0x100000001n, expected: true },
    { a: 0x200000001n, b: 0x1ffffffffn, expected: true },
    { a: 0x100000001n, b: 0x100000001n, expected: false },
    { a: 0xfffn, b: 0x100000001n, expected: false },
  ])('returns $expected for $a and $b', ({ a, b, expected }) => {
    expect(isNewer(write(a), write(b))).toBe(expected);
  });

  it('returns false if either write is unknown', () => {
    expect([isNewer(undefined, write(1n)), isNewer(write(1n), undefined)]).toEqual([false, false]);
  });
});

describe('zxidFromHex', () => {
  it('round-trips a zxid that a number cannot hold exactly', () => {
    expect(zxidToHex(zxidFromHex('7fffffff00000001'))).toBe('7fffffff00000001');
  });
});

describe('counterOf', () => {
  it.each([
    [0n, 0],
    [0x100000000n, 0],
    [0x100000001n, 1],
    [0xffn, 255],
  ])('returns the low 32 bits of %s', (zxid, expected) => {
    expect(counterOf(zxid)).toBe(expected);
  });
});

describe('compareZxids', () => {
  it.each([
    [null, 0n, -1],
    [0n, null, 1],
    [0xffn, 0x100000000n, -1],
    [0x100000001n, 0x100000001n, 0],
    [null, null, 0],
  ])('compares %s and %s', (a, b, expected) => {
    expect(Math.sign(compareZxids(a, b))).toBe(expected);
  });
});

it('finds the highest zxid in any position, and prints it as ZooKeeper does', () => {
  expect([maxZxid(), maxZxid(1n, 255n, 3n)].map(zxidText)).toEqual(['0x0', '0xff']);
});
