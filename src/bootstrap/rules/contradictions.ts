// Why a server must not start while a peer is in a state, not even to join. Pure.
import { distance, type Roles } from '../../ensemble/roles.ts';
import {
  type Answers,
  type Awaited,
  type Candidate,
  type Membership,
  type PeerState,
  ranAlone,
} from '../states.ts';

export function contradictions(self: Candidate, answers: Answers): readonly Awaited[] {
  return answers.flatMap(([id, state]) => contradictionOf(self, id, state) ?? []);
}

function contradictionOf(self: Candidate, id: number, state: PeerState | undefined): Awaited | undefined {
  switch (state?.kind) {
    case 'serves-standalone':
      return { id, reason: 'is running as a standalone server', obstacle: 'serves-alone' };
    case 'serves':
    case 'runs': {
      const { kind, membership } = state;
      if (ranAlone(self) && kind === 'serves')
        return {
          id,
          reason: "is serving an ensemble that lacks this volume's data",
          obstacle: 'serves-without-choice',
        };
      if (ranAlone(self) && state.kind === 'runs' && state.startedAs !== 'new')
        return { id, reason: 'is running with different data', obstacle: 'added-with-data' };
      // One that is not known counts as the list that it is compared with.
      if (membership === undefined) return undefined;
      const isLast = self.content === 'data' && self.last && apart(membership, self.last) === 0;
      if (isLast || apart(membership, self.roles) <= 1) return undefined;
      const isAdded = self.content !== 'data' && countOf(membership) < self.roles.voters.length;
      return {
        id,
        reason: `${kind} with ${membershipText(membership)}, but this server lists ${self.roles.voters.length}`,
        obstacle: isAdded ? 'serves-fewer' : 'serves-others',
      };
    }
    case 'waits': {
      const { peer } = state;
      if (self.content !== 'data' || peer.content !== 'data') return undefined;
      if (ranAlone(self)) return { id, reason: 'is waiting with different data', obstacle: 'has-other-data' };
      // With a lower epoch, the peer's list is from before this server was added.
      const isOlder = peer.epoch !== undefined && peer.epoch < (self.epoch ?? 0);
      const isLeftOut =
        !isOlder &&
        !self.isChosen &&
        self.last?.voters.includes(self.id) === true &&
        peer.last?.voters.includes(self.id) === false;
      return isLeftOut
        ? {
            id,
            reason: 'is also waiting, and its last member list excludes this server',
            obstacle: 'has-other-past',
          }
        : undefined;
    }
    default:
      return undefined;
  }
}

/** By how many voters. */
function apart(membership: Membership, { voters }: Roles): number {
  return 'voters' in membership
    ? distance(membership.voters, voters)
    : Math.abs(membership.count - voters.length);
}

function countOf(membership: Membership): number {
  return 'voters' in membership ? membership.voters.length : membership.count;
}

function membershipText(membership: Membership): string {
  return 'voters' in membership ? `the voters ${membership.voters.join(', ')}` : `${membership.count} voters`;
}
