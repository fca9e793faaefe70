// Tests how a server finds its ID in an explicit member list.
import { describe, expect, it } from 'vitest';
import type { ProblemId } from '../../../src/base/problem-ids.ts';
import { idFromMemberList } from '../../../src/settings/derive-myid.ts';
import { resolveHostname } from '../../../src/settings/hostname.ts';
import { parseMembers } from '../../../src/zookeeper/member.ts';
import { buildHost, buildSettings } from '../../support/fixtures/settings.ts';

describe('idFromMemberList', () => {
  const list = 'server.5=alpha.lan:2888:3888 server.6=beta:2888:3888 server.7=gamma:2888:3888';
  const findId = (host: string, environment: Record<string, string> = {}, members = list) => {
    const settings = buildSettings({ ZK_SERVERS: members, ...environment });
    const result = parseMembers(members);
    if (!result.ok) throw new Error(result.expected);
    return idFromMemberList(resolveHostname(buildHost(host, false), settings), result.value, settings);
  };

  it.each<[what: string, host: string, environment: Record<string, string>, id: number]>([
    ['matches the fully qualified name', 'alpha.lan', {}, 5],
    ['matches the short name', 'beta.lan', {}, 6],
    ['ignores case', 'GAMMA', {}, 7],
    ['matches the configured host name', 'elsewhere', { ZK_HOST_NAME: 'alpha.lan' }, 5],
    ['uses the configured ID', 'elsewhere', { ZK_MY_ID: '7' }, 7],
    ['accepts a configured ID that matches the name', 'beta', { ZK_MY_ID: '6' }, 6],
  ])('%s', (_what, host, environment, id) => {
    expect(findId(host, environment)).toBe(id);
  });

  it.each<[what: string, host: string, environment: Record<string, string>, id: ProblemId, subject: string]>([
    ['no member has the name', 'delta', {}, 'own-member-missing', 'ZK_SERVERS'],
    ['the id is not in the list', 'elsewhere', { ZK_MY_ID: '8' }, 'id-not-in-list', 'ZK_MY_ID'],
    ['the ID belongs to another host', 'beta', { ZK_MY_ID: '5' }, 'id-differs-from-list', 'ZK_MY_ID'],
  ])('reports a problem when %s', (_what, host, environment, id, subject) => {
    expect(findId(host, environment)).toMatchObject({ id, subject });
  });

  it('falls back to the pod index when no member has the name', () => {
    // The index is a position in the list, counted from ZK_ORDINAL_START.
    expect(findId('elsewhere', { ZK_POD_INDEX: '2' })).toBe(7);
    expect(findId('elsewhere', { ZK_POD_INDEX: '2', ZK_ORDINAL_START: '1' })).toBe(6);
  });

  it('selects the member with a wildcard host, unless another member has the name', () => {
    const wildcard = 'server.5=alpha:2888:3888 server.6=0.0.0.0:2888:3888';
    expect(findId('elsewhere', {}, wildcard)).toBe(6);
    const message = 'ZK_SERVERS has 2 entries that match this host: "0.0.0.0" and "alpha"';
    expect(findId('alpha', {}, wildcard)).toMatchObject({ id: 'own-member-ambiguous', message });
  });

  it('requires a configured ID if several members have the name', () => {
    const local = 'localhost:2888:3888 localhost:2889:3889';
    expect(findId('localhost', {}, local)).toMatchObject({
      id: 'own-member-ambiguous',
      subject: 'ZK_SERVERS',
    });
    expect(findId('localhost', { ZK_MY_ID: '2' }, local)).toBe(2);
  });
});
