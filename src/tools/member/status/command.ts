// zk-member status shows the ensemble ID, the current and desired members, the next change, and pending requests.

import { logProblems } from '../../../base/log.ts';
import { exitCodes } from '../../../base/problem.ts';
import { writeStdout } from '../../../base/streams.ts';
import { checkProtections } from '../../../server/protections.ts';
import { commandName, defineSubcommand } from '../command.ts';
import { buildReport } from './report.ts';
import { encodeStatus, formatStatus } from './view.ts';

export const status = defineSubcommand({
  about: 'Show the ensemble ID, the members and the next change',
  details:
    'Shows the ensemble ID, the membership mode and the members, from this server or, if it is not serving, from its volume. Says so if there is no quorum, and warns if a protection against starting empty is off. Exits with code 1 if the members differ from the desired members or belong to different ensembles.',
  examples: [
    { about: 'Show the members', command: 'zk-member status' },
    { about: 'Print the ensemble ID', command: 'zk-member status --json | jq -r .ensemble' },
  ],
  options: { json: { about: 'Print JSON' } },
  supportsStaticMembership: true,
  extraSettings: ['servedRecord'],
  async run(local, options, { server }) {
    const report = await buildReport(local, server);
    writeStdout(options.json ? `${JSON.stringify(encodeStatus(report), null, 2)}\n` : formatStatus(report));
    logProblems(commandName, await checkProtections(server, report.hasQuorum));
    const needsAttention = report.isSettled === false || report.otherEnsembleIds.length > 0;
    return needsAttention ? exitCodes.unhealthy : exitCodes.done;
  },
});
