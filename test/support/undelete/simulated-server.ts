// Simulates a ZooKeeper server for the requests of an undelete. It logs its transactions to a volume, as a real server does.
import { appendFileSync, mkdirSync, writeFileSync } from 'node:fs';
import type { Socket } from 'node:net';
import { encodePacket, FieldReader, type PacketField } from '../../../src/zookeeper/jute.ts';
import { parentOf } from '../../../src/zookeeper/znode.ts';
import { logOf, operations } from '../data-files/transaction-log.ts';
import { srvrReply } from '../fixtures/replies.ts';

export interface Change {
  readonly name: 'create' | 'delete' | 'setData' | 'check';
  readonly path: string;
  readonly data?: string;
  readonly version?: number;
}

interface Znode {
  readonly data: string;
  readonly czxid: bigint;
  readonly version: number;
  readonly creates: number;
  readonly children: number;
}

export const errorCodes = {
  Unimplemented: -6,
  NoNode: -101,
  NoAuth: -102,
  BadVersion: -103,
  NodeExists: -110,
  AuthFailed: -115,
  QuotaExceeded: -125,
} as const;

const changeNames: Readonly<Record<number, Change['name']>> = {
  1: 'create',
  2: 'delete',
  5: 'setData',
  13: 'check',
};
const requestTypes = { exists: 3, getData: 4, setData: 5, multi: 14, auth: 100 } as const;

export class SimulatedServer {
  maxRequestBytes = 0xfffff;
  /** The reply to `envi`. */
  environment = '';
  /** The mode in the reply to `srvr`. */
  mode = 'leader';
  zxid = 0n;
  /** Returns the error code with which the server rejects a client's operation. */
  reject: (name: Change['name'] | 'read' | 'auth', path: string) => number | undefined = () => undefined;
  /** Runs after each transaction of a client. Returning `disconnect` closes the connection instead of replying. */
  afterCommit: (changes: readonly Change[]) => unknown = () => undefined;
  #znodes = new Map<string, Znode>([['/', { data: '', czxid: 0n, version: 0, creates: 0, children: 0 }]]);
  readonly #logPath: string;

  constructor(dataDir: string) {
    mkdirSync(`${dataDir}/version-2`);
    this.#logPath = `${dataDir}/version-2/log.1`;
    writeFileSync(this.#logPath, logOf());
  }

  get(path: string): Znode | undefined {
    return this.#znodes.get(path);
  }

  /** Applies all changes or none. Returns the code of each change up to the first failure, or nothing on success. */
  commit(changes: readonly Change[], { session = 1n, cxid = 1, isClient = false } = {}): readonly number[] {
    const znodes = new Map(this.#znodes);
    const zxid = this.zxid + 1n;
    const bodies = [];
    for (const [index, change] of changes.entries()) {
      const { name, path, data = '' } = change;
      const code = (isClient ? this.reject(name, path) : undefined) ?? apply(znodes, change, zxid);
      if (code !== undefined) return [...Array<number>(index).fill(0), code];
      if (name === 'create') bodies.push(operations.create(path, data, znodes.get(parentOf(path))?.creates));
      if (name === 'delete') bodies.push(operations.delete(path));
      if (name === 'setData') bodies.push(operations.setData(path, data, znodes.get(path)?.version));
    }
    [this.#znodes, this.zxid] = [znodes, zxid];
    const log = logOf({ zxid, session, cxid, timeMs: Number(zxid), ...operations.multi(...bodies) });
    appendFileSync(this.#logPath, log.subarray(logOf().length));
    return [];
  }

  readonly serve = (socket: Socket): void => {
    let received = Buffer.of();
    let hasSession = false;
    socket.on('data', (chunk: Buffer) => {
      received = Buffer.concat([received, chunk]);
      const word = received.toString('latin1', 0, 4);
      if (word === 'srvr' || word === 'envi')
        socket.end(word === 'srvr' ? srvrReply(this.mode) : this.environment);
      else
        while (received.length >= 4 && !socket.destroyed) {
          const end = 4 + received.readInt32BE();
          if (end - 4 > this.maxRequestBytes) socket.destroy();
          if (received.length < end || socket.destroyed) return;
          const reply = hasSession ? this.#answer(new FieldReader(received, 4, end)) : [];
          if (reply) socket.write(encodePacket(reply));
          else socket.destroy();
          [received, hasSession] = [received.subarray(end), true];
        }
    });
  };

  #answer(request: FieldReader): readonly PacketField[] | undefined {
    const [cxid, type] = [request.int(), request.int()];
    const header = (code = 0): PacketField[] => [{ int: cxid }, { long: this.zxid }, { int: code }];
    if (type === requestTypes.auth) return header(this.reject('auth', ''));
    if (type === requestTypes.exists || type === requestTypes.getData) {
      const path = request.string();
      const znode = this.#znodes.get(path);
      const code = znode ? this.reject('read', path) : errorCodes.NoNode;
      if (!znode || code) return header(code);
      return [
        ...header(),
        ...(type === requestTypes.getData ? [{ text: znode.data }] : []),
        ...encodeStat(znode),
      ];
    }
    if (type !== requestTypes.multi && type !== requestTypes.setData) return header();
    const changes = type === requestTypes.multi ? readMulti(request) : [readChange('setData', request)];
    const codes = this.commit(changes, { session: 0xabcn, cxid, isClient: true });
    if (type === requestTypes.setData) return header(codes[0]);
    const results = codes.flatMap((code) => [{ int: -1 }, { boolean: false }, { int: code }, { int: code }]);
    const reply = [...header(), ...results, { int: 0 }];
    return codes.length === 0 && this.afterCommit(changes) === 'disconnect' ? undefined : reply;
  }
}

function apply(znodes: Map<string, Znode>, change: Change, zxid: bigint): number | undefined {
  const { name, path, data = '', version = -1 } = change;
  const [znode, parent] = [znodes.get(path), znodes.get(parentOf(path))];
  if (!parent || (!znode && name !== 'create')) return errorCodes.NoNode;
  if (!znode) {
    znodes.set(path, { data, czxid: zxid, version: 0, creates: 0, children: 0 });
    znodes.set(parentOf(path), { ...parent, creates: parent.creates + 1, children: parent.children + 1 });
  } else if (name === 'create') return errorCodes.NodeExists;
  else if (version !== -1 && version !== znode.version) return errorCodes.BadVersion;
  else if (name === 'setData') znodes.set(path, { ...znode, data, version: znode.version + 1 });
  else if (name === 'delete') {
    znodes.delete(path);
    znodes.set(parentOf(path), { ...parent, children: parent.children - 1 });
  }
  return undefined;
}

function readMulti(request: FieldReader): readonly Change[] {
  const changes: Change[] = [];
  for (let name = changeNames[request.int()]; name; name = changeNames[request.int()]) {
    request.skip(5);
    changes.push(readChange(name, request));
  }
  return changes;
}

function readChange(name: Change['name'], request: FieldReader): Change {
  const path = request.string();
  const data = name === 'create' || name === 'setData' ? request.string() : '';
  if (name === 'create') request.skipAcl();
  // The last field of a create is its flags.
  const last = request.int();
  return { name, path, data, version: name === 'create' ? -1 : last };
}

/** A transaction's time equals its zxid. */
function encodeStat({ data, czxid, version, creates, children }: Znode): readonly PacketField[] {
  const zxidsAndTimes = Array<PacketField>(4).fill({ long: czxid });
  const versions = [{ int: version }, { int: 2 * creates - children }, { int: 0 }];
  return [...zxidsAndTimes, ...versions, { long: 0n }, { int: Buffer.byteLength(data) }, { int: children }];
}
