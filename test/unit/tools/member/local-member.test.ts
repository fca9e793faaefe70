import { describe, expect, it } from 'vitest';
import { resolveHostname } from '../../../../src/settings/hostname.ts';
import { resolveEnsemble } from '../../../../src/settings/members.ts';
import { createLocalMember, resolveMember } from '../../../../src/tools/member/local-member.ts';
import { toDynamicServer } from '../../../../src/volume/membership/format.ts';
import { buildHost, buildSettings } from '../../../support/fixtures/settings.ts';

/** Describes a pod's local member, and the server line that it would write for server 5. */
function describeLocalMember(name: string, variables: Readonly<Record<string, string>> = {}) {
  const settings = buildSettings({ ZK_MEMBERSHIP: 'dynamic', ZK_REPLICAS: '3', ...variables });
  const host = buildHost(name);
  const ensemble = resolveEnsemble(host, settings);
  if (!('members' in ensemble)) throw new Error(JSON.stringify(ensemble));
  const instance = { host, names: resolveHostname(host, settings), settings, environment: {} };
  const local = createLocalMember(instance, ensemble, async () => ({ kind: 'refused' }));
  const server5 = resolveMember(local, { id: 5, role: 'participant' });
  const { myId, role, host: address, port } = local;
  return {
    myId,
    role,
    address,
    port,
    line: server5 && `server.5=${toDynamicServer(server5, settings.values).text}`,
  };
}

describe('createLocalMember', () => {
  it('takes the configured role, and treats a pod beyond ZK_REPLICAS as a participant', () => {
    expect(describeLocalMember('zk-2.zk', { ZK_OBSERVERS: '1' })).toMatchObject({
      myId: 3,
      role: 'observer',
    });
    expect(describeLocalMember('zk-3.zk')).toMatchObject({ myId: 4, role: 'participant' });
  });

  it('builds the server line of a new member from its hostname and client port', () => {
    expect(describeLocalMember('zk-0.zk').line).toBe('server.5=zk-4.zk:2888:3888:participant;2181');
  });

  it('uses loopback with TLS, because the plaintext port is bound to it', () => {
    const variables = { ZK_TLS_DIR: '/tls', ZK_CLIENT_PORT_ADDRESS: '192.0.2.1' };
    const { address, port, line } = describeLocalMember('zk-0.zk', variables);
    expect([address, port]).toEqual(['127.0.0.1', 2181]);
    expect(line).toMatch(/;127\.0\.0\.1:2181$/);
  });

  it('builds no server line for an ID that is not in ZK_SERVERS', () => {
    const list = { ZK_REPLICAS: '', ZK_SERVERS: 'a:1:2 b:1:2', ZK_MY_ID: '1' };
    expect(describeLocalMember('a', list).line).toBeUndefined();
  });
});
