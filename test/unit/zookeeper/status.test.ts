import { describe, expect, it } from 'vitest';
import { lastTransaction, parseMntr, parsePartialSrvr, parseSrvr } from '../../../src/zookeeper/status.ts';
import { srvrReply } from '../../support/fixtures/replies.ts';

describe('parseSrvr', () => {
  it('parses a complete reply', () => {
    expect(parseSrvr(srvrReply('follower'))).toEqual({
      mode: 'follower',
      version: '3.8.0',
      zxid: 0x100000007n,
      latencyMs: { min: 0, avg: 0.5, max: 12 },
      connections: 1,
      counters: { received: 120, sent: 119, outstanding: 0, znodes: 6 },
    });
  });

  it('leaves missing fields undefined', () => {
    const reply = 'Zookeeper version: x\nMode: leader\nNode count: 6\n';
    expect(parseSrvr(reply)).toEqual({ mode: 'leader', version: 'x', counters: { znodes: 6 } });
  });

  it.each([
    '',
    'imok',
    'Mode: leader\nNode count: 6\n',
    srvrReply('leader').slice(0, -1),
    `${srvrReply('leader')}Proposal`,
  ])('rejects %j', (reply) => {
    expect(parseSrvr(reply)).toBeUndefined();
  });
});

describe('parsePartialSrvr', () => {
  it('accepts a reply that has only the mode', () => {
    expect(parsePartialSrvr('Mode: leader\n')).toEqual({ mode: 'leader', counters: {} });
  });
});

describe('lastTransaction', () => {
  const parseZxid = (text: string) => lastTransaction(parsePartialSrvr(`Zxid: ${text}\nMode: leader\n`));

  it.each([
    ['0x0', 0n],
    ['0x100000007', 0x1_0000_0007n],
    ['0xff00000000', 0xff_0000_0000n],
    ['0x7fffffffffffffff', 0x7fff_ffff_ffff_ffffn],
  ])('returns the zxid %s', (text, zxid) => {
    expect(parseZxid(text)).toBe(zxid);
  });

  it('returns undefined for a server without data', () => {
    expect(parseZxid('0xffffffffffffffff')).toBeUndefined();
  });

  it.each(['0x', '7', '0x10000000000000000', '-0x1'])('ignores the malformed zxid %s', (text) => {
    expect(parseZxid(text)).toBeUndefined();
  });
});

describe('parseMntr', () => {
  it('returns the values by key', () => {
    expect(parseMntr('zk_version\t3.8.0, built on\nzk_server_state\tleader\nzk_last\t\n')).toEqual(
      new Map([
        ['zk_version', '3.8.0, built on'],
        ['zk_server_state', 'leader'],
        ['zk_last', ''],
      ]),
    );
  });

  it('accepts Prometheus labels that contain spaces', () => {
    const key = 'zk_jvm_gc_collection_seconds_count{gc="G1 Young Generation"}';
    expect(parseMntr(`zk_version\t3.9.5\n${key}\t5.0\n`)?.get(key)).toBe('5.0');
  });

  it.each(['zk_cnt_app_write_per_namespace', 'zk_write_per_namespace_count{key="app"}'])(
    'omits %s unless namespaces are requested',
    (key) => {
      const reply = `zk_version\t3.9.7\n${key}\t5\nzk_quorum_size\t3\n`;
      expect([...(parseMntr(reply)?.keys() ?? [])]).toEqual(['zk_version', 'zk_quorum_size']);
      expect(parseMntr(reply, { withNamespaces: true })?.get(key)).toBe('5');
    },
  );

  it.each([
    '',
    'imok',
    'zk_version\t3.8.0',
    'zk_version\t3.8.0\nzk_x 1\n',
    'zk_version\t3.8.0\n\tx\n',
    'zk_version\t3.8.0\n\n',
    'zk_version\t3.8.0\nzk_\0\t1\n',
    'zk_server_state\tleader\n',
    'HTTP/1.1 200\nzk_version\t3.9.4\n',
  ])('rejects %j', (reply) => expect(parseMntr(reply)).toBeUndefined());
});
