// Formats the output of `zk-backup deletes` and `zk-backup undelete`. It never includes znode data.
//
// ZooKeeper cannot set a znode's sequence counter or data version. An undelete raises each to its old value with repeated
// writes, called increments. A `Row` is the number that identifies a znode. A znode or counter is "withheld" if the undelete
// leaves it out because a parent has been recreated or deleted again.
import { formatColumns, formatSize } from '../../../base/format.ts';
import { quoteForShell, shell } from '../../../base/shell.ts';
import { escapeControls, formatJsonLine, formatPath, formatSession } from '../format.ts';
import { type ReadonlyRowSet, RowSet } from './columns.ts';
import { formatRanges, type Incident, type IncidentGroup, type Selection, selectionOf } from './incidents.ts';
import { logBytesPerIncrement } from './problems.ts';
import type { Reconstruction } from './reconstruct.ts';
import type { Outcome } from './run.ts';

const maxListedPaths = 10;
/** The limit for a list that shows its count without any path. */
const countOnly = 0;
/** For the preview's time estimate. The rate is low, because it was measured on servers that share two cores. */
const incrementsPerSecond = 12_500;

/** Prints one line per incident, oldest first. Related incidents have the same `group`: the zxid range of the newest one. */
export function formatIncidentsAsJson(groups: readonly IncidentGroup[]): string {
  return groups
    .flatMap(({ incidents }) => {
      const group = formatRanges(incidents.slice(-1));
      return incidents.map((incident) => ({ incident, group }));
    })
    .sort((a, b) => Number(a.incident.first - b.incident.first))
    .map(({ incident, group }) => formatJsonLine({ ...describeIncident(incident), group }))
    .join('');
}

export function formatIncidents(groups: readonly IncidentGroup[]): string {
  const rows = groups.flatMap((group) => {
    const incidentRows = group.incidents
      .map(describeIncident)
      .map(({ time, session, znodes, incident, path }) => [
        time,
        session,
        `${znodes}`,
        incident,
        formatPath(path),
      ]);
    if (incidentRows.length === 1) return incidentRows;
    const flags = formatSelection(selectionOf(group));
    return [...incidentRows, [`  these ${incidentRows.length} together: ${flags}`]];
  });
  return formatColumns([['TIME', 'SESSION', 'ZNODES', 'INCIDENT', 'PATH'], ...rows]);
}

function describeIncident(incident: Incident) {
  return {
    time: new Date(incident.firstMs).toISOString(),
    session: formatSession(incident.session),
    znodes: incident.deletes,
    incident: formatRanges([incident]),
    path: incident.path,
  };
}

/** @param sourceArgs the arguments that select the volume or backup */
export function formatUndeleteCommand(selection: Selection, sourceArgs: readonly string[]): string {
  return ['zk-backup undelete', formatSelection(selection), ...sourceArgs.map(quoteForShell)].join(' ');
}

export function formatSelection({ ranges, path }: Selection): string {
  return shell`--incident=${formatRanges(ranges)} --path=${path}`;
}

/** Yields the output in pieces, because it can list every path. */
export function formatOutcome(
  reconstruction: Reconstruction,
  outcome: Outcome,
  { apply, json }: { readonly apply: boolean; readonly json: boolean },
): Generator<string> {
  const format = json ? formatOutcomeAsJson : formatOutcomeAsText;
  return format(reconstruction, outcome, apply);
}

/** Returns the lists of znodes to report. Their names and order are those of the JSON output. */
function classifyRows({ deleted }: Reconstruction, { plan, versions, restored }: Outcome) {
  const { recreated, withheld, ephemeral } = plan;
  // A deleted znode that is neither restored nor skipped is reported as already present.
  const present = new RowSet();
  for (const row of deleted)
    if (![restored, recreated, withheld, ephemeral].some((rows) => rows.has(row))) present.add(row);
  // A counter stays too low if it is withheld, or if --allow-lower-counters has lowered it.
  const lowerCounters = new RowSet([...plan.countersWithheld, ...plan.countersLowered]);
  const lowerVersions = new RowSet();
  for (const rows of versions.loweredByCause.values()) for (const row of rows) lowerVersions.add(row);
  return { restored, present, recreated, withheld, ephemeral, lowerCounters, lowerVersions };
}

function* pathsInTreeOrder(
  { paths }: Reconstruction,
  { tree }: Outcome,
  rows: ReadonlyRowSet,
): Generator<string> {
  for (const row of tree.rows) if (rows.has(row)) yield paths.path(row);
}

function* formatOutcomeAsJson(
  reconstruction: Reconstruction,
  outcome: Outcome,
  isApplied: boolean,
): Generator<string> {
  const { counterIncrements, versionIncrements } = outcome;
  yield `{"applied":${isApplied}`;
  for (const [name, rows] of Object.entries(classifyRows(reconstruction, outcome)))
    yield* formatJsonList(name, pathsInTreeOrder(reconstruction, outcome, rows));
  yield `,"counterIncrements":${counterIncrements},"versionIncrements":${versionIncrements}}\n`;
}

function* formatOutcomeAsText(
  reconstruction: Reconstruction,
  outcome: Outcome,
  isApplied: boolean,
): Generator<string> {
  const lists = classifyRows(reconstruction, outcome);
  const list = (title: string, rows: ReadonlyRowSet, maxListed = maxListedPaths): Iterable<string> =>
    formatList(title, rows.size, pathsInTreeOrder(reconstruction, outcome, rows), maxListed);
  const listIfAny = (title: string, rows: ReadonlyRowSet, maxListed = maxListedPaths): Iterable<string> =>
    rows.size > 0 ? list(title, rows, maxListed) : [];
  yield* isApplied ? list('restored', lists.restored, countOnly) : list('to restore', lists.restored);
  yield* listIfAny('already present', lists.present, countOnly);
  yield* listIfAny('recreated since, left unchanged', lists.recreated, lists.recreated.size);
  yield* listIfAny('withheld beneath recreated znodes', lists.withheld);
  yield* listIfAny('ephemeral, skipped', lists.ephemeral);
  yield* listIfAny('near jute.maxbuffer, created empty and then set', outcome.plan.twoStepCreate);
  yield* listIfAny('sequence counter lower than before', lists.lowerCounters);
  yield* listIfAny('data version lower than before', lists.lowerVersions);
  yield* formatIncrements(reconstruction, outcome, isApplied);
}

function* formatIncrements(
  { paths }: Reconstruction,
  { plan, versions, counterIncrements, versionIncrements }: Outcome,
  isApplied: boolean,
): Generator<string> {
  if (versionIncrements > 0) {
    yield `data version increments: ${versionIncrements}\n`;
    if (!isApplied) yield formatCost(versionIncrements, versions.logBytes);
  }
  if (counterIncrements === 0) return;
  yield `sequence counter increments: ${counterIncrements}\n`;
  if (isApplied) return;
  for (const row of plan.counterRows.slice(0, maxListedPaths))
    yield `  ${plan.incrementsByRow.get(row)} for ${formatPath(paths.path(row))}\n`;
  yield formatCost(counterIncrements, counterIncrements * logBytesPerIncrement);
}

function formatCost(increments: number, logBytes: number): string {
  return `  about ${Math.ceil(increments / incrementsPerSecond)} s in total, and ${formatSize(logBytes)} of log on each server\n`;
}

function* formatJsonList(name: string, paths: Iterable<string>): Generator<string> {
  yield `,"${name}":[`;
  let separator = '';
  for (const path of paths) {
    yield separator + escapeControls(JSON.stringify(path));
    separator = ',';
  }
  yield ']';
}

function* formatList(
  title: string,
  count: number,
  paths: Iterable<string>,
  maxListed: number,
): Generator<string> {
  yield `${title}: ${count} ${count === 1 ? 'znode' : 'znodes'}\n`;
  if (maxListed === countOnly) return;
  let listed = 0;
  for (const path of paths) {
    yield `  ${formatPath(path)}\n`;
    if (++listed === maxListed) break;
  }
  if (count > listed) yield `  and ${count - listed} more\n`;
}
