// Binds the client port to the IP address in this server's member line, such as zk1:2888:3888;127.0.0.1:2181, as ZooKeeper
// does. The generated lines have no client address, so the address becomes the value of ZK_CLIENT_PORT_ADDRESS.
//
// A host name, as in the common `;zk1:2181`, is not bound, because zkCli.sh and port forwarding connect to loopback.

import type { Problem } from '../base/problem.ts';
import type { ConfigContext } from '../config/context.ts';
import { isPlaintextLoopbackOnly } from '../config/security.ts';
import { type Ensemble, findListedLine } from '../settings/members.ts';
import { displayName, type Settings, suggestSetting } from '../settings/resolve.ts';
import type { DynamicConfigState } from '../volume/membership/directory.ts';
import { canonicalHost, isIpAddress, isLoopback, isWildcard } from '../zookeeper/address.ts';

interface Context extends Pick<ConfigContext, 'settings' | 'mode' | 'customConfig'> {
  readonly ensemble: Ensemble | undefined;
  readonly dynamicConfig: DynamicConfigState;
}

/** Returns the settings as the operator gave them. The address depends on the mode and the ID, which can both change. */
export function withoutListedAddress(settings: Settings): Settings {
  const { clientPortAddress: origin, ...origins } = settings.origins;
  if (!origin?.isFromMemberLine) return settings;
  return { ...settings, origins, values: { ...settings.values, clientPortAddress: undefined } };
}

export function withListedAddress(context: Context): Settings {
  const { settings } = context;
  const address = findUnboundAddress(context);
  if (address === undefined || findObstacle(context, address)) return settings;
  const origin = {
    source: 'variable',
    displayName: `the client address in ${displayName(settings, 'members')}`,
    text: address,
    isFromMemberLine: true,
  } as const;
  return {
    ...settings,
    values: { ...settings.values, clientPortAddress: address },
    origins: { ...settings.origins, clientPortAddress: origin },
  };
}

/** Rejects a loopback address that cannot be bound. Any other address admits remote clients anyway, and gets only a warning. */
export function checkListedLoopback(context: Context): readonly Problem[] {
  const address = findUnboundAddress(context);
  const obstacle = address !== undefined && isLoopback(address) && findObstacle(context, address);
  if (!obstacle) return [];
  const { settings } = context;
  const subject = displayName(settings, 'members');
  const { reason, fix } = {
    'stored-address': {
      reason: 'the stored member list publishes another address',
      fix: `restrict the port with a firewall, and remove the client addresses from ${subject}`,
    },
    'dynamic-membership': {
      reason: "dynamic membership needs to reach every member's client port",
      fix: `set ${suggestSetting(settings, 'membership', 'static')} on every member; or, to keep the port open, remove the client addresses from ${subject}`,
    },
  }[obstacle];
  const message = `${subject} restricts this server's client port to ${address}, but ${reason}; the port would be open to the network`;
  return [{ id: 'loopback-address-not-bound', severity: 'error', subject, message, fix }];
}

/** Returns the listed address, unless a setting has chosen one. ZooKeeper reads the lines of a user-supplied zoo.cfg itself. */
function findUnboundAddress({ settings, ensemble, customConfig }: Context): string | undefined {
  if (!ensemble || customConfig || settings.origins.clientPortAddress) return undefined;
  const address = findListedAddress(settings, ensemble.myId);
  const isBindable = address !== undefined && (isIpAddress(address) || isLoopback(address));
  return isBindable && !isWildcard(address) ? address : undefined;
}

/** If clients must use TLS, the setting applies to the TLS port. */
function findListedAddress(settings: Settings, id: number): string | undefined {
  const line = findListedLine(settings, id);
  const address = (isPlaintextLoopbackOnly(settings.values) ? line?.secureClient : line?.client)?.address;
  return address && canonicalHost(address);
}

function findObstacle(
  context: Context,
  address: string,
): 'stored-address' | 'dynamic-membership' | undefined {
  const { settings, ensemble, mode, dynamicConfig } = context;
  // The address of the TLS port is never in the member list.
  if (!ensemble || mode === 'static' || isPlaintextLoopbackOnly(settings.values)) return undefined;
  const stored = dynamicConfig.storedList?.servers.get(ensemble.myId)?.endpoints?.client;
  if (stored && canonicalHost(stored.address ?? '') !== address) return 'stored-address';
  return mode === 'dynamic' && !suitsEveryMember(address, ensemble, settings)
    ? 'dynamic-membership'
    : undefined;
}

/** With dynamic membership, all members share one bind address. That works for loopback, if they are on one machine. */
function suitsEveryMember(address: string, { members }: Ensemble, settings: Settings): boolean {
  const areLocal = members.length === 1 || members.every(({ host }) => isLoopback(host));
  return (
    isLoopback(address) && areLocal && members.every(({ id }) => findListedAddress(settings, id) === address)
  );
}
