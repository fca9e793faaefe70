// Helpers for transaction IDs (zxids), which have an epoch in the high 32 bits and a counter in the low 32 bits.

/** A server's last transaction, which determines whose data is newer. */
export interface LastWrite {
  readonly zxid: bigint;
  /** The leader's time in ISO 8601, UTC. Null if the transaction is only in a snapshot. */
  readonly time: string | null;
}

/** Includes both ends. */
export interface ZxidRange {
  readonly first: bigint;
  readonly last: bigint;
}

/** Ends a range that includes every later transaction. */
export const highestZxid = 2n ** 63n - 1n;

export function epochOf(zxid: bigint): number {
  return Number(zxid >> 32n);
}

/** Returns the position within the epoch. Counter 0 marks the start of the epoch and is never a transaction. */
export function counterOf(zxid: bigint): number {
  return Number(zxid & 0xffff_ffffn);
}

export function zxidOf(epoch: number, counter: number): bigint {
  return (BigInt(epoch) << 32n) | BigInt(counter);
}

export function maxZxid(...zxids: readonly bigint[]): bigint {
  let max = 0n;
  for (const zxid of zxids) if (zxid > max) max = zxid;
  return max;
}

/** Negative if `a` is older than `b`. Null is older than any zxid. */
export function compareZxids(a: bigint | null, b: bigint | null): number {
  return Number((a ?? -1n) - (b ?? -1n));
}

/** True if both writes are known and `a` is newer than `b`. */
export function isNewer(a: LastWrite | undefined, b: LastWrite | undefined): boolean {
  return a !== undefined && b !== undefined && a.zxid > b.zxid;
}

/** Formats a zxid as ZooKeeper prints it, with `0x`. */
export function zxidText(zxid: bigint): string {
  return `0x${zxidToHex(zxid)}`;
}

/** Formats a zxid as file names and stored formats have it, without `0x`. */
export function zxidToHex(zxid: bigint): string {
  return zxid.toString(16);
}

/** @throws SyntaxError if the text is not hexadecimal */
export function zxidFromHex(digits: string): bigint {
  return BigInt(`0x${digits}`);
}
