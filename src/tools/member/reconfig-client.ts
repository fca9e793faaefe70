// Changes the member list in a superuser session. The client library has no reconfig request.
import { beginResumableWork } from '../../base/signals.ts';
import { Connection } from '../../zookeeper/connection.ts';
import { formatListedServer, type Servers } from '../../zookeeper/member-list.ts';

export interface SessionOptions {
  readonly host: string;
  readonly port: number;
  /** The password of the server's superuser. */
  readonly password: string;
  readonly timeoutMs: number;
}

export interface Reconfiguration {
  /** The complete new member list, by ID. The incremental form of reconfig rejects lines without a client address. */
  readonly servers: Servers;
  /** The version that the change is based on. ZooKeeper rejects the change if the committed version differs. */
  readonly from: bigint;
}

export interface Session {
  /** Waits until the server has every transaction that the leader committed before this call. */
  sync(): Promise<void>;
  reconfigure(request: Reconfiguration): Promise<void>;
  close(): Promise<void>;
}

const reconfigOpCode = 16;

/** @throws an error with a ZooKeeper or system error `code`; after `ConnectionLoss`, a request's outcome is unknown */
export async function openSession({ host, port, password, timeoutMs }: SessionOptions): Promise<Session> {
  const digests = [{ name: 'super', password }];
  const connection = await Connection.open({ host, port, tls: undefined }, { digests }, timeoutMs);
  return {
    async sync() {
      await connection.sync();
    },
    async reconfigure({ servers, from }) {
      const members = Array.from(servers.values(), formatListedServer).join(',');
      await beginResumableWork(
        () => 'the members may have changed; run the command again to complete and confirm the change',
      );
      // The two nulls are the joining and leaving servers of the incremental form.
      await connection.request(reconfigOpCode, [
        { text: null },
        { text: null },
        { text: members },
        { long: from },
      ]);
    },
    close: () => connection.close(),
  };
}
