// Renders the transaction log with which a restore closes the sessions in its backup.
import { adler32 } from './adler32.ts';
import { endOfRecord, fileHeader, prefixBytes } from './log.ts';
import { opCodes, txnHeader } from './transaction.ts';

/** The records list no paths, so the server looks up each session's ephemeral znodes. */
export function renderClosingLog(sessions: readonly bigint[], firstZxid: bigint, timeMs: number): Buffer {
  const records = sessions.map((id, index) => renderCloseSession(id, firstZxid + BigInt(index), timeMs));
  return Buffer.concat([fileHeader, ...records]);
}

function renderCloseSession(session: bigint, zxid: bigint, timeMs: number): Buffer {
  const transaction = Buffer.alloc(txnHeader.bytes);
  transaction.writeBigUInt64BE(session, txnHeader.session);
  transaction.writeBigInt64BE(zxid, txnHeader.zxid);
  transaction.writeBigInt64BE(BigInt(timeMs), txnHeader.time);
  transaction.writeInt32BE(opCodes.closeSession, txnHeader.type);
  const prefix = Buffer.alloc(prefixBytes);
  // The 32-bit checksum fills the low half of its 8-byte field.
  prefix.writeUInt32BE(adler32(transaction), 4);
  prefix.writeInt32BE(transaction.length, 8);
  return Buffer.concat([prefix, transaction, Buffer.of(endOfRecord)]);
}
