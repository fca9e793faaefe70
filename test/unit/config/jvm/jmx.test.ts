// Tests how JMX is protected, and which ports it uses, if the Confluent image's variables enable it.
import { expect, it } from 'vitest';
import { strictModeError } from '../../../../src/server/report.ts';
import { buildPlan } from '../../../../src/server/validate.ts';
import { buildImageServer } from '../../../support/fixtures/dialects.ts';
import { userFiles } from '../../../support/fixtures/settings.ts';

type Variables = Readonly<Record<string, string | undefined>>;

const J = '-Dcom.sun.management.jmxremote';
const passwords = `${J}.password.file=/passwords`;
const keyStore = '-Djavax.net.ssl.keyStore=/store';
const missingStore = '-Djavax.net.ssl.keyStore=/missing';
const config = '-Dcom.sun.management.config.file';
const files = Object.fromEntries(
  Object.entries({
    '/passwords': '',
    '/shared': '',
    '/store': '',
    '/tls': 'javax.net.ssl.keyStore=/shared',
    '/tls-missing': 'javax.net.ssl.keyStore=/missing',
    '/tls-none': 'javax.net.ssl.keyStore=NONE',
    '/tls-trust': 'javax.net.ssl.keyStore=/store\njavax.net.ssl.trustStore=/missing',
    '/empty.properties': '',
    '/flags': `# ${J}.ssl=true\n"${passwords}"\n${J}.ssl=false`,
    '/plain.properties':
      'com.sun.management.jmxremote.ssl=false\ncom.sun.management.jmxremote.password.file=/passwords',
  }).map(([path, text]) => [path, { path, text }]),
);
const options = (KAFKA_JMX_OPTS: string): Variables => ({ KAFKA_JMX_OPTS });

/** Returns what the generated java.env passes to zkServer.sh. */
function launch(variables: Variables, script?: string) {
  const server = buildImageServer(
    { ZOOKEEPER_CLIENT_PORT: '2181', KAFKA_JMX_PORT: '9101', ZK_STRICT: 'true', ...variables },
    { files: { ...files, '/denied': { path: '/denied', code: 'EACCES' } } },
    { confFiles: userFiles(script === undefined ? {} : { 'zookeeper-env.sh': script }) },
  );
  const { plan, problems } = buildPlan(server);
  const text = plan?.files.find(({ path }) => path.endsWith('/java.env'))?.text ?? '';
  const last = (name: string) => [...text.matchAll(new RegExp(`${J}.${name}=([^\\s$"]+)`, 'g'))].at(-1)?.[1];
  const warnings = problems.filter(({ severity }) => severity === 'warning');
  expect(text).toContain('SERVER_JVMFLAGS');
  expect(strictModeError(server.settings, warnings)).toBeUndefined();
  return {
    protections: [...text.matchAll(/^JMX(AUTH|SSL)="true"$/gm)].map(([, name]) => name).join(' '),
    last,
    warning: warnings.flatMap(({ id, message }) => (id === 'jmx-rejects-clients' ? message : [])).join(),
  };
}

it.each<readonly [string, Variables, string]>([
  ['no flags', {}, ''],
  ['unrelated flags', options('-Djava.rmi.server.hostname=zk'), ''],
  ['a key store for another purpose', { KAFKA_OPTS: '-Djavax.net.ssl.keyStore=/store' }, ''],
  ['flags that enable both', options(`${J}.authenticate=TRUE ${J}.ssl=true ${passwords}`), 'AUTH SSL'],
  ['flags that disable both', options(`${J}.authenticate=false ${J}.ssl=false ${passwords}`), ''],
  ['a flag that enables TLS', options(`${J}.ssl=true`), 'SSL'],
  ['a password file', options(passwords), 'AUTH SSL'],
  ['an access file', options(`${J}.access.file=/shared ${J}.authenticate=false`), 'SSL'],
  ['a login configuration', options(`${J}.login.config=Jmx`), 'AUTH SSL'],
  ['an empty JMX configuration file', options(`${config}=/empty.properties ${J}.authenticate=false`), 'SSL'],
  ['the values of a JMX configuration file', options(`${config}=/plain.properties`), 'AUTH'],
  ['client certificates', options(`${J}.ssl.need.client.auth=true`), 'SSL'],
  ['a TLS registry', options(`${J}.registry.ssl=true`), 'SSL'],
  ['a key store', options('-Djavax.net.ssl.keyStore=/store'), 'SSL'],
  [
    'JMXAUTH and JMXSSL, despite the flags',
    { JMXAUTH: 'true', JMXSSL: 'true', ...options(`${J}.authenticate=false ${J}.ssl=false`) },
    'AUTH SSL',
  ],
  [
    'the flags, despite JMXAUTH and JMXSSL',
    { JMXAUTH: 'false', JMXSSL: 'false', ...options(passwords) },
    'AUTH SSL',
  ],
  ['JMXPORT', { KAFKA_JMX_PORT: undefined, JMXPORT: '9101', ...options(passwords) }, 'AUTH SSL'],
  ['JMXAUTH with a password file and no key store', { JMXAUTH: 'true', ...options(passwords) }, 'AUTH'],
  [
    'JMXAUTH with a password file and a key store',
    { JMXAUTH: 'true', KAFKA_OPTS: `${passwords} ${keyStore}` },
    'AUTH SSL',
  ],
  ['an argument file', { SERVER_JVMFLAGS: '@/flags' }, 'AUTH'],
  ['an options file', options('-XX:VMOptionsFile=/flags'), 'AUTH'],
  ['JMXDISABLE=false', { JMXDISABLE: 'false', ...options(passwords) }, 'AUTH SSL'],
  ...['KAFKA_OPTS', 'EXTRA_ARGS', 'ZK_JVM_FLAGS', 'SERVER_JVMFLAGS', 'JAVA_TOOL_OPTIONS'].map(
    (name) => [`a password file in ${name}`, { [name]: passwords }, 'AUTH SSL'] as const,
  ),
  [
    'the command line, despite JAVA_TOOL_OPTIONS',
    { JAVA_TOOL_OPTIONS: `${J}.ssl=false`, ...options(`${J}.ssl=true`) },
    'SSL',
  ],
])('protects JMX according to %s', (_title, variables, protections) => {
  const result = launch(variables);
  expect(result.protections).toBe(protections);
  expect(result.last('access.file')).not.toBe('/dev/null');
});

// Columns: title, variables, the connector's port, and whether the registry uses TLS.
it.each<readonly [string, Variables, string | undefined, string | undefined]>([
  ['shares the port', {}, '9101', undefined],
  ['overrides the port in KAFKA_JMX_OPTS', options(`${J}.rmi.port=9102`), '9101', undefined],
  ['keeps the port in KAFKA_OPTS', { KAFKA_OPTS: `${J}.rmi.port=9102` }, '9102', undefined],
  ['shares the port with a TLS registry', options(`${J}.ssl=true`), '9101', 'true'],
  [
    'shares the port with JMXSSL and a TLS registry',
    { JMXSSL: 'true', ...options(`${J}.registry.ssl=true`) },
    '9101',
    'true',
  ],
  ['does not share it with the plaintext registry of JMXSSL', { JMXSSL: 'true' }, undefined, undefined],
  [
    'does not share it if only the connector uses TLS',
    options(`${J}.ssl=true ${J}.registry.ssl=false`),
    undefined,
    'false',
  ],
  [
    'does not share it if only the registry uses TLS',
    options(`${J}.ssl=false ${J}.registry.ssl=true`),
    undefined,
    'true',
  ],
  [
    "gets a TLS registry on the user's shared port",
    { KAFKA_OPTS: `${J}.rmi.port=9101 ${J}.ssl=true` },
    '9101',
    'true',
  ],
  [
    "leaves the user's shared port if Java would exit",
    options(`${J}.rmi.port=9101 ${J}.ssl=true ${J}.registry.ssl=false`),
    '0',
    'false',
  ],
  ['has no port with JMXDISABLE', { JMXDISABLE: 'true' }, undefined, undefined],
  ['has no fixed port with JMXPORT', { KAFKA_JMX_PORT: undefined, JMXPORT: '9101' }, undefined, undefined],
])('the connector %s', (_title, variables, port, registryTls) => {
  const { last } = launch(variables);
  expect([last('rmi.port'), last('registry.ssl')]).toEqual([port, registryTls]);
});

it.each([
  ['JMXSSL=true', undefined],
  ['JMXSSL="false"', '9101'],
])("with %s in a script, the connector's port is %s", (script, port) => {
  expect(launch({}, script).last('rmi.port')).toBe(port);
});

it('accepts a path that a script computes', () => {
  expect(launch({}, `SERVER_JVMFLAGS="${J}.ssl=false ${J}.password.file=$DIR/users"`)).toMatchObject({
    protections: 'AUTH',
    warning: '',
  });
});

it('warns about TLS only without a key store', () => {
  expect(launch(options(passwords)).warning).toContain('no key store');
  expect(launch(options(`${passwords} -Djavax.net.ssl.keyStore=`)).warning).toContain('no key store');
  expect(launch(options(`${passwords} ${keyStore}`)).warning).toBe('');
});

it('warns about a TLS configuration file without a key store, despite the flag', () => {
  expect(launch(options(`${J}.ssl.config.file=/empty.properties ${keyStore}`)).warning).toContain(
    'no key store',
  );
});

it.each([
  ['that other users can read', options(`${J}.ssl=true -Djavax.net.ssl.keyStore=/shared`)],
  ['named NONE', options(`${J}.ssl=true -Djavax.net.ssl.keyStore=NONE`)],
  [
    'in quotes that the JVM removes',
    { JAVA_TOOL_OPTIONS: `${J}.ssl=true -Djavax.net.ssl.keyStore="/store"` },
  ],
  ['that is missing, without TLS', options(`${J}.ssl=false ${missingStore}`)],
  [
    'that is missing, if the TLS configuration names another',
    options(`${J}.ssl.config.file=/tls ${missingStore}`),
  ],
])('accepts a key store %s', (_title, variables) => {
  const { warning, last } = launch(variables);
  expect([warning, last('access.file'), last('host')]).toEqual(['', undefined, undefined]);
});

it.each([
  [false, 'SERVER_JVMFLAGS=-Djavax.net.ssl.keyStore=/jmx-"$NAME".jks'],
  [false, `SERVER_JVMFLAGS="\${SERVER_JVMFLAGS:--Da=1 ${keyStore}}"`],
  [false, `[ -z "$TLS" ] || SERVER_JVMFLAGS=${missingStore}`],
  [false, 'keytool -genkeypair -keystore /missing'],
  [true, `SERVER_JVMFLAGS=${missingStore}`],
])('rejects the key store only if a script cannot supply it (%s): %s', (isRejected, script) => {
  const { protections } = launch(options(`${J}.ssl.enabled.protocols=TLSv1.3 ${missingStore}`), script);
  expect(protections).toBe(isRejected ? 'AUTH' : 'SSL');
});

it.each([
  ['SSL', missingStore],
  ['SSL', `${missingStore} ${J}.ssl.need.client.auth=true`],
  ['AUTH', '-Djavax.net.ssl.keyStore=/denied'],
  ['AUTH', `${missingStore} ${J}.ssl.enabled.protocols=TLSv1.3`],
  ['AUTH', `${missingStore} ${J}.ssl.enabled.cipher.suites=TLS_AES_128_GCM_SHA256`],
  ['AUTH', `${J}.ssl.config.file=/tls-missing`],
  ['AUTH', `${J}.ssl.config.file=/tls-trust`],
])("warns, and selects %s, if a script's helper may create the store in %s", (protections, flags) => {
  expect(launch(options(flags), 'sh /helper.sh')).toMatchObject({
    protections,
    warning: expect.stringContaining('cannot read'),
  });
});

it.each([
  [{ _JAVA_OPTIONS: `${J}.authenticate=false` }, ''],
  [{ _JAVA_OPTIONS: `${J}.ssl=true` }, ''],
  [{}, `JVMFLAGS=${J}.registry.ssl=true`],
])('keeps TLS on if a later flag could undo the rejection: %j %s', (variables, script) => {
  const { protections, last, warning } = launch({ ...variables, ...options(missingStore) }, script);
  expect([protections, last('registry.ssl')]).toEqual(['SSL', 'true']);
  expect(warning).toContain('cannot read /missing');
});

it('leaves TLS off if Java would exit on its configuration file', () => {
  expect(launch(options(`${J}.ssl.config.file=/shared`)).protections).toBe('AUTH');
});

it.each([
  [`${J}.authenticate=true`, 'no password file is set'],
  [`${J}.password.file=/missing`, "the server's user cannot read /missing"],
  [`${J}.password.file=/shared`, 'other users can access /shared'],
  [`${J}.login.config=Jmx ${J}.access.file=/missing`, "the server's user cannot read /missing"],
  [`${J}.authenticate=false ${J}.ssl.config.file=/shared`, 'other users can access /shared'],
  [`${J}.ssl=true ${missingStore}`, 'cannot read /missing'],
  [`${J}.ssl=false ${J}.registry.ssl=true ${missingStore}`, 'cannot read /missing'],
  [`${J}.ssl.config.file=/tls-missing ${keyStore}`, 'cannot read /missing'],
  [`${J}.ssl.config.file=/tls-none`, 'cannot read NONE'],
  [`${J}.ssl.config.file=/tls-trust`, 'cannot read /missing'],
])('rejects every client instead of exiting with %s', (flags, reason) => {
  const { protections, last, warning } = launch(options(flags));
  expect(warning).toContain(reason);
  expect(protections).toContain('AUTH');
  expect(['login.config', 'access.file'].map(last)).toEqual(['none', '/dev/null']);
});

it("leaves JMX to zkServer.sh with another image's variables", () => {
  const server = buildImageServer({ ZOO_MY_ID: '1', JMXPORT: '9101', JVMFLAGS: passwords }, { files });
  expect(server.jmx).toBeUndefined();
});
