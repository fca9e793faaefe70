import { describe, expect, it } from 'vitest';
import { resolveServer } from '../../../src/server/server.ts';
import { buildHost, buildServer } from '../../support/fixtures/settings.ts';

const pod = buildHost('zk-0.zk');

describe('resolveServer', () => {
  it('prefers ZK_VERSION to the installed version', () => {
    expect(buildServer({ ZK_VERSION: '3.8.4' }, pod, { version: '3.9.4' }).version).toBe('3.8.4');
  });

  it('resolves the mode without changing the ZK_MEMBERSHIP setting', () => {
    const server = buildServer({ ZK_REPLICAS: '3', ZK_MEMBERSHIP: 'auto' }, pod);
    expect(server.mode).toBe('dynamic');
    expect(server.settings.values.membership).toBe('auto');
  });

  it("resolves the members again in the peers' mode", () => {
    // zk-3 is beyond the three replicas, which only dynamic membership allows.
    const server = buildServer({ ZK_REPLICAS: '3', ZK_MEMBERSHIP: 'auto' }, buildHost('zk-3.zk'));
    expect(server.ensemble).toMatchObject({ myId: 4, isJoining: true });
    expect(resolveServer(server, 'static')).toMatchObject({
      ensemble: undefined,
      ensembleProblems: [{ id: 'ordinal-outside-replicas' }],
    });
  });

  it("does not adopt the peers' mode if the static list retains its version", () => {
    const server = buildServer({ ZK_REPLICAS: '3' }, pod);
    expect(server.modes).toEqual({ initial: 'static', withVersionedPeers: 'kept' });
    expect(resolveServer({ ...server, retainedListVersion: '100000000' }).modes).toEqual({
      initial: 'static',
    });
  });

  // In `kept` mode, a static ensemble keeps the member list that ZooKeeper stored while it was dynamic.
  it.each([
    { replicas: '1', mode: 'static', isStandalone: true },
    { replicas: '1', mode: 'kept', isStandalone: false },
    { replicas: '1', mode: 'dynamic', isStandalone: false },
    { replicas: '3', mode: 'static', isStandalone: false },
  ] as const)(
    'sets isStandalone to $isStandalone with ZK_REPLICAS=$replicas in $mode mode',
    ({ replicas, mode, isStandalone }) => {
      expect(buildServer({ ZK_REPLICAS: replicas }, pod, { mode }).isStandalone).toBe(isStandalone);
    },
  );
});
