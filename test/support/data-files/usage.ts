// Builds a volume's files, and measures them as zk-backup du does.
import { mkdirSync, writeFileSync } from 'node:fs';
import { type Measurement, measure } from '../../../src/tools/backup/du/measure.ts';
import type { Selection } from '../../../src/tools/backup/du/tally.ts';
import { MemoryGuard } from '../../../src/tools/backup/undelete/memory.ts';
import { type DataSet, openDataSet } from '../../../src/zookeeper/data/files.ts';
import { temporaryDirectory } from '../process/run.ts';
import { snapshotWith, type Znode } from './snapshot.ts';
import { type Body, logOf, operations } from './transaction-log.ts';

export type Files = Readonly<Record<string, Buffer>>;

export function measureFiles(
  files: Files,
  selection: Partial<Selection> = {},
  laterReads: Partial<DataSet> = {},
): Measurement {
  using directory = temporaryDirectory();
  const { path } = directory;
  mkdirSync(`${path}/version-2`);
  for (const [name, bytes] of Object.entries(files)) writeFileSync(`${path}/version-2/${name}`, bytes);
  const all = { path: '/', depth: 9, maxSubtrees: 99 };
  return measure(
    path,
    { ...openDataSet(path, path), ...laterReads },
    { ...all, ...selection },
    new MemoryGuard(path),
  );
}

export function filesOf(znodes: readonly Znode[], later: readonly Body[] = []): Files {
  const records = later.map((body, index) => ({ zxid: BigInt(index + 2), ...body }));
  return {
    'snapshot.1': snapshotWith({ znodes }),
    'log.1': logOf({ zxid: 1n, ...operations.create('/covered') }, ...records),
  };
}
