// Runs histories on ZooKeeper's own classes, through ReplayHistories.java. No server starts.
import { join } from 'node:path';
import { startJavaHelper } from '../server/java-helper.ts';
import type { History } from './histories.ts';

/** An outcome is a tree in the format of `describeTree`, or an error. */
export interface Outcomes {
  readonly snapshots: number;
  readonly outcomes: readonly string[];
}

export interface Replayer extends Disposable {
  /** Returns the distinct outcomes of restarts and snapshot syncs, from every snapshot that the history allows. */
  replay(history: History, tree: 'guarded' | 'plain'): Promise<Outcomes>;
  /** Writes a data directory for each snapshot, and returns them. The first snapshot precedes the whole history. */
  write(history: History, parent: string): Promise<readonly string[]>;
  /** Loads a data directory with the guard, and returns the outcome. */
  load(directory: string): Promise<string | undefined>;
}

const guardJar = join(import.meta.dirname, '../../../dist/guard/zk-bootstrap-guard.jar');

export function formatHistory({ snapshotZxid, model }: History): string {
  return `${snapshotZxid}|${model.steps.map(({ logged }) => logged).join(',')}`;
}

export async function startReplayer(release: string, properties: readonly string[] = []): Promise<Replayer> {
  const flags = ['extendedTypesEnabled=true', 'forceSync=no', 'preAllocSize=1', ...properties].map(
    (property) => `-Dzookeeper.${property}`,
  );
  const helper = await startJavaHelper<Outcomes>('ReplayHistories', flags, { release, jars: [guardJar] });
  return {
    replay: (history, tree) => helper.query(`replay|${tree}|${formatHistory(history)}`),
    async write(history, parent) {
      const { snapshots } = await helper.query(`write|${parent}|${formatHistory(history)}`);
      return Array.from({ length: snapshots }, (_, index) => join(parent, String(index)));
    },
    load: async (directory) => (await helper.query(`load|${directory}`)).outcomes[0],
    [Symbol.dispose]: helper[Symbol.dispose],
  };
}
