// Cases that trigger the problems of the startup decision and the peer exchange.

import { OperationalError, type Problem } from '../../../src/base/problem.ts';
import type { ProblemId } from '../../../src/base/problem-ids.ts';
import { hasEnsemble } from '../../../src/server/server.ts';
import { decideWithConfiguredList as decide } from '../../../src/startup/decision/configured-list.ts';
import type { PeerState } from '../../../src/startup/decision/peer-state.ts';
import type { WaitingPeer } from '../../../src/startup/decision/state.ts';
import type { Lookup } from '../../../src/startup/peers/dns.ts';
import { listen } from '../../../src/startup/peers/listener.ts';
import {
  identityMismatch,
  incompatiblePeer,
  unknownPeer,
  waitingForPeers,
} from '../../../src/startup/peers/problems.ts';
import { queryPeer } from '../../../src/startup/peers/query.ts';
import { buildSurveyInput } from '../../../src/startup/survey-input.ts';
import type { Member } from '../../../src/zookeeper/member.ts';
import { parseMemberList } from '../../../src/zookeeper/member-list.ts';
import { toQuorumConfig } from '../../../src/zookeeper/quorum.ts';
import type { Reply } from '../../../src/zookeeper/status.ts';
import { helloFrom } from '../../support/fixtures/hello.ts';
import {
  dataVolume,
  originalIdentity,
  recoveredIdentity,
  unrelatedIdentity,
} from '../../support/fixtures/peer-states.ts';
import { buildHost, buildServer } from '../../support/fixtures/settings.ts';
import type { ProblemCase } from './case.ts';

const peerMembers: readonly Member[] = [2, 3].map((id) => ({
  id,
  host: `zk-${id - 1}.zk-headless`,
  serverPort: 2888,
  electionPort: 3888,
  role: 'participant',
}));
const members = [1, 2, 3].map((id) => `server.${id}=zk-${id - 1}.zk-headless:2888:3888`);
const resolved: Lookup = { kind: 'found', addresses: [] };
const closed: Reply = { kind: 'closed' };
const staysOpen: Reply = { kind: 'timeout', isConnected: true, text: '' };

function buildHello(id: number, list = members, overrides: object = {}): Reply {
  const text = JSON.stringify(helloFrom(id, { members: list, ...overrides }));
  return { kind: 'answer', text };
}

function fourLetterReplies(...texts: readonly string[]): readonly Reply[] {
  return [{ kind: 'closed' }, ...texts.map((text): Reply => ({ kind: 'answer', text }))];
}

/** The content of server 1's volume. 'standalone' means data written by a standalone server. */
type Content = WaitingPeer['content'] | 'standalone';

/** Returns the problem that server 1 of 3 reports while server 2 waits and server 3 sends `replies` in order. */
async function decideWith(
  volumeContent: Content,
  lookup: Lookup,
  ...replies: readonly Reply[]
): Promise<readonly Problem[]> {
  const content = volumeContent === 'standalone' ? 'data' : volumeContent;
  const remaining = [...replies];
  const network = {
    lookup: async () => lookup,
    sendCommand: async () => remaining.shift() ?? { kind: 'closed' as const },
  };
  const hello = helloFrom(1, { volume: content, members });
  const third = await queryPeer(
    { id: 3, host: 'zk-2.zk-headless', port: 2181, electionPort: 3888 },
    hello,
    network,
  );
  const configuredList = toQuorumConfig(parseMemberList(members), 1);
  const lastMembers = volumeContent === 'standalone' ? [] : members;
  const self: WaitingPeer = {
    id: 1,
    content,
    isPrepared: false,
    isRecoverySource: false,
    configuredList,
    lastServedList: content === 'data' ? toQuorumConfig(parseMemberList(lastMembers), 1) : undefined,
    preparedVoters: [],
    membershipMode: 'static',
  };
  const second: PeerState = { kind: 'waiting', peer: { ...self, id: 2, content: 'empty' } };
  const peers = new Map([
    [2, second],
    [3, third],
  ]);
  const decision = decide(self, peers);
  if (decision.kind === 'wait') return [waitingForPeers(decision.waitingFor, self, peers, peerMembers)];
  if (decision.kind === 'reject-standalone' || decision.kind === 'reject-member-list')
    return [incompatiblePeer(decision, self, peers, peerMembers)];
  throw new Error(`expected a problem, got the decision ${decision.kind}`);
}

/** Tries to listen on a TEST-NET-1 address, which is never assigned to a host. */
async function listenOnForeignAddress(): Promise<readonly Problem[]> {
  try {
    await (await listen(2181, '192.0.2.1', () => undefined)).close();
  } catch (error) {
    if (error instanceof OperationalError) return error.problems;
    throw error;
  }
  return [];
}

function withheldRestoreNotes(): readonly Problem[] {
  const environment = {
    ZK_REPLICAS: '1',
    ZK_MEMBERSHIP: 'dynamic',
    ZK_ENSEMBLE_STATE: 'existing',
    ZK_RESTORE_FROM: '/backup.tar',
  };
  const server = buildServer(environment, buildHost('zk-0.zk'));
  return hasEnsemble(server) ? buildSurveyInput(server, { kind: 'none' }).notes : [];
}

function waitingCase(lookup: Lookup, ...replies: readonly Reply[]): ProblemCase {
  return decisionCase('waiting-for-peers', 'empty', lookup, ...replies);
}

function decisionCase(
  id: ProblemId,
  content: Content,
  lookup: Lookup,
  ...replies: readonly Reply[]
): ProblemCase {
  return { id, problems: () => decideWith(content, lookup, ...replies) };
}

export const startupDecisionProblems: readonly ProblemCase[] = [
  waitingCase(resolved, { kind: 'refused' }),
  waitingCase(resolved, { kind: 'timeout', isConnected: false, text: '' }),
  waitingCase(resolved, { kind: 'timeout', isConnected: true, text: '' }),
  waitingCase(resolved, { kind: 'unreachable', code: 'EHOSTUNREACH' }),
  waitingCase(resolved, buildHello(4)),
  waitingCase({ kind: 'failed', code: 'ENOTFOUND' }),
  waitingCase({ kind: 'failed', code: 'EAI_AGAIN' }),
  waitingCase({ kind: 'timeout' }),
  waitingCase(
    resolved,
    ...fourLetterReplies('This ZooKeeper instance is not currently serving requests\n', 'Environment:\n'),
  ),
  waitingCase(resolved),
  waitingCase(resolved, closed, closed, staysOpen, closed, closed, staysOpen),
  waitingCase(resolved, ...fourLetterReplies('Mode: leader\n', '', 'membership:\n', 'zk_quorum_size\t5\n')),
  waitingCase(resolved, ...fourLetterReplies('Mode: standalone\n')),
  decisionCase('waiting-for-peers', 'lost', resolved, { kind: 'refused' }),
  decisionCase(
    'waiting-for-peers',
    'data',
    resolved,
    ...fourLetterReplies('Mode: leader\n', '', 'server.4=a:1:2\nserver.5=b:1:2\n'),
  ),
  decisionCase(
    'waiting-for-peers',
    'data',
    resolved,
    buildHello(3, members, { volume: 'data', last: members.slice(1) }),
  ),
  { id: 'restore-from-withheld', problems: withheldRestoreNotes },
  { id: 'unknown-peer', problems: () => [unknownPeer(7)] },
  decisionCase('peer-ran-alone', 'standalone', resolved, ...fourLetterReplies('Mode: standalone\n')),
  decisionCase(
    'standalone-volume-in-ensemble',
    'standalone',
    resolved,
    buildHello(3, members, { volume: 'data', last: members, leftBy: 1 }),
  ),
  decisionCase('peer-members-differ', 'empty', resolved, buildHello(3, members.slice(0, 2))),
  ...[
    [originalIdentity, unrelatedIdentity],
    [originalIdentity, recoveredIdentity],
    [recoveredIdentity, originalIdentity],
  ].map(
    ([ours, identity]): ProblemCase => ({
      id: 'ensemble-identity-mismatch',
      problems: () => [
        identityMismatch(
          { kind: 'reject-identity', id: 2, identity, isSuperseded: identity === recoveredIdentity },
          { ...dataVolume, identity: ours },
          peerMembers,
        ),
      ],
    }),
  ),
  { id: 'client-port-unavailable', problems: listenOnForeignAddress },
];
