// Decides whether the snapshots and logs come from the ensemble that an undelete writes to.

import type { Problem } from '../../../base/problem.ts';
import type { Origin } from '../archive/description.ts';
import { rejection } from '../problems.ts';
import { ensembleUnknown, otherEnsemble } from './problems.ts';

export type EnsembleOrigin = Pick<Origin, 'ensemble' | 'volume' | 'ancestors'>;

export const unknownOrigin: EnsembleOrigin = { ensemble: undefined, volume: undefined, ancestors: [] };

interface NamedOrigin {
  readonly name: string;
  readonly origin: EnsembleOrigin;
}

interface OriginCheck {
  /** True if the operator has accepted data from an ensemble that is not known to be related. */
  readonly isForeign: boolean;
  readonly warnings: readonly Problem[];
}

export const sameEnsemble: OriginCheck = { isForeign: false, warnings: [] };

/**
 * Two origins are related if they are the same, or if one descends from the other. Different volume IDs prove nothing, because
 * every member has its own.
 * @throws {OperationalError} if the ensembles are unrelated, and `acceptedId` is not the source's
 */
export function checkOrigin(
  source: NamedOrigin,
  target: NamedOrigin,
  acceptedId: string | undefined,
): OriginCheck {
  if (isOrPrecedes(source.origin, target.origin) || isOrPrecedes(target.origin, source.origin))
    return sameEnsemble;
  const ids = { source: source.origin.ensemble, target: target.origin.ensemble };
  if (acceptedId !== undefined && acceptedId === ids.source) return { isForeign: true, warnings: [] };
  if (ids.source === undefined || ids.target === undefined)
    return { isForeign: false, warnings: [ensembleUnknown(source.name, target.name, ids)] };
  throw rejection(otherEnsemble(source.name, target.name, ids));
}

function isOrPrecedes({ ensemble, volume }: EnsembleOrigin, other: EnsembleOrigin): boolean {
  const lineage = [other.ensemble, other.volume, ...other.ancestors];
  return [ensemble, volume].some((id) => id !== undefined && lineage.includes(id));
}
