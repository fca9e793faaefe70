// Tests how the probes find and identify the local server if zoo.cfg does not exist yet, or does not name it.
import { writeFileSync } from 'node:fs';
import { createServer } from 'node:tls';
import { execa } from 'execa';
import { describe, expect, it } from 'vitest';
import { answering, closedPort, fakeServer } from '../support/fakes/fake-server.ts';
import { srvrReply } from '../support/fixtures/replies.ts';
import { run, temporaryDirectory } from '../support/process/run.ts';
import { createAuthority } from '../support/tls/authority.ts';
import { secretFiles, valid, writeFiles } from '../support/tls/secrets.ts';

describe('before zoo.cfg exists', () => {
  const host = '127.0.0.2';
  const members = (port: number) => `server.1=zoo1:2888:3888;2182 server.2=zoo2:2888:3888;${port}`;

  it.each([
    [
      'Confluent',
      (port: number) => ({ ZOOKEEPER_CLIENT_PORT: `${port}`, ZOOKEEPER_CLIENT_PORT_ADDRESS: host }),
    ],
    ['Bitnami', (port: number) => ({ ZOO_PORT_NUMBER: `${port}`, ZOO_CFG_clientPortAddress: host })],
    [
      'official',
      (port: number) => ({ ZOO_MY_ID: '2', ZOO_SERVERS: members(port), ZK_CLIENT_PORT_ADDRESS: host }),
    ],
  ])(
    'finds the port in the variables of the %s image, unless a port is passed',
    async (_image, variables) => {
      using directory = temporaryDirectory();
      await using server = await fakeServer(answering('imok'), { host });
      const environment = {
        ZK_CONF_DIR: directory.path,
        ZK_DATA_DIR: directory.path,
        ...variables(server.port),
      };
      const flags = ['--timeout=30s'];
      expect((await run('zk-ok', flags, environment)).stdout).toBe(`ok: ${host}:${server.port} is alive`);
      expect((await run('zk-metrics', flags, environment)).stderr).toContain(`${host}:${server.port}`);
      expect((await run('zk-ok', [`${await closedPort()}`], environment)).stdout).toMatch(/^refused/);
    },
  );

  it.each([
    ['flags', (port: number) => [`--client-port=${port}`]],
    ['variables', (port: number) => ({ ZK_CLIENT_PORT: `${port}` })],
  ])('finds the port in the %s that startup has saved', async (file, content) => {
    using directory = temporaryDirectory();
    await using server = await fakeServer(answering('imok'));
    writeFiles(`${directory.path}/zk-member`, { [file]: JSON.stringify(content(server.port)) });
    const { stdout } = await run('zk-ok', ['--timeout=30s'], { ZK_CONF_DIR: directory.path });
    expect(stdout).toBe(`ok: 127.0.0.1:${server.port} is alive`);
  });
});

describe.each([
  ['0.0.0.0', 'store.pem'],
  ['[0:0:0:0:0:0:0:0]', 'store.p12'],
])('a TLS member that lists itself as %s, with %s', (wildcard, store) => {
  const authority = createAuthority('zk', valid);
  const issue = (name: string) =>
    secretFiles(authority.issue({ commonName: name, names: [name], validity: valid }), [authority]);
  const local = issue('zoo1');

  it.each([
    ['passes with the certificate in its key store', local, 0],
    ['fails with the certificate of a neighbor', issue('zoo2'), 1],
  ])('%s', async (_title, served, exitCode) => {
    using directory = temporaryDirectory();
    const cwd = writeFiles(directory.path, {
      ...local,
      myid: '1',
      'store.pem': `${local['tls.key']}${local['tls.crt']}`,
    });
    await execa('openssl', 'pkcs12 -export -in store.pem -out store.p12 -passout pass:secret'.split(' '), {
      cwd,
    });
    await using server = await fakeServer(answering(srvrReply('leader')), {
      make: (listener) => createServer({ key: served['tls.key'], cert: served['tls.crt'] }, listener),
    });
    const lines = [
      `dataDir=${cwd}`,
      `secureClientPort=${server.port}`,
      `ssl.keyStore.location=${cwd}/${store}`,
      'ssl.keyStore.password=secret',
      `ssl.trustStore.location=${cwd}/ca.crt`,
      `server.1=${wildcard}:2888:3888`,
    ];
    writeFileSync(`${cwd}/zoo.cfg`, lines.join('\n'));
    for (const flags of [['--all'], ['--ready', `--ca=${cwd}/ca.crt`, `${server.port}`]]) {
      const { status, stdout } = await run('zk-ok', flags, { ZK_CONF_DIR: cwd });
      expect(status, stdout).toBe(exitCode);
    }
  });
});
