// Keeps this server and its peers informed of each other's state, while the server waits until it is safe to start ZooKeeper
// (wait.ts). A `Poller` queries the peers, and a `Responder` answers their queries.

import { problemEntry, problemText } from '../../base/log.ts';
import type { Problem } from '../../base/problem.ts';
import type { Member } from '../../zookeeper/member.ts';
import type { PeerState, PeerStates } from '../decision/peer-state.ts';
import type { LocalState, WaitingPeer } from '../decision/state.ts';
import { listenOnQuorumPort } from './addresses.ts';
import { buildHello, type Hello } from './hello.ts';
import type { PeerIo } from './io.ts';
import type { Listener } from './listener.ts';
import { Poller, pollIntervalMs } from './poller.ts';
import { unknownPeer } from './problems.ts';
import { queryMember } from './query-member.ts';
import { Responder } from './responder.ts';
import { Signal } from './signal.ts';
import type { SurveyInput } from './survey-once.ts';

/** How long a server keeps its port open once its wait has ended, so that its peers can fetch its final state. */
export const finalReplyTimeoutMs = 1_000;

/** This server. `SurveyInput` supplies what any query needs: the server's state (`self`) and its peers' addresses. */
export interface WaitingServer extends SurveyInput {
  /** The command name for log messages. */
  readonly program: string;
  /** The address to listen on, or undefined for all addresses. */
  readonly address: string | undefined;
  /** Throws if the volume or another input of the wait has changed, so that the state reported to the peers is outdated. */
  checkInputs(): void;
  /** Returns why the server is waiting, for zk-ok to show. */
  listReasons?(): readonly Problem[];
  /** Called with each reply to this server's queries, until the exchange closes. */
  onReply?(id: number, reply: PeerState): void;
}

export class Exchange {
  readonly #server: WaitingServer;
  readonly #io: PeerIo;
  readonly #poller: Poller;
  readonly #responder: Responder;
  readonly #listeners: Promise<Listener | undefined>[] = [];
  readonly #repliedOrFailed = new Signal();
  #failure: { readonly error: unknown } | undefined;
  #self: LocalState;

  /** @param initialReplies the state to assume for each peer until this server's first query of that peer has finished */
  constructor(server: WaitingServer, io: PeerIo, initialReplies: PeerStates) {
    const { self, otherMembers, program } = server;
    this.#server = server;
    this.#io = io;
    this.#self = self;
    this.#poller = new Poller((member) => this.#query(member), io.pause, initialReplies, server.onReply);
    this.#responder = new Responder({
      localId: self.id,
      peerIds: otherMembers.map(({ id }) => id),
      // A dynamic ensemble may have gained members that this server has not heard of.
      answersUnknownSenders: self.membershipMode === 'dynamic',
      buildReply: () => this.#buildVerifiedHello(),
      onPeerChanged: (id) => this.#poller.queryNow(id),
      onUnknownSender: (id) => io.print(problemEntry(program, unknownPeer(id))),
    });
    // Subscribe only once: a pending promise retains every race that includes it, and the wait can last for days.
    Promise.race([this.#responder.failure, this.#poller.failure]).catch((error: unknown) => {
      this.#failure = { error };
      this.#repliedOrFailed.raise();
    });
  }

  /** The state that this server reports to its peers. */
  get self(): LocalState {
    return this.#self;
  }

  /** The latest reply from each peer. */
  get peers(): PeerStates {
    return this.#poller.replies;
  }

  /** @throws {OperationalError} if the client port cannot be opened */
  async open(): Promise<void> {
    const server = this.#server;
    const clientListener = await this.#listen(server.clientPort, server.address);
    // The quorum port serves peers that cannot reach the client port. It is optional, so it opens in the background.
    const quorumListener = listenOnQuorumPort(server, server.address, this.#listen.bind(this));
    this.#listeners.push(Promise.resolve(clientListener), quorumListener);
    this.#poller.start(server.otherMembers);
  }

  async close(): Promise<void> {
    this.#poller.stop();
    await Promise.all(this.#listeners.map(async (listener) => (await listener)?.close()));
  }

  /** Updates the reported state. Every peer receives the new hello immediately, which prompts it to query this server. */
  announce(changes: Partial<LocalState>): void {
    this.#self = { ...this.#self, ...changes };
    this.#responder.markRepliesOutdated();
    for (const { id } of this.#server.otherMembers) this.#poller.queryNow(id);
  }

  /** Resolves after the next reply from a peer, or after a pause if there are no peers. Rejects if the volume has changed. */
  async waitForNextReply(): Promise<void> {
    if (this.#server.otherMembers.length > 0) {
      void this.#poller.nextReply.then(() => this.#repliedOrFailed.raise());
      if (!this.#failure) await this.#repliedOrFailed.next;
      if (this.#failure) throw this.#failure.error;
      return;
    }
    // Every query checks the inputs. Without peers there are no queries, so they are checked here.
    await this.#io.pause(pollIntervalMs);
    this.#server.checkInputs();
  }

  /**
   * Gives these peers up to `finalReplyTimeoutMs` to fetch the announced state. Only waiting peers need it.
   * @param hasReacted keeps the wait going until the peer's own state shows that it has acted on the announcement
   */
  waitUntilInformed(ids: readonly number[], hasReacted = (_peer: WaitingPeer) => true): Promise<void> {
    const isPending = (id: number) => {
      const state = this.peers.get(id);
      if (state?.kind !== 'waiting') return false;
      return !this.#responder.isInformed(id) || !hasReacted(state.peer);
    };
    return this.#waitWhile(() => ids.some(isPending), finalReplyTimeoutMs);
  }

  /** Gives absent peers up to `timeoutMs` to appear, either by replying to a query or by sending one. */
  waitForAbsentPeers(ids: readonly number[], timeoutMs: number): Promise<void> {
    // A peer becomes informed by querying this server.
    const hasSentQuery = (id: number) => this.#responder.isInformed(id);
    const isPending = (id: number) => this.peers.get(id)?.kind === 'absent' && !hasSentQuery(id);
    return this.#waitWhile(() => ids.some(isPending), timeoutMs);
  }

  #listen(port: number, address: string | undefined): Promise<Listener> {
    const server = this.#server;
    const listReasons = () => server.listReasons?.() ?? [];
    const format = (reasons: readonly Problem[]) =>
      reasons.map((reason) => problemText(server.program, reason)).join('');
    return this.#io.listen(port, address, (line) => this.#responder.answer(line), {
      holdReason: () => format(listReasons().filter(({ severity }) => severity === 'error')),
      waitReason: () => format(listReasons()),
    });
  }

  async #waitWhile(condition: () => boolean, timeoutMs: number): Promise<void> {
    const timeout = this.#io.pause(timeoutMs).then(() => 'timeout');
    while (condition()) {
      const event = await Promise.race([this.#responder.nextAnswer, this.#poller.nextReply, timeout]);
      if (event === 'timeout') return;
    }
  }

  #query(member: Member) {
    return queryMember(member, this.#server, this.#buildVerifiedHello(), this.#io.network);
  }

  /** Re-reads the volume first, so that no peer acts on outdated state, such as an empty volume that now has data. */
  #buildVerifiedHello(): Hello {
    // A volume that is marked as obsolete fails the verification, but the peers must still learn of that mark.
    const isMarkedObsolete = this.#self.supersededByPeer !== undefined;
    if (!isMarkedObsolete) this.#server.checkInputs();
    return buildHello(this.#server, this.#self);
  }
}
