// What can be decided about a server that is to start. Pure.
import type { EnsembleIdentity } from '../ensemble/lineage.ts';
import type { ReportedConfiguration } from '../ensemble/start-outcome.ts';
import type { MembershipMode } from '../ensemble/started-as.ts';
import { whyWaiting } from './rules/why-waiting.ts';
import type { Answers, Awaited, Candidate } from './states.ts';

export type StartDecision =
  | { readonly kind: 'start' }
  /** An ensemble serves: start the server, which copies what it lacks. */
  | {
      readonly kind: 'join';
      readonly id: number;
      readonly mode: string;
      readonly configuration?: ReportedConfiguration;
    }
  /** Vote with an empty volume, alongside this peer, which has the data. */
  | { readonly kind: 'follow-choice'; readonly id: number }
  /** Start a new ensemble from the data on this volume. */
  | { readonly kind: 'recover' };

/** Changes the volume or the mode, after which the pipeline runs again. */
export type RestartDecision =
  | { readonly kind: 'switch-mode'; readonly mode: MembershipMode }
  /** Record a new identity with the recovery request. */
  | { readonly kind: 'accept-request' }
  /** This peer replaces the ensemble with a backup. */
  | { readonly kind: 'set-aside'; readonly id: number };

export type Decision =
  | StartDecision
  | RestartDecision
  /** This peer serves another ensemble, which supersedes the volume's if it was created later. */
  | {
      readonly kind: 'refuse-identity';
      readonly id: number;
      readonly identity: EnsembleIdentity | undefined;
      readonly isSuperseded: boolean;
    }
  | { readonly kind: 'wait'; readonly waitingFor: readonly Awaited[] }
  /** Mark the volume as `decided`, and keep which decisions were seen. */
  | { readonly kind: 'mark'; readonly seen: readonly number[] }
  /** This peer went on without this volume: note it there, because the peer may be down at the next start, and end. */
  | { readonly kind: 'left-behind'; readonly id: number }
  /** This server ran alone, and the other one has data too. */
  | { readonly kind: 'refuse-standalone'; readonly id: number }
  | { readonly kind: 'refuse-members'; readonly id: number };

/** @param against those that must change before anything else counts */
export function wait(self: Candidate, answers: Answers, against: readonly Awaited[] = []): Decision {
  const waitingFor = against.length > 0 ? against : answers.map(([id, state]) => whyWaiting(self, id, state));
  return { kind: 'wait', waitingFor };
}

export function among(answers: Answers, ids: readonly number[]): Answers {
  return answers.filter(([id]) => ids.includes(id));
}
