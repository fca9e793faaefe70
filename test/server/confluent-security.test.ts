// Tests with real clients that the JMX and SASL variables of the Confluent image protect a server.
import { mkdirSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { execa } from 'execa';
import { expect, it } from 'vitest';
import { saslProvider } from '../../src/zookeeper/zoo-cfg.ts';
import { runSessions } from '../support/client/java-sessions.ts';
import { extract, findFix } from '../support/fixes/printed-fix.ts';
import { type NamespacedServer, NamespacedServers } from '../support/server/namespaced-servers.ts';
import { current } from '../support/server/zookeeper-jars.ts';

const jmx = '-Dcom.sun.management.jmxremote';
const client = fileURLToPath(new URL('java/JmxClient.java', import.meta.url));

async function restart(server: NamespacedServer, variables: Readonly<Record<string, string>>): Promise<void> {
  await server.kill();
  server.start({ ZK_REPLICAS: undefined, ZOOKEEPER_CLIENT_PORT: '2181', ...variables });
  await server.untilReady();
}

const jmxPort = ({ address }: NamespacedServer) => ({ KAFKA_JMX_PORT: '9101', KAFKA_JMX_HOSTNAME: address });

/** Returns the results for an anonymous client, a wrong password and the right password. */
async function connect({ address }: NamespacedServer, ...flags: string[]): Promise<string> {
  const logins = ['anonymous', 'monitorRole:wrong', 'monitorRole:secret'];
  const args = ['-XX:TieredStopAtLevel=1', ...flags, client, `${address}:9101`, ...logins];
  return (await execa('java', args, { lines: true })).stdout.join(' ');
}

/** Closes the ports that a container does not publish. */
async function publishOnlyJmxPort(server: NamespacedServer): Promise<void> {
  const rule = 'iptables -A INPUT -i eth0 -p tcp ! --dport 9101 -j REJECT --reject-with tcp-reset';
  expect(await server.exec(rule.split(' '))).toMatchObject({ exitCode: 0 });
}

function writePasswordFile({ directory }: NamespacedServer, mode: number): string {
  const path = join(directory, `passwords-${mode}`);
  writeFileSync(path, 'monitorRole secret\n', { mode });
  return `${jmx}.password.file=${path}`;
}

const storeFlags = (kind: string, path: string) => [
  `-Djavax.net.ssl.${kind}=${path}`,
  `-Djavax.net.ssl.${kind}Password=changeit`,
];

async function createKeyStore({ address }: NamespacedServer, path: string): Promise<void> {
  const options = `-genkeypair -keyalg EC -dname CN=jmx -ext san=ip:${address} -storepass changeit`;
  await execa('keytool', [...options.split(' '), '-keystore', path]);
}

it('serves JMX on one port, and requires the password that the flags configure', async () => {
  await using ensemble = await NamespacedServers.create(current, 1);
  const server = ensemble.server(1);
  await publishOnlyJmxPort(server);
  await restart(server, jmxPort(server));
  expect(await connect(server)).toBe('ok ok ok');

  await restart(server, {
    ...jmxPort(server),
    KAFKA_JMX_OPTS: `${jmx}.ssl=false ${writePasswordFile(server, 0o600)}`,
  });
  expect(await connect(server)).toBe('rejected rejected ok');

  // Java would exit on either file.
  const SERVER_JVMFLAGS = `${jmx}.ssl=false ${jmx}.access.file=/missing ${writePasswordFile(server, 0o644)}`;
  await restart(server, { ...jmxPort(server), SERVER_JVMFLAGS });
  expect(server.output).toContain('warning[jmx-rejects-clients]');
  expect(await connect(server)).toBe('rejected rejected rejected');
});

it('serves JMX with TLS, which JMXSSL enables without changing the registry', async () => {
  await using ensemble = await NamespacedServers.create(current, 1);
  const server = ensemble.server(1);
  const store = join(server.directory, 'jmx.p12');
  await createKeyStore(server, store);
  const keyStore = storeFlags('keyStore', store).join(' ');

  await restart(server, { ...jmxPort(server), JMXSSL: 'true', KAFKA_OPTS: keyStore });
  expect(await connect(server, ...storeFlags('trustStore', store))).toBe('ok ok ok');

  await publishOnlyJmxPort(server);
  await restart(server, {
    ...jmxPort(server),
    KAFKA_JMX_OPTS: `${keyStore} ${writePasswordFile(server, 0o600)}`,
  });
  expect(await connect(server)).toBe('unreachable unreachable unreachable');
  expect(await connect(server, ...storeFlags('trustStore', store), '-Dregistry.ssl=true')).toBe(
    'rejected rejected ok',
  );
});

it("serves JMX with a key store that a script's helper creates, and starts if it creates none", async () => {
  await using ensemble = await NamespacedServers.create(current, 1);
  const server = ensemble.server(1);
  const file = (name: string) => join(server.directory, name);
  const [source, store, helper, conf] = [file('source'), file('jmx.p12'), file('helper.sh'), file('scripts')];
  await createKeyStore(server, source);
  mkdirSync(conf);
  writeFileSync(join(conf, 'zookeeper-env.sh'), `sh ${helper}\n`);
  const KAFKA_JMX_OPTS = [...storeFlags('keyStore', store), writePasswordFile(server, 0o600)].join(' ');
  for (const code of ['', `cp ${source} ${store}`]) {
    writeFileSync(helper, code);
    await restart(server, { ...jmxPort(server), ZK_CONF_DIR: conf, KAFKA_JMX_OPTS });
    expect(server.output).toContain('warning[jmx-rejects-clients]');
  }
  expect(await connect(server, ...storeFlags('trustStore', store), '-Dregistry.ssl=true')).toBe(
    'rejected rejected ok',
  );
});

it('starts without a usable key store, and serves JMX with TLS after the printed fixes', async () => {
  await using ensemble = await NamespacedServers.create(current, 1);
  const server = ensemble.server(1);
  const [store, config] = [join(server.directory, 'jmx.p12'), join(server.directory, 'tls.properties')];
  // With each of these options, Java loads the key store at startup.
  const tls = `${jmx}.registry.ssl=true ${jmx}.ssl.enabled.protocols=TLSv1.2 ${writePasswordFile(server, 0o600)}`;
  const startWith = (flag: string) =>
    restart(server, { ...jmxPort(server), JMXSSL: 'true', KAFKA_JMX_OPTS: `${tls} ${flag}` });

  await startWith('');
  const flag = extract(findFix(server.output, 'jmx-rejects-clients'), /add (\S+=)FILE/) + config;
  writeFileSync(config, `javax.net.ssl.keyStore=${store}\njavax.net.ssl.keyStorePassword=changeit\n`, {
    mode: 0o400,
  });

  for (const withMissingStore of [`-Djavax.net.ssl.keyStore=${store}`, flag]) {
    await startWith(withMissingStore);
    expect(server.output).toContain(`mount the key store at ${store} `);
    expect(await connect(server)).toBe('unreachable unreachable unreachable');
  }

  await createKeyStore(server, store);
  await startWith(flag);
  const trust = [`-Djavax.net.ssl.trustStore=${store}`, '-Djavax.net.ssl.trustStorePassword=changeit'];
  expect(await connect(server, ...trust, '-Dregistry.ssl=true')).toBe('rejected rejected ok');
  expect(server.output).not.toContain('admin-server-shows-secrets');
});

it("admits the owner of a SASL znode, with the user's JAAS file and with ZK_SASL_USERS", async () => {
  await using ensemble = await NamespacedServers.create(current, 1);
  const server = ensemble.server(1);
  const jaasFile = join(server.directory, 'jaas.conf');
  writeFileSync(
    jaasFile,
    'Server { org.apache.zookeeper.server.auth.DigestLoginModule required user_app="secret"; };\n',
  );
  const provider = { ZOOKEEPER_AUTH_PROVIDER_SASL: saslProvider[1] };
  const credentials = { name: 'app', password: 'secret' };
  const reads = [
    { verb: 'read', path: '/own', credentials },
    { verb: 'read', path: '/own' },
  ] as const;
  const address = `${server.address}:2181`;

  await restart(server, { ...provider, KAFKA_OPTS: `-Djava.security.auth.login.config=${jaasFile}` });
  const create = { verb: 'create', path: '/own', credentials } as const;
  expect(await runSessions(current, address, [create, ...reads])).toEqual(['ok', 'ok /own', 'NOAUTH']);

  await restart(server, { ...provider, ZK_SASL_USERS: 'app:secret' });
  expect(await runSessions(current, address, reads)).toEqual(['ok /own', 'NOAUTH']);
});
