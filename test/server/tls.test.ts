// Tests TLS and authentication on real servers in network namespaces, and shows how ZooKeeper fails without the toolkit
// on certificates that the toolkit rejects.
import { mkdirSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { describe, expect, it } from 'vitest';
import { launcherPath, printedIds } from '../support/process/run.ts';
import { type NamespacedServer, NamespacedServers } from '../support/server/namespaced-servers.ts';
import { current, isFullMatrix } from '../support/server/zookeeper-jars.ts';
import { type Authority, createAuthority } from '../support/tls/authority.ts';
import { exportKey, projectSecret, secretFiles, valid } from '../support/tls/secrets.ts';

type Environment = Readonly<Record<string, string>>;

const clientAuthority = createAuthority('clients', valid);
const quorumAuthority = createAuthority('quorum', valid);
const timeoutMs = 240_000;

const clientTlsDirectory = ({ directory }: NamespacedServer) => join(directory, 'client tls');
const quorumTlsDirectory = ({ directory }: NamespacedServer) => join(directory, 'quorum tls');

function mountCertificates(
  server: NamespacedServer,
  {
    quorumNames = [server.host],
    issuer = quorumAuthority,
  }: { quorumNames?: readonly string[]; issuer?: Authority } = {},
): void {
  const issue = (authority: Authority, names: readonly string[], keyType: 'rsa' | 'ec') =>
    authority.issue({ commonName: 'zk', names, validity: valid, keyType });
  const clientIdentity = issue(clientAuthority, [server.host, 'zk-client'], 'rsa');
  projectSecret(
    clientTlsDirectory(server),
    secretFiles(clientIdentity, [clientAuthority], { encoding: 'pkcs1' }),
  );
  projectSecret(
    quorumTlsDirectory(server),
    secretFiles(issue(issuer, quorumNames, 'ec'), [issuer], { encoding: 'sec1' }),
  );
}

const withClientTls = (server: NamespacedServer): Environment => ({ ZK_TLS_DIR: clientTlsDirectory(server) });
const withQuorumTls = (server: NamespacedServer): Environment => ({
  ZK_QUORUM_TLS_DIR: quorumTlsDirectory(server),
});

async function startAll(
  ensemble: NamespacedServers,
  environment: (server: NamespacedServer) => Environment,
): Promise<void> {
  for (const server of ensemble.servers) {
    mountCertificates(server);
    server.start(environment(server));
  }
  await ensemble.untilAllReady();
}

const probe = (server: NamespacedServer, ...args: readonly string[]) =>
  server.exec([launcherPath('zk-ok'), ...args], withClientTls(server));

const releases: readonly string[] = isFullMatrix
  ? ['3.5.10', '3.6.4', '3.7.2', '3.8.6', '3.9.3', '3.9.4', current]
  : ['3.5.10', current];

describe.each(releases)('ZooKeeper %s', (release) => {
  it(
    'runs with client and quorum TLS and authentication, and binds its plaintext port to loopback',
    async () => {
      await using ensemble = await NamespacedServers.create(release);
      const allSecurity = (server: NamespacedServer) => ({
        ...withClientTls(server),
        ...withQuorumTls(server),
        ZK_QUORUM_PASSWORD: ' a "quoted" \\ $one ; } // é ',
        ZK_SASL_USERS: 'app:swordfish',
      });
      await startAll(ensemble, allSecurity);
      const [first, second] = ensemble.servers as [NamespacedServer, NamespacedServer];
      for (const args of [
        ['--tls', '--session', '--write'],
        ['--session'],
        ['--all', '--strict', '--wait', '50'],
      ])
        expect(await probe(first, ...args)).toMatchObject({ exitCode: 0 });
      expect((await first.exec([launcherPath('zk-metrics')])).stdout).toContain('zk_version');
      const environment = { ...withClientTls(first), ...withQuorumTls(first) };
      const shown = await first.exec([launcherPath('zk-ok'), '--certificates'], environment);
      expect(shown.stdout).toMatch(/^port 2281 .* CN=zk .*\n(?:.*\n){2}port 3888 .* CN=zk .*\n/m);
      const expiring = await first.exec(
        [launcherPath('zk-ok'), '--certificates', '--days', '365'],
        environment,
      );
      expect([shown.exitCode, expiring.exitCode]).toEqual([0, 1]);
      // From another host, the plaintext port is closed and a client without a certificate is rejected.
      const plain = await first.exec([launcherPath('zk-ok'), '--host', `${second.address}:2181`]);
      expect(plain.stdout).toMatch(/^refused/);
      const anonymous = [
        '--tls',
        '--ca',
        join(clientTlsDirectory(first), 'ca.crt'),
        '--server-name',
        second.host,
      ];
      const { exitCode } = await first.exec([
        launcherPath('zk-ok'),
        ...anonymous,
        '--host',
        `${second.address}:2281`,
      ]);
      expect(exitCode).toBe(1);
      for (const { output } of ensemble.servers) expect(output).not.toMatch(/quoted|swordfish/);
      if (release !== current) return;
      // A server that has lost its volume queries its peers over TLS.
      const lost = ensemble.server(3);
      await lost.kill();
      for (const name of ['data', 'log']) rmSync(join(lost.directory, name), { recursive: true });
      lost.start(allSecurity(lost));
      await lost.untilReady();
      expect(lost.output).toContain('joining the ensemble with an empty volume');
    },
    timeoutMs,
  );
});

describe('anonymous clients', () => {
  it.each([
    [current, 'x509'],
    ['3.6.4', 'sasl'],
  ] as const)(
    'are rejected by ZooKeeper %s with ZK_REQUIRE_AUTH=%s',
    async (release, schemes) => {
      await using ensemble = await NamespacedServers.create(release, 1);
      await startAll(ensemble, (server) => ({
        ...withClientTls(server),
        ZK_REQUIRE_AUTH: schemes,
        ...(schemes === 'sasl' ? { ZK_SASL_USERS: 'app:secret' } : {}),
      }));
      const anonymous = await probe(ensemble.server(1), '--session');
      expect(anonymous.exitCode).toBe(1);
      expect(anonymous.stdout).toContain('clients must log in');
      const server = ensemble.server(1);
      const known = await probe(server, '--tls', '--session', '--server-name', server.host);
      expect(known.exitCode).toBe(schemes === 'x509' ? 0 : 1);
    },
    timeoutMs,
  );
});

describe('a peer whose certificate names another host', () => {
  // Both releases default to FIPS mode, which skips host name verification. 3.9.4 also rejects passwords in that mode,
  // so the toolkit turns it off, and 3.9.4 then verifies host names.
  it.each([
    ['3.9.3', 'joins'],
    ['3.9.4', 'is rejected'],
  ] as const)(
    'on ZooKeeper %s with password authentication %s',
    async (release, expected) => {
      await using ensemble = await NamespacedServers.create(release, 2);
      const [first, second] = ensemble.servers as [NamespacedServer, NamespacedServer];
      const settings = (server: NamespacedServer) => ({
        ...withQuorumTls(server),
        ZK_QUORUM_PASSWORD: 'secret',
        // Skip the startup check, which would reject the mismatched certificate.
        ...(server === second ? { ZK_QUORUM_TLS_NAMES: 'ignore' } : {}),
      });
      await startAll(ensemble, settings);
      await second.stop();
      mountCertificates(second, { quorumNames: ['other.example.com'] });
      second.start(settings(second));
      if (expected === 'joins') {
        await second.untilReady();
        expect(printedIds(first.output)).toContain('quorum-names-not-checked');
      } else {
        await first.untilPrinted(/Failed to verify host/);
        expect(await second.isReady()).toBe(false);
        expect(printedIds(first.output)).not.toContain('quorum-names-not-checked');
      }
    },
    timeoutMs,
  );
});

describe('an ensemble without quorum TLS', () => {
  it(
    'keeps serving while a member that requires TLS refuses to start',
    async () => {
      await using ensemble = await NamespacedServers.create(current);
      await startAll(ensemble, () => ({}));
      const member = ensemble.server(3);
      await member.stop();
      member.start(withQuorumTls(member));
      expect(await member.untilExited()).toBe(78);
      expect(printedIds(member.output)).toContain('peer-takes-no-tls');
      // The stopped member was probably the leader, so the other two may still be in an election.
      await ensemble.server(1).untilReady();
      member.start({ ...withQuorumTls(member), ZK_QUORUM_TLS: 'accept' });
      await member.untilReady();
    },
    timeoutMs,
  );
});

describe('without the toolkit', () => {
  it.each([
    ['a PKCS#1 key', (server: NamespacedServer) => rsaStore(server, 'pkcs1'), /Unable to decode key/],
    [
      'the key of another certificate',
      (server: NamespacedServer) => `${exportKey(issueFor(server).key)}${issueFor(server).certificate}`,
      /Cannot open channel|CertificateVerify/,
    ],
    [
      'a certificate of another CA',
      (server: NamespacedServer) => pem(issueFor(server, createAuthority('other', valid))),
      /unable to find valid certification path|Path does not chain/,
    ],
  ])(
    'ZooKeeper stays alive but never becomes ready with %s',
    async (_description, store, logged) => {
      await using ensemble = await NamespacedServers.create(current, 2);
      for (const server of ensemble.servers) {
        const conf = join(server.directory, 'conf');
        mkdirSync(conf, { recursive: true });
        mkdirSync(join(server.directory, 'data'), { recursive: true });
        writeFileSync(join(server.directory, 'data', 'myid'), `${server.id}\n`);
        writeFileSync(join(conf, 'server.pem'), store(server));
        writeFileSync(join(conf, 'ca.pem'), quorumAuthority.certificate);
        writeFileSync(join(conf, 'logback.xml'), logToConsole);
        writeFileSync(join(conf, 'zoo.cfg'), plainConfiguration(ensemble, server));
        server.startPlain(conf);
      }
      await ensemble.server(2).untilPrinted(logged);
      for (const server of ensemble.servers) {
        // Server 2 can log its error before server 1 has opened its client port.
        const alive = await server.exec([launcherPath('zk-ok'), '--wait', '50'], { ZK_CONF_DIR: '/nowhere' });
        expect(alive.exitCode).toBe(0);
        expect(await server.isReady()).toBe(false);
        expect(server.isRunning).toBe(true);
      }
    },
    timeoutMs,
  );
});

const issueFor = ({ host }: NamespacedServer, authority = quorumAuthority, keyType: 'rsa' | 'ec' = 'ec') =>
  authority.issue({ commonName: 'zk', names: [host], validity: valid, keyType });

const pem = ({ certificate, key }: ReturnType<typeof issueFor>) => exportKey(key) + certificate;

function rsaStore(server: NamespacedServer, encoding: 'pkcs1'): string {
  const { certificate, key } = issueFor(server, quorumAuthority, 'rsa');
  return exportKey(key, encoding) + certificate;
}

const logToConsole = `<configuration><appender name="C" class="ch.qos.logback.core.ConsoleAppender"><encoder><pattern>%level %msg%n</pattern></encoder></appender><root level="INFO"><appender-ref ref="C"/></root></configuration>
`;

function plainConfiguration(ensemble: NamespacedServers, { directory }: NamespacedServer): string {
  return [
    `dataDir=${directory}/data`,
    'clientPort=2181',
    'tickTime=1000',
    'initLimit=10',
    'syncLimit=5',
    'admin.enableServer=false',
    '4lw.commands.whitelist=ruok,srvr',
    'sslQuorum=true',
    `ssl.quorum.keyStore.location=${directory}/conf/server.pem`,
    `ssl.quorum.trustStore.location=${directory}/conf/ca.pem`,
    ...ensemble.servers.map(({ id, host }) => `server.${id}=${host}:2888:3888`),
    '',
  ].join('\n');
}
