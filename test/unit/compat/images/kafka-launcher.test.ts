// Tests the variables that Kafka's startup scripts read in Confluent's image.
import { expect, it } from 'vitest';
import { translateEnvironment } from '../../../support/fixtures/dialects.ts';

function translate(variables: Readonly<Record<string, string | undefined>>) {
  const files = { '/mounted.jar': { path: '/mounted.jar', text: '' } };
  const { translation, settings } = translateEnvironment(
    { ZOOKEEPER_CLIENT_PORT: '2181', ...variables },
    { files },
  );
  const ids = translation.problems.map(({ id }) => id).filter((id) => id !== 'dialect-differs');
  return { flags: settings.values.jvmFlags, ids, values: settings.values };
}

it.each([
  ["skips Kafka's own arguments", { EXTRA_ARGS: '-name zookeeper -loggc -daemon' }, undefined, []],
  [
    'appends the flags to KAFKA_OPTS',
    { EXTRA_ARGS: '-name zk -Da=2', KAFKA_OPTS: '-Da=1' },
    ['-Da=1', '-Da=2'],
    [],
  ],
  [
    'loads a mounted agent',
    { EXTRA_ARGS: '-javaagent:/mounted.jar=7071' },
    ['-javaagent:/mounted.jar=7071'],
    [],
  ],
  [
    'skips a missing agent',
    { EXTRA_ARGS: '-javaagent:/absent.jar=7071 -Da=1' },
    ['-Da=1'],
    ['agent-missing'],
  ],
  ['warns about JMX_PORT', { JMX_PORT: '9999' }, undefined, ['jmx-port-ignored']],
  ['accepts JMX_PORT after the fix', { JMX_PORT: '9999', JMXPORT: '9999' }, undefined, []],
  ['ignores the link to a Service named jmx', { JMX_PORT: 'tcp://10.0.0.1:9999' }, undefined, []],
  [
    'ignores both variables without the dialect',
    { ZOOKEEPER_CLIENT_PORT: undefined, ZK_REPLICAS: '1', EXTRA_ARGS: '-Da=1', JMX_PORT: '9999' },
    undefined,
    [],
  ],
])('%s', (_title, variables, flags, ids) => {
  expect(translate(variables)).toMatchObject({ flags, ids });
});

it('takes the whitelist from EXTRA_ARGS, which zoo.cfg would otherwise override', () => {
  expect(translate({ EXTRA_ARGS: '-Dzookeeper.4lw.commands.whitelist=*' }).values.commandWhitelist).toBe('*');
});
