// The encoding of ZooKeeper's protocol, as far as changing the members needs it.

/** A value of a packet; a text or null goes with its length before it. */
export type Packet =
  | { readonly int: number }
  | { readonly long: bigint }
  | { readonly boolean: boolean }
  | { readonly text: string | null };

/** The bytes of a packet with its length before them. */
export function writePacket(values: readonly Packet[]): Buffer {
  const body = Buffer.concat(values.map(encode));
  return Buffer.concat([encode({ int: body.length }), body]);
}

function encode(value: Packet): Buffer {
  if ('boolean' in value) return Buffer.from([value.boolean ? 1 : 0]);
  if ('text' in value) {
    const bytes = Buffer.from(value.text ?? '');
    return Buffer.concat([encode({ int: value.text === null ? -1 : bytes.length }), bytes]);
  }
  const bytes = Buffer.alloc('int' in value ? 4 : 8);
  if ('int' in value) bytes.writeInt32BE(value.int);
  else bytes.writeBigInt64BE(value.long);
  return bytes;
}

/** Takes the values of a packet one after the other. */
export function packetReader(bytes: Buffer) {
  let position = 0;
  const next = (length: number) => {
    position += length;
    return position - length;
  };
  const int = () => bytes.readInt32BE(next(4));
  return {
    int,
    long: () => bytes.readBigInt64BE(next(8)),
  };
}

/** The codes of a reply that a change of the members can end with, by the names of ZooKeeper. */
export const codeNames: Readonly<Record<number, string>> = {
  [-4]: 'ConnectionLoss',
  [-5]: 'MarshallingError',
  [-6]: 'Unimplemented',
  [-7]: 'OperationTimeout',
  [-8]: 'BadArguments',
  [-12]: 'UnknownSession',
  [-13]: 'NewConfigNoQuorum',
  [-14]: 'ReconfigInProgress',
  [-102]: 'NoAuth',
  [-103]: 'BadVersion',
  [-112]: 'SessionExpired',
  [-115]: 'AuthFailed',
  [-118]: 'SessionMoved',
  [-122]: 'RequestTimeout',
  [-123]: 'ReconfigDisabled',
  [-127]: 'ThrottledOp',
};
