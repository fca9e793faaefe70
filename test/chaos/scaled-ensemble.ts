// Scales an ensemble with dynamic membership, injects faults into it, and verifies the result. Used by membership.ts.

import { setTimeout as pause } from 'node:timers/promises';
import { Writer } from '../support/client/clients.ts';
import type { NamespacedServer } from '../support/server/namespaced-servers.ts';
import { apiFaults, StatefulSet } from '../support/server/stateful-set.ts';
import type { Random } from './random.ts';

const writerCount = 3;
/** Limits the write rate, so that a long run does not fill the servers' heaps. */
const writeEveryMs = 40;
/** The deadline for the members to settle. It allows for a busy machine. */
const settleTimeoutMs = 240_000;
/** How long an operator waits before intervening in a stalled change. */
const stallMs = 20_000;

export class ScaledEnsemble {
  readonly set: StatefulSet;
  readonly #counts: Record<string, number> = {};
  readonly #random: Random;
  readonly #writers: readonly Writer[];
  /** The index of the server that led each epoch. */
  readonly #leaders = new Map<number, number>();
  /** The server that lost its volume and may not have synchronized yet. */
  #wiped: NamespacedServer | undefined;
  /** The servers that have left the ensemble. They may return with a new volume. */
  readonly #removed = new Set<NamespacedServer>();
  /** The error to report if an epoch had two leaders. */
  #splitBrain: string | undefined;
  #isDisposed = false;
  #watching: Promise<void> | undefined;

  private constructor(set: StatefulSet, random: Random) {
    this.set = set;
    this.#random = random;
    const addresses = set.ensemble.servers.map(({ address }) => `${address}:2181`);
    this.#writers = Array.from(
      { length: writerCount },
      (_, index) => new Writer(random.shuffled(addresses), `/w${index}`, writeEveryMs),
    );
  }

  static async create(release: string, random: Random): Promise<ScaledEnsemble> {
    const environment = { ZK_HEAP_SIZE: '256m' };
    const set = await StatefulSet.create({ release, maxReplicas: 5, replicas: 3, environment });
    const ensemble = new ScaledEnsemble(set, random);
    set.startAll();
    await set.untilConverged(settleTimeoutMs);
    for (const writer of ensemble.#writers) writer.start();
    ensemble.#watching = ensemble.#watch();
    return ensemble;
  }

  get acknowledged(): number {
    return this.#writers.reduce((sum, { acknowledged }) => sum + acknowledged.length, 0);
  }

  #count(name: string): void {
    this.#counts[name] = (this.#counts[name] ?? 0) + 1;
  }

  /** Returns the event counts by name. */
  report(): Readonly<Record<string, number>> {
    return {
      ...this.#counts,
      'acknowledged writes': this.acknowledged,
      'epochs with a leader': this.#leaders.size,
      'last epoch': Math.max(...this.#leaders.keys()),
    };
  }

  #chance(percent: number): boolean {
    return this.#random.below(100) < percent;
  }

  /** Changes the size and injects up to three faults. Sometimes changes the size again before the first change is complete. */
  async scaleWithFaults(replicas: number): Promise<void> {
    const wrongReplies = Object.keys(apiFaults) as (keyof typeof apiFaults)[];
    this.set.apiFault = () => {
      if (!this.#chance(10)) return undefined;
      this.#count('false answers');
      return this.#random.pick(wrongReplies);
    };
    const changes = [this.#scale(replicas)];
    if (this.#chance(25)) {
      await pause(this.#random.below(1_000));
      changes.push(this.#scale(this.#random.pick([1, 3, 5])));
    }
    for (let faults = this.#random.below(4); faults > 0; faults -= 1) {
      await pause(this.#random.below(1_500));
      await this.#injectFault();
    }
    await Promise.all(changes);
    this.set.apiFault = () => undefined;
  }

  async #scale(replicas: number): Promise<void> {
    const { servers } = this.set.ensemble;
    this.#count(`to ${replicas}`);
    for (const pod of servers.slice(this.set.replicas, replicas)) {
      if (!this.#removed.delete(pod) || pod.isRunning || !this.#chance(25)) continue;
      this.#count('new volume');
      this.set.loseVolume(pod);
    }
    const leaving = servers.slice(replicas, this.set.replicas);
    await this.set.scale(replicas, () => {
      if (!this.#chance(15)) return settleTimeoutMs;
      this.#count('killed while it left');
      return 1 + this.#random.below(3_000);
    });
    // A server that was killed while leaving may still be a member.
    const members = await this.#members();
    for (const pod of leaving) if (members && !members.includes(pod.id)) this.#removed.add(pod);
  }

  /** Returns the member IDs that the serving servers report, or undefined if no server is serving or they disagree. */
  async #members(): Promise<readonly number[] | undefined> {
    const states = await Promise.all(this.set.pods.map((pod) => this.set.queryState(pod)));
    const [first, ...others] = states.flatMap((state) => (state ? [state.ids] : []));
    return others.every((ids) => ids.join() === first?.join()) ? first : undefined;
  }

  async #injectFault(): Promise<void> {
    const pods = this.set.pods.filter((pod) => pod.isRunning);
    const pod = this.#random.pick(this.set.pods);
    const kinds = [
      'crash',
      'crash',
      'leader',
      'all',
      'rolling restart',
      'freeze',
      'one-way',
      'packet loss',
      'wipe',
      'helper',
    ] as const;
    const kind = this.#random.pick(kinds);
    this.#count(kind);
    switch (kind) {
      case 'crash':
        return this.#restart([pod]);
      case 'leader': {
        const states = await Promise.all(pods.map((running) => this.set.queryState(running)));
        return this.#restart(pods.filter((_, index) => states[index]?.mode === 'leader'));
      }
      case 'all':
        return this.#restart(pods);
      case 'rolling restart':
        return this.#rollingRestart(pods);
      case 'freeze':
        pod.signal('SIGSTOP');
        await pause(this.#random.below(5_000));
        return pod.signal('SIGCONT');
      case 'one-way': {
        const peers = this.set.pods.filter((peer) => peer !== pod);
        for (const peer of peers) pod.dropPacketsTo(peer);
        await pause(this.#random.below(5_000));
        for (const peer of peers) pod.reconnect(peer);
        return;
      }
      case 'packet loss':
        pod.setPacketLoss(this.#random.below(40) / 100);
        await pause(this.#random.below(5_000));
        return pod.setPacketLoss(0);
      case 'wipe': {
        const members = (await this.#members()) ?? [];
        if (members.length < 3 || this.set.replicas < 3 || this.#wiped) return;
        this.#wiped = pod;
        await pod.stop('SIGKILL');
        this.set.loseVolume(pod);
        return this.set.start(pod);
      }
      case 'helper':
        for (const running of pods) running.killMatching('zk-member');
    }
  }

  async #restart(pods: readonly NamespacedServer[]): Promise<void> {
    await Promise.all(pods.map((pod) => pod.stop('SIGKILL')));
    await pause(this.#random.below(500));
    for (const pod of pods) if (!pod.isRunning && this.set.pods.includes(pod)) this.set.start(pod);
  }

  /** Restarts the pods as a StatefulSet update does: highest ordinal first, with the preStop hook, waiting until each serves. */
  async #rollingRestart(pods: readonly NamespacedServer[]): Promise<void> {
    for (const pod of pods.toReversed()) {
      await this.set.stop(pod);
      const deadline = performance.now() + stallMs;
      while (this.set.pods.includes(pod) && performance.now() < deadline) {
        if (!pod.isRunning) this.set.start(pod);
        if (await this.set.queryState(pod)) break;
        await pause(200);
      }
    }
  }

  /** Waits until the members match the pods. If that stalls, applies the manual fixes from docs/scaling.md. */
  async settle(): Promise<void> {
    const { replicas } = this.set;
    if (!(await this.#settlesWithin(stallMs))) {
      this.#count('settled by hand');
      await Promise.all(this.set.pods.map((pod) => this.set.runMember(pod, ['settle', '--timeout=10'])));
    }
    if (!(await this.#settlesWithin(stallMs))) {
      this.#count('scaled up and down by hand');
      await this.set.scale(5);
      await this.set.untilConverged(settleTimeoutMs);
      await this.set.scale(replicas);
    }
    if (!(await this.#settlesWithin(settleTimeoutMs))) await this.set.untilConverged(1);
    this.#wiped = undefined;
    await Promise.all(this.#writers.map((writer) => writer.untilWritten(20)));
  }

  async #settlesWithin(timeoutMs: number): Promise<boolean> {
    const deadline = performance.now() + timeoutMs;
    while (performance.now() < deadline) {
      this.set.startAll();
      if (await this.set.isConverged()) return true;
      await pause(200);
    }
    return false;
  }

  /** Checks that no epoch had two leaders, and that the specified servers have every acknowledged write. */
  async verify(pods = this.set.pods): Promise<void> {
    if (this.#splitBrain) throw new Error(this.#splitBrain);
    for (const writer of this.#writers)
      for (const { address, host } of pods) {
        const missing = await writer.missingOn(`${address}:2181`);
        if (missing.length > 0) throw new Error(`${host} lacks acknowledged writes: ${missing.slice(0, 5)}`);
      }
  }

  /** Polls all servers and records the leader of each epoch. */
  async #watch(): Promise<void> {
    const { servers } = this.set.ensemble;
    while (!this.#isDisposed) {
      const states = await Promise.all(servers.map((server) => this.set.queryState(server)));
      for (const [index, state] of states.entries()) {
        if (state?.mode !== 'leader') continue;
        const before = this.#leaders.get(state.epoch) ?? index;
        if (before !== index)
          this.#splitBrain = `epoch ${state.epoch} had the leaders ${before} and ${index}`;
        this.#leaders.set(state.epoch, index);
      }
      await pause(100);
    }
  }

  async [Symbol.asyncDispose](): Promise<void> {
    this.#isDisposed = true;
    await Promise.all(this.#writers.map((writer) => writer.stop()));
    await this.set[Symbol.asyncDispose]();
    await this.#watching;
  }
}
