import { describe, expect, it } from 'vitest';
import { buildPlan } from '../../../src/server/validate.ts';
import { parseHistory } from '../../../src/volume/records/history-json.ts';
import { emptyVolume } from '../../../src/volume/volume.ts';
import { buildHost, buildServer, renderFiles } from '../../support/fixtures/settings.ts';

const host = buildHost('zk-0.zk');
const zooCfg = '/opt/zookeeper/conf/zoo.cfg';
const singleServer = { ZK_REPLICAS: '1' };

describe('renderPlan', () => {
  // A server with peers also allows conf and envi, which the peers send while they start.
  it.each([
    ['1', 'ruok, srvr', 'ruok, srvr'],
    ['2', 'ruok, srvr', 'ruok, srvr, conf, envi'],
    ['2', '*', '*'],
  ])('renders the 4lw whitelist for %s replicas from "%s" as "%s"', (replicas, configured, written) => {
    const files = renderFiles({ ZK_REPLICAS: replicas, ZK_4LW_COMMANDS_WHITELIST: configured }, host);
    expect(files.get(zooCfg)).toContain(`\n4lw.commands.whitelist=${written}\n`);
  });

  it('sets only snapshot.trust.empty to replay complete logs without a snapshot', () => {
    const volume = { ...emptyVolume, hasTransactionLogs: true, isReplayComplete: true };
    const trusting = renderFiles({ ...singleServer, ZK_SNAPSHOT_TRUST_EMPTY: 'true' }, host);
    expect(renderFiles(singleServer, host, { volume }).get(zooCfg)).toBe(trusting.get(zooCfg));
  });

  it('creates the transaction log and member list directories in advance', () => {
    const { plan } = buildPlan(
      buildServer({ ...singleServer, ZK_MEMBERSHIP: 'dynamic' }, host, { mode: 'dynamic' }),
    );
    expect(plan?.directories.slice(-2)).toEqual([
      '/var/lib/zookeeper/data/membership',
      '/var/lib/zookeeper/log/version-2',
    ]);
  });

  it('makes only myid durable, and needs no variables in addition to java.env', () => {
    const { plan } = buildPlan(buildServer(singleServer, host));
    // Files with `isDisposable` are rewritten at every startup, so they need not survive a crash.
    expect(plan?.files.filter(({ isDisposable }) => !isDisposable)).toMatchObject([
      { path: '/var/lib/zookeeper/data/myid' },
    ]);
    expect(plan?.environment).toEqual({});
  });

  it.each(['static', 'dynamic'] as const)(
    'writes a parsable history in %s mode when the ZooKeeper version is unknown',
    (mode) => {
      const { plan } = buildPlan(buildServer({ ...singleServer, ZK_MEMBERSHIP: mode }, host, { mode }), {
        kind: 'bootstrapped',
      });
      expect(parseHistory(plan?.volumeFiles.at(-1)?.text)?.started.zookeeper).toBeNull();
    },
  );
});
