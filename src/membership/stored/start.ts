// Chooses the versioned member list that a server starts with, once startup has decided that it may start. Pure.
//
// A server that is not in the list adds itself as an observer, with the preceding version number. It then takes over the
// committed list from the first server that it follows, but never an older one.
import type { StartOutcome } from '../../ensemble/start-outcome.ts';
import { serverValues } from '../../settings/server-line.ts';
import { inFormatOf } from '../client-addresses.ts';
import { asObserver, type Configuration, type Servers } from '../configuration.ts';

export interface StartFacts {
  readonly myId: number;
  readonly myLine: string;
  /** The list on the volume; undefined if there is none, or it is outdated. A recovery keeps only its line format. */
  readonly committed: Configuration | undefined;
  /** The configured list, for a bootstrap or the first dynamic startup of a static member. */
  readonly bootstrap: Servers;
  readonly outcome: StartOutcome;
}

export interface StartChoice {
  readonly kind: 'keep' | 'write';
  readonly configuration: Configuration;
}

export function chooseStart({ myId, myLine, committed, bootstrap, outcome }: StartFacts): StartChoice {
  const write = (servers: Servers, version: bigint): StartChoice => ({
    kind: 'write',
    configuration: { servers, version },
  });
  // The version exceeds every logged reconfiguration, so that none brings the old members or addresses back.
  if (outcome.kind === 'recovered')
    return write(
      new Map([
        [myId, inFormatOf(committed?.servers ?? bootstrap, myLine.replace(':observer', ':participant'))],
      ]),
      BigInt(outcome.identity?.epoch ?? 0) << 32n,
    );
  const reported = outcome.configuration;
  const newest =
    reported && reported.version > (committed?.version ?? -1n)
      ? { servers: serverValues(reported.lines), version: reported.version }
      : committed;
  if (newest === undefined) return write(bootstrap, 0n);
  const { servers, version } = newest;
  if (servers.has(myId)) return { kind: newest === committed ? 'keep' : 'write', configuration: newest };
  return write(
    new Map([...servers, [myId, asObserver(inFormatOf(servers, myLine))]]),
    version === 0n ? version : version - 1n,
  );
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
