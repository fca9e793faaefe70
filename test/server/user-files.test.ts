// Tests on real servers that the user's scripts, JAAS file and log configuration take effect together with the generated
// configuration.
import { copyFileSync, mkdirSync, readFileSync, symlinkSync, writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { execa } from 'execa';
import { describe, expect, it } from 'vitest';
import { withoutChecksum } from '../../src/config/conf-files.ts';
import { runSessions } from '../support/client/java-sessions.ts';
import { launcherPath, temporaryDirectory } from '../support/process/run.ts';
import { serverEnvironment } from '../support/server/one-shot-server.ts';
import { type Pod, Pods } from '../support/server/pods.ts';
import { current } from '../support/server/zookeeper-jars.ts';

const credentials = { name: 'app', password: 'secret' };

/** These files require SASL from every client. java.env also overwrites the variable that holds the generated flags. */
const authenticationFiles = {
  'jaas.conf': 'Server { org.apache.zookeeper.server.auth.DigestLoginModule required user_app="secret"; };\n',
  'java.env': `export SERVER_JVMFLAGS="-Dzookeeper.sessionRequireClientSASLAuth=true
  -Dzookeeper.authProvider.1=org.apache.zookeeper.server.auth.SASLAuthenticationProvider
  -Djava.security.auth.login.config=$ZOOCFGDIR/jaas.conf"\n`,
};

function writeConfFiles(server: Pod, files: Readonly<Record<string, string>>): void {
  mkdirSync(join(server.directory, 'conf'), { recursive: true });
  for (const [name, text] of Object.entries(files))
    writeFileSync(join(server.directory, 'conf', name), text, { mode: 0o444 });
}

async function expectGuardAndAuthentication(server: Pod): Promise<void> {
  expect(await server.untilServing()).toBe('leader');
  expect(readFileSync(`/proc/${server.pid}/cmdline`, 'utf8')).toContain('zkbootstrap.GuardedQuorumPeerMain');
  const results = await runSessions(current, server.address, [
    { verb: 'read', path: '/' },
    { verb: 'create', path: `/of-${server.pid}`, credentials },
  ]);
  expect(results).toEqual(['SESSIONCLOSEDREQUIRESASLAUTH', 'ok']);
}

it('rejects anonymous clients as java.env requires, with the guard and a generated zoo.cfg', async () => {
  // A standalone server has no guard.
  await using pods = await Pods.create(1, { ZK_EXTRA_CONFIG: 'standaloneEnabled=false' }, current);
  const server = pods.pod(1);
  const logback = `<configuration>
    <appender name="OUT" class="ch.qos.logback.core.ConsoleAppender"><encoder><pattern>custom: %m%n</pattern></encoder></appender>
    <root level="INFO"><appender-ref ref="OUT"/></root>
  </configuration>`;
  writeConfFiles(server, { ...authenticationFiles, 'logback.xml': logback });
  server.start();
  await expectGuardAndAuthentication(server);
  expect(server.output).toContain('\ncustom: ');
  await server.stop();

  await execa(launcherPath('zk-gen-config'), { env: server.environment(), extendEnv: false });
  server.startGenerated();
  await expectGuardAndAuthentication(server);
});

it('rejects anonymous clients with a user-supplied zoo.cfg, and applies the log level', async () => {
  await using pods = await Pods.create(1, {}, current);
  const server = pods.pod(1);
  const zooCfg = [
    ...['initLimit=10', 'syncLimit=5', 'standaloneEnabled=false', 'admin.enableServer=false'],
    ...[`dataDir=${server.dataDir}`, `dataLogDir=${server.dataLogDir}`],
    `server.1=${server.peerAddress};${server.address}\n`,
  ];
  writeConfFiles(server, {
    ...authenticationFiles,
    'zoo.cfg': zooCfg.join('\n'),
    // The guard is loaded through JAVA_HOME, so it must survive a script that sets that variable.
    'zookeeper-env.sh': `export JAVA_HOME=${process.env.JAVA_HOME ?? ''}\n`,
  });
  server.start({
    ZK_SERVERS: undefined,
    ZK_CLIENT_PORT: undefined,
    ZK_CLIENT_PORT_ADDRESS: undefined,
    ZK_LOG_LEVEL: 'WARN',
  });
  await expectGuardAndAuthentication(server);
  expect(server.output).not.toMatch(/\b(?:DEBUG|INFO)\b/);
});

/** Runs zk-gen-config in a mount namespace in which the file is mounted on itself. */
function generateWithMount(path: string, env: NodeJS.ProcessEnv, access: 'rw' | 'ro' = 'rw') {
  const script = `mount --bind -o ${access} "$0" "$0" && exec "$1"`;
  const command = ['--mount', 'sh', '-c', script, path, launcherPath('zk-gen-config')];
  return execa('unshare', command, { env, extendEnv: false });
}

describe('a mounted copy of a generated file', () => {
  async function generateAndChange(directory: string, name: string, change: (text: string) => string) {
    const env = { ...serverEnvironment(directory), ZK_VERSION: '3.9.4' };
    await execa(launcherPath('zk-gen-config'), { env, extendEnv: false });
    const path = join(directory, 'conf', name);
    const text = change(readFileSync(path, 'utf8'));
    writeFileSync(path, text);
    return { env, path, text };
  }

  const saslKey = 'sessionRequireClientSASLAuth=true';

  it('is validated as a user-supplied zoo.cfg if it was edited', async () => {
    using directory = temporaryDirectory();
    const { env, path, text } = await generateAndChange(
      directory.path,
      'zoo.cfg',
      (text) => `${text}${saslKey}\n`,
    );
    await expect(generateWithMount(path, env)).rejects.toThrow(`conflicts with the user-supplied ${path}`);
    expect(readFileSync(path, 'utf8')).toBe(text);
  });

  const saslFlag = `-Dzookeeper.${saslKey}`;
  const insertFlag = (text: string) => text.replace('-Xmx', `${saslFlag} $&`);

  it.each<[title: string, name: string, edit: (text: string) => string]>([
    ['an added line', 'java.env', (text) => `${text}JVMFLAGS=${saslFlag}\n`],
    ['a flag among the generated ones', 'java.env', insertFlag],
    ['an added flag and no checksum', 'java.env', (text) => insertFlag(withoutChecksum(text))],
    ['another log level', 'logback.xml', (text) => text.replace('"INFO"', '"DEBUG"')],
  ])('is kept if it has %s', async (_title, name, edit) => {
    using directory = temporaryDirectory();
    const { env, path, text } = await generateAndChange(directory.path, name, edit);
    const { stderr } = await generateWithMount(path, env);
    expect(stderr).toContain(`using the user-supplied ${path} unchanged`);
    expect(readFileSync(path, 'utf8')).toBe(text);
    // Source the scripts as zkServer.sh does, to see whether the added flag reaches the JVM.
    const printFlags =
      'for name in zookeeper-env.sh java.env; do . "$ZOOCFGDIR/$name"; done; echo $SERVER_JVMFLAGS $JVMFLAGS';
    const { stdout } = await execa('bash', ['-c', printFlags], { env: { ZOOCFGDIR: dirname(path) } });
    expect(stdout.includes(saslFlag)).toBe(name === 'java.env');
  });

  it.each([
    ['rw', 'written in place'],
    ['ro', 'unchanged'],
  ] as const)('is accepted if it is unedited (%s)', async (access, result) => {
    using directory = temporaryDirectory();
    const { env, path } = await generateAndChange(directory.path, 'zoo.cfg', (text) => text);
    const variables = access === 'rw' ? { ...env, ZK_TICK_TIME: '2100' } : env;
    expect((await generateWithMount(path, variables, access)).stderr).toContain(`${path}: ${result}`);
  });
});

it("replaces Debian's log4j.properties, unless it is mounted", async () => {
  using directory = temporaryDirectory();
  const path = join(directory.path, 'real-conf', 'log4j.properties');
  mkdirSync(join(directory.path, 'real-conf'));
  // The drop-in image links /conf to the real directory.
  symlinkSync('real-conf', join(directory.path, 'conf'));
  copyFileSync('/etc/zookeeper/conf_example/log4j.properties', path);
  const shipped = readFileSync(path, 'utf8');
  const options = { env: { ...serverEnvironment(directory.path), ZK_VERSION: '3.7.2' }, extendEnv: false };

  await generateWithMount(path, options.env);
  expect(readFileSync(path, 'utf8')).toBe(shipped);

  await execa(launcherPath('zk-gen-config'), options);
  expect(readFileSync(path, 'utf8')).toMatch(/^# Written by zk-gen-config/);
});
