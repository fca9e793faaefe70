// Tests when bin/internal/after-load executes its command.
import type { Socket } from 'node:net';
import { execa } from 'execa';
import { expect, it } from 'vitest';
import { closedPort, fakeServer } from '../support/fakes/fake-server.ts';
import { holdsThroughout } from '../support/process/poll.ts';
import { launcherPath } from '../support/process/run.ts';

const serving = 'Zookeeper version: 3.9.4\n';
const electing = 'This ZooKeeper instance is not currently serving requests\n';

const afterLoad = (port: number) =>
  execa(launcherPath('internal/after-load'), ['127.0.0.1', String(port), 'echo', 'executed']);

it('holds the command back until the server replies', async () => {
  const request = Promise.withResolvers<Socket>();
  await using server = await fakeServer((socket) => socket.once('data', () => request.resolve(socket)));
  const child = afterLoad(server.port);
  let hasPrinted = false;
  child.stdout.once('data', () => {
    hasPrinted = true;
  });
  const socket = await request.promise;
  await holdsThroughout(
    () => !hasPrinted,
    () => 'the command to wait',
    300,
  );
  socket.end(serving);
  expect(await child).toMatchObject({ stdout: 'executed', stderr: '' });
});

it('holds the command back during the election', async () => {
  const replies = [electing, electing, serving, 'unused'];
  await using server = await fakeServer((socket) =>
    socket.once('data', () => socket.end(replies.shift() ?? '')),
  );
  expect(await afterLoad(server.port)).toMatchObject({ stdout: 'executed', stderr: '' });
  expect(replies).toEqual(['unused']);
});

it('exits without the command if the server exits first', async () => {
  const child = afterLoad(await closedPort());
  child.stdin.end();
  expect(await child).toMatchObject({ stdout: '', stderr: '' });
});

it('executes the command even if the port never opens', async () => {
  expect(await afterLoad(await closedPort())).toMatchObject({ stdout: 'executed' });
});
