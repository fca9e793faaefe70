// Provides a scriptable DNS server that can answer late, with a stale address or not at all, and records its queries.
import { createSocket, type RemoteInfo } from 'node:dgram';
import { once } from 'node:events';

/** An A record, a PTR record with an optional delay, an SOA record, NXDOMAIN with or without a delay, or no response. */
export type Answer =
  /** With `hasCachedFailures`, only address queries succeed, as if the others had been cached before the name existed. */
  | { readonly address: string; readonly hasCachedFailures?: boolean }
  | { readonly name: string; readonly afterMs?: number }
  | { readonly minimumTtl: number }
  | { readonly unknownAfterMs: number }
  | 'unknown'
  | 'silence';

/** A fault of the whole server: it answers late, drops every query, or refuses it. */
export type Fault = { readonly delayMs: number } | 'silence' | 'refusal';

export interface Query {
  readonly client: string;
  readonly name: string;
  readonly answer: Answer;
}

export interface NameServer extends AsyncDisposable {
  readonly address: string;
  readonly port: number;
  /** The A queries received so far, in order. */
  readonly queries: readonly Query[];
  /** Sets the answer for a name. The default is 'unknown'. */
  set(name: string, answer: Answer): void;
  /** Gives a client these answers for a name first, one for each A query, as an outdated cache on its node would. */
  setCached(client: string, name: string, answers: readonly Answer[]): void;
  /** Sets the answer for the reverse lookup of an address. */
  setReverse(address: string, answer: Answer): void;
  /** Applies a fault to every later query, or ends it. */
  setFault(fault: Fault | undefined): void;
}

type Reply = Exclude<Answer, 'silence'> | 'refused';

const typeA = 1;
const typeSoa = 6;
const typePtr = 12;
const typeAaaa = 28;
const flags = { answer: 0x8180, unknown: 0x8183, refused: 0x8185 };

/** Starts a DNS server on a local address. Port 0 selects a free port. */
export async function startNameServer(address: string, port = 53): Promise<NameServer> {
  const socket = createSocket('udp4');
  const answers = new Map<string, Answer>();
  const cached = new Map<string, Answer[]>();
  const queries: Query[] = [];
  let fault: Fault | undefined;
  socket.on('message', (message, from: RemoteInfo) => {
    const { name, type, end } = readQuestion(message);
    const outdated = type === typeA ? cached.get(`${from.address} ${name}`)?.shift() : undefined;
    const known = outdated ?? answers.get(name) ?? 'unknown';
    const hasCachedFailures = typeof known === 'object' && 'address' in known && known.hasCachedFailures;
    const answer = hasCachedFailures && type !== typeA && type !== typeAaaa ? 'unknown' : known;
    if (type === typeA) queries.push({ client: from.address, name, answer });
    if (answer === 'silence' || fault === 'silence') return;
    const send = (response: Reply = answer) =>
      socket.send(buildResponse(message.subarray(0, end), type, response), from.port, from.address);
    if (fault === 'refusal') send('refused');
    else if (fault) delay(send, fault.delayMs);
    else if (typeof answer === 'object' && 'unknownAfterMs' in answer)
      delay(() => send('unknown'), answer.unknownAfterMs);
    else if (typeof answer === 'object' && 'name' in answer && answer.afterMs) delay(send, answer.afterMs);
    else send();
  });
  const timers = new Set<NodeJS.Timeout>();
  const delay = (send: () => void, ms: number) => {
    const timer = setTimeout(() => {
      timers.delete(timer);
      send();
    }, ms);
    timers.add(timer);
  };
  socket.bind(port, address);
  await once(socket, 'listening');
  return {
    address,
    port: socket.address().port,
    queries,
    set: (name, answer) => void answers.set(name, answer),
    setCached: (client, name, outdated) => void cached.set(`${client} ${name}`, [...outdated]),
    setReverse: (address, answer) =>
      void answers.set(`${address.split('.').reverse().join('.')}.in-addr.arpa`, answer),
    setFault: (next) => {
      fault = next;
    },
    async [Symbol.asyncDispose]() {
      for (const timer of timers) clearTimeout(timer);
      socket.close();
      await once(socket, 'close');
    },
  };
}

/** Parses the single question of a DNS message. `end` is the offset after the question. */
function readQuestion(message: Buffer) {
  const labels: string[] = [];
  let offset = 12;
  for (let length = message[offset] ?? 0; length > 0; length = message[offset] ?? 0) {
    labels.push(message.toString('latin1', offset + 1, offset + 1 + length));
    offset += 1 + length;
  }
  return { name: labels.join('.').toLowerCase(), type: message.readUInt16BE(offset + 1), end: offset + 5 };
}

function buildResponse(question: Buffer, type: number, answer: Reply): Buffer {
  const data = typeof answer === 'string' ? undefined : encodeRecordData(type, answer);
  const header = Buffer.from(question);
  header.writeUInt16BE(flags[typeof answer === 'string' ? answer : 'answer'], 2);
  header.writeUInt16BE(1, 4);
  header.writeUInt16BE(data === undefined ? 0 : 1, 6);
  header.writeUInt32BE(0, 8);
  if (data === undefined) return header;
  // A pointer to the question's name, the type, class IN, a TTL of 0 and the data length.
  const record = Buffer.from([0xc0, 12, 0, type, 0, 1, 0, 0, 0, 0, 0, data.length]);
  return Buffer.concat([header, record, data]);
}

/** Encodes the record data, or returns undefined if the name has no record of this type. */
function encodeRecordData(type: number, answer: Exclude<Answer, string>): Buffer | undefined {
  if (type === typeA && 'address' in answer) return Buffer.from(answer.address.split('.').map(Number));
  if (type === typeSoa && 'minimumTtl' in answer) {
    // Two empty names and four other numbers precede the minimum.
    const data = Buffer.alloc(22);
    data.writeUInt32BE(answer.minimumTtl, 18);
    return data;
  }
  if (type !== typePtr || !('name' in answer)) return undefined;
  const labels = answer.name.split('.').map((label) => Buffer.from([label.length, ...Buffer.from(label)]));
  return Buffer.concat([...labels, Buffer.of(0)]);
}
