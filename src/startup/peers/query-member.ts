// Queries a member at each of its addresses. After a member has moved to another host, its stored and configured addresses
// differ, and either may be outdated: the settings until this server is recreated, the stored list if it missed the move.

import type { Member } from '../../zookeeper/member.ts';
import { isOtherDeployment } from '../decision/ignored-peers.ts';
import { noReply, type PeerState } from '../decision/peer-state.ts';
import { isIntactMember, type LocalState } from '../decision/state.ts';
import { listAddresses, type PeerAddresses } from './addresses.ts';
import type { Hello } from './hello.ts';
import { type Network, queryPeer } from './query.ts';

/** What a reply shows, from the least to the most reason not to start a new ensemble. */
const findings = [
  'absent',
  'other-deployment',
  'empty',
  'lost',
  'data',
  'running-without-quorum',
  'standalone',
  'serving',
] as const;

/**
 * Returns the most significant reply, and the stored address's in a tie. An intact member takes the first reply from a
 * member with data, because ZooKeeper would not wait for a dead address either.
 */
export function queryMember(
  member: Member,
  input: PeerAddresses & { readonly self: LocalState },
  hello: Hello,
  network: Network,
): Promise<PeerState> {
  const { self } = input;
  const rank = (state: PeerState): number => {
    if (state.kind === 'waiting') return findings.indexOf(state.peer.content);
    const isForeign = state.kind === 'serving' && isOtherDeployment(self, state);
    return findings.indexOf(isForeign ? 'other-deployment' : state.kind);
  };
  const queries = listAddresses(member, input).map(async (address) => {
    const state = await queryPeer(address, hello, network);
    if (state.kind !== 'absent' || address.host === member.host) return state;
    return { ...state, reason: `${state.reason} at its stored address ${address.host}` };
  });
  const best = Promise.all(queries).then(
    (states) => states.toSorted((a, b) => rank(b) - rank(a))[0] ?? noReply,
  );
  if (!isIntactMember(self)) return best;
  const mayVote = (state: PeerState) => rank(state) >= findings.indexOf('data');
  return Promise.race(queries.map((query) => query.then((state) => (mayVote(state) ? state : best))));
}
