// Remembers which empty voters have announced their start to a recovery or restore source (decision/recovery-election.ts).
// A voter that cannot be queried once it runs announces its start only once, whereas the source reruns its startup pipeline
// for each further voter. The announcements therefore outlive a wait, but not the request that the voters started for.

import { type RecoveryRequest, renderRequest } from '../../volume/records/marker.ts';
import type { PeerState, PeerStates } from '../decision/peer-state.ts';
import { updateAnnouncements } from '../decision/recovery-election.ts';

export class Announcements {
  #request: string | undefined;
  #byVoter: PeerStates = new Map();

  get byVoter(): PeerStates {
    return this.#byVoter;
  }

  /** Forgets the announcements if they were made for another request. */
  keepOnlyFor(request: RecoveryRequest | undefined): void {
    // Startup adds both lists of voters itself, while it carries out the request.
    const text = request && renderRequest({ ...request, voters: undefined, authorizedVoters: undefined });
    if (text !== this.#request) this.forget();
    this.#request = text;
  }

  recordReply(id: number, reply: PeerState): void {
    this.#byVoter = updateAnnouncements(this.#byVoter, id, reply);
  }

  forget(): void {
    this.#byVoter = new Map();
  }
}
