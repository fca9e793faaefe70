// Tests the warning about a JVM flag that the generated zoo.cfg overrides.
import { expect, it } from 'vitest';
import { strictModeError } from '../../../src/server/report.ts';
import type { Server } from '../../../src/server/server.ts';
import { buildPlan } from '../../../src/server/validate.ts';
import { buildCustomConfigServer, buildImageServer } from '../../support/fixtures/dialects.ts';
import { userFiles } from '../../support/fixtures/settings.ts';

type Variables = Readonly<Record<string, string>>;

const native = { ZK_REPLICAS: '1' };
const three = { ZK_REPLICAS: '3', ZK_HOST_NAME: 'zk-2.zk' };
const confluent = { ZOOKEEPER_CLIENT_PORT: '2181' };
const admin = '-Dzookeeper.admin.enableServer';
const [on, off] = [`${admin}=true`, `${admin}=false`];
const whitelist = '-Dzookeeper.4lw.commands.whitelist';

function findWarnings(server: Server) {
  const { plan, problems } = buildPlan(server);
  expect(plan, JSON.stringify(problems)).toBeDefined();
  const warnings = problems.filter(({ id }) => id === 'jvm-flag-overridden');
  expect(strictModeError(server.settings, warnings)).toBeUndefined();
  return warnings;
}

function check(variables: Variables, script?: string) {
  const confFiles = userFiles(script === undefined ? {} : { 'zookeeper-env.sh': script });
  return findWarnings(buildImageServer({ ZK_STRICT: 'true', ...variables }, {}, { confFiles }));
}

const byPrecedence = [
  'JAVA_TOOL_OPTIONS',
  'JDK_JAVA_OPTIONS',
  'ZK_JVM_FLAGS',
  'SERVER_JVMFLAGS',
  'JVMFLAGS',
  '_JAVA_OPTIONS',
];

it.each(byPrecedence)('compares the last flag in %s, and no weaker variable', (name) => {
  const weaker = (flag: string) =>
    Object.fromEntries(byPrecedence.slice(0, byPrecedence.indexOf(name)).map((other) => [other, flag]));
  expect(check({ ...native, ...weaker(off), [name]: `${off} ${on}` })).toMatchObject([
    { severity: 'warning', subject: `${admin} in ${name}` },
  ]);
  expect(check({ ...native, ...weaker(on), [name]: `${on} ${off}` })).toEqual([]);
});

it.each<readonly [string, string, string | undefined, Variables]>([
  ['ZK_JVM_FLAGS', `${whitelist}=cons`, 'ZK_4LW_COMMANDS_WHITELIST', native],
  ['ZK_JVM_FLAGS', `${whitelist}=mntr,stat,isro`, 'ZK_4LW_COMMANDS_WHITELIST', native],
  ['ZK_JVM_FLAGS', `${whitelist}=*`, 'ZK_4LW_COMMANDS_WHITELIST', { ...three, ZK_MEMBERSHIP: 'dynamic' }],
  ['ZK_JVM_FLAGS', '-Dzookeeper.db.autocreate=true', undefined, three],
  [
    'ZK_JVM_FLAGS',
    '-Dzookeeper.snapCount=5',
    'ZK_EXTRA_CONFIG',
    { ...native, ZK_EXTRA_CONFIG: 'snapCount=500' },
  ],
  [
    'JVMFLAGS',
    '-Dzookeeper.enforce.auth.enabled=false',
    'ZK_REQUIRE_AUTH',
    { ...native, ZK_SASL_USERS: 'a:b', ZK_REQUIRE_AUTH: 'sasl' },
  ],
  [
    'JVMFLAGS',
    `${whitelist}=*`,
    'ZOO_4LW_COMMANDS_WHITELIST',
    { ZOO_MY_ID: '1', ZOO_4LW_COMMANDS_WHITELIST: 'stat' },
  ],
  ['KAFKA_JMX_OPTS', off, 'ZOOKEEPER_ADMIN_ENABLE_SERVER', { ...confluent, KAFKA_OPTS: '-Da=1' }],
  ['JVMFLAGS', off, 'ZOO_CFG_EXTRA', { ZOO_MY_ID: '1', ZOO_CFG_EXTRA: 'admin.enableServer=true' }],
  ['JAVA_TOOL_OPTIONS', `"${on}"`, 'ZK_ADMIN_PORT', native],
  ['KAFKA_OPTS', off, 'ZK_ADMIN_PORT', { ...confluent, ZK_ADMIN_PORT: '8081' }],
  [
    '_JAVA_OPTIONS',
    `${whitelist}=cons`,
    'ZK_4LW_COMMANDS_WHITELIST',
    { ...confluent, KAFKA_OPTS: `${whitelist}=stat` },
  ],
])('warns about %s=%s, and names the setting %s', (name, flag, setting, variables) => {
  expect(check({ ...variables, [name]: flag }).map(({ fix }) => fix)).toEqual([
    `remove the flag from ${name}${setting ? `; to change the value, use ${setting}` : ''}`,
  ]);
});

it.each<readonly [string, Variables]>([
  ['a key without a line', { ...native, JVMFLAGS: '-Dzookeeper.snapCount=5' }],
  [
    'a flag that replaces its line',
    { ...three, JVMFLAGS: '-Dzookeeper.fastleader.maxNotificationInterval=7' },
  ],
  ['a translated whitelist', { ...confluent, KAFKA_OPTS: `${whitelist}=stat`, KAFKA_JMX_OPTS: '-Da=1' }],
  ['a translated switch', { ...confluent, KAFKA_OPTS: off }],
  ['a translated switch in another spelling', { ...confluent, KAFKA_OPTS: `${admin}=1` }],
  ['a variable that the image ignores', { ...confluent, JVMFLAGS: off }],
  ['another case', { ...native, ZK_ADMIN_PORT: '8080', JVMFLAGS: `${admin}=TRUE` }],
  [
    'quotes that the JVM removes',
    { ...native, JAVA_TOOL_OPTIONS: `${whitelist}="ruok, srvr, mntr, conf, envi, stat, isro"` },
  ],
  ['another notation', { ...native, ZK_MAX_CNXNS: '256', JVMFLAGS: '-Dzookeeper.maxCnxns=0x100' }],
  [
    "the setting's commands in another order",
    { ...three, ZK_4LW_COMMANDS_WHITELIST: 'ruok, srvr', JVMFLAGS: `${whitelist}=srvr,ruok` },
  ],
])('accepts %s', (_title, variables) => {
  expect(check(variables)).toEqual([]);
});

it.each<readonly [number, string, Variables]>([
  [1, `SERVER_JVMFLAGS="${on}"`, {}],
  [0, `CLIENT_JVMFLAGS="${on}"`, {}],
  [0, `[ -z "$ADMIN" ] || SERVER_JVMFLAGS="${on}"`, {}],
  [0, `SERVER_JVMFLAGS="${admin}=$ADMIN"`, { ZK_JVM_FLAGS: on }],
  [0, `SERVER_JVMFLAGS=${admin}="$(cat /admin)"`, {}],
  [0, `SERVER_JVMFLAGS=${whitelist}=ruok,"$MORE"`, {}],
  [0, 'JVMFLAGS=-Da=1', { JVMFLAGS: on }],
  [0, `JVMFLAGS="$JVMFLAGS ${off}"`, { JVMFLAGS: on }],
  [1, `SERVER_JVMFLAGS="${off}"`, { JVMFLAGS: on }],
])('reports %i flags for the script %s with %j', (count, script, variables) => {
  expect(check({ ...native, ...variables }, script)).toHaveLength(count);
});

it('ignores JDK_JAVA_OPTIONS on Java 8', () => {
  const server = buildImageServer({ ...native, JDK_JAVA_OPTIONS: on });
  const java = { path: '/usr/bin/java', release: 8, isOpenJ9: false };
  expect(findWarnings({ ...server, installation: { ...server.installation, java } })).toEqual([]);
});

it('accepts any flag with a user-supplied zoo.cfg', () => {
  const zooCfg = 'dataDir=/data\nclientPort=2181\nadmin.enableServer=false\n';
  expect(findWarnings(buildCustomConfigServer({ ZK_JVM_FLAGS: on }, zooCfg))).toEqual([]);
});

it('prints neither value', () => {
  const key = 'ssl.keyStore.password';
  const warnings = check({
    ...native,
    ZK_EXTRA_CONFIG: `${key}=hunter1`,
    JVMFLAGS: `-Dzookeeper.${key}=hunter2`,
  });
  expect(warnings).toHaveLength(1);
  expect(JSON.stringify(warnings)).not.toContain('hunter');
});
