// Cases that trigger the problems of src/health and the failure reasons of zk-ok.

import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import type { Reason } from '../../../src/base/problem-ids.ts';
import { type CheckLevel, evaluateReply } from '../../../src/health/check.ts';
import { failWhilePending, failWhileSettling } from '../../../src/health/ensemble/conclusion.ts';
import { compareWithDesired } from '../../../src/health/ensemble/desired.ts';
import { readTopology } from '../../../src/health/ensemble/discover.ts';
import { checkLeaderInitLimit } from '../../../src/health/ensemble/init-limit.ts';
import { membersFromConfiguration } from '../../../src/health/ensemble/members.ts';
import { describePresence } from '../../../src/health/ensemble/ports.ts';
import { describeDifferences } from '../../../src/health/ensemble/replicas.ts';
import { findMissingMetrics } from '../../../src/health/ensemble/status.ts';
import { checkUnprotected } from '../../../src/health/ensemble/unprotected.ts';
import { readTls } from '../../../src/health/tls.ts';
import type { Reply } from '../../../src/zookeeper/status.ts';
import { memberStates } from '../../support/fixtures/member-states.ts';
import { srvrReply } from '../../support/fixtures/replies.ts';
import { temporaryDirectory } from '../../support/process/run.ts';
import { type ProblemCase, problemsThrown } from './case.ts';

export const healthProblems: readonly ProblemCase[] = [
  {
    id: 'tls-file-unreadable',
    problems: () => problemsThrown(() => readTls({ ca: '/nowhere/ca.pem' }, undefined, new Map())),
  },
  {
    id: 'tls-store-needs-java',
    problems: async () => {
      using directory = temporaryDirectory();
      const path = join(directory.path, 'server.jks');
      writeFileSync(path, Buffer.from('feedfeed00000002', 'hex'));
      return await problemsThrown(() => readTls({}, undefined, new Map([['ssl.keyStore.location', path]])));
    },
  },
  {
    id: 'tls-files-unusable',
    problems: () => problemsThrown(() => readTls({ pkcs12: '/etc/passwd' }, undefined, new Map())),
  },
  {
    id: 'zoo-cfg-unreadable',
    problems: () => {
      const ensemble = readTopology({ ZK_CONF_DIR: '/nowhere' }, false);
      return 'members' in ensemble ? [] : ensemble;
    },
  },
  {
    id: 'member-address-shared',
    problems: () => {
      const configuration = new Map([1, 2].map((id) => [`server.${id}`, `127.0.0.1:${id}:${id}`]));
      const ensemble = membersFromConfiguration(configuration, false, undefined);
      return 'members' in ensemble ? [] : ensemble;
    },
  },
  {
    id: 'server-unprotected',
    problems: () =>
      checkUnprotected(
        memberStates('leader follower').map((state) => ({ ...state, lacksPublishedState: true })),
        { ZK_CONF_DIR: '/nowhere' },
      ),
  },
  { id: 'metrics-missing', problems: () => findMissingMetrics(memberStates('leader')) },
  {
    id: 'leader-init-limit-too-short',
    problems: () => {
      const [leader] = memberStates(`leader!zk_approximate_data_size=${500 * 1024 ** 2}`);
      const reply = answer('tickTime=2000\ninitLimit=10\n');
      const query = async () => ({ host: 'zk-0', port: 2181, tls: undefined, reply });
      return leader ? checkLeaderInitLimit(leader, query) : [];
    },
  },
];

/** A zk-ok failure reason, with every message that can accompany it. */
export interface ReasonCase {
  readonly id: Reason;
  readonly texts: () => readonly string[];
}

const serving = { isHealthy: true, text: 'ok: 2 of 2 serve, zk-0 leads' };
const answer = (text: string): Reply => ({ kind: 'answer', text });
const mntrReply = (entries: string) => answer(`zk_version\t3.9.5\n${entries}\n`);
const evaluateAll = (...cases: readonly (readonly [CheckLevel, Reply])[]) =>
  cases.map(([level, reply]) => evaluateReply({ host: 'zk-0', port: 2181, level }, reply).text);

export const healthReasons: readonly ReasonCase[] = [
  {
    id: 'port-unknown',
    texts: () =>
      [undefined, '127.0.0.1', '10.0.2.12'].map(
        (address) =>
          describePresence({ host: 'zk-1', serverPort: 2888, electionPort: 3888 }, 'leader', address).text,
      ),
  },
  {
    id: 'members-differ',
    texts: () => {
      const members = memberStates('leader follower', [{ role: 'participant' }, { role: 'participant' }]).map(
        ({ member }) => member,
      );
      const roles = new Map([1, 2, 3].map((id) => [id, 'participant' as const]));
      return [compareWithDesired(serving, members, { roles, isOwn: () => true }, true).text];
    },
  },
  {
    id: 'request-pending',
    texts: () => [failWhilePending(serving, 'a restore is pending on this server').text],
  },
  {
    id: 'replicas-differ',
    texts: () => {
      const reading = [
        { name: 'zk-0', zxid: 0x200000040n, znodes: 66, digestMismatches: 0 },
        { name: 'zk-2', zxid: 0x200000040n, znodes: 86, digestMismatches: 40 },
      ];
      return [describeDifferences(reading, reading, reading) ?? ''];
    },
  },
  {
    id: 'settling',
    texts: () => {
      const states = memberStates('leader follower').map((state, index) => ({
        ...state,
        settlingSeconds: index * 12,
      }));
      return [failWhileSettling({ isHealthy: true, text: 'ok' }, states).text];
    },
  },
  { id: 'refused', texts: () => evaluateAll(['alive', { kind: 'refused' }]) },
  {
    id: 'timeout',
    texts: () =>
      evaluateAll(
        ['alive', { kind: 'timeout', isConnected: false, text: '' }],
        ['alive', { kind: 'timeout', isConnected: true, text: '' }],
        ['alive', { kind: 'timeout', isConnected: true, text: 'im' }],
      ),
  },
  {
    id: 'unreachable',
    texts: () =>
      evaluateAll(
        ['alive', { kind: 'unreachable', code: 'ENOTFOUND' }],
        ['alive', { kind: 'unreachable', code: 'EHOSTUNREACH' }],
      ),
  },
  { id: 'silent', texts: () => evaluateAll(['alive', { kind: 'closed' }]) },
  {
    id: 'unexpected',
    texts: () =>
      evaluateAll(
        ['alive', answer('HTTP/1.1 400 Bad Request\r\n')],
        ['alive', answer('\x15\x03\x01\x00\x02\x02\x46')],
        ['synced', answer('mntr is not executed because it is not in the whitelist.\n')],
        ['alive', { kind: 'tls-failed', code: 'ERR_TLS_CERT_ALTNAME_INVALID' }],
        ['alive', { kind: 'tls-failed', code: 'DEPTH_ZERO_SELF_SIGNED_CERT' }],
        ['alive', { kind: 'tls-failed', code: 'ERR_SSL_TLSV13_ALERT_CERTIFICATE_REQUIRED' }],
        ['alive', { kind: 'tls-failed', code: 'ERR_SSL_WRONG_VERSION_NUMBER' }],
      ),
  },
  {
    id: 'not-serving',
    texts: () =>
      evaluateAll(['ready', answer('This ZooKeeper instance is not currently serving requests\n')]),
  },
  {
    id: 'read-only',
    texts: () =>
      evaluateAll(
        ['ready', answer(srvrReply('read-only'))],
        ['synced', mntrReply('zk_server_state\tread-only')],
      ),
  },
  {
    id: 'not-synced',
    texts: () =>
      evaluateAll(
        ['synced', mntrReply('zk_server_state\tfollower\nzk_peer_state\tfollowing - synchronization')],
        ['synced', mntrReply('zk_server_state\tleader\nzk_quorum_size\t3\nzk_synced_followers\t0')],
      ),
  },
];
