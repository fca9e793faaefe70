// Applies the server's certificates during startup: secures the queries to peers, and checks that quorum TLS can connect.

import { logProblems } from '../base/log.ts';
import { exitCodes, OperationalError } from '../base/problem.ts';
import { selectErrors } from '../server/report.ts';
import type { MemberServer } from '../server/server.ts';
import { advertisedHost } from '../settings/members.ts';
import { connectionOptions, coversHost, isUsableAsClient } from '../tls/connect.ts';
import type { SecurePorts } from './peers/secure.ts';

/**
 * Chooses the TLS options for the two kinds of query: four-letter `commands` to a running ZooKeeper, and the `hello` to a
 * peer that is still waiting to start.
 */
export function chooseSecurePorts({
  certificates,
  settings,
  ensemble,
  nameCheck,
}: MemberServer): SecurePorts {
  const { client, quorum } = certificates;
  const port = settings.values.secureClientPort;
  // If this server's client certificate contains its hostname, expect the same of the peers' certificates.
  const ownHost = advertisedHost(ensemble) ?? '';
  const clientTls = client && connectionOptions(client, coversHost(ownHost, client));
  const commands = clientTls && port !== undefined ? { port, tls: clientTls } : undefined;

  // Hellos prefer the quorum certificate. They verify hostnames if ZooKeeper will verify them between members.
  if (quorum && isUsableAsClient(quorum))
    return { hello: connectionOptions(quorum, nameCheck !== 'none'), commands };
  return { hello: client && isUsableAsClient(client) ? clientTls : undefined, commands };
}

/** @throws {OperationalError} if quorum TLS is enabled and the members could not connect to each other with it */
export async function checkQuorumTls(program: string, server: MemberServer): Promise<void> {
  const { settings, certificates, ensemble, nameCheck } = server;
  const { quorum } = certificates;
  if (quorum === undefined || ensemble.members.length < 2) return;
  const { checkReverseName } = await import('../tls/reverse-name.ts');
  const { checkElectionPorts } = await import('../tls/election-ports.ts');
  const { systemNetwork, toLookupFunction } = await import('./peers/query.ts');
  const problems = [
    ...(await checkReverseName(settings, ensemble, quorum, nameCheck)),
    // A peer's pod may be too new for a plain lookup (peers/pod-name.ts).
    ...(await checkElectionPorts(settings, ensemble, toLookupFunction(systemNetwork))),
  ];
  const errors = selectErrors(problems);
  if (errors.length > 0) throw new OperationalError(exitCodes.configuration, errors);
  logProblems(program, problems);
}
