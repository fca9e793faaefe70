// Tests the problems for literal quotes and stray arguments in JVM variables, which an env file or Compose's list form leaves in the value.
import { describe, expect, it } from 'vitest';
import type { Server } from '../../../../src/server/server.ts';
import { buildPlan } from '../../../../src/server/validate.ts';
import { buildCustomConfigServer, buildImageServer } from '../../../support/fixtures/dialects.ts';

type Variables = Readonly<Record<string, string>>;

const findInvalid = (server: Server) => buildPlan(server).problems.filter(({ id }) => id === 'invalid-value');
const atStartup = (variables: Variables) =>
  findInvalid({ ...buildImageServer(variables), startsServer: true });
const official = { ZOO_MY_ID: '1' };
const confluent = { ZOOKEEPER_CLIENT_PORT: '2181' };

describe.each(['JVMFLAGS', 'SERVER_JVMFLAGS'])('%s', (name) => {
  it.each(['"-Da=b"', "'-Da=b -Dc=d'", '-Da=b "-Dc=d"', '-Da="b c"', '--add-opens a/b=c "-Da=b"'])(
    'rejects %s',
    (text) => {
      expect(atStartup({ ...official, [name]: text })).toMatchObject([{ severity: 'error', subject: name }]);
    },
  );

  it.each([
    '-Dname="x"',
    ' -Da=b\n-Dc=d ',
    '--add-opens java.base/java.lang=ALL-UNNAMED',
    '--add-opens "java.base/java.lang=ALL-UNNAMED"',
    '-p "/modules"',
    '-cp /lib/a.jar',
    '-classpath /lib/a.jar',
    '@/conf/flags',
    '@/conf/ends-with-an-option argument',
    'org.example.Launcher "argument"',
  ])('accepts %j', (text) => {
    expect(atStartup({ ...official, [name]: text })).toEqual([]);
  });

  it.each([
    ['-Da=b # note', 'after -Da'],
    ['$JVMFLAGS -Da=b', 'at its start'],
    ['-Da=b -XX:OnError=b c', 'after -XX:OnError'],
    ['Dzookeeper.snapCount=9', 'at its start'],
    ['-cp /lib/a.jar /lib/b.jar', 'after -cp'],
  ])('warns about the stray argument in %s', (text, position) => {
    const message = expect.stringContaining(`not a flag ${position},`);
    expect(atStartup({ ...official, [name]: text })).toMatchObject([
      { severity: 'warning', isExemptFromStrict: true, subject: name, message },
    ]);
  });

  it('does not send a flag to a variable that Java logs', () => {
    for (const text of ['-Da=b c', '-Da="b c"'])
      expect(atStartup({ ...official, [name]: text })[0]?.fix).toMatch(/^(?!.*_OPTIONS).*@FILE/);
  });
});

describe.each([
  ['JVMFLAGS', official],
  ['SERVER_JVMFLAGS', official],
  ['ZK_JVM_FLAGS', official],
  ['KAFKA_OPTS', confluent],
])('the rest of a secret in %s', (name, image) => {
  it.each([
    '-Dpassword="one made-up"',
    '-Dpassword=one made-up',
    '-Da=b -Dpassword= made-up',
    '-Dpassword made-up',
    '-Dheaders=Authorization=Bearer made-up',
    '-Dheaders="Authorization=Bearer made-up"',
  ])('is hidden in %s', (text) => {
    const problems = atStartup({ ...image, [name]: text });
    expect(problems).toHaveLength(1);
    expect(JSON.stringify(problems)).not.toContain('made-up');
  });
});

it.each<readonly [Variables, readonly string[]]>([
  [{ ...official, JMXPORT: '"9999"' }, ['JMXPORT']],
  [{ ...official, JMXPORT: '"9999"', JMXDISABLE: 'true' }, []],
  [{ ...official, JMXPORT: '9999', JMXHOSTNAME: '"zk"' }, []],
  [{ ...confluent, KAFKA_JMX_PORT: '"9999"' }, ['KAFKA_JMX_PORT']],
  [{ ...confluent, JVMFLAGS: '"-Da=b"' }, []],
])('with %j, rejects %j', (variables, subjects) => {
  expect(atStartup(variables).map(({ subject }) => subject)).toEqual(subjects);
});

it('rejects a quoted ZK_SERVER_HEAP only where it is a setting', () => {
  const heap = { ZK_SERVER_HEAP: '"512"' };
  expect(atStartup({ ...heap, ZK_REPLICAS: '1' })).toEqual([]);
  expect(atStartup({ ...heap, ...official })).toMatchObject([
    { severity: 'error', subject: 'ZK_SERVER_HEAP' },
  ]);
});

it('only warns if a script can still change the variable', () => {
  const variables = { JVMFLAGS: '"-Da=b"' };
  const build = (javaEnv?: string) =>
    buildCustomConfigServer(variables, 'dataDir=/data\nclientPort=2181', { javaEnv });
  const warning = [{ severity: 'warning', isExemptFromStrict: true }];
  expect(findInvalid({ ...build(), startsServer: false, isPreview: true })).toMatchObject([
    { severity: 'error' },
  ]);
  expect(findInvalid({ ...build(), startsServer: false })).toMatchObject(warning);
  expect(findInvalid({ ...build('. /conf/site.sh'), startsServer: true })).toMatchObject(warning);
});

// Columns: the quoted variable, its text, and the other variables.
it.each<readonly [string, string, Variables]>([
  ['KAFKA_HEAP_OPTS', '-Xms64M -Xmx96M -verbose:gc', {}],
  ['KAFKA_HEAP_OPTS', '-Da=b -Xms96M -Xmx96M -Dc=d', { KAFKA_OPTS: '-De=f' }],
  ['KAFKA_OPTS', '-Da=b -Dc=d', { KAFKA_HEAP_OPTS: '-Xms64M -Xmx96M', ZK_JVM_FLAGS: '-De=f' }],
  ['ZK_JVM_FLAGS', '-Da=b -Dc=d', { KAFKA_OPTS: '-De=f' }],
  ['EXTRA_ARGS', '-Da=b -loggc -Dc=d', {}],
])('suggests the whole text of a quoted %s: %s', (name, text, others) => {
  expect(atStartup({ ...confluent, ...others, [name]: `"${text}"` })).toMatchObject([
    { subject: name, fix: expect.stringContaining(`set ${name} to ${text} (`) },
  ]);
  expect(atStartup({ ...confluent, ...others, [name]: text })).toEqual([]);
});
