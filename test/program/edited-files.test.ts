// Tests that startup saves an edited generated file before it overwrites that file.
import {
  appendFileSync,
  chmodSync,
  chownSync,
  globSync,
  mkdirSync,
  readFileSync,
  statSync,
  writeFileSync,
} from 'node:fs';
import { join } from 'node:path';
import { expect, it } from 'vitest';
import { withoutChecksum } from '../../src/config/conf-files.ts';
import { printedIds, run, temporaryDirectory } from '../support/process/run.ts';
import { createFakeHome, serverEnvironment } from '../support/server/one-shot-server.ts';

const warning = 'zoo-cfg-edits-discarded';

/** Generates the files of a single server, whose zkServer.sh does nothing. */
async function createServer(overrides: Readonly<Record<string, string>> = {}) {
  const directory = temporaryDirectory();
  chmodSync(directory.path, 0o755);
  const environment = {
    ...serverEnvironment(directory.path),
    ZK_HOME: createFakeHome(directory.path, '#!/bin/sh\n'),
    ZK_VERSION: '3.9.7',
    ...overrides,
  };
  const path = (name: string) => join(directory.path, 'conf', name);
  const succeed = async (command: 'zk-entrypoint' | 'zk-gen-config', variables = {}) => {
    const { status, stderr } = await run(command, [], { ...environment, ...variables });
    expect(status, stderr).toBe(0);
    return stderr;
  };
  await succeed('zk-gen-config');
  return {
    path,
    environment,
    succeed,
    /** Appends a line that is not valid UTF-8, and returns the edited content. */
    edit(name: string, line = '# caf\xe9') {
      appendFileSync(path(name), `${line}\n`, 'latin1');
      return readFileSync(path(name));
    },
    listCopies: () => globSync('**/*.edited', { cwd: path('') }).sort(),
    [Symbol.dispose]: directory[Symbol.dispose],
  };
}

it('saves each edited file, and names its copy in a warning', async () => {
  using server = await createServer({ ZK_SASL_USERS: 'app:secret' });
  const names = ['jaas.conf', 'java.env', 'logback.xml', 'zoo.cfg'];
  const edited = names.map((name) => server.edit(name));
  const stderr = await server.succeed('zk-entrypoint');
  expect(server.listCopies()).toEqual(names.map((name) => `${name}.edited`));
  for (const [index, name] of names.entries()) {
    expect(readFileSync(server.path(`${name}.edited`))).toEqual(edited[index]);
    expect(readFileSync(server.path(name), 'latin1')).not.toContain('# caf');
    expect(stderr).toMatch(new RegExp(`warning\\[${warning}\\].* ${server.path(name)}\\.edited`));
  }
});

it('saves an edit in zk-gen-config without a warning, because a script may repeat the edit', async () => {
  using server = await createServer();
  const edited = server.edit('zoo.cfg');
  expect(printedIds(await server.succeed('zk-gen-config'))).not.toContain(warning);
  expect(readFileSync(server.path('zoo.cfg.edited'))).toEqual(edited);
});

it('keeps the last copy until the next edit', async () => {
  using server = await createServer();
  await server.succeed('zk-entrypoint', { ZK_TICK_TIME: '2100' });
  expect(server.listCopies()).toEqual([]);
  for (const line of ['# first', '# second']) {
    const edited = server.edit('zoo.cfg', line);
    expect(printedIds(await server.succeed('zk-entrypoint'))).toContain(warning);
    expect(printedIds(await server.succeed('zk-entrypoint'))).not.toContain(warning);
    expect(server.listCopies()).toEqual(['zoo.cfg.edited']);
    expect(readFileSync(server.path('zoo.cfg.edited'))).toEqual(edited);
  }
});

it("saves a file that was generated in the subdirectory, and leaves the user's file alone", async () => {
  using server = await createServer();
  writeFileSync(server.path('java.env'), 'JVMFLAGS=-Dmine=1\n');
  await server.succeed('zk-gen-config');
  const edited = server.edit('zk-bootstrap/java.env');
  await server.succeed('zk-entrypoint');
  expect(server.listCopies()).toEqual(['zk-bootstrap/java.env.edited']);
  expect(readFileSync(server.path('zk-bootstrap/java.env.edited'))).toEqual(edited);
});

it.each([
  ['java.env', 0],
  ['logback.xml', 0],
  // The settings conflict with a user-supplied zoo.cfg.
  ['zoo.cfg', 78],
])('never overwrites %s if its header has no checksum', async (name, expectedStatus) => {
  using server = await createServer();
  const text = withoutChecksum(readFileSync(server.path(name), 'utf8'));
  writeFileSync(server.path(name), text);
  const { status, stderr } = await run('zk-entrypoint', [], { ...server.environment, ZK_TICK_TIME: '2100' });
  expect(status, stderr).toBe(expectedStatus);
  expect(readFileSync(server.path(name), 'utf8')).toBe(text);
});

it('makes the copy no more readable than the original, whatever the mode of an earlier copy', async () => {
  using server = await createServer();
  for (const [original, copy] of [
    [0o644, 0o644],
    [0o640, 0o600],
    [0o604, 0o604],
    [0o600, 0o600],
  ] as const) {
    server.edit('zoo.cfg');
    chmodSync(server.path('zoo.cfg'), original);
    await server.succeed('zk-gen-config');
    expect(statSync(server.path('zoo.cfg.edited')).mode & 0o777).toBe(copy);
  }
});

it.skipIf(process.getuid?.() !== 0)("saves a file that the server's user cannot read", async () => {
  using server = await createServer({ ZK_USER: '65534:65534' });
  const edited = server.edit('zoo.cfg', '# private');
  chownSync(server.path('zoo.cfg'), 1234, 1234);
  chmodSync(server.path('zoo.cfg'), 0o600);
  expect(printedIds(await server.succeed('zk-entrypoint'))).toContain(warning);
  expect(readFileSync(server.path('zoo.cfg.edited'))).toEqual(edited);
  expect(statSync(server.path('zoo.cfg.edited')).mode & 0o777).toBe(0o600);
});

it('starts if the copy cannot be written, even with ZK_STRICT, and reports that', async () => {
  using server = await createServer({ ZK_STRICT: 'true' });
  server.edit('zoo.cfg');
  mkdirSync(server.path('zoo.cfg.edited'));
  expect(await server.succeed('zk-entrypoint')).toMatch(
    new RegExp(`warning\\[${warning}\\].*could not be saved`),
  );
});
