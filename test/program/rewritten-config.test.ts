// Tests which zoo.cfg a restart uses after ZooKeeper has rewritten the generated file, as it does with reconfigEnabled=true.
// test/container/reconfig-restart.test.ts has the real rewrite.
import { readFileSync, writeFileSync } from 'node:fs';
import { expect, it } from 'vitest';
import { printedIds, run, temporaryDirectory } from '../support/process/run.ts';

const auth = { ZOO_ENABLE_AUTH: 'yes', ZOO_SERVER_USERS: 'app', ZOO_SERVER_PASSWORDS: 'secret' };
const wildcard = { ZOO_SERVERS: '0.0.0.0:2888:3888,z2:2888:3888,z3:2888:3888' };
const unchanged = (text: string) => text;

async function rewrite(
  variables: Readonly<Record<string, string>>,
  { hosts = ['z1', 'z2', 'z3'], version = '100000000', editFile = unchanged, editBackup = unchanged } = {},
) {
  const directory = temporaryDirectory();
  const path = `${directory.path}/CONF/zoo.cfg`;
  const generate = async (overrides = {}) => {
    const { status, stderr } = await run('zk-gen-config', [], {
      ...Object.fromEntries(
        ['CONF', 'DATA', 'DATA_LOG', 'LOG'].map((name) => [`ZK_${name}_DIR`, `${directory.path}/${name}`]),
      ),
      ZK_USER: `${process.getuid?.()}:${process.getgid?.()}`,
      ZOO_SERVER_ID: '1',
      ZOO_SERVERS: 'z1:2888:3888,z2:2888:3888,z3:2888:3888',
      ZOO_RECONFIG_ENABLED: 'yes',
      ...variables,
      ...overrides,
    });
    return { status, ids: printedIds(stderr), text: readFileSync(path, 'utf8') };
  };
  const { text: original } = await generate();
  const listPath = `${path}.dynamic.${version}`;
  const rewritten = editFile(
    `${original.replace(/^(?:#|server\.).*\n/gm, '')}dynamicConfigFile=${listPath}\n`,
  );
  writeFileSync(`${path}.bak`, editBackup(original));
  writeFileSync(
    listPath,
    hosts.map((host, index) => `server.${index + 1}=${host}:2888:3888:participant`).join('\n'),
  );
  writeFileSync(path, rewritten);
  return { ...directory, generate, original, rewritten };
}

it('generates the file again if the rewritten file cannot provide authentication', async () => {
  using server = await rewrite(auth);
  expect(await server.generate()).toMatchObject({ status: 0, text: server.original });
});

it.each([
  ['unchanged members', {}],
  ['a reconfiguration', { hosts: ['z1', 'z2', 'z4'], version: '100000005' }],
])('keeps a valid file with %s', async (_title, state) => {
  using server = await rewrite({}, state);
  expect(await server.generate()).toMatchObject({ status: 0, text: server.rewritten });
});

it.each([
  ['a reconfiguration', { hosts: ['z1', 'z2', 'z4'], version: '100000005' }],
  ['other members', { hosts: ['z1', 'z2', 'z3', 'z4'] }],
  ['an edit', { editFile: (text: string) => `${text}snapCount=500\n` }],
  ["the user's original file", { editBackup: (text: string) => text.replace(/^#.*/, '') }],
])('fails instead of discarding %s', async (_title, state) => {
  using server = await rewrite(auth, state);
  const { status, ids, text } = await server.generate();
  expect([status, text]).toEqual([78, server.rewritten]);
  expect(ids).toContain('security-not-supported');
});

it.each([
  ['a follower', wildcard, ['z1', 'z2', '0.0.0.0']],
  ['a follower with IPv6', wildcard, ['z1', 'z2', '[0:0:0:0:0:0:0:0]']],
  ['the leader with authentication', { ...wildcard, ...auth }, ['0.0.0.0', 'z2', 'z3']],
])(
  'keeps the version of a list with a wildcard on %s, while reconfiguration is enabled',
  async (_title, variables, hosts) => {
    using server = await rewrite(variables, { hosts, version: 'a00000000' });
    const { status, text } = await server.generate();
    expect(status).toBe(0);
    expect(text).toMatch(/^version=a00000000\nserver.1=0.0.0.0:.*\nserver.2=z2:.*\nserver.3=z3:/m);
    expect(await server.generate()).toMatchObject({ status: 0, text });
    expect((await server.generate({ ZOO_RECONFIG_ENABLED: 'no' })).text).not.toContain('version=');
  },
);

it.each([
  ['the first leader', ['0.0.0.0', 'z2', 'z3']],
  ['a follower', ['z1', 'z2', '0.0.0.0']],
])('applies a longer list with a wildcard on %s', async (_title, hosts) => {
  using server = await rewrite(wildcard, { hosts });
  const { status, text } = await server.generate({
    ZOO_SERVERS: `${wildcard.ZOO_SERVERS},z4:2888:3888,z5:2888:3888`,
  });
  expect([status, text.match(/^server\./gm)?.length]).toEqual([0, 5]);
});

it('keeps the file of a single server with a wildcard when its list grows', async () => {
  const single = {
    ZK_DIALECT: 'official',
    ZOO_MY_ID: '1',
    ZOO_SERVERS: 'server.1=0.0.0.0:2888:3888',
    ZOO_CFG_EXTRA: 'clientPort=2181 standaloneEnabled=false reconfigEnabled=true',
  };
  using server = await rewrite(single, { hosts: ['0.0.0.0'] });
  const three = { ZOO_SERVERS: `${single.ZOO_SERVERS} server.2=z2:2888:3888 server.3=z3:2888:3888` };
  expect(await server.generate(three)).toMatchObject({ status: 0, text: server.rewritten });
});
