// Collects the replies of the peers that started before this server, for decision/settling.ts. A peer that this process has
// seen waiting starts together with it, as in an installation or a restore.

import { isSameHost } from '../../settings/ownership.ts';
import type { Member } from '../../zookeeper/member.ts';
import type { PeerState, PeerStates } from '../decision/peer-state.ts';

export class EarlierPeers {
  readonly #latest = new Map<number, { readonly host: string; readonly state: PeerState }>();
  readonly #seenWaiting = new Set<number>();

  recordReplies(members: readonly Pick<Member, 'id' | 'host'>[], replies: PeerStates): void {
    for (const { id, host } of members) {
      const state = replies.get(id);
      if (state === undefined) continue;
      this.#latest.set(id, { host, state });
      if (state.kind === 'waiting') this.#seenWaiting.add(id);
    }
  }

  /** Returns the latest reply of each earlier peer that is a pod in the domain of a headless Service. */
  inDomain(domain: string): PeerStates {
    const isInDomain = (host: string): boolean => isSameHost(host, `${host.split('.')[0]}.${domain}`);
    const peers = [...this.#latest].filter(
      ([id, { host }]) => !this.#seenWaiting.has(id) && isInDomain(host),
    );
    return new Map(peers.map(([id, { state }]) => [id, state]));
  }
}
