// Keeps a new ensemble from serving unprotected when Bitnami's ZOO_ENABLE_AUTH is set. That image restricts the root znode
// to its users when it creates an ensemble (compat/images/bitnami-auth.ts). zk-bootstrap sets no ACL, so it creates an ensemble
// only if anonymous clients cannot open a session. An empty server may always join, because it copies the ACL with the data.

import { exitCodes, OperationalError } from '../base/problem.ts';
import type { Server } from '../server/server.ts';
import { settingsTable } from '../settings/table.ts';
import type { Prerequisite } from '../volume/changes/next-state.ts';

/**
 * Call this before the server agrees to a bootstrap.
 * @throws {OperationalError} if the operator expects protection that the new ensemble would lack
 */
export function rejectUnprotectedBootstrap({ rootAclVariable, settings }: Server): void {
  const { requireAuth, dataDir } = settings.values;
  // Requiring the digest scheme keeps no client out, because ZooKeeper accepts any digest credentials.
  const rejectsAnonymousClients = requireAuth !== undefined && !requireAuth.includes('digest');
  if (rootAclVariable === undefined || rejectsAnonymousClients) return;
  throw new OperationalError(exitCodes.configuration, {
    id: 'bootstrap-unprotected',
    severity: 'error',
    subject: rootAclVariable,
    message: `${rootAclVariable} is set, but ${dataDir} has no data; a new ensemble would lack the root ACL that the Bitnami image sets, so anonymous clients could write`,
    fix: `attach the volumes with the data; for a new ensemble, set ${settingsTable.requireAuth.env}=sasl (chart value: auth.require: [sasl]), which rejects anonymous clients`,
  });
}

/**
 * Applies the same check to an empty server that starts without a bootstrap agreement: a standalone server, or any server
 * before ZooKeeper 3.6.
 */
export function rejectUnprotectedEmptyStart(server: Server, prerequisite: Prerequisite): void {
  const { mode, volumeState, settings } = server;
  const consultsPeers = mode !== 'static' || prerequisite === 'consult-peers';
  const startsWithData = volumeState.content === 'data' || settings.values.restoreFrom !== undefined;
  if (!consultsPeers && !startsWithData) rejectUnprotectedBootstrap(server);
}
