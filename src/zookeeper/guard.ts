// Lists the ZooKeeper releases that the server guard supports. The guard is a small Java class (in guard/) that runs inside
// the server. It stops the server when a transaction log write fails, and keeps a leader from passing a gap in its logs on to
// a lagging server. See docs/guard.md.
import { isNewerThanTested } from './release-lines.ts';
import { isAtLeast } from './version.ts';

/** The guard overrides methods that are not a stable API, so it runs only on the release lines that the tests cover. */
export function supportsGuard(version: string | undefined): boolean {
  return version !== undefined && isAtLeast(version, '3.6.0') && !isNewerThanTested(version);
}

/**
 * True if a guarded leader can safely update a lagging server from its transaction logs instead of sending a snapshot. In
 * 3.9.3, an incremental (DIFF) sync leaves a gap in the server's in-memory list of commits, which the guard cannot detect.
 */
export function supportsLogSync(version: string): boolean {
  return version !== '3.9.3';
}
