// Decides with which configuration a server with dynamic membership starts: with that of its volume, or of its peers where
// the volume has none. Pure.
//
// The committed configuration on the volume counts, so a member with data asks no peer. A server that is not in it adds
// itself as an observer, and names the version before it: so it takes over the committed configuration from the first
// server that it follows, but none that is older than that on its volume.
import { asObserver, type Configuration, roleOf, type Servers } from '../configuration.ts';

export interface StartFacts {
  readonly myId: number;
  /** The server line of this server. */
  readonly myLine: string;
  readonly hasData: boolean;
  /** Whether by its history the volume is that of a dynamic member. */
  readonly isDynamic: boolean;
  /** The volume has the data with which an ensemble is to begin, such as that of a backup. */
  readonly isChosen: boolean;
  /** What zoo.cfg on the volume names; undefined when there is none. */
  readonly committed: Configuration | undefined;
  /** The list in the environment, with which an ensemble is bootstrapped, and a static one becomes dynamic. */
  readonly bootstrap: Servers;
  /** What the peers answered; undefined until they are asked. */
  readonly peers: LearntMembers | undefined;
}

/**
 * `told`: a peer that serves has this configuration. `bootstrapped`: the bootstrap has ended, because every member's volume
 * is empty, or one is chosen.
 */
export type LearntMembers =
  | { readonly kind: 'told'; readonly configuration: Configuration }
  | { readonly kind: 'bootstrapped' | 'unknown' };

export type StartChoice =
  /** The configuration on the volume stays as it is. */
  | { readonly kind: 'keep'; readonly as: 'member' | 'joiner'; readonly configuration: Configuration }
  | {
      readonly kind: 'write';
      readonly as: 'member' | 'joiner' | 'bootstrapped';
      readonly configuration: Configuration;
    }
  /** The peers must be asked first. */
  | { readonly kind: 'ask' };

export function chooseStart(facts: StartFacts): StartChoice {
  const { myId, myLine, hasData, isDynamic, isChosen, committed, bootstrap, peers } = facts;
  if (hasData && isDynamic && committed) {
    const line = committed.servers.get(myId);
    if (line === undefined) return joiner(committed, myId, myLine);
    const isMember = roleOf(line) === 'participant' || roleOf(myLine) === 'observer';
    return { kind: 'keep', as: isMember ? 'member' : 'joiner', configuration: committed };
  }
  if (hasData && !isDynamic && !isChosen)
    return { kind: 'write', as: 'member', configuration: { servers: bootstrap, version: 0n } };
  if (peers?.kind === 'told') {
    const { configuration } = peers;
    return configuration.servers.has(myId)
      ? { kind: 'write', as: 'member', configuration }
      : joiner(configuration, myId, myLine);
  }
  return peers?.kind === 'bootstrapped' && (!hasData || isChosen) && bootstrap.has(myId)
    ? {
        kind: 'write',
        as: hasData ? 'member' : 'bootstrapped',
        configuration: { servers: bootstrap, version: 0n },
      }
    : { kind: 'ask' };
}

function joiner({ servers, version }: Configuration, myId: number, myLine: string): StartChoice {
  const configuration = {
    servers: new Map([...servers, [myId, asObserver(myLine)]]),
    version: version === 0n ? version : version - 1n,
  };
  return { kind: 'write', as: 'joiner', configuration };
}

/** What a start does with the proposal of a configuration that is not settled. */
export type ProposalStep = 'none' | 'keep' | 'give-back' | 'forget';

/**
 * ZooKeeper deletes the file of a proposal at the first start after a crash, and has it in memory only; at the second
 * start a proposal that others may have committed would be forgotten. So a copy is kept, and given back until the
 * proposal is settled.
 */
export function chooseProposalStep(
  proposal: string | undefined,
  copy: Configuration | undefined,
  committed: Configuration | undefined,
): ProposalStep {
  if (proposal !== undefined && proposal.trim() !== '') return 'keep';
  if (copy === undefined) return 'none';
  return committed && copy.version > committed.version ? 'give-back' : 'forget';
}
