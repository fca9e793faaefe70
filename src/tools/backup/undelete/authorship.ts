// Distinguishes the znodes that an undelete created from an application's znodes. Their content does not show this, because
// an application may recreate a subtree with the same data, even in one transaction.
//
// A client chooses the ID of each request (the xid), and the server logs it with the transaction. Client libraries count up
// from 1. An undelete sends every create with one fixed ID, which needs no permission and leaves nothing in the tree.
import { ignoreErrors } from '../../../base/files.ts';
import { type DataFile, logsFrom, scanFile } from '../../../zookeeper/data/files.ts';
import { logScanner, type VisitTransaction } from '../../../zookeeper/data/log.ts';
import { highestZxid } from '../../../zookeeper/data/zxid.ts';
import type { ZnodeStat } from '../../../zookeeper/requests.ts';

/** "zkud" in ASCII. It is stored in the logs, so it must never change. */
export const undeleteXid = 0x7a6b7564;

/** The transactions of this undelete, and those of earlier undeletes in the logs. */
export class UndeleteTransactions {
  /** Two ensembles use the same zxids, so a logged transaction is identified by its time too. */
  readonly #logged = new Set<string>();
  /** The zxids of the transactions that this run has committed. */
  readonly #own = new Set<bigint>();

  /** Skips an unreadable log. The znodes that were created in it then count as the application's. */
  addLogs(logs: readonly DataFile[], firstZxid: bigint): void {
    const visit: VisitTransaction = ({ cxid, zxid, timeMs }) => {
      if (cxid === undeleteXid) this.#logged.add(`${zxid} ${timeMs}`);
    };
    for (const { path } of logsFrom(logs, firstZxid))
      ignoreErrors(() => scanFile(path, logScanner({ first: firstZxid, last: highestZxid }, visit)));
  }

  addOwn(zxid: bigint): void {
    this.#own.add(zxid);
  }

  /** True if an undelete created the znode with this stat. */
  created({ czxid, ctimeMs }: Pick<ZnodeStat, 'czxid' | 'ctimeMs'>): boolean {
    return this.#own.has(czxid) || this.#logged.has(`${czxid} ${ctimeMs}`);
  }
}
