import { spawnSync } from 'node:child_process';
import { mkdirSync, writeFileSync } from 'node:fs';
import { describe, expect, it } from 'vitest';
import type { Problem } from '../../../../src/base/problem.ts';
import { strictModeError } from '../../../../src/server/report.ts';
import type { Server } from '../../../../src/server/server.ts';
import { buildPlan } from '../../../../src/server/validate.ts';
import { buildCustomConfigServer, buildImageServer } from '../../../support/fixtures/dialects.ts';
import { buildSettings, errorIds } from '../../../support/fixtures/settings.ts';
import { temporaryDirectory } from '../../../support/process/run.ts';

type Case = [title: string, environment: Readonly<Record<string, string>>, count: number];

const find = (id: string, server: Server): readonly Problem[] =>
  buildPlan(server).problems.filter((problem) => problem.id === id);
const strict = buildSettings({ ZK_STRICT: 'true' });
const secret = 'ssl.keyStore.password=made-up';
const disable = '-Dzookeeper.admin.enableServer=false';

describe('admin-server-shows-secrets', () => {
  const id = 'admin-server-shows-secrets';

  it.each<Case>([
    ['warns once about several secrets', { ZOO_CFG_EXTRA: secret, JVMFLAGS: `-D${secret}` }, 1],
    ['warns about a JVM flag', { JVMFLAGS: `-D${secret}` }, 1],
    ['warns if zoo.cfg overrides the disabling flag', { ZOO_CFG_EXTRA: secret, ZK_JVM_FLAGS: disable }, 1],
    ['accepts loopback', { ZOO_CFG_EXTRA: secret, ZK_EXTRA_CONFIG: 'admin.serverAddress=127.0.0.1' }, 0],
    ['accepts a password file', { ZOO_CFG_EXTRA: 'ssl.keyStore.passwordPath=/a' }, 0],
    ["accepts a metrics provider's key", { ZOO_CFG_EXTRA: 'metricsProvider.token=a' }, 0],
    ['accepts the generated superuser', { ZK_MEMBERSHIP: 'dynamic' }, 0],
  ])('%s', (_, environment, count) => {
    const warnings = find(id, buildImageServer({ ZOO_MY_ID: '1', ...environment }));
    expect(warnings).toHaveLength(count);
    expect(JSON.stringify(warnings)).not.toContain('made-up');
    expect(strictModeError(strict, warnings)).toBeUndefined();
  });

  const custom = () => buildCustomConfigServer({}, `dataDir=/data\nclientPort=2181\n${secret}`);
  const generated = (variables = {}) =>
    buildImageServer({ ZOO_MY_ID: '1', ZOO_CFG_EXTRA: secret, ...variables });

  it.each<[string, () => Server, number]>([
    ['is silent where the guard hides the secrets', generated, 0],
    ['is silent with the guard and a user-supplied zoo.cfg', custom, 0],
    ['is silent if java.env starts the guard', () => ({ ...generated(), leavesStartToUser: true }), 0],
    ['warns with ZK_GUARD=off', () => generated({ ZK_GUARD: 'off' }), 1],
    ['warns if zk-gen-config cannot pass the guard', () => ({ ...custom(), leavesStartToUser: true }), 1],
  ])('%s', (_, build, count) => {
    const server = build();
    const installation = { ...server.installation, version: '3.9.5' };
    expect(find(id, { ...server, installation, guardDirectory: '/guard' })).toHaveLength(count);
  });

  it.each([
    { command: 'start', hasGuard: true, lines: secret, warns: true },
    { command: 'start-foreground', hasGuard: false, lines: secret, warns: true },
    { command: 'start-foreground', hasGuard: true, lines: secret, warns: false },
    { command: 'status', hasGuard: true, lines: secret, warns: false },
    { command: 'start', hasGuard: true, lines: 'snapCount=100', warns: false },
  ])(
    'is printed by java.env only if a server starts unguarded: %j',
    ({ command, hasGuard, lines, warns }) => {
      using guard = temporaryDirectory();
      mkdirSync(`${guard.path}/bin`);
      if (hasGuard) writeFileSync(`${guard.path}/bin/java`, '', { mode: 0o755 });
      const server = generated({ ZOO_CFG_EXTRA: lines });
      const installation = { ...server.installation, version: '3.9.5' };
      const { plan } = buildPlan({ ...server, installation, guardDirectory: guard.path });
      const javaEnv = plan?.files.find(({ path }) => path === '/conf/java.env')?.text ?? 'exit 1';
      const { status, stdout, stderr } = spawnSync('/bin/sh', ['-euc', javaEnv, 'zkServer.sh', command], {
        env: {},
        encoding: 'utf8',
      });
      expect({ status, stdout }).toEqual({ status: 0, stdout: '' });
      expect(stderr).toMatch(
        warns ? /^zk-bootstrap: warning\[admin-server-shows-secrets\].*\n {2}fix: .*\n$/ : /^$/,
      );
      expect(javaEnv).not.toContain('made-up');
    },
  );

  it('points to a user-supplied zoo.cfg', () => {
    const server = buildCustomConfigServer({}, `dataDir=/data\nclientPort=2181\n${secret}`);
    expect(find(id, server)[0]?.fix).toContain('/conf/zoo.cfg');
  });

  it('does not suggest a variable that would turn off ZK_EXTRA_CONFIG_FILE', () => {
    const files = { ZK_EXTRA_CONFIG_FILE: { path: '/extra', text: secret } };
    expect(find(id, buildImageServer({ ZOO_MY_ID: '1' }, { files }))[0]?.fix).toContain(
      'ZK_EXTRA_CONFIG_FILE',
    );
  });
});

describe('admin.serverPort=0', () => {
  const zero = 'admin.serverPort=0';
  const zooCfg = `dataDir=/data\nclientPort=8080\n${secret}\n`;

  it.each([
    ['zoo.cfg', () => buildCustomConfigServer({}, zooCfg + zero)],
    ['JVMFLAGS', () => buildCustomConfigServer({ JVMFLAGS: `-Dzookeeper.${zero}` }, zooCfg)],
    ['ZK_JVM_FLAGS', () => buildCustomConfigServer({ ZK_JVM_FLAGS: `-Dzookeeper.${zero}` }, zooCfg)],
    ['ZOO_CFG_EXTRA', () => buildImageServer({ ZOO_MY_ID: '1', ZOO_CFG_EXTRA: `${secret} ${zero}` })],
    ['ZK_ADMIN_PORT', () => buildImageServer({ ZOO_MY_ID: '1', ZOO_CFG_EXTRA: secret, ZK_ADMIN_PORT: '0' })],
  ])('is accepted in %s, and still exposes secrets', (_, build) => {
    const server = build();
    expect(errorIds(buildPlan(server).problems)).toEqual([]);
    expect(find('admin-server-shows-secrets', server)[0]?.message).toMatch(/reach its port,/);
  });

  it.each(['clientPort', 'secureClientPort'])('does not extend to %s', (key) => {
    const server = buildCustomConfigServer({}, `dataDir=/data\nclientPort=2181\n${key}=0`);
    expect(errorIds(buildPlan(server).problems)).not.toEqual([]);
  });
});

describe('client-address-not-bound', () => {
  const withHostName = { ZOO_SERVERS: 'server.1=a:2888:3888;a:2181', ZOO_CFG_EXTRA: 'clientPort=2181' };

  it.each<Case>([
    ['accepts a translated address', {}, 0],
    ['accepts an IP address next to clientPort', { ZOO_CFG_EXTRA: 'clientPort=2181' }, 0],
    ['warns about a host name next to clientPort', withHostName, 1],
    ['accepts the fix', { ...withHostName, ZK_CLIENT_PORT_ADDRESS: 'a' }, 0],
    ['warns if a setting binds another address', { ZK_CLIENT_PORT_ADDRESS: '0.0.0.0' }, 1],
    ['warns about a TLS address', { ZOO_SERVERS: 'server.1=a:2888:3888;2181;10.0.0.1:2281' }, 1],
  ])('%s', (_, environment, count) => {
    const server = buildImageServer({ ZOO_SERVERS: 'server.1=a:2888:3888;10.0.0.1:2181', ...environment });
    const warnings = find('client-address-not-bound', server);
    expect(warnings).toHaveLength(count);
    expect(strictModeError(strict, warnings)).toBeUndefined();
  });
});

describe("the AdminServer's port with a user-supplied zoo.cfg", () => {
  it.each([
    ['collides by default', '', '', undefined, 1],
    ['is free if a flag disables it', disable, '', undefined, 0],
    ['is free if a flag moves it', '-Dzookeeper.admin.serverPort=8081', '', undefined, 0],
    ['is free if a script may disable it', '', '', `true && JVMFLAGS=${disable}`, 0],
    ['collides if the file overrides the flag', disable, 'admin.enableServer=true', undefined, 1],
  ])('%s', (_, ZK_JVM_FLAGS, line, javaEnv, count) => {
    const server = buildCustomConfigServer({ ZK_JVM_FLAGS }, `dataDir=/data\nclientPort=8080\n${line}`, {
      javaEnv,
    });
    expect(find('ports-collide', server)).toHaveLength(count);
  });
});

describe('the AdminServer of ZooKeeper 3.10 with a user-supplied zoo.cfg', () => {
  const enable = '-Dzookeeper.admin.enableServer=true';

  // Columns: title, ZK_JVM_FLAGS, zoo.cfg line, java.env, collisions, warnings about the secret.
  it.each([
    ['is off by default', '', '', undefined, 0, 0],
    ['is not enabled by its port', '', 'admin.serverPort=8080', undefined, 0, 0],
    ['is not enabled by yes', '-Dzookeeper.admin.enableServer=yes', '', undefined, 0, 0],
    ['is enabled by the file, in any case', '', 'admin.enableServer=True', undefined, 1, 1],
    ['is enabled by a flag', enable, '', undefined, 1, 1],
    ['only warns if a script may enable it', '', '', `true && JVMFLAGS=${enable}`, 0, 1],
  ])('%s', (_, ZK_JVM_FLAGS, line, javaEnv, collisions, warnings) => {
    const text = `dataDir=/data\nclientPort=8080\n${secret}\n${line}`;
    const server = buildCustomConfigServer({ ZK_JVM_FLAGS }, text, { javaEnv, version: '3.10.0' });
    expect(find('ports-collide', server)).toHaveLength(collisions);
    expect(find('admin-server-shows-secrets', server)).toHaveLength(warnings);
  });
});
