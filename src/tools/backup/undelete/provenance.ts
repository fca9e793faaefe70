// Decides whether the snapshots and logs come from the ensemble that an undelete writes to.

import type { Problem } from '../../../base/problem.ts';
import type { Provenance } from '../archive/provenance.ts';
import { rejection } from '../problems.ts';
import { ensembleUnknown, otherEnsemble } from './problems.ts';

export type EnsembleProvenance = Pick<Provenance, 'ensemble' | 'volume' | 'ancestors'>;

export const unknownProvenance: EnsembleProvenance = {
  ensemble: undefined,
  volume: undefined,
  ancestors: [],
};

interface NamedProvenance {
  readonly name: string;
  readonly provenance: EnsembleProvenance;
}

export interface ProvenanceCheck {
  /** True if the operator has accepted data from an ensemble that is not known to be related. */
  readonly isForeign: boolean;
  readonly warnings: readonly Problem[];
}

export const sameEnsemble: ProvenanceCheck = { isForeign: false, warnings: [] };

/**
 * Two ensembles are related if they are the same, or if one descends from the other. An equal volume ID also proves a
 * relation. Different volume IDs do not disprove one, because every member has its own.
 * @throws {OperationalError} if the ensembles are unrelated, and `acceptedId` is not the source's
 */
export function checkProvenance(
  source: NamedProvenance,
  target: NamedProvenance,
  acceptedId: string | undefined,
): ProvenanceCheck {
  if (
    isOrPrecedes(source.provenance, target.provenance) ||
    isOrPrecedes(target.provenance, source.provenance)
  )
    return sameEnsemble;
  const ids = { source: source.provenance.ensemble, target: target.provenance.ensemble };
  if (acceptedId !== undefined && acceptedId === ids.source) return { isForeign: true, warnings: [] };
  if (ids.source === undefined || ids.target === undefined)
    return { isForeign: false, warnings: [ensembleUnknown(source.name, target.name, ids)] };
  throw rejection(otherEnsemble(source.name, target.name, ids));
}

/**
 * True if the ensemble ID or the volume ID appears among the IDs of `other` and its ancestors. An ancestor that had no
 * ensemble ID, such as a standalone server, is listed by its volume ID.
 */
function isOrPrecedes({ ensemble, volume }: EnsembleProvenance, other: EnsembleProvenance): boolean {
  const lineage = [other.ensemble, other.volume, ...other.ancestors];
  return [ensemble, volume].some((id) => id !== undefined && lineage.includes(id));
}
