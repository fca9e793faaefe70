// Tests which dropped variables and misread values stop a server. test/program/ignored-files.test.ts covers the dropped files.
import { describe, expect, it } from 'vitest';
import type { Server } from '../../../src/server/server.ts';
import { buildPlan } from '../../../src/server/validate.ts';
import { findAssignments } from '../../support/fixes/printed-fix.ts';
import { buildCustomConfigServer, buildImageServer } from '../../support/fixtures/dialects.ts';
import { userFiles } from '../../support/fixtures/settings.ts';

type Variables = Readonly<Record<string, string>>;
/** The subject of the refusal, or undefined if the server starts. */
type Case = [title: string, server: Server, subject: string | undefined];

const sasl = 'sessionRequireClientSASLAuth=true';
const flag = `-Dzookeeper.${sasl}`;
const required = { ZK_REQUIRE_AUTH: 'sasl', ZK_SASL_USERS: 'app:secret' };
const loopback = { ZOOKEEPER_CLIENT_PORT_ADDRESS: '127.0.0.1' };
const javaEnv = '/opt/zookeeper/conf/java.env';

const native = (variables: Variables, script?: string): Server =>
  buildImageServer(
    { ZK_REPLICAS: '1', ...variables },
    {},
    { confFiles: userFiles(script ? { 'java.env': script } : {}) },
  );
const custom = (variables: Variables, lines = ''): Server =>
  buildCustomConfigServer(variables, `dataDir=/data\nclientPort=2181\n${lines}`);

function expectRefusal(...[, server, subject]: Case): void {
  const { plan, problems } = buildPlan(server);
  const errors = problems.filter(({ severity }) => severity === 'error');
  expect(errors).toMatchObject(
    subject ? [{ id: expect.stringMatching(/-requirements-lost$/), subject }] : [],
  );
  expect(plan === undefined).toBe(subject !== undefined);
}

describe("another image's variable", () => {
  const member = (id: string) => ({ ZK_SERVERS: 'a:2888:3888 b:2888:3888 c:2888:3888', ZK_MY_ID: id });
  const ZOO_SERVERS = 'server.1=a:2888:3888;127.0.0.1:2181 server.2=b:2888:3888;2181';
  const adminOff = { KAFKA_OPTS: '-Dzookeeper.admin.enableServer=false', ZK_MY_ID: '1' };

  it.each<Case>([
    ['loses a line', native({ ZOO_CFG_EXTRA: sasl }), 'ZOO_CFG_EXTRA'],
    [
      "loses Bitnami's line",
      native({ ZOO_CFG_enforce_auth_enabled: 'true' }),
      'ZOO_CFG_enforce_auth_enabled',
    ],
    ['loses a flag', native({ KAFKA_OPTS: flag }), 'KAFKA_OPTS'],
    ['loses a flag next to zoo.cfg', custom({ KAFKA_OPTS: flag, ZK_MY_ID: '1' }), 'KAFKA_OPTS'],
    ['loses a loopback address', native(loopback), 'ZOOKEEPER_CLIENT_PORT_ADDRESS'],
    ["loses this member's address", buildImageServer({ ...member('1'), ZOO_SERVERS }), 'ZOO_SERVERS'],
    ['loses a disabled AdminServer', custom(adminOff), 'KAFKA_OPTS'],
    ["ignores another member's address", buildImageServer({ ...member('2'), ZOO_SERVERS }), undefined],
    ['is met by a setting', native({ ZOO_CFG_EXTRA: sasl, ...required }), undefined],
    ['is met by a moved line', native({ ZOO_CFG_EXTRA: sasl, ZK_EXTRA_CONFIG: sasl }), undefined],
    ['is met by a moved flag', native({ KAFKA_OPTS: flag, ZK_JVM_FLAGS: flag }), undefined],
    ['is met by the default', native({ ZOO_ADMINSERVER_ENABLED: 'false' }), undefined],
    ['is passed on by a script', native({ KAFKA_OPTS: flag }, 'JVMFLAGS="$KAFKA_OPTS"'), undefined],
    ['yields to ZK_DIALECT=none', native({ ZOO_CFG_EXTRA: sasl, ZK_DIALECT: 'none' }), undefined],
    [
      'yields to ZK_CLIENT_PORT_ADDRESS',
      native({ ...loopback, ZK_CLIENT_PORT_ADDRESS: '0.0.0.0' }),
      undefined,
    ],
    [
      'yields to ZK_ADMIN_PORT',
      native({ ZOO_ADMINSERVER_ENABLED: 'false', ZK_ADMIN_PORT: '8080' }),
      undefined,
    ],
    [
      'had no effect in the detected image',
      buildImageServer({ ZOO_MY_ID: '1', KAFKA_OPTS: flag }),
      undefined,
    ],
    ['had no effect next to zoo.cfg', custom({ ZOO_CFG_EXTRA: sasl, ZK_MY_ID: '1' }), undefined],
    ['restricts nothing', native({ ZOO_CFG_EXTRA: 'snapCount=5', KAFKA_OPTS: '-Da=b' }), undefined],
  ])('%s', expectRefusal);

  it.each([
    [{ startsServer: false, isPreview: true }, false],
    [{ startsServer: false, leavesStartToUser: true }, true],
  ])('with %j, has a plan: %s', (command, hasPlan) => {
    expect(buildPlan({ ...native({ ZOO_CFG_EXTRA: sasl }), ...command }).plan !== undefined).toBe(hasPlan);
  });
});

describe('required authentication', () => {
  it.each<Case>([
    ['is lost to a comment', native({ ZK_EXTRA_CONFIG: `${sasl} # on` }), 'ZK_EXTRA_CONFIG'],
    ['is lost to a comment in zoo.cfg', custom({}, 'enforce.auth.enabled=true#on'), '/conf/zoo.cfg'],
    [
      'is lost to a line that overrides the flag',
      custom({ JVMFLAGS: flag }, `${sasl} # on`),
      '/conf/zoo.cfg',
    ],
    ['is lost to quotes', native({ JVMFLAGS: flag.replace('true', '"true"') }), 'JVMFLAGS'],
    ['is lost to a carriage return', native({}, `JVMFLAGS="-Da=b ${flag}"\r\n`), javaEnv],
    ['is lost to a carriage return in a variable', native({ JVMFLAGS: `${flag}\r` }), 'JVMFLAGS'],
    [
      'is lost in a broken branch',
      native({}, `if true; then\r\nJVMFLAGS="${flag} -Da=b"\r\nfi\r\n`),
      javaEnv,
    ],
    ['is lost to a script that overwrites it', native({ JVMFLAGS: flag }, 'JVMFLAGS=-Da=b'), 'JVMFLAGS'],
    ['is lost to a misspelling', native({ ZK_REQUIRED_AUTH: 'sasl' }), 'ZK_REQUIRED_AUTH'],
    ['survives trailing spaces in zoo.cfg', custom({}, `${sasl}  \r\n`), undefined],
    ['survives a carriage return after another flag', native({}, `JVMFLAGS="${flag} -Da=b"\r\n`), undefined],
    ['survives a carriage return after a comment', native({}, `JVMFLAGS="${flag}" # on\r\n`), undefined],
    ['survives in a setting', native(required, `JVMFLAGS="${flag}"\r\n`), undefined],
    [
      "survives the JVM's own unquoting",
      native({ JAVA_TOOL_OPTIONS: flag.replace('true', '"true"') }),
      undefined,
    ],
    [
      'survives a conditional default',
      native({ JVMFLAGS: flag }, 'if false; then JVMFLAGS=-Da=b; fi'),
      undefined,
    ],
    ['survives in a copy', native({ JVMFLAGS: flag }, 'OLD=$JVMFLAGS\nJVMFLAGS="-Da=b $OLD"'), undefined],
    ['survives next to a misspelling', native({ ...required, ZK_REQUIRED_AUTH: 'sasl' }), undefined],
    ['is not meant by false', custom({}, 'sessionRequireClientSASLAuth=false # true'), undefined],
    ['is not meant by an invalid scheme', native({ ZK_REQUIRED_AUTH: 'false' }), undefined],
    ['is not meant by an empty value', native({ ZK_REQUIRED_AUTH: '' }), undefined],
    ['is not meant by an unrelated name', native({ ZK_MECHANISM: 'sasl' }), undefined],
  ])('%s', expectRefusal);
});

describe('an overwritten flag that disables the AdminServer', () => {
  const adminOff = '-Dzookeeper.admin.enableServer=false';
  const build = (variables: Variables): Server =>
    buildImageServer(
      { JVMFLAGS: adminOff, ...variables },
      {},
      { confFiles: userFiles({ 'java.env': 'JVMFLAGS=-Da=b' }) },
    );
  const findFix = (server: Server): string =>
    buildPlan(server).problems.find(({ id }) => id === 'variable-requirements-lost')?.fix ?? '';

  it.each<Variables>([{ ZOO_MY_ID: '1' }, { ALLOW_ANONYMOUS_LOGIN: 'yes', ZOO_ENABLE_ADMIN_SERVER: 'yes' }])(
    'has a fix that closes the AdminServer with %j',
    (variables) => {
      const [steps = ''] = findFix(build(variables)).split(';');
      const { plan } = buildPlan(build({ ...variables, ...findAssignments(steps) } as Variables));
      expect(plan?.zooCfg).toContainEqual(['admin.enableServer', 'false']);
    },
  );

  it('also corrects the script if another flag is lost', () => {
    expect(findFix(build({ ZOO_MY_ID: '1', JVMFLAGS: `${adminOff} ${flag}` }))).toMatch(
      /^write JVMFLAGS="\$JVMFLAGS .*, and set ZOO_ADMINSERVER_ENABLED=false;/,
    );
  });

  it.each<Case>([
    ['yields to ZK_ADMIN_PORT', build({ ZOO_MY_ID: '1', ZK_ADMIN_PORT: '8081' }), undefined],
    [
      "does not yield to another image's variable, which a chart may set by default",
      build({ ALLOW_ANONYMOUS_LOGIN: 'yes', ZOO_ENABLE_ADMIN_SERVER: 'yes' }),
      'JVMFLAGS',
    ],
  ])('%s', expectRefusal);
});

describe('an unreadable ZOO_SERVERS_FILE', () => {
  const name = 'ZOO_SERVERS_FILE';
  const build = (variables: Variables): Server =>
    buildImageServer(
      { [name]: '/servers', ...variables },
      { files: { [name]: { path: '/servers', code: 'ENOENT' } } },
    );

  it.each<Case>([
    ['stops a server without another list', build({ ZOO_SERVER_ID: '2' }), name],
    [
      'falls back to ZOO_SERVERS',
      build({ ZOO_SERVER_ID: '2', ZOO_SERVERS: 'a:2888:3888,b:2888:3888' }),
      undefined,
    ],
    ['falls back to a list of one', build({ ZOO_SERVERS: 'a:2888:3888' }), undefined],
    ['yields to ZK_REPLICAS', build({ ZK_REPLICAS: '1' }), undefined],
    ['yields to ZK_SERVERS', build({ ZK_DIALECT: 'bitnami', ZK_SERVERS: 'box:2888:3888' }), undefined],
  ])('%s', expectRefusal);
});
