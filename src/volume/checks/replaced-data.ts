// Lets the user of a standalone server state that they have replaced its data on purpose. To startup, other data in version-2
// looks like a loss, because it lacks the transactions that the history and the guard record name. Without its history, the
// volume is adopted and fully verified, like a volume from another image.

import { renameCommand } from '../../base/shell.ts';
import { historyPath } from '../paths.ts';
import { isSoleMember, type VolumeRuleInput } from './rules/rule.ts';

/** Returns an alternative for a fix, or undefined if the history also keeps this volume from diverging from an ensemble. */
export function suggestAdoption(input: VolumeRuleInput): string | undefined {
  if (!isOnlyStandalone(input)) return undefined;
  const path = historyPath(input.settings.values.dataDir);
  return `if you replaced the data on purpose, waive the check that this server's earlier writes still exist: ${renameCommand(path, `${path}.replaced`)}`;
}

function isOnlyStandalone(input: VolumeRuleInput): boolean {
  const { volume, state, mode, dynamicConfig } = input;
  const { history, lastServed } = state;
  // After a restore or a resync, a member's history has no members either, until a startup assigns the volume ID.
  if (!history?.volumeId) return false;
  const hadMembers = [history.started, lastServed].some((start) => start && start.members.servers.size > 0);
  const hasStoredList = history.membership === 'dynamic' || dynamicConfig?.storedList !== undefined;
  const isBeingReplaced = volume.hasPendingRestore || history.supersededByServer !== undefined;
  return isSoleMember(input) && mode === 'static' && !hadMembers && !hasStoredList && !isBeingReplaced;
}

/** Returns the text between "put the logs back" and the ways to give up the writes. */
export function introduceAlternatives(adoption: string | undefined): string {
  return adoption === undefined ? ', or ' : `; ${adoption}; otherwise, `;
}
