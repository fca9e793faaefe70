// Tests that the fix for an invalid value proposes the value that the operator meant, and otherwise no value at all.
import { describe, expect, it } from 'vitest';
import { buildPlan } from '../../../src/server/validate.ts';
import { validateOption } from '../../../src/settings/cli/option-values.ts';
import { settingEntries, settingsTable } from '../../../src/settings/table.ts';
import { checkValue, keyValues } from '../../../src/zookeeper/key-values.ts';
import { buildCustomConfigServer, buildImageServer } from '../../support/fixtures/dialects.ts';
import { buildSettings } from '../../support/fixtures/settings.ts';

const fixesFor = (server: Parameters<typeof buildPlan>[0]) =>
  buildPlan(server)
    .problems.filter(({ id }) => id === 'invalid-value' || id === 'value-ignored')
    .map(({ fix }) => fix);

describe('a value in another spelling', () => {
  it.each([
    ['ZK_MAX_CNXNS', '1e+06', '1000000'],
    ['ZK_MAX_CNXNS', '10,000', '10000'],
    ['ZK_MAX_CNXNS', '"500"', '500'],
    ['ZK_MAX_CNXNS', '500 # per server', '500'],
    ['ZK_REPLICAS', '5.0', '5'],
    ['ZK_MAX_SESSION_TIMEOUT', '1.8e+06', '1800000'],
    ['ZK_MAX_SESSION_TIMEOUT', '90s', '90000'],
    ['ZK_PURGE_INTERVAL', '2d', '48'],
    ['ZK_HEAP_SIZE', '8Gi', '8g'],
    ['ZK_HEAP_SIZE', '1.5G', '1536m'],
    ['ZK_ENSEMBLE_STATE', 'exsting', 'existing'],
    ['ZK_AUTO_RESYNC', 'disabled', 'false'],
    ['ZK_GUARD', 'disabled', 'off'],
    ['ZK_NEGATIVE_NAME_TTL', 'no', 'off'],
  ])('corrects %s=%s to %s', (name, text, intended) => {
    expect(buildSettings({ [name]: text }).problems.map(({ fix }) => fix)).toEqual([`${name}=${intended}`]);
    expect(buildSettings({ [name]: intended }).problems).toEqual([]);
  });

  it.each([
    [{ ZOO_SERVER_ID: '1', ZOO_SNAPCOUNT: '1e+06' }, 'write snapCount=1000000, or remove the line'],
    [{ ZOO_SERVER_ID: '1', ZOO_HEAP_SIZE: '4G' }, 'ZOO_HEAP_SIZE=4096'],
    [{ ZOO_MY_ID: '1', ZOO_TICK_TIME: '3s' }, 'ZOO_TICK_TIME=3000'],
  ])("corrects another image's %j", (environment, fix) => {
    expect(fixesFor(buildImageServer(environment))).toEqual([fix]);
  });

  it('corrects a line of a user-supplied zoo.cfg', () => {
    const server = buildCustomConfigServer({}, 'dataDir=/data\nclientPort=2181\nmaxClientCnxns=1e3\n');
    expect(fixesFor(server)).toEqual(['write maxClientCnxns=1000 in /conf/zoo.cfg']);
  });

  it('corrects an option', () => {
    const option = { about: '', value: 'N', parser: settingsTable.snapRetainCount.parser };
    expect(validateOption('keep', option, '3e1')).toMatchObject({ problem: { fix: '--keep=30' } });
  });
});

describe('a value without an evident meaning', () => {
  it.each(['3 4', '10.000', '2.5', '5 apples', '1e99'])('proposes nothing for the number %s', (text) => {
    expect(buildSettings({ ZK_MAX_CNXNS: text }).problems.map(({ fix }) => fix)).toEqual([
      'correct ZK_MAX_CNXNS',
    ]);
  });

  it('gets no assignment for any setting', () => {
    const fixes = settingEntries.flatMap(([, { env }]) =>
      buildSettings({ [env]: '?\n?' }).problems.map(({ fix }) => fix),
    );
    expect(fixes.length).toBeGreaterThan(settingEntries.length / 2);
    expect(fixes.filter((fix) => fix.includes('='))).toEqual([]);
  });

  it('gets no assignment for any zoo.cfg key', () => {
    const keys = keyValues.flatMap((row) => row.keys.trim().split(/\s+/));
    const fixes = new Set(keys.map((key) => checkValue(key, [key, 'maybe'], undefined)?.fix));
    expect([...fixes]).toEqual(['correct the value, or remove the line', 'correct the value']);
  });

  it.each(['sslQuorum', 'enforce.auth.enabled'])('gets no advice to remove the security key %s', (key) => {
    expect(checkValue(key, [key, 'maybe'], undefined)?.fix).toBe('correct the value');
  });

  it("gets no assignment for another image's server ID", () => {
    expect(fixesFor(buildImageServer({ ZOO_MY_ID: 'two' }))).toEqual([
      'correct ZOO_MY_ID, or unset it to derive the ID from the host name',
    ]);
  });
});

it('accepts a hexadecimal buffer size, and converts any other hexadecimal number in the fix', () => {
  expect(buildSettings({ ZK_MAX_BUFFER: '0x9fffff' }).values.maxBuffer).toBe(10_485_759);
  expect(buildSettings({ ZK_HEAP_SIZE: '0x40000000' }).problems).toMatchObject([
    { fix: 'ZK_HEAP_SIZE=1073741824' },
  ]);
});
