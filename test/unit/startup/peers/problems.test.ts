// Tests the fixes that a server prints while it waits for its peers.
import { expect, it } from 'vitest';
import type { BlockCause } from '../../../../src/startup/decision/blocker.ts';
import type { WaitingPeer } from '../../../../src/startup/decision/state.ts';
import { waitingForPeers } from '../../../../src/startup/peers/problems.ts';

/** The causes are those of servers 2, 3 and so on. */
function fixFor(self: Partial<WaitingPeer>, ...causes: readonly BlockCause[]): string {
  const blockers = causes.map((cause, index) => ({ id: index + 2, reason: '', cause }));
  // The note reads no other field.
  return waitingForPeers(blockers, { content: 'data', ...self } as WaitingPeer, []).fix;
}

it('names only the members that a restore still needs restarted', () => {
  const fix = fixFor({ replacedEnsembleId: 'a1' }, 'not-declared-lost', 'ensemble-still-running');
  expect(fix).toContain('not waiting yet: server 3;');
});

it.each(['name-not-found', 'too-few-members'] as const)('names the pod management policy for %s', (cause) => {
  expect(fixFor({}, cause)).toContain('podManagementPolicy: Parallel');
});
