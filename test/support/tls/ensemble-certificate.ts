// Issues one certificate for all the servers of a test ensemble.
import { join } from 'node:path';
import type { NamespacedServers } from '../server/namespaced-servers.ts';
import { createAuthority } from './authority.ts';
import { projectSecret, secretFiles, valid } from './secrets.ts';

/** Returns the TLS directory. */
export function issueEnsembleCertificate({ directory, servers }: NamespacedServers): string {
  const authority = createAuthority('zk', valid);
  const names = servers.map(({ host }) => host);
  const identity = authority.issue({ commonName: 'zk', names, validity: valid });
  const tls = join(directory, 'tls');
  projectSecret(tls, secretFiles(identity, [authority]));
  return tls;
}
