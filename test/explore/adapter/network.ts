// Models the network for the product code: the state that a server presents to its peers, and the replies that it gets.

import type { DesiredMembers } from '../../../src/server/desired-members.ts';
import { hasEnsemble, resolveServer } from '../../../src/server/server.ts';
import { findVolumeErrors } from '../../../src/server/validate.ts';
import type { PeerState, PeerStates } from '../../../src/startup/decision/peer-state.ts';
import { isIntactMember, type LocalState } from '../../../src/startup/decision/state.ts';
import { buildHello, decodeHello, encodeHello, toWaitingPeer } from '../../../src/startup/peers/hello.ts';
import { buildSurveyInput } from '../../../src/startup/survey-input.ts';
import type { MemberIdAndRole } from '../../../src/volume/membership/format.ts';
import { newIdentity } from '../../../src/zookeeper/ensemble-id.ts';
import { parseMemberList } from '../../../src/zookeeper/member-list.ts';
import { parsePublishedState } from '../../../src/zookeeper/published-state.ts';
import { memoize } from '../model/intern.ts';
import {
  type Deployment,
  type Disk,
  idsUpTo,
  type Jvm,
  lastZxid,
  type Server,
  type State,
  writesOn,
} from '../model/state.ts';
import { runningAtConnectionLimit, stoppedBehindProxy } from './closed-ports.ts';
import { buildInputs, formatServerLines, hostName, timeAt } from './volume.ts';

export interface SurveyResult {
  readonly self: LocalState;
  readonly peers: PeerStates;
}

/** Resolves and validates a server. `member` is undefined if the settings do not include it. */
export const inspect = memoize((id: number, pod: Deployment, disk: Disk, mode: Server['mode']) => {
  const server = resolveServer(buildInputs(id, pod, disk), mode);
  const member = hasEnsemble(server) ? server : undefined;
  const problems = member ? findVolumeErrors(member) : server.ensembleProblems;
  return { member, errors: problems.map((problem) => problem.id) };
});

export function desiredMembers(replicas: number): readonly MemberIdAndRole[] {
  return idsUpTo(replicas).map((id) => ({ id, role: 'participant' }));
}

/**
 * What a survey knows about the StatefulSet: its number of replicas, or nothing (`unknown`). The `initial` survey does not
 * read the transaction log either.
 */
type Replicas = number | 'unknown' | 'initial';

const resolveSurvey = memoize(
  (id: number, pod: Deployment, disk: Disk, mode: Server['mode'], replicas: Replicas) => {
    const { member } = inspect(id, pod, disk, mode);
    if (!member) return undefined;
    const desired: DesiredMembers =
      typeof replicas === 'number' && pod.hasApiServer && member.mode === 'dynamic'
        ? { kind: 'members', members: desiredMembers(replicas), isConfiguredList: false }
        : { kind: 'none' };
    const resolved = buildSurveyInput(member, replicas === 'initial' ? undefined : desired);
    const isReadable = replicas !== 'initial' && disk.log && !disk.isCorrupt;
    const self = {
      ...resolved.self,
      lastWrite: isReadable ? { zxid: BigInt(lastZxid(disk)), time: null } : undefined,
    };
    const received = decodeHello(encodeHello(buildHello(resolved, self)));
    if (!received) throw new Error(`the hello of server ${id} cannot be decoded`);
    return { self, others: resolved.otherMembers, hello: toWaitingPeer(received) };
  },
);

/** Queries the peers as a command does, with the desired members and the last write known. */
export function survey(state: State, server: Server): SurveyResult {
  return queryPeers(state, server, state.replicas);
}

/** Queries the peers as the `query-peers` step does. */
export function initialSurvey(state: State, server: Server): SurveyResult {
  return queryPeers(state, server, 'initial');
}

/** Queries the peers as the `wait-for-peers` step does, in which an intact member does not contact the API server. */
export function waitSurvey(state: State, server: Server, self: LocalState): SurveyResult {
  return queryPeers(state, server, isIntactMember(self) ? 'unknown' : state.replicas);
}

function queryPeers(state: State, { id, pod, disk, mode }: Server, replicas: Replicas): SurveyResult {
  const resolved = pod && resolveSurvey(id, pod, disk, mode, replicas);
  if (!resolved) throw new Error(`server ${id} cannot survey its peers`);
  return {
    self: resolved.self,
    peers: new Map(resolved.others.map((peer) => [peer.id, query(state, peer.id, peer.host)])),
  };
}

const refused: PeerState = { kind: 'absent', reason: 'connection refused', cause: 'down' };
const held: PeerState = { kind: 'absent', reason: 'its volume is refused', cause: 'on-hold' };

const strangerReplies = {
  empty: { kind: 'standalone', zxid: 0n, isUnused: true },
  used: { kind: 'standalone', zxid: 9n, isUnused: false },
  // Clients have connected, but have not written.
  recreated: { kind: 'standalone', zxid: 9n, isUnused: true, identity: newIdentity('stranger', timeAt(100)) },
} as const;

function query(
  { servers, originals, replicas, deployment, stranger }: State,
  id: number,
  host: string,
): PeerState {
  if (stranger?.id === id) return strangerReplies[stranger.kind];
  const down = deployment.hasProxies && id <= replicas ? stoppedBehindProxy : refused;
  const server = [servers[id - 1], originals[id - 1]].find(
    (candidate) => candidate?.pod && hostName(id, candidate.pod.domain) === host,
  );
  if (!server?.pod) return down;
  const { pod, disk, mode, jvm, leader, error } = server;
  if (jvm?.isAtConnectionLimit) return runningAtConnectionLimit;
  if (jvm) {
    const role = leader === id ? 'leader' : 'follower';
    return buildReply(jvm, leader === undefined ? undefined : role, lastZxid(disk), writesOn([server]) === 0);
  }
  // The Kubernetes manifests hold the container after a volume error. Elsewhere the container exits.
  if (error || inspect(id, pod, disk, mode).errors.length > 0) return pod.hasApiServer ? held : down;
  const peer = resolveSurvey(id, pod, disk, mode, replicas)?.hello;
  return peer ? { kind: 'waiting', peer } : down;
}

/** @param mode undefined while the server has no leader */
const buildReply = memoize(
  (jvm: Jvm, mode: string | undefined, zxid: number, isUnused: boolean): PeerState => {
    const { voters, ...published } = parsePublishedState(jvm.environment) ?? {};
    const data = { zxid: BigInt(zxid), isUnused };
    if (jvm.mode === 'standalone')
      return { kind: 'standalone', ...data, identity: parsePublishedState(jvm.environment)?.identity };
    if (mode === undefined)
      return { kind: 'running-without-quorum', reportedVoters: voters && { voters }, ...published };
    const configuration = parseMemberList(
      formatServerLines(jvm.configuration),
      BigInt(jvm.configuration.version),
    );
    return {
      kind: 'serving',
      mode,
      reportedVoters: jvm.configuration,
      configuration,
      ...data,
      ...published,
    };
  },
);
