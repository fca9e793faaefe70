// Transaction IDs: an epoch in the high 32 bits and a counter in the low 32 bits. Pure.

export function epochOf(zxid: bigint): number {
  return Number(zxid >> 32n);
}

/** Zero marks the start of an epoch and is never a transaction. */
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

/** As ZooKeeper prints it. */
export function zxidText(zxid: bigint): string {
  return `0x${zxid.toString(16)}`;
}
