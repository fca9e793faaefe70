// Tests `zk-member recover`, which asks an ensemble to continue from the data on this server's volume. The command
// records the request in a marker file: `chosen of 1 2 3` makes this volume the recovery source for voters 1, 2 and 3.

import { readFileSync, rmSync } from 'node:fs';
import { join } from 'node:path';
import { describe, expect, it, vi } from 'vitest';
import { reloadVolume } from '../../../../src/server/load.ts';
import { hasEnsemble } from '../../../../src/server/server.ts';
import { parseOptionValues } from '../../../../src/settings/cli/option-values.ts';
import { resolveHostname } from '../../../../src/settings/hostname.ts';
import { lookUpHost } from '../../../../src/startup/peers/dns.ts';
import { helloPrefix } from '../../../../src/startup/peers/listener.ts';
import { createLocalMember } from '../../../../src/tools/member/local-member.ts';
import { recover } from '../../../../src/tools/member/recover.ts';
import type { Reply } from '../../../../src/zookeeper/status.ts';
import { settingsOf, writeData } from '../../../support/data-files/data-directories.ts';
import { helloFrom } from '../../../support/fixtures/hello.ts';
import { buildHost, buildServer } from '../../../support/fixtures/settings.ts';
import { temporaryDirectory } from '../../../support/process/run.ts';

const list = [1, 2, 3].map((id) => `server.${id}=127.0.0.1:2888:3888;900${id}`).join(' ');
const refused: Reply = { kind: 'refused' };

/** Returns the hello of server 2 while it waits in startup. */
function waitingHello(overrides: object): Reply {
  return { kind: 'answer', text: JSON.stringify(helloFrom(2, { volume: 'data', ...overrides })) };
}

/**
 * Runs the command on server 1, whose last zxid is 0x200000009, and returns the exit code and the marker. Server 2
 * replies to a hello with `peerReply`, and to other commands as a leader. Server 3 is down.
 */
async function runRecover(peerReply: Reply, flags: readonly string[] = [], { hasData = true } = {}) {
  using directory = temporaryDirectory();
  const directories = { dataDir: join(directory.path, 'data'), dataLogDir: join(directory.path, 'log') };
  writeData(directories);
  if (!hasData) for (const path of Object.values(directories)) rmSync(path, { recursive: true });
  const server = reloadVolume(
    buildServer({ ...settingsOf(directories), ZK_SERVERS: list, ZK_MY_ID: '1' }, buildHost('zk-0')),
  );
  if (!hasEnsemble(server)) throw new Error(JSON.stringify(server.ensembleProblems));
  const { host, settings, ensemble } = server;
  const instance = { host, names: resolveHostname(host, settings), settings, environment: {} };
  const local = createLocalMember(instance, ensemble, async ({ port, word }) => {
    if (port !== 9002) return refused;
    return word.startsWith(helloPrefix) ? peerReply : { kind: 'answer', text: 'Mode: leader\n' };
  });
  const rawOptions = new Map(flags.map((flag) => [flag.split('=')[0] ?? '', flag.split('=')[1] ?? 'true']));
  const status = await recover.run(local, parseOptionValues(recover.options, rawOptions), {
    server,
    network: { lookup: lookUpHost, sendCommand: local.sendCommand },
  });
  return {
    status,
    marker: readFileSync(join(directories.dataLogDir, 'initialize'), 'utf8')
      .replace(/^synced .*\n/m, '')
      .replace(/^expiry .*/m, 'expiry'),
  };
}

const older = waitingHello({ lastWrite: { zxid: '200000008', time: null } });
const newer = waitingHello({ lastWrite: { zxid: '20000000a', time: null } });

describe('zk-member recover', () => {
  it.each<[string, Reply, readonly string[], string]>([
    ['the peers are unreachable', refused, [], 'chosen of 1 2 3\n'],
    ['the peers are declared lost', refused, ['lost=2,3'], 'chosen of 1 2 3\nlost 2 3\nexpiry\n'],
    ['a peer has no data', waitingHello({ volume: 'lost' }), [], 'chosen of 1 2 3\n'],
    ['a peer has older data', older, [], 'chosen of 1 2 3\n'],
    [
      'a peer has newer data and --discard-newer is set',
      newer,
      ['discard-newer'],
      'chosen of 1 2 3 discarding newer data\nexpiry\n',
    ],
  ])('records the request if %s', async (_title, peerReply, flags, marker) => {
    expect(await runRecover(peerReply, flags)).toEqual({ status: 0, marker });
  });

  // A running ZooKeeper does not understand a hello, and closes the connection.
  it.each<{ title: string; peerReply: Reply; hasData: boolean; message: RegExp }>([
    { title: 'the volume has no data', peerReply: refused, hasData: false, message: /has no data/ },
    {
      title: 'a peer is serving',
      peerReply: { kind: 'closed' },
      hasData: true,
      message: /server 2 .* is serving/,
    },
    {
      title: 'a peer has newer data',
      peerReply: newer,
      hasData: true,
      message: /has older data than server 2/,
    },
  ])('rejects the request if $title', async ({ peerReply, hasData, message }) => {
    await expect(runRecover(peerReply, [], { hasData })).rejects.toMatchObject({
      status: 78,
      problems: [{ id: 'volume-not-chosen', message: expect.stringMatching(message) }],
    });
  });
});

it("does not list a peer's restored backup as the newest write", async () => {
  using log = vi.spyOn(console, 'log');
  await runRecover(waitingHello({ lastWrite: { zxid: 'd2b000000000001', time: null }, isRestored: true }));
  expect(log.mock.calls.join('\n')).toMatch(/^2 +- +waiting with a restored backup/m);
});

it("names the flags that select another server's volume if this one has no data", async () => {
  await expect(runRecover(refused, [], { hasData: false })).rejects.toMatchObject({
    problems: [{ fix: expect.stringMatching(/--conf-dir, --data-dir, --data-log-dir and --user/) }],
  });
});

it.each(['zk-2', '1', '7'])('rejects --lost=%s, which is not the ID of another member', async (ids) => {
  await expect(runRecover(refused, [`lost=${ids}`])).rejects.toMatchObject({ status: 64 });
});
