// Follows the fix for each security switch of another image, and checks that zoo.cfg then has the requested protection.
import { expect, it } from 'vitest';
import { dialects } from '../../../../src/compat/images/index.ts';
import { buildPlan } from '../../../../src/server/validate.ts';
import { buildImageServer } from '../../../support/fixtures/dialects.ts';

const clientCertificates = ['secureClientPort=2281', 'ssl.clientAuth=need', 'clientPortAddress=127.0.0.1'];
const noAnonymousClients = ['enforce.auth.enabled=true', 'enforce.auth.schemes=sasl'];

const protections: Readonly<Record<string, readonly string[]>> = {
  ALLOW_ANONYMOUS_LOGIN: noAnonymousClients,
  ALLOW_EMPTY_PASSWORD: noAnonymousClients,
  ZOO_ENABLE_QUORUM_AUTH: ['quorum.auth.serverRequireSasl=true'],
  ZOO_TLS_CLIENT_ENABLE: clientCertificates,
  ZOO_TLS_QUORUM_ENABLE: ['sslQuorum=true'],
  ZOOKEEPER_SECURE_CLIENT_PORT: clientCertificates,
  ZOOKEEPER_X509_AUTHENTICATION_PROVIDER_SUPER_USER: [
    ...clientCertificates,
    'X509AuthenticationProvider.superUser=CN=admin',
  ],
  ZOOKEEPER_SSL_AUTH_PROVIDER: clientCertificates,
  ZOOKEEPER_SSL_QUORUM: ['sslQuorum=true'],
  ZOOKEEPER_AUTH_PROVIDER_X509: clientCertificates,
  ZOOKEEPER_AUTH_PROVIDER_SASL: [
    'authProvider.sasl=org.apache.zookeeper.server.auth.SASLAuthenticationProvider',
  ],
  ZOOKEEPER_CLIENT_PORT_UNIFICATION: clientCertificates,
};

/** The values that a fix leaves to the operator. */
const ownValues: Readonly<Record<string, string>> = {
  ZK_SASL_USERS: 'app:made-up',
  ZK_QUORUM_PASSWORD: 'made-up',
  ZK_TLS_DIR: '/tls',
  ZK_QUORUM_TLS_DIR: '/quorum-tls',
};

const members = {
  bitnami: { ZOO_SERVER_ID: '1', ZOO_SERVERS: 'a:2888:3888,b:2888:3888,c:2888:3888' },
  confluent: { ZOOKEEPER_SERVER_ID: '1', ZOOKEEPER_SERVERS: 'a:2888:3888;b:2888:3888;c:2888:3888' },
  official: {},
};

const switches = dialects.flatMap(({ name: image, variables }) =>
  Object.entries(variables).flatMap(([name, { treatedAs }]) =>
    treatedAs === 'security switch' ? [[name, image] as const] : [],
  ),
);

it.each(switches)('protects the server after the fix for %s', (name, image) => {
  const variables = { ...members[image], [name]: name.startsWith('ALLOW_') ? 'no' : 'true' };
  const fix =
    buildPlan(buildImageServer(variables)).problems.find(({ subject }) => subject === name)?.fix ?? '';
  const [, settings = '', value = ''] =
    /^configure it with (.*?)(?: \(.*\))?, then set \w+=(\w+)/.exec(fix) ?? [];
  const assignments = settings.split(' and ').map((item) => {
    const [setting = '', text = ownValues[setting]] = item.split('=');
    return [setting, text?.replace('SUBJECT', 'CN=admin')];
  });
  const { plan, problems } = buildPlan(
    buildImageServer({ ...variables, ...Object.fromEntries(assignments), [name]: value }),
  );
  const lines = plan?.files.find(({ path }) => path.endsWith('/zoo.cfg'))?.text.split('\n');
  expect(lines, JSON.stringify(problems)).toEqual(
    expect.arrayContaining([...(protections[name] ?? ['a case for this switch'])]),
  );
});
