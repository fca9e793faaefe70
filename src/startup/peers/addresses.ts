// Chooses the addresses and ports on which servers query each other.
//
// Queries normally go to the client port. ZooKeeper's members never use that port among themselves, so it may be missing
// from the member list, bound to another address, or blocked by a firewall. The quorum and election ports are the fallback.

import type { Member } from '../../zookeeper/member.ts';
import type { Listener } from './listener.ts';
import type { PeerAddress } from './query.ts';

export interface QuorumPortFallback {
  /** This server's entry in the member list. */
  readonly localEntry: Member;
  /** True to use the fallback for every member. Otherwise, it is used only for members without a listed client port. */
  readonly isForAllMembers?: boolean;
  /** True if ZooKeeper will bind its quorum port to all addresses instead of this server's host. */
  readonly listensOnAllAddresses?: boolean | undefined;
}

export interface PeerAddresses {
  /** The peers to query, including observers. */
  readonly otherMembers: readonly Member[];
  /** The entries of the stored list, whose addresses ZooKeeper uses. They differ from the settings if a member has moved. */
  readonly storedMembers?: readonly Member[];
  /** This server's client port, which is also assumed for members whose entry has none. */
  readonly clientPort: number;
  /** Undefined if only client ports are used. */
  readonly quorumPortFallback?: QuorumPortFallback | undefined;
}

/** Returns the member's distinct addresses, the stored ones first. */
export function listAddresses(member: Member, addresses: PeerAddresses): readonly PeerAddress[] {
  // A stored entry normally has no client port, and then takes the configured one.
  const stored = (addresses.storedMembers ?? [])
    .filter(({ id }) => id === member.id)
    .map((entry) => ({ ...member, ...entry }));
  const all = [...stored, member].map((entry) => peerAddress(entry, addresses));
  return [...new Map(all.map((address) => [JSON.stringify(address), address])).values()];
}

function peerAddress(member: Member, addresses: PeerAddresses): PeerAddress {
  const { id, host, clientPort, serverPort, electionPort } = member;
  const { otherMembers, quorumPortFallback } = addresses;
  const address = { id, host, port: clientPort ?? addresses.clientPort, electionPort };
  if (!quorumPortFallback || !usesFallback(member, quorumPortFallback)) return address;
  const allMembers = [quorumPortFallback.localEntry, ...otherMembers];
  const hasOtherMemberOnHost = allMembers.some((other) => other.id !== id && other.host === host);
  // A shared host matters only if the client port is a guess, because the port may then belong to another member.
  const isClientPortGuessed = clientPort === undefined;
  const mayReachOtherMember = hasOtherMemberOnHost && isClientPortGuessed;
  return { ...address, fallback: { serverPort, mayReachOtherMember } };
}

/**
 * Opens this server's quorum port if peers may fall back to it. They rarely need the fallback, so a failure is ignored.
 * @param clientAddress the address of the client port, which is used if the listed host is not local, such as a Service
 */
export async function listenOnQuorumPort(
  { quorumPortFallback }: PeerAddresses,
  clientAddress: string | undefined,
  listen: (port: number, address: string | undefined) => Promise<Listener>,
): Promise<Listener | undefined> {
  if (!quorumPortFallback || !usesFallback(quorumPortFallback.localEntry, quorumPortFallback))
    return undefined;
  const { host, serverPort } = quorumPortFallback.localEntry;
  return listen(serverPort, quorumPortFallback.listensOnAllAddresses ? undefined : host)
    .catch(() => listen(serverPort, clientAddress))
    .catch(() => undefined);
}

function usesFallback({ clientPort }: Member, { isForAllMembers = false }: QuorumPortFallback): boolean {
  return isForAllMembers || clientPort === undefined;
}
