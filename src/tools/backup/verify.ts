// Implements `zk-backup verify`, which checks that a backup restores and reports its contents and restorable range.
import { exitCodes, OperationalError } from '../../base/problem.ts';
import type { DataState } from '../../zookeeper/data/state.ts';
import type { Manifest } from './archive/manifest.ts';
import { readBackup } from './archive/read.ts';
import type { Source } from './archive/source.ts';
import { loadCompleteState } from './check.ts';
import { formatContents } from './contents.ts';
import { encodePoint, formatAge, formatPoint, formatSummary } from './format.ts';
import { manifestMissing } from './problems.ts';
import { estimateEarliestPoint } from './restore/range.ts';

export interface Verification {
  readonly text: string;
  readonly json: string;
  readonly manifest: Manifest;
  readonly state: DataState;
}

/** @throws {OperationalError} if the archive is corrupt or has no checksums, or its data is incomplete */
export async function verifyBackup(source: Source): Promise<Verification> {
  const backup = await readBackup(source);
  const { path, manifest, data, bytes } = backup;
  if (!manifest) throw new OperationalError(exitCodes.files, manifestMissing(path));
  const state = loadCompleteState(path, data);
  const { snapshot, last } = state;
  const earliest = estimateEarliestPoint(backup);
  const from = earliest ?? last;
  const contents = backup.contents.count(state);
  const lines = [
    `${path}: whole: ${formatSummary(manifest, bytes)}, taken ${formatAge(Date.now() - Date.parse(manifest.time))} ago`,
    `  contents: ${formatContents(state, contents)}`,
    `  restorable: from ${formatPoint(from)} to ${formatPoint(last)}`,
  ];
  // The earliest point is known only from a digest in a snapshot's trailer. Without it, the range shows only the last point.
  const hasLaterTransactions = last.zxid !== snapshot?.zxid;
  if (!earliest && hasLaterTransactions)
    lines.push('  the snapshot has no digest; test earlier points with zk-restore --dry-run --to-zxid=ZXID');
  const restorable = { from: encodePoint(from), to: encodePoint(last) };
  const { minZnodes, maxZnodes, transactions, isEmpty } = contents;
  const document = {
    ...manifest,
    znodes: minZnodes,
    snapshotZnodes: snapshot?.znodes ?? null,
    contents: { minZnodes, maxZnodes, transactions, empty: isEmpty },
    restorable,
  };
  return {
    text: `${lines.join('\n')}\n`,
    json: `${JSON.stringify(document, null, 2)}\n`,
    manifest,
    state,
  };
}
