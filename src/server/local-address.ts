// Finds the address at which commands in the server's container, such as zk-member, reach its plaintext client port.

import type { SettingValues } from '../settings/table.ts';
import { isWildcard } from '../zookeeper/address.ts';

export function localAddress({ clientPort, clientPortAddress, tlsDir }: SettingValues): {
  readonly host: string;
  readonly port: number;
} {
  // With TLS, clientPortAddress applies only to the TLS port.
  const isBoundToAddress =
    tlsDir === undefined && clientPortAddress !== undefined && !isWildcard(clientPortAddress);
  return { host: isBoundToAddress ? clientPortAddress : '127.0.0.1', port: clientPort };
}
