// Tests how zk-ok evaluates one server's reply at each check level: alive (ruok), ready (srvr) and synced (mntr).

import { describe, expect, it } from 'vitest';
import { type CheckLevel, evaluateReply } from '../../../src/health/check.ts';
import type { Reply } from '../../../src/zookeeper/status.ts';
import { replies, srvrReply } from '../../support/fixtures/replies.ts';

const answer = (text: string): Reply => (text === '' ? { kind: 'closed' } : { kind: 'answer', text });
const request = (level: CheckLevel) => ({ host: '127.0.0.1', port: 2181, level });

describe.each(replies)('evaluateReply with the reply $name', ({ bytes, alive, ready }) => {
  it(`reports liveness as ${alive} and readiness as ${ready}`, () => {
    expect(evaluateReply(request('alive'), answer(bytes)).reason).toBe(alive);
    expect(evaluateReply(request('ready'), answer(bytes)).reason).toBe(ready);
  });
  it('returns one line of text that starts with the reason', () => {
    for (const level of ['alive', 'ready', 'synced'] as const) {
      const { reason, text } = evaluateReply(request(level), answer(bytes));
      expect(text).toMatch(new RegExp(`^${reason}: 127\\.0\\.0\\.1:2181 [\\x20-\\x7e]+$`));
      expect(text.length).toBeLessThan(260);
    }
  });
});

/** Returns a reply to mntr with these metrics. */
const monitor = (entries: Readonly<Record<string, string>>) =>
  Object.entries({ zk_version: '3.8.0', ...entries })
    .map(([key, value]) => `${key}\t${value}\n`)
    .join('');

describe('evaluateReply with --synced', () => {
  it.each([
    ['a standalone server', { zk_server_state: 'standalone' }, 'ok'],
    ['a follower', { zk_server_state: 'follower', zk_peer_state: 'following - broadcast' }, 'ok'],
    ['a 3.4 follower', { zk_server_state: 'follower' }, 'ok'],
    ['an observer', { zk_server_state: 'observer', zk_peer_state: 'observing - broadcast' }, 'ok'],
    [
      'a follower that is still syncing',
      { zk_server_state: 'follower', zk_peer_state: 'following - synchronization' },
      'not-synced',
    ],
    [
      'a leader with one of two followers',
      { zk_server_state: 'leader', zk_quorum_size: '3', zk_synced_followers: '1' },
      'ok',
    ],
    [
      'a leader without followers',
      { zk_server_state: 'leader', zk_quorum_size: '3', zk_synced_followers: '0' },
      'not-synced',
    ],
    [
      'a leader with one of three followers',
      { zk_server_state: 'leader', zk_quorum_size: '4', zk_synced_followers: '1' },
      'not-synced',
    ],
    ['a 3.4 leader', { zk_server_state: 'leader', zk_followers: '2', zk_synced_followers: '2' }, 'ok'],
    [
      'a leader with numbers in the Prometheus provider format',
      { zk_server_state: 'leader', zk_quorum_size: '3.0', zk_synced_followers: '1.0' },
      'ok',
    ],
    [
      'a follower with labeled metrics',
      { zk_server_state: 'follower', 'zk_gc_count{gc="G1 Old Generation"}': '0.0' },
      'ok',
    ],
    ['a leader without follower counts', { zk_server_state: 'leader' }, 'not-synced'],
    ['a read-only server', { zk_server_state: 'read-only' }, 'read-only'],
    ['a server that reports no state', {}, 'not-synced'],
  ])('evaluates the metrics of %s', (_, entries, reason) => {
    expect(evaluateReply(request('synced'), answer(monitor(entries as Record<string, string>))).reason).toBe(
      reason,
    );
  });
  it('rejects replies to srvr and ruok', () => {
    expect(evaluateReply(request('synced'), answer(srvrReply('leader'))).reason).toBe('unexpected');
    expect(evaluateReply(request('synced'), answer('imok')).reason).toBe('unexpected');
  });
});

it('accepts read-only mode as ready only when that is allowed', () => {
  const reply = answer(srvrReply('read-only'));
  expect(evaluateReply({ ...request('ready'), allowReadOnly: true }, reply).reason).toBe('ok');
  expect(evaluateReply({ ...request('ready'), allowReadOnly: false }, reply).reason).toBe('read-only');
});

it('puts an IPv6 address in brackets', () => {
  expect(evaluateReply({ host: '::1', port: 1, level: 'alive' }, answer('imok')).text).toBe(
    'ok: [::1]:1 is alive',
  );
});

describe('evaluateReply without a reply', () => {
  it.each<[Reply, string]>([
    [{ kind: 'refused' }, 'refused'],
    [{ kind: 'closed' }, 'silent'],
    [{ kind: 'timeout', isConnected: false, text: '' }, 'timeout'],
    [{ kind: 'timeout', isConnected: true, text: 'im' }, 'timeout'],
    [{ kind: 'unreachable', code: 'ENOTFOUND' }, 'unreachable'],
    [{ kind: 'tls-failed', code: 'DEPTH_ZERO_SELF_SIGNED_CERT' }, 'unexpected'],
  ])('reports %j as %s', (reply, reason) => {
    for (const level of ['alive', 'ready', 'synced'] as const) {
      const result = evaluateReply(request(level), reply);
      expect(result.reason).toBe(reason);
      expect(result.text).toMatch(new RegExp(`^${reason}: 127\\.0\\.0\\.1:2181 [\\x20-\\x7e]+$`));
    }
  });

  it.each([
    ['ENOTFOUND', /does not resolve \(ENOTFOUND\)$/],
    ['EAI_AGAIN', /does not resolve \(EAI_AGAIN\)$/],
    ['EHOSTUNREACH', /cannot be reached \(EHOSTUNREACH\)$/],
  ])('explains the network error %s', (code, text) => {
    expect(evaluateReply(request('alive'), { kind: 'unreachable', code }).text).toMatch(text);
  });

  it.each([
    ['ERR_TLS_CERT_ALTNAME_INVALID', /--server-name/],
    ['DEPTH_ZERO_SELF_SIGNED_CERT', /--ca/],
    ['UNABLE_TO_VERIFY_LEAF_SIGNATURE', /--ca/],
    ['ERR_SSL_SSLV3_ALERT_CERTIFICATE_REQUIRED', /--cert/],
    ['ERR_SSL_WRONG_VERSION_NUMBER', /may not expect TLS/],
  ])('suggests a fix for the TLS error %s', (code, text) => {
    expect(evaluateReply(request('alive'), { kind: 'tls-failed', code }).text).toMatch(text);
  });
});

it('rejects a reply to mntr as a reply to srvr', () => {
  expect(
    evaluateReply(request('ready'), answer('zk_version\t3.9.5\nzk_server_state\tfollower\n')).reason,
  ).toBe('unexpected');
});

it.each([
  ['zk_server_state\tleader\nzk_followers\t4\nzk_synced_followers\t1', 'a quorum of 5 servers needs 2'],
  ['zk_server_state\tlooking', 'zk_server_state is "looking"'],
])('explains why a server before 3.6 with %j is not in sync', (entries, explanation) => {
  expect(evaluateReply(request('synced'), answer(`zk_version\t3.5.10\n${entries}\n`))).toMatchObject({
    reason: 'not-synced',
    text: expect.stringContaining(explanation),
  });
});

it.each([
  '> ruok is not executed because it is not in the whitelist.\n',
  'ruok is not executed because it is not in the whitelist.\n>',
  '> This ZooKeeper instance is not currently serving requests\n',
])('rejects a ZooKeeper message with surrounding text: %j', (text) => {
  expect(evaluateReply(request('alive'), answer(text)).reason).toBe('unexpected');
});

it('does not suggest --ca for a connection reset during the handshake', () => {
  expect(evaluateReply(request('alive'), { kind: 'tls-failed', code: 'ECONNRESET' }).text).toMatch(
    /may not expect TLS$/,
  );
});

it.each([
  ['CERT_HAS_EXPIRED', /has expired; renew it/],
  ['CERT_NOT_YET_VALID', /clock/],
  ['INVALID_PURPOSE', /serverAuth/],
  ['DEPTH_ZERO_SELF_SIGNED_CERT', /PEM file/],
  ['ERR_SSL_SSL/TLS_ALERT_CERTIFICATE_UNKNOWN', /rejected the client certificate/],
  ['ERR_SSL_TLSV1_ALERT_UNKNOWN_CA', /rejected the client certificate/],
])('names the cause of the TLS error %s', (code, advice) => {
  expect(evaluateReply(request('alive'), { kind: 'tls-failed', code }).text).toMatch(advice);
});
