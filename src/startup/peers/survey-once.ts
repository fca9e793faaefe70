// Takes a survey: a single query to every peer, without listening for the peers' own queries.

import type { Problem } from '../../base/problem.ts';
import { noReply, type PeerStates } from '../decision/peer-state.ts';
import type { LocalState } from '../decision/state.ts';
import type { PeerAddresses } from './addresses.ts';
import { buildHello, type MemberLists } from './hello.ts';
import type { PeerIo } from './io.ts';
import { queryMember } from './query-member.ts';

/** What this server tells its peers, and where it finds them. */
export interface SurveyInput extends PeerAddresses, MemberLists {
  readonly self: LocalState;
  /** Additional notes to log with the reasons for waiting. */
  readonly notes: readonly Problem[];
}

/** A peer that does not reply in time is reported as absent. */
export async function surveyOnce(
  input: SurveyInput,
  { network, pause, surveyTimeoutMs }: PeerIo,
): Promise<PeerStates> {
  const timeout = pause(surveyTimeoutMs).then(() => noReply);
  const hello = buildHello(input, input.self);
  const replies = input.otherMembers.map(async (member) => {
    const state = await Promise.race([queryMember(member, input, hello, network), timeout]);
    return [member.id, state] as const;
  });
  return new Map(await Promise.all(replies));
}
