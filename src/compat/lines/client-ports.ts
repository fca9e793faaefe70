// Derives this server's client ports from the server.N lines of another ZooKeeper image or of a user-supplied zoo.cfg. In
// `server.1=zk1:2888:3888;10.0.0.1:2181;2281`, the first suffix is the plaintext port with an optional bind address. The
// second suffix, which exists since ZooKeeper 3.10, is the TLS port.

import type { Origin } from '../../settings/sources.ts';
import type { SettingName } from '../../settings/table.ts';
import { derivedOrigin, type Origins, variableOrigin } from '../origins.ts';
import type { ConfigLine } from './line.ts';

export interface MemberLines {
  /** The server.N lines. */
  readonly members: readonly ConfigLine[];
  /** The variable or the file that lists the members, such as ZOO_SERVERS. */
  readonly listName: string;
  /** The image whose variables are in use, if any, such as "Bitnami". */
  readonly imageTitle: string | undefined;
}

/**
 * Returns the settings clientPort, clientPortAddress and secureClientPort, as far as the server.N lines specify them.
 * @param localMember this server's line, if it is known
 * @param configured the settings from other lines, such as clientPort=2181, which take precedence
 */
export function deriveClientPorts(
  { members, listName, imageTitle }: MemberLines,
  localMember: ConfigLine | undefined,
  configured: Origins,
): Origins {
  // A configured clientPort replaces both. server/listed-client-address.ts then binds the address, unless it is a host name.
  const { port, address } = configured.has('clientPort') ? {} : findClientAddress(localMember, members);
  const sourceLines = localMember ? [localMember] : members;
  const origins = new Map<SettingName, Origin>();
  if (port) origins.set('clientPort', derivedOrigin('clientPort', port, sourceLines, imageTitle));

  // Without a local line, the first line supplies the TLS port, even if other lines differ. Messages name the key as well as
  // the list, as in "secureClientPort in ZOO_SERVERS".
  const { securePort } = parseClientSuffixes(localMember ?? members[0]);
  const securePortName = `secureClientPort in ${listName}`;
  if (securePort && !configured.has('secureClientPort'))
    origins.set('secureClientPort', variableOrigin(securePortName, securePort, imageTitle));

  if (address)
    origins.set('clientPortAddress', derivedOrigin('clientPortAddress', address, sourceLines, imageTitle));
  return origins;
}

/** Returns the port and address in this server's line. Falls back to the first line's port, if all listed ports agree. */
function findClientAddress(
  localMember: ConfigLine | undefined,
  members: readonly ConfigLine[],
): { readonly port?: string | undefined; readonly address?: string | undefined } {
  const local = parseClientSuffixes(localMember);
  if (local.port !== undefined) return local;
  const [firstPort, ...otherPorts] = members.map((member) => parseClientSuffixes(member).port);
  const hasConflict = otherPorts.some((port) => port !== undefined && port !== firstPort);
  return hasConflict ? {} : { port: firstPort };
}

function parseClientSuffixes(member: ConfigLine | undefined) {
  const [, plainSuffix = '', secureSuffix = ''] = member?.value.split(';') ?? [];
  const [, address, port] = /^(?:(.+):)?(\d+)$/.exec(plainSuffix) ?? [];
  return { address, port, securePort: /\d+$/.exec(secureSuffix)?.[0] };
}
