// The startup decision, for every membership mode: from this server's volume and its peers' replies to what it does next.
// The first rule that applies decides. Pure; wait.ts queries the peers and acts.
import { type Decision, wait } from './decision.ts';
import { refuseMixing } from './rules/fixed-list.ts';
import { decideByIdentity, relevantPeers } from './rules/identity.ts';
import { decideAsMember } from './rules/member.ts';
import { followMode } from './rules/mode.ts';
import { decideRecovery, yieldToRestore } from './rules/recovery.ts';
import { answersOf, type PeerStates, type Self } from './states.ts';

export function decide(self: Self, replies: PeerStates): Decision {
  const peers = relevantPeers(self, replies);
  const answers = answersOf(self, peers);
  return (
    yieldToRestore(self, replies) ??
    refuseMixing(self, peers) ??
    (answers.some(([, state]) => state === undefined) ? wait(self, answers) : undefined) ??
    decideByIdentity(self, peers) ??
    followMode(self, peers) ??
    (self.isChosen ? decideRecovery(self, peers) : decideAsMember(self, peers))
  );
}
