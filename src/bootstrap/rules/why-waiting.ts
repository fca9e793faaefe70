// The reason why a peer keeps a server waiting, in words. Pure.
import { isNewer } from '../../zookeeper/last-write.ts';
import type { Awaited, Candidate, PeerState } from '../states.ts';

export function whyWaiting(self: Candidate, id: number, state: PeerState | undefined): Awaited {
  switch (state?.kind) {
    case undefined:
      return { id, reason: 'no answer yet', obstacle: 'not-up' };
    case 'absent':
      return { id, reason: state.reason, obstacle: state.obstacle };
    case 'runs':
    case 'serves-standalone':
      return { id, reason: 'is running without a quorum and may have data', obstacle: 'may-have-data' };
    case 'serves': {
      const { membership, mode } = state;
      const isMember =
        membership === undefined || !('voters' in membership) || membership.voters.includes(self.id);
      return isMember || self.membershipMode === 'dynamic'
        ? { id, reason: `serves as ${mode}`, obstacle: 'not-up' }
        : {
            id,
            reason: `serves as ${mode}, but its member list excludes this server`,
            obstacle: 'serves-others',
          };
    }
    case 'waits': {
      const { content } = state.peer;
      if (content !== 'data')
        return { id, reason: `${contentTexts[content]} and waits for other servers`, obstacle: 'waits-too' };
      if (self.isChosen && isNewer(state.peer.lastWrite, self.lastWrite))
        return { id, reason: 'is waiting with newer data', obstacle: 'has-newer-data' };
      // Advice to recover from another volume would undo the operator's choice.
      if (state.peer.isChosen && !self.isChosen)
        return { id, reason: 'is waiting to restore or recover the ensemble', obstacle: 'held' };
      // Removed members may have the last copies, which must not be set aside.
      if (self.hasStoredList)
        return { id, reason: 'has data and waits for other servers', obstacle: 'has-other-past' };
      const isAdded = self.content === 'data' && self.last?.voters.includes(id) === false;
      return {
        id,
        reason: 'has data and waits for other servers',
        obstacle: isAdded ? 'added-with-data' : self.content === 'data' ? 'waits-too' : 'may-have-data',
      };
    }
    default:
      return state satisfies undefined;
  }
}

const contentTexts = { empty: 'has an empty volume', lost: 'has lost its data' } as const;
