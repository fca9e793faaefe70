// Implements `zk-backup list`, which prints the backups in a directory or under an S3 prefix, oldest first.
import { formatColumns, formatSize } from '../../../base/format.ts';
import { exitCodes, OperationalError } from '../../../base/problem.ts';
import { ensembleIdOf } from '../archive/description.ts';
import { describeBackups, listDestination } from './catalog.ts';
import { type CatalogEntry, isReadable, latestNameFirst } from './entry.ts';
import { withCorrectedEnsembleIds } from './lineage.ts';
import { openStore } from './open.ts';
import { notDestination } from './problems.ts';

/** @throws {OperationalError} if there is no backup, which usually means that the location is wrong */
export async function formatBackupList(
  location: string,
  { json }: { readonly json: boolean },
): Promise<string> {
  const backups = await listDestination(await openStore(location));
  if (backups.length === 0) throw new OperationalError(exitCodes.files, notDestination(location));
  const entries = withCorrectedEnsembleIds(await describeBackups(backups))
    .toSorted(latestNameFirst)
    .reverse();
  if (json) return entries.map(toJsonLine).join('');
  return formatColumns([
    ['TIME', 'ZXID', 'SIZE', 'ENSEMBLE', 'DESCENDS FROM', 'LOCATION'],
    ...entries.map(toCells),
  ]);
}

function toCells(entry: CatalogEntry): readonly string[] {
  const { bytes, location } = entry;
  if (!isReadable(entry)) return ['unreadable', '-', formatSize(bytes), '-', '-', location];
  const { description } = entry;
  const { manifest, provenance } = description;
  const [parent = '-'] = provenance.ancestors;
  return [manifest.time, manifest.last.zxid, formatSize(bytes), ensembleIdOf(description), parent, location];
}

function toJsonLine(entry: CatalogEntry): string {
  const { bytes, location } = entry;
  const description = isReadable(entry) ? entry.description : undefined;
  const { ensemble = null, volume = null, ancestors = [] } = description?.provenance ?? {};
  const manifest = description?.manifest ?? null;
  return `${JSON.stringify({ location, bytes, ensemble, volume, ancestors, manifest })}\n`;
}
