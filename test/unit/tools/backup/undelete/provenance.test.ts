// Tests which ensembles an undelete accepts data from.
import { expect, it } from 'vitest';
import { OperationalError } from '../../../../../src/base/problem.ts';
import {
  checkProvenance,
  type EnsembleProvenance,
  unknownProvenance,
} from '../../../../../src/tools/backup/undelete/provenance.ts';

type Fields = Partial<EnsembleProvenance>;

function check(source: Fields, target: Fields, acceptedId?: string): string | undefined {
  const named = (fields: Fields) => ({ name: '', provenance: { ...unknownProvenance, ...fields } });
  try {
    const { isForeign, warnings } = checkProvenance(named(source), named(target), acceptedId);
    return [isForeign ? 'foreign' : 'accepted', ...warnings.map(({ id }) => id)].join();
  } catch (error) {
    if (error instanceof OperationalError) return error.problems[0]?.id;
    throw error;
  }
}

const unknown = 'accepted,undelete-ensemble-unknown';

it.each<[string, Fields, Fields, string]>([
  ['the same ensemble', { ensemble: 'a', volume: '1' }, { ensemble: 'a', volume: '2' }, 'accepted'],
  ['the same volume', { volume: '1' }, { volume: '1' }, 'accepted'],
  ['an ancestor', { ensemble: 'a' }, { ensemble: 'b', ancestors: ['a'] }, 'accepted'],
  ['a restored volume', { volume: '1' }, { ensemble: 'b', ancestors: ['1'] }, 'accepted'],
  ['an unrelated ensemble', { ensemble: 'a' }, { ensemble: 'b' }, 'undelete-other-ensemble'],
  [
    'two clones',
    { ensemble: 'a', ancestors: ['c'] },
    { ensemble: 'b', ancestors: ['c'] },
    'undelete-other-ensemble',
  ],
  ['one unknown ID', { volume: '1' }, { ensemble: 'b', volume: '2' }, unknown],
  ['two unknown IDs', {}, {}, unknown],
])('decides the same in both directions for %s', (_, a, b, expected) => {
  expect([check(a, b), check(b, a)]).toEqual([expected, expected]);
});

it("accepts an unrelated ensemble only by the source's ID", () => {
  const results = ['a', 'b'].map((id) => check({ ensemble: 'a' }, { ensemble: 'b' }, id));
  expect(results).toEqual(['foreign', 'undelete-other-ensemble']);
});
