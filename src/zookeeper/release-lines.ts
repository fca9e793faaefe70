// Lists the ZooKeeper release lines that the tests cover. The guard, the table of zoo.cfg keys, zk-local's downloads and the
// published images all follow this list. CONTRIBUTING.md has the steps to add a line.

import { isAtLeast } from './version.ts';

export const testedLines: readonly string[] = ['3.4', '3.5', '3.6', '3.7', '3.8', '3.9', '3.10'];

export const newestTestedLine: string = testedLines.at(-1) ?? '';

export function isNewerThanTested(version: string | undefined): boolean {
  // A line without a patch number stands for its newest release.
  return version !== undefined && !isAtLeast(newestTestedLine, version);
}
