// Answers the hellos that other servers send while this server waits to start ZooKeeper.
//
// Any process can send a hello, so its content never affects the startup decision. A hello with new content only prompts
// this server to query the sender at its configured address.

import { encodeHello, type Hello, readSenderId } from './hello.ts';
import { Signal } from './signal.ts';

const maxUnknownSendersLogged = 20;

export interface ResponderOptions {
  readonly localId: number;
  readonly peerIds: readonly number[];
  /** True for a dynamic ensemble, which can have members that this server has not heard of. */
  readonly answersUnknownSenders: boolean;
  /** Returns this server's current hello. If it throws, the sender gets no reply. */
  readonly buildReply: () => Hello;
  readonly onPeerChanged: (id: number) => void;
  /** Called once for each sender that gets no reply because it is not a member. */
  readonly onUnknownSender: (id: number) => void;
}

export class Responder {
  readonly #options: ResponderOptions;
  readonly #lastLineByPeer = new Map<number, string>();
  readonly #unknownSenders = new Set<number>();
  readonly #informedPeers = new Set<number>();
  readonly #answered = new Signal();
  readonly #failure = Promise.withResolvers<never>();

  constructor(options: ResponderOptions) {
    this.#options = options;
    // A reply that fails after the wait has ended is not an error.
    this.#failure.promise.catch(() => {});
  }

  /** Resolves when the next hello has been answered. */
  get nextAnswer(): Promise<void> {
    return this.#answered.next;
  }

  /** Rejects if `buildReply` throws. */
  get failure(): Promise<never> {
    return this.#failure.promise;
  }

  /** True if the peer has been sent this server's current state. */
  isInformed(id: number): boolean {
    return this.#informedPeers.has(id);
  }

  /** Called when this server's state changes. No peer counts as informed until it has queried this server again. */
  markRepliesOutdated(): void {
    this.#informedPeers.clear();
  }

  /** Returns the reply to a line, or undefined to close the connection without a reply. */
  answer(line: string): string | undefined {
    const { localId, peerIds, answersUnknownSenders } = this.#options;
    const senderId = readSenderId(line);
    if (senderId === undefined) return undefined;
    if (peerIds.includes(senderId)) return this.#answerPeer(senderId, line);
    // If the member list omits a peer's client port, this server tries its own port number. On a shared host, it then
    // queries itself. It must reply, because the ID in the reply is what reveals the wrong guess.
    if (senderId === localId || answersUnknownSenders) return this.#encodeReply();
    this.#reportUnknownSender(senderId);
    return undefined;
  }

  #answerPeer(id: number, line: string): string | undefined {
    if (this.#lastLineByPeer.get(id) !== line) this.#options.onPeerChanged(id);
    this.#lastLineByPeer.set(id, line);
    const reply = this.#encodeReply();
    if (reply !== undefined) this.#informedPeers.add(id);
    this.#answered.raise();
    return reply;
  }

  #encodeReply(): string | undefined {
    try {
      return encodeHello(this.#options.buildReply());
    } catch (error) {
      this.#failure.reject(error);
      return undefined;
    }
  }

  #reportUnknownSender(id: number): void {
    if (this.#unknownSenders.has(id) || this.#unknownSenders.size >= maxUnknownSendersLogged) return;
    this.#unknownSenders.add(id);
    this.#options.onUnknownSender(id);
  }
}
