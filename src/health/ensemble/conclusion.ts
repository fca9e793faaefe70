// Defines the result of an ensemble check, and decides it for --synced and --strict.

import type { Reason } from '../../base/problem-ids.ts';
import { distinctIds } from '../../zookeeper/ensemble-id.ts';
import { explainSettling } from '../../zookeeper/settling.ts';
import type { EnsembleHealth } from './health.ts';
import { type MemberState, modeOf, nameOf } from './status.ts';

/**
 * Whether the check passes, and the last line of the output. Invariant: a failing check's text does not start with `ok`,
 * because operators look for that word before they stop a server.
 */
export interface Conclusion {
  readonly isHealthy: boolean;
  readonly text: string;
}

export interface Strictness {
  /** Set by --synced: the check requires every server to be in sync. Otherwise a serving quorum is enough. */
  readonly requireSync: boolean;
  /** Set by --strict: the check requires every voter to be serving, and all servers to have the same data. */
  readonly isStrict: boolean;
}

/** Invariant: a stricter check never passes servers that do not form one ensemble, although each may be in sync. */
export function evaluateAvailability(
  { requireSync, isStrict }: Strictness,
  { condition, text, serving, voters }: EnsembleHealth,
  states: readonly MemberState[],
): Conclusion {
  if (!requireSync) {
    const availability = { isHealthy: condition !== 'down', text };
    // An ensemble is `ok` without every voter's confirmation only if some voters cannot be queried.
    return isStrict && serving < voters ? fail(availability, 'port-unknown') : availability;
  }
  const sync = evaluateSync(states);
  const isOneEnsemble = condition === 'ok' || (!isStrict && omitsLeader(states));
  return sync.isHealthy && !isOneEnsemble ? { isHealthy: false, text } : sync;
}

/** Replaces a leading `ok` with the reason. Any other first word already names a fault, and stays. */
export function fail({ text }: Conclusion, reason: Reason): Conclusion {
  return { isHealthy: false, text: text.replace(/^ok\b/, reason) };
}

/** True if --host lists only followers and observers of one ensemble. A host from that flag has no configured role. */
function omitsLeader(states: readonly MemberState[]): boolean {
  const isListedLearner = (state: MemberState): boolean =>
    state.member.role === undefined && ['follower', 'observer'].includes(modeOf(state) ?? '');
  return states.every(isListedLearner) && distinctIds(states.map(({ identity }) => identity)).length <= 1;
}

/** @param request describes a pending request that would replace the local server's data */
export function failWhilePending(conclusion: Conclusion, request: string | undefined): Conclusion {
  if (request === undefined) return conclusion;
  return fail({ ...conclusion, text: `${conclusion.text}; ${request}` }, 'request-pending');
}

/** Fails a check that has passed while a pod is settling, because stopping another one could then cost the quorum. */
export function failWhileSettling(conclusion: Conclusion, states: readonly MemberState[]): Conclusion {
  const [last] = states.toSorted((a, b) => (b.settlingSeconds ?? 0) - (a.settlingSeconds ?? 0));
  if (!conclusion.isHealthy || !last?.settlingSeconds) return conclusion;
  return { isHealthy: false, text: `settling: ${nameOf(last)} ${explainSettling(last.settlingSeconds)}` };
}

/** Evaluates --synced, which requires every server to be in sync. */
export function evaluateSync(states: readonly MemberState[]): Conclusion {
  const behind = states.filter(({ synced }) => synced.reason !== 'ok');
  const [first] = behind;
  const count = `${states.length - behind.length} of ${states.length}`;
  if (!first) return { isHealthy: true, text: `ok: ${count} in sync` };
  const { address, explanation } = first.synced;
  return { isHealthy: false, text: `not-synced: ${count} in sync; ${address} ${explanation}` };
}
