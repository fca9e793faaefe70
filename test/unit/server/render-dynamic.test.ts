// Tests the files that startup writes to the volume and removes from it with dynamic membership.
//
// ZooKeeper stores each committed member list as zoo.cfg.dynamic.VERSION (in hexadecimal), and a proposed list as
// zoo.cfg.dynamic.next. `outcome` is the result of querying the peers, and is absent before they are queried.

import { describe, expect, it } from 'vitest';
import { withDynamicEntries } from '../../../src/health/client-port.ts';
import type { Server } from '../../../src/server/server.ts';
import { buildPlan } from '../../../src/server/validate.ts';
import { noDynamicConfig } from '../../../src/volume/membership/directory.ts';
import { parseDynamicConfig } from '../../../src/volume/membership/format.ts';
import type { History } from '../../../src/volume/records/history.ts';
import { renderHistory } from '../../../src/volume/records/history-json.ts';
import { emptyFingerprint, emptyVolume } from '../../../src/volume/volume.ts';
import { formatMemberList, parseMemberList } from '../../../src/zookeeper/member-list.ts';
import type { StartupOutcome } from '../../../src/zookeeper/startup-outcome.ts';
import { parseProperties } from '../../../src/zookeeper/zoo-cfg.ts';
import { buildHost, buildServer } from '../../support/fixtures/settings.ts';

const dataDir = '/var/lib/zookeeper/data';
const directory = `${dataDir}/membership`;
const lines = [1, 2, 3].map((id) => `server.${id}=zk-${id - 1}.zk:2888:3888:participant;2181`);
const listWithoutClientPorts = `${lines.join('\n')}\n`.replaceAll(';2181', '');
const pastStartup = {
  members: parseMemberList(lines.map((line) => line.replace(':participant;2181', ''))),
  id: 1,
  zookeeper: '3.9.4',
  toolkit: '0.1.0',
  time: '2026-01-01T00:00:00.000Z',
};

/** Builds a volume with data, whose history records the membership mode. `{}` stands for static membership. */
function volumeWith(membership: Pick<History, 'membership'>) {
  const history = renderHistory({
    volumeId: 'b2b7',
    origin: 'bootstrapped',
    first: pastStartup,
    served: pastStartup,
    started: { ...pastStartup, before: emptyFingerprint },
    ...membership,
  });
  return { ...emptyVolume, myId: '1\n', hasValidSnapshot: true, hasTransactionLogs: true, history };
}

// The committed list has version 9. The volume also has the initial list and a newer file with version 0xa.
const storedList = parseDynamicConfig(lines.slice(0, 2).join('\n'), 9n);
const files = ['zoo.cfg.dynamic', 'zoo.cfg.dynamic.9', 'zoo.cfg.dynamic.a'].map(
  (name) => `${directory}/${name}`,
);

/** Returns the files that server 1 writes to its volume and removes from it. */
function planStartup(
  { outcome, ...overrides }: Partial<Server> & { outcome?: StartupOutcome },
  settings: Readonly<Record<string, string>> = {},
) {
  const environment = { ZK_MEMBERSHIP: 'dynamic', ZK_REPLICAS: '3', ZK_DATA_LOG_DIR: dataDir, ...settings };
  const server = buildServer(environment, buildHost('zk-0.zk'), {
    mode: 'dynamic',
    version: '3.9.4',
    ...overrides,
  });
  const { plan, problems } = buildPlan(server, outcome);
  if (!plan) throw new Error(JSON.stringify(problems));
  const written = new Map(
    plan.volumeFiles
      .filter(({ isRemoved }) => !isRemoved)
      .map(({ path, text }) => [path.replace(`${dataDir}/`, ''), text]),
  );
  const removed = [
    ...plan.removedFiles,
    ...plan.volumeFiles.filter(({ isRemoved }) => isRemoved).map(({ path }) => path),
  ].map((path) => path.replace(`${dataDir}/`, ''));
  const dynamicFileName = /^dynamicConfigFile=.*\/(.*)$/m.exec(written.get('membership/zoo.cfg') ?? '')?.[1];
  return {
    step: plan.prerequisite,
    written,
    removed,
    dynamicFileName,
    problemIds: problems.map(({ id }) => id),
  };
}

describe('buildPlan with dynamic membership', () => {
  it('allows the four-letter commands that joining servers need, even for a sole member', () => {
    const singleServer = { ZK_REPLICAS: '1', ZK_4LW_COMMANDS_WHITELIST: 'ruok' };
    const { written } = planStartup({ outcome: { kind: 'bootstrapped' } }, singleServer);
    expect(written.get('membership/zoo.cfg')).toContain('4lw.commands.whitelist=ruok, srvr, conf, envi\n');
  });

  it('keeps the client addresses of an adopted list that no peer reports', () => {
    const adopted = lines.map((line) => line.replace(';', ';0.0.0.0:'));
    const volume = { ...volumeWith({}), history: undefined, membersInData: adopted };
    const { written } = planStartup(
      { mode: 'kept', volume, outcome: { kind: 'joined' } },
      { ZK_MEMBERSHIP: 'static' },
    );
    expect(written.get('membership/zoo.cfg.dynamic')).toBe(`${adopted.join('\n')}\n`);
  });

  it('writes nothing to an empty volume before the peers are queried', () => {
    const { step, written } = planStartup({});
    expect(step).toBe('consult-peers');
    expect([...written]).toEqual([]);
  });

  it('bootstraps with the configured member list', () => {
    const { written, dynamicFileName } = planStartup({ outcome: { kind: 'bootstrapped' } });
    expect(dynamicFileName).toBe('zoo.cfg.dynamic');
    expect(written.get('membership/zoo.cfg.dynamic')).toBe(listWithoutClientPorts);
    expect(written.get('membership/zoo.cfg')).not.toMatch(/^server\./m);
    expect(written.get('initialize')).toMatch(/^bootstrap/);
    expect(JSON.parse(written.get('zk-bootstrap.json') ?? '').membership).toBe('dynamic');
  });

  it('keeps the stored member list and removes only older versions', () => {
    const volume = volumeWith({ membership: 'dynamic' });
    const { written, removed, dynamicFileName } = planStartup({
      volume,
      dynamicConfig: { ...noDynamicConfig, storedList, listPaths: files },
    });
    expect(dynamicFileName).toBe('zoo.cfg.dynamic.9');
    expect([...written.keys()]).toEqual(['membership/zoo.cfg', 'zk-bootstrap.json']);
    expect(removed).toEqual(['membership/zoo.cfg.dynamic']);
  });

  it('copies a proposed member list, and restores it after ZooKeeper has deleted it', () => {
    const volume = volumeWith({ membership: 'dynamic' });
    const text = `${lines[0]}\nversion=a\n`;
    const saved = planStartup({
      volume,
      dynamicConfig: { ...noDynamicConfig, storedList, pendingList: text },
    });
    expect(saved.written.get('membership/zoo.cfg.next-kept')).toBe(text);
    const restored = planStartup({
      volume,
      dynamicConfig: { ...noDynamicConfig, storedList, pendingListCopy: text },
    });
    expect(restored.written.get('membership/zoo.cfg.dynamic.next')).toBe(text);
  });

  it('converts a static volume without using leftovers from earlier dynamic membership', () => {
    const dynamicConfig = {
      ...noDynamicConfig,
      storedList,
      listPaths: files,
      pendingListCopy: `${lines[0]}\nversion=a\n`,
    };
    const { written, removed, dynamicFileName } = planStartup({ volume: volumeWith({}), dynamicConfig });
    expect(dynamicFileName).toBe('zoo.cfg.dynamic');
    expect(written.get('membership/zoo.cfg.dynamic')).toBe(listWithoutClientPorts);
    expect(removed).toEqual([
      'membership/zoo.cfg.dynamic.9',
      'membership/zoo.cfg.dynamic.a',
      'membership/zoo.cfg.dynamic.next',
      'membership/zoo.cfg.next-kept',
    ]);
  });

  it('queries the peers instead of bootstrapping if the pod ordinal exceeds ZK_REPLICAS', () => {
    expect(planStartup({ outcome: { kind: 'bootstrapped' } }, { ZK_HOST_NAME: 'zk-5.zk' }).step).toBe(
      'consult-peers',
    );
  });

  it('reports an address that differs from the stored list, unless that list is a leftover', () => {
    const dynamicConfig = {
      ...noDynamicConfig,
      storedList: parseDynamicConfig(`server.1=other:2888:3888;2181\n${lines[1]}`, 9n),
    };
    expect(planStartup({ volume: volumeWith({ membership: 'dynamic' }), dynamicConfig }).problemIds).toEqual([
      'member-address-differs',
    ]);
    expect(planStartup({ volume: volumeWith({}), dynamicConfig }).problemIds).toEqual([]);
  });

  it('omits a scaled-down pod from the member list when converting its static volume', () => {
    const volume = { ...volumeWith({}), myId: '4\n' };
    const { written } = planStartup({ volume }, { ZK_HOST_NAME: 'zk-3.zk' });
    expect(written.get('membership/zoo.cfg.dynamic')).toBe(listWithoutClientPorts);
  });
});

describe('buildPlan for an empty volume that joins a serving ensemble', () => {
  const outcome = { kind: 'joined', configuration: parseMemberList(lines.slice(0, 2), 9n) } as const;

  it('removes the marker of an earlier bootstrap attempt, so that the server cannot vote without data', () => {
    const { written, removed } = planStartup({
      outcome,
      volume: { ...emptyVolume, marker: 'bootstrap of 1 2 3\n' },
    });
    expect(written.has('initialize')).toBe(false);
    expect(removed).toContain('initialize');
    expect(JSON.parse(written.get('zk-bootstrap.json') ?? '').origin).toBe('joined');
  });

  it.each([2, 5])('adds zk-%i to the member list as an observer', (ordinal) => {
    const { written, dynamicFileName } = planStartup({ outcome }, { ZK_HOST_NAME: `zk-${ordinal}.zk` });
    const localLine = `server.${ordinal + 1}=zk-${ordinal}.zk:2888:3888:observer;2181`;
    expect(written.get(`membership/${dynamicFileName}`)).toBe(`${lines[0]}\n${lines[1]}\n${localLine}\n`);
  });

  it('writes ZK_EXTRA_CONFIG to zoo.cfg', () => {
    const { written } = planStartup({ outcome }, { ZK_EXTRA_CONFIG: 'snapCount=1000' });
    expect(written.get('membership/zoo.cfg')).toContain('\nsnapCount=1000\n');
  });
});

describe('buildPlan and the client addresses in the server lines', () => {
  const publish = { ZK_PUBLISH_CLIENT_ADDRESSES: 'true' };
  const joining = (peers: readonly string[]) =>
    ({ outcome: { kind: 'joined', configuration: parseMemberList(peers.slice(1), 9n) } }) as const;
  const existing = {
    volume: volumeWith({ membership: 'dynamic' }),
    dynamicConfig: { ...noDynamicConfig, storedList },
  };

  const bootstrap = { outcome: { kind: 'bootstrapped' } } as const;

  it.each([
    { title: 'omits them in a new ensemble', startup: bootstrap, isPublished: false },
    {
      title: 'publishes them in a new ensemble on request',
      startup: bootstrap,
      settings: publish,
      isPublished: true,
    },
    {
      title: 'omits them when a static ensemble becomes dynamic',
      startup: { volume: volumeWith({}) },
      isPublished: false,
    },
    { title: 'publishes them if the peers do', startup: joining(lines), isPublished: true },
    {
      title: 'omits them if the peers do, despite the setting',
      startup: joining(formatMemberList(pastStartup.members)),
      settings: publish,
      isPublished: false,
    },
    {
      title: 'keeps publishing them after a recovery',
      startup: { ...existing, outcome: { kind: 'recovered' } as const },
      isPublished: true,
    },
  ])('$title', ({ startup, settings, isPublished }) => {
    const { written, dynamicFileName } = planStartup(startup, settings);
    expect(/^server\.1=.*;2181$/m.test(written.get(`membership/${dynamicFileName}`) ?? '')).toBe(isPublished);
    expect(written.get('membership/zoo.cfg')?.includes('\nclientPort=2181\n')).toBe(!isPublished);
  });

  it('records them for the probes when members use different ports', () => {
    const settings = { ZK_REPLICAS: '', ZK_SERVERS: 'zk-0.zk:2888:3888;2181 zk-1.zk:2888:3888;2182' };
    const { written, dynamicFileName } = planStartup({ outcome: { kind: 'bootstrapped' } }, settings);
    const entries = (name = '') => new Map(parseProperties(written.get(`membership/${name}`) ?? ''));
    const configuration = withDynamicEntries(entries('zoo.cfg'), entries(dynamicFileName));
    expect([1, 2].map((id) => configuration.get(`server.${id}`)?.split(';')[1])).toEqual(['2181', '2182']);
  });
});

it.each([
  ["a peer's wildcard", 'zk-2.zk'],
  ["this server's former wildcard", 'zk-0.zk'],
])('replaces %s in a reported list, and keeps the version', (_title, host) => {
  const configuration = parseDynamicConfig(listWithoutClientPorts.replace(host, '0.0.0.0'), 9n);
  const { written } = planStartup({ outcome: { kind: 'joined', configuration } });
  expect(written.get('membership/zoo.cfg.dynamic.9')).toBe(listWithoutClientPorts);
});
