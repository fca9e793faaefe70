// Finds the address at which commands in the server's container, such as zk-member, reach its plaintext client port.

import { restrictPlaintextPort } from '../config/security.ts';
import type { SettingValues } from '../settings/table.ts';
import { isWildcard } from '../zookeeper/address.ts';

export function localAddress(values: SettingValues): { readonly host: string; readonly port: number } {
  const { clientPort, clientPortAddress } = restrictPlaintextPort(values);
  const isBoundToAddress = clientPortAddress !== undefined && !isWildcard(clientPortAddress);
  return { host: isBoundToAddress ? clientPortAddress : '127.0.0.1', port: clientPort };
}
