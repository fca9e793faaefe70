// Lists the ZooKeeper release lines that the tests cover. The guard, the table of zoo.cfg keys, zk-local's downloads and the
// published images all follow this list. CONTRIBUTING.md has the steps to add a line.

import { isAtLeast } from './version.ts';

export const testedLines: readonly string[] = ['3.4', '3.5', '3.6', '3.7', '3.8', '3.9', '3.10'];

export const newestTestedLine: string = testedLines.at(-1) ?? '';

export function isNewerThanTested(version: string | undefined): boolean {
  // `isAtLeast` treats a version without a patch number, such as 3.9, as the newest release of that line.
  return version !== undefined && !isAtLeast(newestTestedLine, version);
}
