// zk-member resync records a request to set this volume's data aside and copy it again from the leader. The next startup
// carries out the request.
//
// If this volume held the only copy of a write, the resync would lose that write. Startup therefore requires a quorum of
// the same ensemble that is serving without this server, with a leader that is not behind this volume
// (startup/decision/resync.ts). This command makes the same check in advance. It also accepts peers that could still elect
// a leader, because this server may be their current leader.
//
// --ensemble skips the comparison of the data. --force skips every check, so a forced request expires instead.

import { exitCodes, OperationalError } from '../../base/problem.ts';
import { beginUninterruptibleWork } from '../../base/signals.ts';
import type { Server } from '../../server/server.ts';
import { checkNewResyncRequest } from '../../startup/resync.ts';
import { createExpiry, lifetimeOption } from '../../volume/records/expiry.ts';
import {
  readResyncRequest,
  removeResyncRequest,
  writeResyncRequest,
} from '../../volume/records/resync-request.ts';
import { resolveVolumeState } from '../../volume/state.ts';
import { becomeServerUser, defineSubcommand, log, restartAdvice } from './command.ts';

export const resync = defineSubcommand({
  about: 'Set the data aside and copy it from the other members',
  details:
    'Records a request for the next startup, which renames the version-2 directories to version-2.aside-TIME and rejoins with an empty volume. Nothing is deleted. A quorum of the same ensemble must be serving without this server, both now and at startup.',
  isDestructive: true,
  examples: [
    { about: 'Copy the data from the other members', command: 'zk-member resync' },
    {
      about: 'Reuse a volume of an earlier ensemble',
      command: 'zk-member resync --ensemble=8d41b7e06a2f4e95',
    },
  ],
  options: {
    ensemble: {
      about: 'Join this ensemble even though the volume belongs to another one',
      value: 'ID',
      isDestructive: true,
    },
    force: {
      about: 'Skip all checks; the ensemble loses the writes that only this volume has',
      excludes: ['ensemble'],
      isDestructive: true,
    },
    'expire-after': {
      about: 'Cancel a forced request if the server has not restarted within this time',
      ...lifetimeOption,
      needs: ['force'],
    },
    cancel: { about: 'Withdraw the request', excludes: ['ensemble', 'force'] },
  },
  supportsStaticMembership: true,
  writesVolume: true,
  async run(_local, options, { server, network }) {
    if (options.cancel) return withdrawRequest(server);
    const { values } = server.settings;
    if (hasNothingToSetAside(server)) {
      log(`${values.dataDir} is empty; the server copies the data when the ensemble is serving`);
      return exitCodes.done;
    }
    const expiry = options.force ? createExpiry(server, options['expire-after']) : undefined;
    const request = { ensemble: options.ensemble, force: options.force, expiry };
    const problem = request.force ? undefined : await checkNewResyncRequest(server, request, network);
    if (problem) throw new OperationalError(exitCodes.configuration, problem);
    becomeServerUser(server);
    await beginUninterruptibleWork('the request');
    writeResyncRequest(values, request);
    log(`resync requested; ${restartAdvice(server)}`);
    if (expiry)
      log(`the request expires at ${expiry.deadline}, or when this server takes part in an election`);
    return exitCodes.done;
  },
});

async function withdrawRequest(server: Server): Promise<number> {
  const { values } = server.settings;
  becomeServerUser(server);
  const isRequested = readResyncRequest(values) !== undefined;
  await beginUninterruptibleWork('the withdrawal');
  if (isRequested) removeResyncRequest(values);
  log(isRequested ? 'resync request withdrawn' : 'no resync is requested');
  return exitCodes.done;
}

/** True if the volume has no data, no record of an earlier ensemble (its history file), and no unreadable files. */
function hasNothingToSetAside({ volume, unreadable }: Server): boolean {
  return resolveVolumeState(volume).content === 'empty' && !volume.history && unreadable.length === 0;
}
