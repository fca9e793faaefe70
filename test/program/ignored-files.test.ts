// Tests that zk-entrypoint does not start without a restriction, the members or the data volume in an edited file or in
// Confluent's template. Mounting requires root.
import { existsSync, rmSync } from 'node:fs';
import { describe, expect, it } from 'vitest';
import { confluentTemplatePath } from '../../src/compat/images/confluent-template.ts';
import { Deployment, defaultDirs } from '../support/fixes/deployment.ts';
import { alternative, findFix } from '../support/fixes/printed-fix.ts';
import { printedIds } from '../support/process/run.ts';

const id = 'file-requirements-lost';
const sasl = 'sessionRequireClientSASLAuth=true';
const members = [1, 2, 3].map((member) => `server.${member}=127.0.0.${member}:2888:3888`);
const confDir = '/opt/zookeeper/conf';

/** Returns a single server with data, and with its generated files on a volume. */
async function createServer(environment = {}): Promise<Deployment> {
  const server = new Deployment();
  server.useStandalone();
  server.mount(confDir);
  Object.assign(server.environment, environment);
  await server.succeed('zk-gen-config');
  return server;
}

function append(server: Deployment, name: string, ...lines: readonly string[]): string {
  const text = `${server.read(`${confDir}/${name}`)}${lines.join('\n')}\n`;
  server.write(`${confDir}/${name}`, text);
  return text;
}

describe.skipIf(process.getuid?.() !== 0)('an edited generated file', () => {
  it.each([
    ['authentication', 'zoo.cfg', [sasl]],
    ['a TLS port', 'zoo.cfg', ['secureClientPort=2281']],
    ['a loopback address', 'zoo.cfg', ['clientPortAddress=127.0.0.1']],
    ['members', 'zoo.cfg', members],
    ['members in another file', 'zoo.cfg', [`dynamicConfigFile=${confDir}/members`]],
    ['an authentication flag', 'java.env', [`export JVMFLAGS="-Dzookeeper.${sasl}"`]],
  ])('with %s stops every startup, and stays unchanged', async (_, name, lines) => {
    using server = await createServer();
    server.write(`${confDir}/members`, members.join('\n'));
    const text = append(server, name, ...lines);
    for (const ZK_MEMBERSHIP of ['static', 'dynamic']) {
      const { status, stderr } = await server.run('zk-entrypoint', { ZK_MEMBERSHIP });
      expect({ status, ids: printedIds(stderr) }).toEqual({ status: 78, ids: expect.arrayContaining([id]) });
    }
    expect(server.read(`${confDir}/${name}`)).toBe(text);
    expect(existsSync(server.hostPath(`${confDir}/${name}.edited`))).toBe(false);
  });

  it.each([
    ['the line is in ZK_EXTRA_CONFIG', 'zoo.cfg', sasl, { ZK_EXTRA_CONFIG: sasl }],
    [
      'a setting has the same effect',
      'zoo.cfg',
      sasl,
      { ZK_REQUIRE_AUTH: 'sasl', ZK_SASL_USERS: 'app:secret' },
    ],
    [
      'the flag is in ZK_JVM_FLAGS',
      'java.env',
      `JVMFLAGS=-Dzookeeper.${sasl}`,
      { ZK_JVM_FLAGS: `-Dzookeeper.${sasl}` },
    ],
    ['the flag is in a comment', 'java.env', `# JVMFLAGS=-Dzookeeper.${sasl}`, {}],
    [
      'ZK_CLIENT_PORT_ADDRESS is set',
      'zoo.cfg',
      'clientPortAddress=::1',
      { ZK_CLIENT_PORT_ADDRESS: '0.0.0.0' },
    ],
    ['ZK_ADMIN_PORT is set', 'zoo.cfg', 'admin.enableServer=false', { ZK_ADMIN_PORT: '8080' }],
    ['it lists only one member', 'zoo.cfg', 'server.1=box:2888:3888', {}],
  ])('is replaced with a warning if %s', async (_, name, line, environment) => {
    using server = await createServer();
    append(server, name, line);
    const { status, stderr } = await server.run('zk-entrypoint', environment);
    expect(status, stderr).toBe(0);
    expect(printedIds(stderr)).toContain('zoo-cfg-edits-discarded');
  });

  it.each(['clientPortAddress=127.0.0.1', 'admin.enableServer=false'])(
    'with %s fails the preview, and starts after the printed fix',
    async (line) => {
      using server = await createServer({ ZK_REPLICAS: undefined, ZOOKEEPER_CLIENT_PORT: '2181' });
      append(server, 'zoo.cfg', line);
      const { status, stderr } = await server.run('zk-gen-config --print');
      expect(status).toBe(78);
      await server.follow(alternative(findFix(stderr, id), /^set /));
      await server.succeed('zk-entrypoint');
      expect(server.read(`${confDir}/zoo.cfg`)).toContain(line);
    },
  );

  it('is replaced if it adds a member to an ensemble', async () => {
    using server = new Deployment();
    server.useMember();
    server.mount(confDir);
    await server.succeed('zk-gen-config');
    append(server, 'zoo.cfg', 'server.9=127.0.0.9:2888:3888');
    expect(printedIds((await server.start()).stderr)).toContain('zoo-cfg-edits-discarded');
  });

  it('is replaced by zk-gen-config, after which a script can repeat the edit', async () => {
    using server = await createServer();
    append(server, 'zoo.cfg', sasl, ...members);
    await server.succeed('zk-gen-config');
    expect(server.read(`${confDir}/zoo.cfg`)).not.toContain(sasl);
  });

  it('can be removed to start without its edits', async () => {
    using server = await createServer();
    append(server, 'zoo.cfg', sasl);
    rmSync(server.hostPath(/remove (\S+)$/m.exec((await server.start()).stderr)?.[1] ?? ''));
    await server.succeed('zk-entrypoint');
  });
});

describe.skipIf(process.getuid?.() !== 0)('a dataDir in an edited file', () => {
  const dirs = { dataDir: '/srv/zookeeper/data', dataLogDir: '/srv/zookeeper/log' };
  const [named, anonymous] = ['mount', 'mountAnonymous'] as const;

  /** Returns a server that has not started, and whose edited zoo.cfg names directories under /srv. */
  async function createEdited(own: typeof named | typeof anonymous, edited: typeof own): Promise<Deployment> {
    const server = new Deployment();
    server.environment = { ZK_REPLICAS: '1' };
    server.mount(confDir);
    await server.succeed('zk-gen-config');
    append(server, 'zoo.cfg', `dataDir=${dirs.dataDir}`, `dataLogDir=${dirs.dataLogDir}`);
    server[own]('/var/lib/zookeeper');
    server[edited]('/srv');
    return server;
  }

  it.each([
    ['would start without its data', named, true],
    ['would keep its data off the volume', anonymous, false],
  ])('stops a server that %s, and is used after the printed fix', async (_, own, hasData) => {
    using server = await createEdited(own, named);
    if (hasData) server.addForeignData(dirs);
    const { status, stderr } = await server.start();
    expect(status, stderr).toBe(78);
    await server.follow(alternative(findFix(stderr, id), /^set /));
    await (hasData ? server.succeed('zk-entrypoint') : server.startAndWrite());
    expect(server.read(`${confDir}/zoo.cfg`)).toContain(`dataDir=${dirs.dataDir}\n`);
  });

  it.each([
    ['the server has data', anonymous, named, true],
    ['it is on no persistent volume', anonymous, anonymous, false],
    ["it is empty, and the server's directory is persistent too", named, named, false],
  ])('is dropped with a warning if %s', async (_, own, edited, hasData) => {
    using server = await createEdited(own, edited);
    if (hasData) server.addForeignData(defaultDirs);
    await (hasData ? server.succeed('zk-entrypoint') : server.startAndWrite());
    expect(server.read(`${confDir}/zoo.cfg.edited`)).toContain(dirs.dataDir);
  });
});

describe.skipIf(process.getuid?.() !== 0)('an unedited generated file', () => {
  it.each([
    ['authentication', { ZK_EXTRA_CONFIG: sasl }],
    ['the other members', { ZK_REPLICAS: undefined, ZK_SERVERS: members.join(' '), ZK_MY_ID: '1' }],
  ])('is replaced after the settings have dropped %s', async (_, environment) => {
    using server = new Deployment();
    server.mount('/var/lib/zookeeper', confDir);
    server.environment = { ZK_REPLICAS: '1' };
    expect((await server.run('zk-gen-config', environment)).status).toBe(0);
    await server.succeed(`zk-restore ${server.addBackup()} && zk-entrypoint`);
  });
});

describe.skipIf(process.getuid?.() !== 0)("Confluent's template", () => {
  it.each([
    ['stops startup with literal authentication', sasl, {}, 78],
    ['stops startup with literal members', members.join('\n'), {}, 78],
    ['stops startup with a literal loopback address', 'clientPortAddress=127.0.0.1', {}, 78],
    ['is ignored if its line has been moved', sasl, { ZK_EXTRA_CONFIG: sasl }, 0],
    ['is ignored with conditional lines', `{% if a %}\n${sasl}\n${members.join('\n')}\n{% endif %}`, {}, 0],
  ])('%s', async (_, template, environment, expectedStatus) => {
    using server = await createServer(environment);
    server.write(`${confDir}/template`, template);
    // The link to java leads through /etc, which the mount hides.
    const keepJava = 'PATH=$(dirname "$(realpath "$(command -v java)")"):$PATH';
    const install = `${keepJava}; mount -t tmpfs etc /etc && install -D ${confDir}/template ${confluentTemplatePath}`;
    const { status, stderr } = await server.run(`${install} && zk-gen-config && zk-entrypoint`);
    expect(status, stderr).toBe(expectedStatus);
    expect(stderr.includes(`zk-entrypoint: error[${id}]`)).toBe(expectedStatus !== 0);
  });
});
