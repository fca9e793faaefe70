// With ZK_HOLD_ON_VOLUME_ERROR, keeps the container alive and not ready while its volume is refused, so that the operator
// can run the printed fix in it.
import type { Listener } from '../bootstrap/transport/listener.ts';
import { findEnsemble } from '../ensemble/ensemble.ts';
import type { Facts } from '../generate/facts.ts';
import { hasConfigurationErrors, volumeErrors } from '../generate/plan.ts';
import { describeProblem, OperationalError } from '../problem.ts';
import type { ProblemId } from '../problems/index.ts';
import { logInfo, logProblems } from '../system/log.ts';
import { deadlineAfter, poll } from '../system/poll.ts';
import { readResyncRequest } from '../volume/set-aside.ts';
import { effectsOf, listenAddress } from './survey.ts';
import type { Workspace } from './workspace.ts';

/** Refusals of a volume that come from its peers rather than from the volume rules. */
const byPeers: readonly ProblemId[] = [
  'ensemble-identity-mismatch',
  'peer-ran-alone',
  'standalone-volume-in-ensemble',
  'volume-changed-while-waiting',
];
/** Only a new container resolves these: it completes the restore, or is the one that has the lock. */
const needRestart: readonly ProblemId[] = ['restore-not-finished', 'volume-in-use'];

const retryMs = 5_000;
const repeatMs = 60_000;

export class Hold {
  readonly #workspace: Workspace;
  readonly #isEnabled: boolean;
  #listener: Listener | undefined;
  #reason = '';
  #repeatAtMs = 0;

  constructor(workspace: Workspace, { settings }: Facts) {
    this.#workspace = workspace;
    this.#isEnabled = settings.values.holdOnVolumeError;
  }

  /** Returns when it is time to try again. @throws the error, unless it is a refusal of the volume */
  async waitOrThrow(error: unknown, facts: Facts): Promise<void> {
    const ensemble = findEnsemble(facts.host, facts.settings);
    if (!this.#isEnabled || !(error instanceof OperationalError) || !('members' in ensemble)) throw error;
    const hasAny = (ids: readonly ProblemId[]) => error.problems.some(({ id }) => ids.includes(id));
    const isVolumeError = hasAny([...byPeers, ...volumeErrors(facts, ensemble).map(({ id }) => id)]);
    if (!isVolumeError || hasAny(needRestart) || hasConfigurationErrors(facts, ensemble)) throw error;

    const { values } = facts.settings;
    this.#workspace.open(facts);
    this.#report(error);
    const { listen } = await effectsOf(facts, ensemble);
    this.#listener ??= await listen(values.clientPort, listenAddress(facts), () => undefined, {
      reason: () => this.#reason,
    });
    const hadRequest = readResyncRequest(values) !== undefined;
    await poll(() => !hadRequest && readResyncRequest(values), {
      deadlineMs: deadlineAfter(retryMs),
      intervalMs: 250,
    });
  }

  /** Frees the client port. */
  async release(): Promise<void> {
    await this.#listener?.close();
    this.#listener = undefined;
  }

  #report({ problems }: OperationalError): void {
    const { program } = this.#workspace;
    const reason = problems.map((problem) => describeProblem(program, problem)).join('');
    if (reason === this.#reason && performance.now() < this.#repeatAtMs) return;
    this.#reason = reason;
    this.#repeatAtMs = deadlineAfter(repeatMs);
    logProblems(program, problems);
    logInfo(
      program,
      'startup is on hold: run the fix in this container, and startup continues automatically',
    );
  }
}
