// Validates and renders myid, the file from which ZooKeeper reads its server ID.

import { quote } from '../../../base/problem.ts';
import { shell } from '../../../base/shell.ts';
import { nativeName, type Settings, variableFor } from '../../../settings/resolve.ts';
import { myIdPath } from '../../paths.ts';
import type { VolumeProblem } from '../../problems.ts';
import { displayMyId, hasData, type Volume } from '../../volume.ts';
import type { VolumeRuleInput } from './rule.ts';

/** Returns the content that myid must have. A file whose first line is exactly the ID is kept as it is. */
export function renderMyId(volume: Volume, myId: number): string {
  const expected = String(myId);
  return volume.myId !== undefined && firstLine(volume.myId) === expected ? volume.myId : `${expected}\n`;
}

/**
 * A volume with data must keep its server ID. A different ID means that the volume belongs to another member, and two
 * servers could end up with the same ID. The myid of an empty volume is simply rewritten.
 */
export function checkMyId({ volume, ensemble, settings }: VolumeRuleInput): VolumeProblem | undefined {
  const { dataDir } = settings.values;
  const path = myIdPath(dataDir);
  const expected = String(ensemble.myId);
  const actual = firstLine(volume.myId);
  if (actual === undefined) return undefined;
  const id = /^\s*\d+\s*$/.test(actual) ? Number(actual) : Number.NaN;
  if (id === ensemble.myId) {
    // ZooKeeper accepts leading zeros and a CRLF line ending.
    if (/^\d+\r?$/.test(actual)) return undefined;
    return {
      id: 'myid-has-blanks',
      severity: 'warning',
      subject: path,
      message: `${path} is ${quote(actual)}; removing the whitespace, which ZooKeeper rejects`,
      fix: 'none needed',
    };
  }
  const displayed = displayMyId(actual.trim());
  if (!hasData(volume)) {
    return {
      id: 'myid-rewritten',
      severity: 'warning',
      subject: path,
      message: `${path} is ${displayed} but this server is ${expected}; the volume has no data, so the file is rewritten`,
      fix: 'none needed, unless the volume should have data: then stop the server and attach the right volume',
    };
  }
  const problem = { id: 'myid-differs', severity: 'error', subject: path } as const;
  if (Number.isNaN(id))
    return {
      ...problem,
      message: `${path} is ${displayed} but this server is ${expected}: the file is empty or corrupt`,
      fix: `if this is the volume of server ${expected}, correct the file: ${shell`sh -c ${shell`echo ${expected} > ${path}`}`}`,
    };
  const difference = id < 1000 ? id - ensemble.myId : Number.NaN;
  return {
    ...problem,
    message: `${path} is ${displayed} but this server is ${expected}: the volume belongs to another pod, or the IDs have changed`,
    fix: `attach the volume of server ${expected}; if every pod reports this, ${suggestKeepingIds(settings, difference)}`,
  };
}

/**
 * ZK_ID_OFFSET applies only to the IDs that ZK_REPLICAS derives from pod ordinals.
 * @param difference the volume's ID minus this server's ID; NaN if the volume's ID is implausibly large
 */
function suggestKeepingIds(settings: Settings, difference: number): string {
  const listMembers = `list the members with their existing IDs in ${variableFor(settings, 'members')}`;
  const hasIdsFromOrdinals = settings.values.members === undefined && settings.values.myId === undefined;
  if (!hasIdsFromOrdinals)
    return `set ${variableFor(settings, 'myId')} to the ID on each volume, and ${listMembers}`;
  const offset = settings.values.idOffset + difference;
  const setOffset = `set ${nativeName(settings, 'idOffset')}=${offset}, which matches this volume`;
  return offset >= 0 ? `${setOffset}, or ${listMembers}` : listMembers;
}

function firstLine(text: string | undefined): string | undefined {
  return text?.split('\n')[0];
}
