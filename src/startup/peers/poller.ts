// Queries each peer repeatedly while this server waits, and keeps the latest replies. Each peer has its own loop, so a
// slow peer does not delay the others.

import type { Member } from '../../zookeeper/member.ts';
import type { PeerState, PeerStates } from '../decision/peer-state.ts';
import type { PeerIo } from './io.ts';
import { Signal } from './signal.ts';

export const pollIntervalMs = 500;
/** The first queries are more frequent, because a peer that has just started its JVM opens its port within seconds. */
const initialQueries = 20;
const initialIntervalMs = 100;

type ReplyHandler = (id: number, reply: PeerState) => void;

export class Poller {
  readonly #query: (member: Member) => Promise<PeerState>;
  readonly #pause: PeerIo['pause'];
  readonly #onReply: ReplyHandler | undefined;
  readonly #replies: Map<number, PeerState>;
  readonly #queryRequests = new Map<number, Signal>();
  readonly #replied = new Signal();
  readonly #failure = Promise.withResolvers<never>();
  #isStopped = false;

  /** @param initialReplies the state to assume for each peer until this server's first query of that peer has finished */
  constructor(
    query: (member: Member) => Promise<PeerState>,
    pause: PeerIo['pause'],
    initialReplies: PeerStates,
    onReply?: ReplyHandler,
  ) {
    this.#query = query;
    this.#pause = pause;
    this.#onReply = onReply;
    this.#replies = new Map(initialReplies);
    // A query that fails after the wait has ended is not an error.
    this.#failure.promise.catch(() => {});
  }

  get replies(): PeerStates {
    return this.#replies;
  }

  /** Resolves when the next query to any peer has finished. */
  get nextReply(): Promise<void> {
    return this.#replied.next;
  }

  /** Rejects if a query throws. */
  get failure(): Promise<never> {
    return this.#failure.promise;
  }

  start(members: readonly Member[]): void {
    for (const member of members) this.#poll(member).catch(this.#failure.reject);
  }

  /** Skips the pause before the next query to a peer. */
  queryNow(id: number): void {
    this.#queryRequests.get(id)?.raise();
  }

  stop(): void {
    this.#isStopped = true;
  }

  async #poll(member: Member): Promise<void> {
    const queryRequest = new Signal();
    this.#queryRequests.set(member.id, queryRequest);
    for (let count = 0; !this.#isStopped; count++) {
      // Subscribe before the query, so that a request that arrives during the query also skips the pause.
      const requested = queryRequest.next;
      const reply = await this.#query(member);
      this.#replies.set(member.id, reply);
      // After a stop, the reply could overwrite a newer one that the next wait has received.
      if (!this.#isStopped) this.#onReply?.(member.id, reply);
      this.#replied.raise();
      await Promise.race([
        requested,
        this.#pause(count < initialQueries ? initialIntervalMs : pollIntervalMs),
      ]);
      // Settle `requested`, which would otherwise retain every race until the next request.
      queryRequest.raise();
    }
  }
}
