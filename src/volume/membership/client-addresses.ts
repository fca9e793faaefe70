// Decides whether server lines publish a client address (`...:participant;0.0.0.0:2181`). Curator, a Java client library,
// replaces its connect string with published addresses. That breaks clients behind TLS or a proxy, so by default a new
// ensemble omits them. An existing ensemble keeps its format, because its Curator clients may rely on the addresses.

import type { Problem } from '../../base/problem.ts';
import type { SettingValues } from '../../settings/table.ts';
import { isLoopback } from '../../zookeeper/address.ts';
import type { Member } from '../../zookeeper/member.ts';
import {
  formatListedServer,
  hasClientAddress,
  indexById,
  type ListedServer,
  type Servers,
  withoutClientAddress,
} from '../../zookeeper/member-list.ts';
import { clientHintKey } from '../../zookeeper/server-line.ts';
import { isAtLeast } from '../../zookeeper/version.ts';
import type { ConfigEntry } from '../../zookeeper/zoo-cfg.ts';
import { clientAddressOf } from './format.ts';

/** Returns a new member's line in the format that the ensemble already uses. */
export function matchLineFormat(servers: Servers, server: ListedServer): ListedServer {
  return [...servers.values()].some(hasClientAddress) ? server : withoutClientAddress(server);
}

/** Returns the same members and roles, with the client addresses that they have in `model`. */
export function withClientAddressesOf(servers: Servers, model: Servers): Servers {
  const quorumPart = (server: ListedServer): string => formatListedServer(withoutClientAddress(server));
  const byQuorumPart = new Map(Array.from(model.values(), (server) => [quorumPart(server), server]));
  return indexById(Array.from(servers.values(), (server) => byQuorumPart.get(quorumPart(server)) ?? server));
}

/** Drops the client port from zoo.cfg if the server's line has one: ZooKeeper does not start if the two differ. */
export function withoutDuplicateClientPort(
  server: ListedServer | undefined,
  entries: readonly ConfigEntry[],
): readonly ConfigEntry[] {
  return server && hasClientAddress(server)
    ? entries.filter(([key]) => key !== 'clientPort' && key !== 'clientPortAddress')
    : entries;
}

/**
 * Returns zoo.cfg entries with the client addresses that the server lines omit. They are only hints for the toolkit's
 * health checks (health/client-port.ts); ZooKeeper does not act on them.
 */
export function clientHints(members: readonly Member[], values: SettingValues): readonly ConfigEntry[] {
  const common = clientAddressOf({}, values);
  const perMember = members.map(
    (member): ConfigEntry => [`${clientHintKey}.${member.id}`, clientAddressOf(member, values)],
  );
  const perSourceServer = (values.joinServers ?? []).flatMap(({ id, clientPort }): ConfigEntry[] =>
    clientPort === undefined ? [] : [[`${clientHintKey}.${id}`, String(clientPort)]],
  );
  return [
    [clientHintKey, common],
    ...[...perMember, ...perSourceServer].filter(([, address]) => address !== common),
  ];
}

/**
 * True if removing the client address from a running server's line can close its client port. Since ZooKeeper 3.10, a
 * server that started with the address in its line closes the port when a reconfiguration drops it (ZOOKEEPER-4276).
 */
export function closesPortOnRemoval(version: string | undefined): boolean {
  return version !== undefined && isAtLeast(version, '3.10.0');
}

const keepAddressesFix =
  'keep the addresses and build Curator clients with ensembleTracker(false); the addresses can be removed only while every member runs ZooKeeper 3.9 or earlier';

/**
 * Warns about published loopback addresses that clients cannot use. That is the case if the member's own host is not on
 * loopback, or if clients use TLS, because the published port is the plaintext port.
 */
export function loopbackWarnings(
  servers: Servers,
  { tlsDir }: Pick<SettingValues, 'tlsDir'>,
  version: string | undefined,
): readonly Problem[] {
  const isUnusable = ({ endpoints }: ListedServer) => {
    const { host, client } = endpoints ?? {};
    return isLoopback(client?.address) && (tlsDir !== undefined || !isLoopback(host));
  };
  if (![...servers.values()].some(isUnusable)) return [];
  const subject = '/zookeeper/config';
  return [
    {
      id: 'loopback-address-published',
      severity: 'warning',
      subject,
      message: `${subject} publishes loopback client addresses; Curator clients switch to them and cannot reconnect`,
      fix: closesPortOnRemoval(version)
        ? keepAddressesFix
        : 'before you upgrade to ZooKeeper 3.10, run zk-member convert --client-addresses=remove',
    },
  ];
}

/** Maps each state of a member that blocks `zk-member convert` to a reason and a fix. */
const conversionFailures = {
  down: ['does not respond on its client port', 'start it, or remove it from the ensemble, and try again'],
  unlisted: [
    "is not in this server's member list",
    'run the command on a server whose list has every member',
  ],
  'not-dynamic': [
    'uses static membership, or was not started by this toolkit',
    'run every member with this toolkit and dynamic membership, and try again',
  ],
  'closes-port': ['runs ZooKeeper 3.10 or later, and would close its client port', keepAddressesFix],
} as const;

export type ConversionFailure = keyof typeof conversionFailures;

/** Builds the error for a member that prevents `zk-member convert` from changing the line format. */
export function conversionRejected({ id, endpoints }: ListedServer, failure: ConversionFailure): Problem {
  const subject = `server ${id} (${endpoints?.host})`;
  const [reason, fix] = conversionFailures[failure];
  return {
    id: 'members-not-convertible',
    severity: 'error',
    subject,
    message: `${subject} ${reason}; nothing was changed`,
    fix,
  };
}
