// Tests server 1 of five among fake peers whose client ports are unreachable, as with a zoo.cfg that admits only TLS clients.
// A waiting peer answers hellos on its quorum port. A running peer only keeps its election port open.

import { readFileSync } from 'node:fs';
import type { Socket } from 'node:net';
import { expect, it, onTestFinished } from 'vitest';
import { writeFile } from '../../src/base/files.ts';
import { historyPath, markerPath } from '../../src/volume/paths.ts';
import { parseRequest, renderRequest } from '../../src/volume/records/marker.ts';
import { readResyncRequest } from '../../src/volume/records/resync-request.ts';
import type { DataDirs } from '../../src/volume/volume.ts';
import { writeData } from '../support/data-files/data-directories.ts';
import { type FakeServer, fakeServer } from '../support/fakes/fake-server.ts';
import { helloFrom } from '../support/fixtures/hello.ts';
import { freePorts } from '../support/process/free-port.ts';
import { until } from '../support/process/poll.ts';
import { printedIds, run, temporaryDirectory } from '../support/process/run.ts';
import { createFakeHome, OneShotServer, serverEnvironment } from '../support/server/one-shot-server.ts';

const recovered = 'continuing from this volume';
const blocked = 'server 2 (127.0.0.1): is running with different data';

async function createEnsemble() {
  const directory = temporaryDirectory();
  const { path } = directory;
  const ports = await freePorts(5);
  const members = ports.map(
    ({ server, election }, index) => `server.${index + 1}=127.0.0.1:${server}:${election}`,
  );
  const environment = {
    ...serverEnvironment(path),
    ZK_HOME: createFakeHome(path, '#!/bin/sh\n'),
    ZK_REPLICAS: undefined,
    ZK_SERVERS: members.join(' '),
    ZK_MY_ID: '1',
    ZK_CLIENT_PORT: String(ports[0]?.client),
    ZK_MEMBERSHIP: 'static',
    ZK_HOLD_ON_VOLUME_ERROR: 'true',
  };
  const listeners = new Map<number, FakeServer>();
  onTestFinished(async () => {
    for (const listener of listeners.values()) await listener[Symbol.asyncDispose]();
    directory[Symbol.dispose]();
  });
  const dirs = { dataDir: `${path}/data`, dataLogDir: `${path}/log` };
  async function listen(id: number, port: number | undefined, behave: (socket: Socket) => void) {
    await listeners.get(id)?.[Symbol.asyncDispose]();
    listeners.set(id, await fakeServer(behave, { port }));
  }
  return {
    path,
    dirs,
    environment,
    /** Plays an empty server, which announces its start once it is authorized. Returns a count of its announcements. */
    async startEmpty(id: number): Promise<() => number> {
      let announcements = 0;
      await listen(id, ports[id - 1]?.server, (socket) =>
        socket.once('data', () => {
          const request = parseRequest(readFileSync(markerPath(dirs.dataLogDir), 'utf8'));
          const isStarting = request?.authorizedVoters?.includes(id);
          const hello = helloFrom(id, { members, isStarting });
          socket.end(`${JSON.stringify(hello)}\n`);
          if (isStarting) announcements += 1;
        }),
      );
      return () => announcements;
    },
    runZooKeeper: (id: number) => listen(id, ports[id - 1]?.election, () => {}),
  };
}

type Interruption = (dirs: DataDirs, source: OneShotServer) => void | Promise<void>;

const changeRequest: Interruption = ({ dataLogDir }) => {
  const marker = markerPath(dataLogDir);
  const request = parseRequest(readFileSync(marker, 'utf8'));
  writeFile(marker, renderRequest({ ...request, lost: [3, 4, 5, 2] }));
};

const holdAndContinue: Interruption = async ({ dataDir }, source) => {
  const history = readFileSync(historyPath(dataDir), 'utf8');
  writeFile(historyPath(dataDir), 'corrupt');
  await source.untilPrinted('startup is on hold');
  writeFile(historyPath(dataDir), history);
};

it.each<[string, Interruption, string]>([
  ['completes a restore whose second voter arrives after the first is running', () => {}, recovered],
  ['forgets the first voter when the request changes', changeRequest, blocked],
  ['forgets the first voter after a hold', holdAndContinue, blocked],
])('%s', async (_, interrupt, expected) => {
  const { path, dirs, environment, startEmpty, runZooKeeper } = await createEnsemble();
  const backup = `${path}/backup`;
  writeData({ dataDir: backup, dataLogDir: backup });
  expect(await run('zk-restore', ['--lost=3,4,5', backup], environment)).toMatchObject({ status: 0 });
  await using source = new OneShotServer(environment);
  const countAnnouncements = await startEmpty(2);
  // The second query shows that the first reply has arrived.
  await until('the announcement of server 2', () => countAnnouncements() > 1);
  await runZooKeeper(2);
  await interrupt(dirs, source);
  await startEmpty(3);
  const readResult = () => [recovered, blocked].find((text) => source.output.includes(text));
  expect(await until(() => `a result in:\n${source.output}`, readResult)).toBe(expected);
});

it('records no resync request if it cannot verify that a quorum is serving', async () => {
  const { dirs, environment, runZooKeeper } = await createEnsemble();
  writeData(dirs);
  for (const id of [2, 3, 4]) await runZooKeeper(id);
  const { status, stderr } = await run('zk-member', ['resync'], environment);
  expect([status, printedIds(stderr), readResyncRequest(dirs)]).toEqual([78, ['resync-refused'], undefined]);
  expect(stderr).toContain('it is unknown whether a quorum is serving');
});
