// What a start does with the certificates before the server runs: asks the other servers inside TLS, and checks that the
// servers could connect to each other.
import type { SecurePorts } from '../bootstrap/transport/secure.ts';
import { situationOf } from '../config/situation.ts';
import { nameCheckOf } from '../config/tls.ts';
import { ownHost } from '../ensemble/ensemble.ts';
import type { Facts } from '../generate/facts.ts';
import { errorsOf } from '../generate/refuse.ts';
import type { Plan } from '../generate/render.ts';
import { OperationalError, status } from '../problem.ts';
import { logProblems } from '../system/log.ts';
import { canProveItself, connectionOptions, hasNameOf } from '../tls/connect.ts';

/**
 * How the other servers are asked inside TLS, and answered, where there are certificates. Names are compared as the
 * server does between the members, and as clients do where its certificate shows that they can be.
 */
export function securePorts({ ensemble }: Pick<Plan, 'ensemble'>, facts: Facts): SecurePorts {
  const { certificates, settings } = facts;
  const host = ownHost(ensemble) ?? '';
  const { client, quorum } = certificates;
  const { secureClientPort } = settings.values;
  const comparesMembers = nameCheckOf(situationOf(facts)) !== 'none';
  const ofClients = client && connectionOptions(client, hasNameOf(host, client));
  const ofHello =
    quorum && canProveItself(quorum)
      ? connectionOptions(quorum, comparesMembers)
      : client && canProveItself(client)
        ? ofClients
        : undefined;
  return {
    hello: ofHello,
    words:
      ofClients && secureClientPort !== undefined ? { port: secureClientPort, tls: ofClients } : undefined,
  };
}

/**
 * Looks at the other servers before this one starts with TLS between them.
 * @throws {OperationalError} when they could not connect to each other
 */
export async function checkPeers(
  program: string,
  { ensemble }: Pick<Plan, 'ensemble'>,
  facts: Facts,
): Promise<void> {
  const { settings, certificates } = facts;
  const { quorum } = certificates;
  if (quorum === undefined || ensemble.members.length < 2) return;
  const { checkElectionPorts } = await import('../tls/peers.ts');
  const { checkReverseName } = await import('../tls/reverse-name.ts');
  const nameCheck = nameCheckOf(situationOf(facts));
  const problems = [
    ...(await checkReverseName(settings, ensemble, quorum, nameCheck)),
    ...(await checkElectionPorts(settings, ensemble)),
  ];
  const errors = errorsOf({ problems });
  if (errors.length > 0) throw new OperationalError(status.configuration, errors);
  logProblems(program, problems);
}
