// zk-member forget: gives up a change from one member to more, which the one server cannot finish without the new ones.

import { OperationalError, status } from '../../problem.ts';
import { logInfo } from '../../system/log.ts';
import { membersIn, parseConfiguration, type Servers } from '../configuration.ts';
import { changeNotForgotten } from '../problems.ts';
import { ownServing } from '../reconfig/serving.ts';
import { confFolder } from '../stored/conf-folder.ts';
import { readConfFolder, withLog } from '../stored/read.ts';
import { writeMembers } from '../stored/write-members.ts';
import type { Subcommand } from './subcommand.ts';

export const forget: Subcommand = {
  about: 'Give up a change from one member to more, when the new servers are lost',
  details:
    'Only for a server that was the one member, does not serve, and waits for servers whose volumes are lost. Such a server alone can have committed the change, and has not. It serves after its next start. With more members, start one of them again instead.',
  options: {},
  async run(own) {
    const { dataDir, dataLogDir } = own.pod.settings.values;
    const { committed, proposal, copy } = withLog(readConfFolder(dataDir), dataLogDir, own.myId);
    const pending = parseConfiguration(proposal || copy || '');
    const servers: Servers = committed?.servers ?? new Map();
    const voters = membersIn(servers).filter(({ role }) => role === 'participant');
    const [only, other] = voters;
    if (pending.servers.size === 0 || (committed && pending.version <= committed.version))
      throw refusal(dataDir, 'has no change that is not settled', 'none needed');
    if (other !== undefined || only?.id !== own.myId)
      throw refusal(
        dataDir,
        `is of one of the members ${voters.map(({ id }) => id).join(', ')}, and another one may have committed the change`,
        'start the other members again; they settle it',
      );
    if (await ownServing(own))
      throw refusal(dataDir, 'is of a server that serves, which settles it', 'none needed');
    // The transaction log still has the change. With the same version, the members before it are not older.
    writeMembers(pending.version, servers, dataDir);
    const joining = [...pending.servers.keys()].filter((id) => id !== own.myId).join(', ');
    logInfo(
      own.program,
      `the change that was to add ${joining} is given up; start this server again, and it serves alone`,
    );
    return status.done;
  },
};

function refusal(dataDir: string, why: string, fix: string): OperationalError {
  return new OperationalError(status.configuration, changeNotForgotten(confFolder(dataDir), why, fix));
}
