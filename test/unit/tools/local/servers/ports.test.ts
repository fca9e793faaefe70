import { once } from 'node:events';
import { type AddressInfo, createServer } from 'node:net';
import { describe, expect, it } from 'vitest';
import { OperationalError } from '../../../../../src/base/problem.ts';
import {
  choosePorts,
  claimFreePorts,
  claimPorts,
  loopback,
} from '../../../../../src/tools/local/servers/ports.ts';
import { freePort } from '../../../../support/process/free-port.ts';

const anyFreePorts = { client: 0, server: 2888, election: 3888 };

/** Occupies a loopback port until the result is disposed. */
async function portInUse() {
  const server = createServer().listen(0, loopback);
  await once(server, 'listening');
  const { port } = server.address() as AddressInfo;
  return { port, [Symbol.dispose]: () => void server.close() };
}

async function captureError(choice: Promise<unknown>): Promise<OperationalError> {
  const error = await choice.catch((thrown: unknown) => thrown);
  if (error instanceof OperationalError) return error;
  throw new Error(`expected an OperationalError, got ${JSON.stringify(error)}`);
}

describe('choosePorts with client port 0', () => {
  it.each([1, 3, 9])('chooses distinct free ports for %i servers', async (servers) => {
    const chosen = await choosePorts(servers, anyFreePorts);
    expect(chosen).toHaveLength(servers);
    const all = chosen.flatMap(({ client, server, election }) => [client, server, election]);
    expect(new Set(all).size).toBe(servers * 3);
    for (const port of all) expect(port).toBeGreaterThan(1023);
  });

  it('fails if the range has too few free ports', async () => {
    using used = await portInUse();
    const range = { first: used.port, last: used.port };
    const { status, problems } = await captureError(claimFreePorts(1, anyFreePorts, loopback, range));
    expect(status).toBe(69);
    expect(problems).toMatchObject([{ id: 'port-unavailable', subject: `${used.port}-${used.port}` }]);
  });
});

describe('choosePorts with specific ports', () => {
  it('starts at the specified ports', async () => {
    const first = { client: await freePort(), server: await freePort(), election: await freePort() };
    expect(await choosePorts(1, first)).toEqual([first]);
  });

  it('reports the server, role and error code of a port that is in use', async () => {
    using used = await portInUse();
    const first = { client: used.port, server: await freePort(), election: await freePort() };
    const { status, problems } = await captureError(choosePorts(1, first));
    expect(status).toBe(69);
    expect(problems).toMatchObject([
      {
        id: 'port-unavailable',
        subject: `127.0.0.1:${used.port}`,
        fix: expect.stringContaining('--client-port'),
      },
    ]);
    expect(problems[0]?.message).toMatch(/^zk-0 .* client port .* EADDRINUSE$/);
  });

  it('reports every port that is in use', async () => {
    using serverPort = await portInUse();
    using electionPort = await portInUse();
    const first = { client: await freePort(), server: serverPort.port, election: electionPort.port };
    const { problems } = await captureError(choosePorts(1, first));
    expect(problems).toMatchObject([
      { id: 'port-unavailable', subject: `127.0.0.1:${serverPort.port}` },
      { id: 'port-unavailable', subject: `127.0.0.1:${electionPort.port}` },
    ]);
  });

  it('rejects ports that another ensemble has claimed but is not yet listening on', async () => {
    const [claimed] = await choosePorts(1, anyFreePorts);
    if (claimed === undefined) throw new Error('expected ports');
    expect((await captureError(choosePorts(1, claimed))).problems).toMatchObject([
      { id: 'port-unavailable', message: expect.stringContaining('another ensemble') },
    ]);
  });
});

it('rejects a listen address that does not belong to this machine', async () => {
  const { status, problems } = await captureError(choosePorts(1, anyFreePorts, '192.0.2.1'));
  expect(status).toBe(69);
  expect(problems).toMatchObject([{ id: 'port-unavailable', subject: '--listen 192.0.2.1' }]);
});

it('claims the same ports again after the busy port is freed', async () => {
  using used = await portInUse();
  const first = { client: used.port, server: await freePort(), election: await freePort() };
  await captureError(choosePorts(1, first));
  used[Symbol.dispose]();
  expect(await choosePorts(1, first)).toEqual([first]);
});

it('blames a foreign listen address instead of a specified port', async () => {
  const first = { client: await freePort(), server: await freePort(), election: await freePort() };
  const { problems } = await captureError(choosePorts(1, first, '192.0.2.1'));
  expect(problems).toMatchObject([{ subject: '--listen 192.0.2.1' }]);
});

it('does not suggest port flags for saved ports', async () => {
  const saved = await choosePorts(1, anyFreePorts);
  const { problems } = await captureError(claimPorts(saved, loopback, { areSaved: true }));
  expect(problems).toMatchObject([{ fix: expect.not.stringContaining('--client-port') }]);
});
