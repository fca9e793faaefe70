// Cases that trigger the TLS and authentication problems. The directory cases are shared with the unit tests.

import { createServer } from 'node:net';
import { join } from 'node:path';
import type { ProblemId } from '../../../src/base/problem-ids.ts';
import { classifyExtraKeys } from '../../../src/config/extra-keys.ts';
import { buildPlan } from '../../../src/server/validate.ts';
import { systemNetwork, toLookupFunction } from '../../../src/startup/peers/query.ts';
import { checkElectionPorts } from '../../../src/tls/election-ports.ts';
import { checkReverseName, type ReverseName } from '../../../src/tls/reverse-name.ts';
import { validateCertificates } from '../../../src/tls/validate.ts';
import { buildHost, buildServer, buildSettings } from '../../support/fixtures/settings.ts';
import { temporaryDirectory } from '../../support/process/run.ts';
import { secretFiles, writeFiles } from '../../support/tls/secrets.ts';
import { readBundle, validateDirectory } from '../../support/tls/validate.ts';
import { authority, directoryCases, issue } from '../../unit/tls/cases.ts';
import type { ProblemCase } from './case.ts';

const host = buildHost('zk-0.zk.test');

const planCase = (
  id: ProblemId,
  environment: Readonly<Record<string, string>>,
  machine: Parameters<typeof buildServer>[2] = {},
): ProblemCase => ({
  id,
  problems: () => buildPlan(buildServer({ ZK_REPLICAS: '3', ...environment }, host, machine)).problems,
});

/** Builds a two-member ensemble on localhost, so that the host names resolve. */
const localEnsemble = (electionPort: number) => ({
  myId: 1,
  groups: [],
  weights: [],
  members: [1, 2].map((id) => ({
    id,
    host: 'localhost',
    serverPort: 2888,
    electionPort,
    role: 'participant' as const,
  })),
});

export const tlsProblems: readonly ProblemCase[] = [
  ...directoryCases.map(
    ({ id, create, ...options }): ProblemCase => ({
      id,
      problems() {
        using directory = temporaryDirectory();
        const path = join(directory.path, 'tls');
        create(path);
        return validateDirectory(path, options);
      },
    }),
  ),
  {
    id: 'authority-shared-with-clients',
    problems() {
      using directory = temporaryDirectory();
      const bundle = readBundle(writeFiles(directory.path, secretFiles(issue(), [authority])));
      const settings = { ZK_REPLICAS: '3', ZK_TLS_DIR: '/tls', ZK_QUORUM_TLS_DIR: '/quorum-tls' };
      return validateCertificates(
        buildServer(settings, host, { certificates: { client: bundle, quorum: bundle } }),
      );
    },
  },
  {
    id: 'peer-takes-no-tls',
    async problems() {
      await using port = await plaintextPort();
      const problems = await checkElectionPorts(
        buildSettings({ ZK_QUORUM_TLS_DIR: '/tls' }),
        localEnsemble(port.number),
        toLookupFunction(systemNetwork),
      );
      return problems.map((problem) => ({
        ...problem,
        message: problem.message.replace(String(port.number), '3888'),
      }));
    },
  },
  reverseNameCase('reverse-name-not-in-certificate', {
    address: '10.0.0.1',
    name: '10-0-0-1.zk-client.default.svc.cluster.local',
    resolvesBack: true,
  }),
  reverseNameCase('reverse-name-not-in-certificate', {
    address: '10.0.0.1',
    name: undefined,
    resolvesBack: false,
  }),
  reverseNameCase('reverse-name-not-in-certificate', {
    address: '10.0.0.1',
    name: 'zk-0.zk.test',
    resolvesBack: false,
  }),
  reverseNameCase('reverse-name-unknown', { address: '10.0.0.1', code: 'EAI_AGAIN' }),
  planCase('fips-mode-refuses-passwords', {
    ZK_VERSION: '3.9.5',
    ZK_QUORUM_PASSWORD: 'secret',
    ZK_EXTRA_CONFIG: 'fips-mode=true',
  }),
  planCase('fips-mode-checks-addresses', { ZK_VERSION: '3.9.7', ZK_EXTRA_CONFIG: 'sslQuorum=true' }),
  planCase('fips-mode-checks-no-names', {
    ZK_QUORUM_TLS_DIR: '/tls',
    ZK_QUORUM_TLS_NAMES: 'check',
    ZK_EXTRA_CONFIG: 'fips-mode=true',
  }),
  planCase('quorum-names-not-checked', { ZK_VERSION: '3.8.6', ZK_QUORUM_TLS_DIR: '/tls' }),
  planCase('login-file-given-twice', {
    ZK_QUORUM_PASSWORD: 'secret',
    ZK_JVM_FLAGS: '-Djava.security.auth.login.config=/etc/jaas.conf',
  }),
  planCase('secret-has-whitespace', { ZK_QUORUM_PASSWORD: 'secret\n\n' }),
  planCase('secret-in-extra-config', {
    ZK_VERSION: '3.9.5',
    ZK_EXTRA_CONFIG: 'ssl.keyStore.location=/tls/store.p12\nssl.keyStore.password=secret',
  }),
  planCase('setting-needs-newer-zookeeper', {
    ZK_VERSION: '3.6.4',
    ZK_TLS_DIR: '/tls',
    ZK_REQUIRE_AUTH: 'x509',
  }),
  {
    id: 'client-auth-scheme-ignored',
    problems: () =>
      classifyExtraKeys(buildSettings({ ZK_EXTRA_CONFIG: 'requireClientAuthScheme=sasl' }), '3.9.5').problems,
  },
  {
    id: 'managed-key',
    problems: () =>
      classifyExtraKeys(
        buildSettings({ ZK_TLS_DIR: '/tls', ZK_EXTRA_CONFIG: 'ssl.clientAuth=none' }),
        '3.9.5',
      ).problems,
  },
];

function reverseNameCase(id: ProblemId, lookupResult: ReverseName): ProblemCase {
  return {
    id,
    problems() {
      using directory = temporaryDirectory();
      const certificate = issue({ names: ['zk-0.zk.test'] });
      const bundle = readBundle(writeFiles(directory.path, secretFiles(certificate, [authority])));
      const settings = buildSettings({ ZK_QUORUM_TLS_DIR: '/tls', ZK_QUORUM_TLS_NAMES: 'check' });
      return checkReverseName(settings, localEnsemble(3888), bundle, 'both sides', async () => lookupResult);
    },
  };
}

/** Opens a port that drops a connection at the first byte, as a plaintext election port does on a TLS handshake. */
async function plaintextPort() {
  const server = createServer((socket) =>
    socket.once('data', (bytes) => bytes.length >= 8 && socket.destroy()).on('error', () => {}),
  );
  await new Promise<void>((resolve) => void server.listen(0, 'localhost', resolve));
  return {
    number: (server.address() as { readonly port: number }).port,
    async [Symbol.asyncDispose]() {
      server.close();
    },
  };
}
