// Checks before startup that ZooKeeper can bind its ports.
//
// ZooKeeper binds its quorum and election ports to the host in its own server line, and exits with code 14 if it cannot. That
// host may be a Service or NAT address, or a name that resolves only after the container has started. It may also resolve to
// loopback, as a Debian or Ubuntu machine's own name does. ZooKeeper then starts, but its peers cannot connect. The same
// happens if it binds one address of a dual-stack pod, and DNS publishes only the other.

import { isIPv4, isIPv6 } from 'node:net';
import { readListedAddresses } from '../base/host.ts';
import { logInfo, logProblems } from '../base/log.ts';
import { deadlineAfter, poll } from '../base/poll.ts';
import type { Problem } from '../base/problem.ts';
import { findPropertyValue } from '../config/jvm/flags.ts';
import { isPlaintextLoopbackOnly } from '../config/security.ts';
import type { MemberServer, Server } from '../server/server.ts';
import { advertisedHost } from '../settings/members.ts';
import { displayName } from '../settings/resolve.ts';
import { settingsTable } from '../settings/table.ts';
import { isIpAddress, isLoopback, isWildcard } from '../zookeeper/address.ts';
import type { HostLocation } from './peers/dns.ts';

/**
 * How long to wait for the name to resolve. The wait is shorter if the server can fall back to listening on all addresses.
 * Docker Swarm always needs that fallback, because it publishes a name only after the health check has passed.
 */
const waitWithFallbackMs = 10_000;
const waitWithoutFallbackMs = 30_000;

/** With these flags the JVM resolves names differently from this process. */
const resolverFlag = /^-D(?:jdk\.net\.hosts\.file|sun\.net\.spi\.nameservice)/;

/** `as-configured` leaves the choice to the settings. `all-addresses` overrides them, because the server's host is unusable. */
type BindAddress = 'as-configured' | 'all-addresses';

/**
 * A server that does not wait for peers has not opened its client port, so ZooKeeper would fail with a BindException.
 * @throws {OperationalError} if the client port is bound to an IP address that this machine does not have
 */
export async function rejectRemoteClientAddress({ settings: { values } }: Server): Promise<void> {
  const { clientPortAddress: address, clientPort, secureClientPort = clientPort } = values;
  if (address === undefined || !isIpAddress(address) || isWildcard(address)) return;
  const { checkClientAddress } = await import('./peers/listener.ts');
  await checkClientAddress(isPlaintextLoopbackOnly(values) ? secureClientPort : clientPort, address);
}

/** Waits for the server's name to resolve, and logs a problem if the resulting address is unusable. */
export async function chooseBindAddress(program: string, server: MemberServer): Promise<BindAddress> {
  const { settings, ensemble, isStandalone } = server;
  const host = advertisedHost(ensemble);
  if (host === undefined || isStandalone || settings.values.quorumListenOnAllIPs) return 'as-configured';
  if (server.allJvmFlags.some(({ flag }) => resolverFlag.test(flag))) return 'as-configured';

  const { locateHost } = await import('./peers/dns.ts');
  let location = await locateHost(host);
  const restriction = findListenRestriction(server);
  if (location === undefined) {
    logInfo(program, `waiting for this server's name ${host} to resolve`);
    const deadlineMs = deadlineAfter(restriction ? waitWithoutFallbackMs : waitWithFallbackMs);
    location = await poll(() => locateHost(host), { deadlineMs, intervalMs: 500 });
  }
  if (location === 'local' && !bindsSecondaryFamily(host, server)) return 'as-configured';
  if (location === 'loopback') {
    // A host such as localhost is deliberate, as behind a tunnel.
    if (isLoopback(host)) return 'as-configured';
    // Loopback is also usable if no member is on another machine.
    const locations = await Promise.all(ensemble.members.map((member) => locateHost(member.host)));
    if (!locations.includes('remote')) return 'as-configured';
  }
  const problem =
    location === 'local'
      ? secondaryFamily(host, restriction)
      : unbindableAddress(host, { location, restriction });
  logProblems(program, [problem]);
  const mayFallBack = !restriction;
  return mayFallBack ? 'all-addresses' : 'as-configured';
}

/**
 * True for a dual-stack pod on a cluster with IPv6 first. Java prefers the pod's IPv4 address, but by default a Service has only
 * the cluster's first family, which the address of the API server's Service reveals.
 */
function bindsSecondaryFamily(host: string, { allJvmFlags }: Server): boolean {
  if (!isIPv6(process.env.KUBERNETES_SERVICE_HOST ?? '')) return false;
  if (findPropertyValue(allJvmFlags, 'java.net.preferIPv6Addresses') === 'true') return false;
  const addresses = readListedAddresses(host).filter((address) => !isLoopback(address));
  return addresses.some(isIPv4) && addresses.some(isIPv6);
}

/** Names the setting or file that forbids listening on all addresses, if there is one. */
function findListenRestriction({ settings, customConfig }: Server): string | undefined {
  const { quorumListenOnAllIPs, clientPortAddress = '0.0.0.0' } = settings.values;
  if (customConfig) return customConfig.path;
  if (quorumListenOnAllIPs === false) return displayName(settings, 'quorumListenOnAllIPs');
  // An operator who binds the client port to one address presumably does not trust the other interfaces.
  return isWildcard(clientPortAddress) ? undefined : displayName(settings, 'clientPortAddress');
}

const listenOnAll = `set ${settingsTable.quorumListenOnAllIPs.env}=true (in a custom zoo.cfg: quorumListenOnAllIPs=true)`;

function secondaryFamily(host: string, restriction: string | undefined): Problem {
  const cause = `Java prefers the IPv4 address of ${host}, but this cluster's Services are IPv6 by default`;
  return restriction === undefined
    ? {
        id: 'listening-on-all-addresses',
        severity: 'note',
        subject: host,
        message: `${cause}, so the quorum and election ports listen on all addresses`,
        fix: `none needed; if the headless Service publishes IPv4 addresses, ${settingsTable.quorumListenOnAllIPs.env}=false binds only that address`,
      }
    : {
        id: 'own-address-not-local',
        severity: 'warning',
        subject: host,
        message: `${cause}, and ${restriction} prevents listening on all addresses; peers can connect only if the headless Service publishes IPv4 addresses`,
        fix: `if that Service has no IPv4 addresses, set its ipFamilyPolicy to PreferDualStack, or ${listenOnAll}, which opens the quorum and election ports on every interface`,
      };
}

export function unbindableAddress(
  host: string,
  {
    location,
    restriction,
  }: {
    readonly location?: Exclude<HostLocation, 'local'> | undefined;
    readonly restriction?: string | undefined;
  },
): Problem {
  const findings = {
    loopback: 'resolves to a loopback address (see /etc/hosts)',
    remote: 'is not a local address',
  };
  const cause = `this server's host ${host} ${location ? findings[location] : 'does not resolve'}`;
  const consequence =
    location === 'loopback'
      ? 'its peers cannot connect to it'
      : 'ZooKeeper exits with code 14 if it cannot open its election port';
  return restriction === undefined
    ? {
        id: 'listening-on-all-addresses',
        severity: 'note',
        subject: host,
        message: `${cause}, so the quorum and election ports listen on all addresses`,
        fix: `behind a Service or NAT, ${listenOnAll} to skip this check; otherwise check the server ID and the member list`,
      }
    : {
        id: 'own-address-not-local',
        severity: 'warning',
        subject: host,
        message: `${cause}, and ${restriction} prevents listening on all addresses; ${consequence}`,
        fix: `correct the member list, or ${listenOnAll}, which opens the quorum and election ports on every interface`,
      };
}
