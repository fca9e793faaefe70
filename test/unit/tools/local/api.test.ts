// Tests the API's arguments against a control socket whose ensemble has one stopped server.
import { expect, it } from 'vitest';
import { openEnsemble } from '../../../../src/tools/local/api.ts';
import { createRequestHandler } from '../../../../src/tools/local/control/requests.ts';
import { openControlSocket } from '../../../../src/tools/local/control/socket.ts';
import { claimDirectory, releaseDirectory } from '../../../../src/tools/local/directory.ts';
import { parseOptions } from '../../../../src/tools/local/options.ts';
import { createEnsemble } from '../../../../src/tools/local/servers/ensemble.ts';

async function idleEnsemble() {
  const directory = claimDirectory(undefined);
  const options = parseOptions(new Map([['membership', 'dynamic']]), false);
  const config = { options, environment: {}, bin: directory.path, version: undefined, prepareHome: String };
  const ignore = () => {};
  const ensemble = createEnsemble(config, [options.firstPorts], directory.path, {
    requestForFailure: ignore,
  });
  const output = { print: ignore, write: ignore, printResult: ignore, isTerminal: false };
  const requests = createRequestHandler(ensemble, output, async () => ({ kept: null, pid: 0 }));
  requests.begin();
  const close = await openControlSocket(directory.path, requests.handle);
  return {
    ...openEnsemble(directory.path),
    async [Symbol.asyncDispose]() {
      await close();
      releaseDirectory(directory, { keep: false });
    },
  };
}

it.each([0, -1, 0.5, Number.NaN])('rejects scaling to %d servers', async (size) => {
  await using ensemble = await idleEnsemble();
  await expect(ensemble.scale(size)).rejects.toMatchObject({ problems: [{ id: 'invalid-value' }] });
});

it('selects a server by its numeric ID', async () => {
  await using ensemble = await idleEnsemble();
  // @ts-expect-error JavaScript callers pass the `id` of a server document.
  expect(await ensemble.wipe(1)).toMatchObject({ name: 'zk-0' });
});

it('does not stop the whole ensemble if the member is undefined', async () => {
  await using ensemble = await idleEnsemble();
  // @ts-expect-error JavaScript callers can pass the result of a failed lookup.
  await expect(ensemble.stop(undefined)).rejects.toMatchObject({ problems: [{ id: 'unknown-member' }] });
});
