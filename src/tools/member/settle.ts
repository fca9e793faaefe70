// zk-member settle reconciles the members on demand. It removes members that are no longer desired, and adds desired
// members that are serving.

import { matching } from '../../base/parsers.ts';
import { deadlineAfter } from '../../base/poll.ts';
import { exitCodes, OperationalError } from '../../base/problem.ts';
import { type DesiredMembers, queryDesiredMembers } from '../../server/desired-members.ts';
import { removalRejected } from '../../server/membership-problems.ts';
import { acquireReconfigLock } from '../../server/runtime-files.ts';
import { defineSubcommand, log, timeoutOption } from './command.ts';
import { reconcile } from './reconcile.ts';

export const settle = defineSubcommand({
  about: 'Reconcile the members now, or remove a lost server',
  details:
    'Reconciles the members. Run it on any serving member. It adds desired members that are serving and removes members that are no longer desired, such as a pod that was killed before it could leave. If no StatefulSet or member list defines the desired members, only the IDs passed to --remove are removed.',
  examples: [
    { about: 'Complete an interrupted scale-down', command: 'zk-member settle' },
    { about: 'Remove server 4, which is permanently lost', command: 'zk-member settle --remove=4' },
  ],
  options: {
    remove: {
      about: 'Comma-separated server IDs to remove',
      value: 'ID',
      parser: matching('ids separated by commas', /^\d{1,3}(?:,\d{1,3})*$/, ([ids]) =>
        ids.split(',').map(Number),
      ),
      isDestructive: true,
    },
    timeout: timeoutOption(60),
  },
  skipsDataParsing: true,
  async run(local, options) {
    const idsToRemove = options.remove ?? [];
    const deadlineMs = deadlineAfter(options.timeout * 1000);
    if (idsToRemove.length > 0) rejectDesiredMembers(await queryDesiredMembers(local.instance), idsToRemove);
    if (!(await acquireReconfigLock(local.instance.settings, deadlineMs))) {
      log('another zk-member process is changing the members through this server; see the server log');
      return exitCodes.unhealthy;
    }
    const isDone = await reconcile(local, { addPolicy: 'all', idsToRemove, deadlineMs, log });
    log(isDone ? 'the members are settled' : 'timed out settling the members');
    return isDone ? exitCodes.done : exitCodes.unhealthy;
  },
});

/**
 * Rejects the removal of members that the StatefulSet still includes, because the next `zk-member join` would
 * add them again.
 */
function rejectDesiredMembers(desired: DesiredMembers, idsToRemove: readonly number[]): void {
  if (desired.kind !== 'members' || desired.isConfiguredList) return;
  const stillDesired = idsToRemove.filter((id) => desired.members.some((member) => member.id === id));
  if (stillDesired.length === 0) return;
  throw new OperationalError(exitCodes.configuration, removalRejected(idsToRemove, stillDesired));
}
