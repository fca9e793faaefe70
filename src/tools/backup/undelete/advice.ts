// Tells the operator which of the listed incidents (series of deletes by one session) may be the accident. The newest is often
// not: an application reacts to an accidental delete with deletes of its own.
//
// An incident is "by an application" if its session has created ephemeral znodes. It is "routine" if it is by an application,
// or if its session went on to write in the same top-level subtree. Only the other incidents are candidates for the accident.
import { shell } from '../../../base/shell.ts';
import { type IncidentGroup, maxAccidentMs, selectionOf } from './incidents.ts';
import { formatSelection, formatUndeleteCommand } from './report.ts';

const maxListedCandidates = 5;

/**
 * Returns the messages to log.
 * @param groups the incidents, oldest first. Incidents that look like parts of one accident share a group
 * @param sourceArgs the arguments that select the volume or backup
 */
export function adviseOnIncidents(
  groups: readonly IncidentGroup[],
  sourceArgs: readonly string[],
): readonly string[] {
  if (groups.length === 0) return ['no matching deletes were found'];
  const candidates = groups.filter(({ incidents }) => incidents.every(({ isRoutine }) => !isRoutine));
  // Testing one candidate is enough. If there are several, none is the only plausible accident.
  const [first] = candidates;
  if (first && isOnlyPlausibleAccident(first, groups)) return [suggestUndelete(first, sourceArgs)];
  const anyIncident = shell`zk-backup undelete --incident=INCIDENT --path=PATH ${sourceArgs}`.trimEnd();
  const listed = candidates.slice(-maxListedCandidates);
  return [
    `the logs do not show which incident was an accident; choose one, and preview it with ${anyIncident}`,
    ...listed.map(
      (group) =>
        `a candidate, because its session wrote nothing in that subtree afterward: ${formatSelection(selectionOf(group))}`,
    ),
    ...(candidates.length > listed.length
      ? [
          `${candidates.length - listed.length} earlier candidates are omitted; narrow the list with --since, --until or --path`,
        ]
      : []),
  ];
}

/**
 * True if every other incident comes from a running application, and none began long after the candidate. A much later
 * incident could itself be the accident, and the candidate only an old, intended cleanup.
 */
function isOnlyPlausibleAccident(candidate: IncidentGroup, groups: readonly IncidentGroup[]): boolean {
  const endMs = Math.max(...candidate.incidents.map(({ lastMs }) => lastMs));
  return groups
    .flatMap((group) => (group === candidate ? [] : group.incidents))
    .every(({ isByApplication, firstMs }) => isByApplication && firstMs - endMs <= maxAccidentMs);
}

function suggestUndelete(group: IncidentGroup, sourceArgs: readonly string[]): string {
  const count = group.incidents.length;
  const description =
    count === 1
      ? 'incident that does not look routine'
      : `${count} incidents that do not look routine (remove any that was intended)`;
  const command = formatUndeleteCommand(selectionOf(group), sourceArgs);
  return `to preview an undelete of the ${description}, run: ${command}`;
}
