// Defines table-driven tests for one startup rule. The deciding server is server 1.

import { expect, it } from 'vitest';
import type { PeerState, PeerStates } from '../../../src/startup/decision/peer-state.ts';
import type { LocalState } from '../../../src/startup/decision/state.ts';
import { localState, toPeerStates, wait } from './peer-states.ts';

/** `peers` describes servers 2, 3 and so on. An expected object need only match the fields that it has. */
export type RuleCase = readonly [
  title: string,
  self: Partial<LocalState>,
  peers: readonly PeerState[],
  expected: unknown,
];

/** Defines one test for each case, in which `self` overrides the state in `base`. */
export function testRule(
  rule: (self: LocalState, peers: PeerStates) => unknown,
  base: Partial<LocalState>,
  cases: readonly RuleCase[],
): void {
  it.each(cases)('%s', (_title, self, peers, expected) => {
    const result = rule(localState({ ...base, ...self }), toPeerStates(peers));
    if (typeof expected === 'object' && expected !== null) expect(result).toMatchObject(expected);
    else expect(result).toBe(expected);
  });
}

export const dynamic = { membershipMode: 'dynamic' } as const;
export const storedList = { ...dynamic, hasStoredList: true, memberStatus: 'in-stored-list' } as const;

/** Matches a decision to wait for exactly these peers. */
export const waitsForIds = (...ids: readonly number[]) => ({
  ...wait,
  waitingFor: ids.map((id) => ({ id })),
});

export const waitsFor = (cause: string, ...ids: readonly number[]) => ({
  ...wait,
  waitingFor: ids.map((id) => ({ id, cause })),
});
