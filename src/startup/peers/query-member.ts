// Queries a member at each of its addresses. After a member has moved to another host, the address in the stored list differs
// from the address in the settings. Either may be outdated: the settings until this server is recreated, and the stored list
// if this server was down during the change.

import type { Member } from '../../zookeeper/member.ts';
import { isOtherDeployment } from '../decision/ignored-peers.ts';
import { noReply, type PeerState } from '../decision/peer-state.ts';
import { isIntactMember, type LocalState } from '../decision/state.ts';
import { listAddresses, type PeerAddresses } from './addresses.ts';
import type { Hello } from './hello.ts';
import { type Network, queryPeer } from './query.ts';

/** The kinds of reply, in ascending order of how strongly they argue against starting a new ensemble. */
const repliesByRank = [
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
 * Returns the reply with the highest rank; in a tie, the reply from the stored address. If this server is an intact member,
 * the first reply that shows data suffices, so that a dead address does not delay its restart.
 */
export function queryMember(
  member: Member,
  input: PeerAddresses & { readonly self: LocalState },
  hello: Hello,
  network: Network,
): Promise<PeerState> {
  const { self } = input;
  const rank = (state: PeerState): number => {
    if (state.kind === 'waiting') return repliesByRank.indexOf(state.peer.content);
    const isForeign = state.kind === 'serving' && isOtherDeployment(self, state);
    return repliesByRank.indexOf(isForeign ? 'other-deployment' : state.kind);
  };
  const queries = listAddresses(member, input).map(async (address) => {
    const state = await queryPeer(address, hello, network);
    const isConfiguredHost = address.host === member.host;
    if (state.kind !== 'absent' || isConfiguredHost) return state;
    return { ...state, reason: `${state.reason} at its stored address ${address.host}` };
  });
  // `listAddresses` returns the stored addresses first, and the sort is stable, so they win a tie.
  const best = Promise.all(queries).then(
    (states) => states.toSorted((a, b) => rank(b) - rank(a))[0] ?? noReply,
  );
  if (!isIntactMember(self)) return best;
  const showsData = (state: PeerState) => rank(state) >= repliesByRank.indexOf('data');
  return firstMatchOr(queries, showsData, best);
}

/** Resolves with the first result that matches, as soon as it arrives. If none matches, resolves with `fallback`. */
function firstMatchOr(
  queries: readonly Promise<PeerState>[],
  matches: (state: PeerState) => boolean,
  fallback: Promise<PeerState>,
): Promise<PeerState> {
  return Promise.race(queries.map((query) => query.then((state) => (matches(state) ? state : fallback))));
}
