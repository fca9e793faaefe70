// Sends requests as fast as the servers answer them. They are encoded in advance, so that the client leaves the CPU to the servers.
import { randomInt } from 'node:crypto';
import { connect } from 'node:net';
import { encodePacket, type PacketField } from '../src/zookeeper/jute.ts';
import { valueBytes, znodePath } from './workload.ts';

const sessionsPerServer = 4;
const inFlightPerSession = 4;
const opCodes = { getData: 4, setData: 5 } as const;
/** In a reply, the error code follows the length, the xid and the zxid. */
const errorOffset = 16;

const handshake = encodePacket([
  { int: 0 },
  { long: 0n },
  { int: 30_000 },
  { long: 0n },
  { text: '\0'.repeat(16) },
]);

export function encodeRead(path: string): Buffer {
  return encodeRequest(opCodes.getData, [{ text: path }, { boolean: false }]);
}

export function encodeWrite(path: string, bytes: number): Buffer {
  return encodeRequest(opCodes.setData, [{ text: path }, { text: 'x'.repeat(bytes) }, { int: -1 }]);
}

/** Every request has the same xid, because the replies are matched by their order. */
function encodeRequest(opCode: number, fields: readonly PacketField[]): Buffer {
  return encodePacket([{ int: 1 }, { int: opCode }, ...fields]);
}

/** Returns requests to random znodes of a generated tree. One third are writes. */
export function mixedRequests(znodes: number, count = 200_000): readonly Buffer[] {
  return Array.from({ length: count }, (_, index) => {
    const path = znodePath(randomInt(znodes));
    return index % 3 === 0 ? encodeWrite(path, valueBytes) : encodeRead(path);
  });
}

/** Returns the latency of each request, in milliseconds. */
export async function sendRequests(
  hosts: readonly string[],
  requests: readonly Buffer[],
): Promise<readonly number[]> {
  const queue = [...requests];
  const sessionHosts = hosts.flatMap((host) => Array<string>(sessionsPerServer).fill(host));
  const latenciesMs: number[] = [];
  await Promise.all(sessionHosts.map((host) => runSession(host, queue, latenciesMs)));
  return latenciesMs;
}

/** Takes requests from the queue until it is empty and all have been answered. */
async function runSession(host: string, queue: Buffer[], latenciesMs: number[]): Promise<void> {
  const socket = connect({ host, port: 2181, noDelay: true });
  socket.write(handshake);
  let received = Buffer.alloc(0);
  let inFlight = 1;
  let isConnected = false;
  // A session's replies arrive in the order of its requests.
  const sentAt: number[] = [];
  for await (const chunk of socket) {
    const now = performance.now();
    received = Buffer.concat([received, chunk]);
    while (received.length >= 4 && received.length >= 4 + received.readInt32BE()) {
      const code = isConnected ? received.readInt32BE(errorOffset) : 0;
      if (code !== 0) throw new Error(`a request failed with code ${code}`);
      received = received.subarray(4 + received.readInt32BE());
      if (isConnected) latenciesMs.push(now - (sentAt.shift() ?? Number.NaN));
      isConnected = true;
      inFlight -= 1;
    }
    const next = queue.splice(Math.max(0, queue.length - (inFlightPerSession - inFlight)));
    inFlight += next.length;
    sentAt.push(...next.map(() => now));
    if (inFlight === 0) return;
    if (next.length > 0) socket.write(Buffer.concat(next));
  }
  throw new Error(`${host} closed the connection`);
}
