// Provides the states of the two kinds of peer that close every connection to their client port without a reply. The
// product's query is asynchronous and the search is not, so each kind is queried once, in advance.

import type { PeerState } from '../../../src/startup/decision/peer-state.ts';
import { queryPeer } from '../../../src/startup/peers/query.ts';
import type { Reply } from '../../../src/zookeeper/status.ts';
import { helloFrom } from '../../support/fixtures/hello.ts';

const closed: Reply = { kind: 'closed' };
const open: Reply = { kind: 'timeout', isConnected: true, text: '' };

function queryClosingPeer(electionPortReply: Reply): Promise<PeerState> {
  const address = { id: 2, host: 'zk-1', port: 2181, electionPort: 3888 };
  return queryPeer(address, helloFrom(1), {
    lookup: async () => ({ kind: 'found', addresses: [] }),
    sendCommand: async ({ port }) => (port === address.electionPort ? electionPortReply : closed),
  });
}

export const stoppedBehindProxy = await queryClosingPeer(closed);
export const runningAtConnectionLimit = await queryClosingPeer(open);
