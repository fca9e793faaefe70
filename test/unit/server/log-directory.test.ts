// Tests that no stored format is mistaken for a server that keeps its logs with its snapshots.
import { globSync, rmSync } from 'node:fs';
import { expect, it } from 'vitest';
import { keepsLogsWithSnapshots } from '../../../src/server/log-directory.ts';
import { buildStorage } from '../../support/fixtures/dialects.ts';
import { dynamicCommits, unpackRecording, volumeCommits } from '../../support/last-release/volumes.ts';
import { temporaryDirectory } from '../../support/process/run.ts';

it.each([
  ...volumeCommits.map((commit) => [commit, 'served'] as const),
  ...dynamicCommits.map((commit) => [commit, 'dynamic'] as const),
])('keeps the lost log directory of a volume from %s (%s)', (commit, scenario) => {
  using directory = temporaryDirectory();
  unpackRecording(commit, scenario, directory.path);
  const choices = globSync(`${directory.path}/zk-*`).map((pod) => {
    const layout = { dataDir: `${pod}/data`, dataLogDir: `${pod}/log` };
    rmSync(layout.dataLogDir, { recursive: true });
    return keepsLogsWithSnapshots(layout, buildStorage({ explicit: [layout.dataDir] }));
  });
  expect(choices).toEqual([false, false, false]);
});
