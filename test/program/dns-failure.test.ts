// Tests how bootstrap and zk-ok report a DNS failure. A preload script replaces the DNS lookup of the built command.
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { execa } from 'execa';
import { expect, it } from 'vitest';
import { closedPort, frozenServer } from '../support/fakes/fake-server.ts';
import { until } from '../support/process/poll.ts';
import { temporaryDirectory, withNodeFlags } from '../support/process/run.ts';
import { serverEnvironment } from '../support/server/one-shot-server.ts';

it.each([
  ['does not answer', '() => new Promise(() => {})', 'name lookup timed out'],
  ['fails', '() => Promise.reject(Object.assign(new Error(), { code: "EAI_AGAIN" }))', '(EAI_AGAIN)'],
])('blames DNS instead of the peer when the name server %s', async (_label, lookup, reason) => {
  using directory = temporaryDirectory();
  const preload = join(directory.path, 'lookup.cjs');
  writeFileSync(preload, `require('node:dns/promises').lookup = ${lookup};\n`);
  const env = {
    ...serverEnvironment(directory.path),
    ZK_SERVERS: 'zk-0.zk:2888:3888 zk-1.zk:2888:3888',
    ZK_HOST_NAME: 'zk-0.zk',
    ZK_REPLICAS: undefined,
    ZK_ENSEMBLE_STATE: 'auto',
    ZK_CLIENT_PORT: String(await closedPort()),
  };
  const [node, ...args] = withNodeFlags('zk-gen-config', '--require', preload);
  const child = execa(node, [...args, '--wait'], {
    env,
    extendEnv: false,
    reject: false,
    buffer: false,
    timeout: 60_000,
  });
  let output = '';
  child.stderr.on('data', (chunk) => {
    output += chunk;
  });
  await until(
    () => `a note, got:\n${output}`,
    () => output.includes('note[waiting-for-peers]'),
  );
  expect(output).toContain('waiting for server 2 (zk-1.zk): ');
  expect(output).toContain(reason);
  expect(output).toContain('fix: check DNS');
  child.kill('SIGTERM');
  expect((await child).exitCode).toBe(143);
});

it.each([
  ['DNS if the lookup does not finish', '() => {}', 'the DNS lookup did not finish'],
  [
    'the server if the lookup succeeds',
    '(_host, _options, done) => process.nextTick(done, null, [{ address: "127.0.0.1", family: 4 }])',
    'the server is frozen',
  ],
])('makes zk-ok blame a timeout on %s', async (_label, lookup, explanation) => {
  using directory = temporaryDirectory();
  await using server = await frozenServer();
  const preload = join(directory.path, 'lookup.cjs');
  writeFileSync(preload, `require('node:dns').lookup = ${lookup};\n`);
  const [node, ...args] = withNodeFlags('zk-ok', '--require', preload);
  const result = await execa(node, [...args, `--host=zk-0.zk:${server.port}`, '--timeout=500'], {
    reject: false,
  });
  expect(result).toMatchObject({ exitCode: 1, stdout: expect.stringContaining(explanation) });
});
