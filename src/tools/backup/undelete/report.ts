// Formats the output of `zk-backup deletes` and `zk-backup undelete`. It never includes znode data.
//
// ZooKeeper cannot set a znode's sequence counter or data version. An undelete raises each to its old value with repeated
// writes, called increments. A `Row` is the number that identifies a znode.
import { formatColumns, formatSize } from '../../../base/format.ts';
import { quoteForShell, shell } from '../../../base/shell.ts';
import { escapeControls, formatJsonLine, formatPath, formatSession } from '../format.ts';
import { type ReadonlyRowSet, type Row, RowSet } from './columns.ts';
import { formatRanges, type Incident, type IncidentGroup, type Selection } from './incidents.ts';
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
    .flatMap(({ ranges: incidents }) => {
      const group = formatRanges(incidents.slice(-1));
      return incidents.map((incident) => ({ incident, group }));
    })
    .sort((a, b) => Number(a.incident.first - b.incident.first))
    .map(({ incident, group }) => formatJsonLine({ ...describeIncident(incident), group }))
    .join('');
}

export function formatIncidents(groups: readonly IncidentGroup[]): string {
  const rows = groups.flatMap((group) => {
    const incidentRows = group.ranges
      .map(describeIncident)
      .map(({ time, session, znodes, incident, path }) => [
        time,
        session,
        `${znodes}`,
        incident,
        formatPath(path),
      ]);
    if (incidentRows.length === 1) return incidentRows;
    return [...incidentRows, [`  these ${incidentRows.length} together: ${formatSelection(group)}`]];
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
export function* formatOutcome(
  { paths, deleted }: Reconstruction,
  { tree, plan, versions, restored, increments: counterIncrements, versionIncrements }: Outcome,
  { apply, json }: { readonly apply: boolean; readonly json: boolean },
): Generator<string> {
  const { recreated, withheld, ephemeral, countersWithheld, countersLowered, setData } = plan;
  // A deleted znode that is neither restored nor skipped is reported as already present.
  const present = new RowSet();
  for (const row of deleted)
    if (![restored, recreated, withheld, ephemeral].some((rows) => rows.has(row))) present.add(row);
  const lowerCounters = new RowSet([...countersWithheld, ...countersLowered]);
  const lowerVersions = new RowSet();
  for (const rows of versions.lowered.values()) for (const row of rows) lowerVersions.add(row);
  function* pathsOf(rows: ReadonlyRowSet): Generator<string> {
    for (const row of tree.rows) if (rows.has(row)) yield paths.path(row);
  }
  if (json) {
    yield `{"applied":${apply}`;
    const lists = { restored, present, recreated, withheld, ephemeral, lowerCounters, lowerVersions };
    for (const [name, rows] of Object.entries(lists)) yield* formatJsonList(name, pathsOf(rows));
    yield `,"counterIncrements":${counterIncrements},"versionIncrements":${versionIncrements}}\n`;
    return;
  }
  function* list(title: string, rows: ReadonlyRowSet, maxListed = maxListedPaths): Generator<string> {
    if (rows.size > 0) yield* formatList(title, rows.size, pathsOf(rows), maxListed);
  }
  yield* formatList(
    apply ? 'restored' : 'to restore',
    restored.size,
    pathsOf(restored),
    apply ? countOnly : maxListedPaths,
  );
  yield* list('already present', present, countOnly);
  yield* list('recreated since, left unchanged', recreated, recreated.size);
  yield* list('withheld beneath recreated znodes', withheld);
  yield* list('ephemeral, skipped', ephemeral);
  yield* list('near jute.maxbuffer, created empty and then set', setData);
  yield* list('sequence counter lower than before', lowerCounters);
  yield* list('data version lower than before', lowerVersions);
  if (versionIncrements > 0) {
    yield `data version increments: ${versionIncrements}\n`;
    if (!apply) yield formatCost(versionIncrements, versions.logBytes);
  }
  if (counterIncrements === 0) return;
  yield `sequence counter increments: ${counterIncrements}\n`;
  if (apply) return;
  const describe = (row: Row): string => `  ${plan.increments.get(row)} for ${formatPath(paths.path(row))}\n`;
  yield* plan.counters.slice(0, maxListedPaths).map(describe);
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
