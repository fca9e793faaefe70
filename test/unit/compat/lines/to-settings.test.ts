// Tests the conversion of the zoo.cfg lines that another image would write into the toolkit's settings.
import { describe, expect, it } from 'vitest';
import { linesToSettings } from '../../../../src/compat/lines/to-settings.ts';

it('linesToSettings keeps the value and position of the last line of a repeated key', () => {
  const lines = [
    ['snapCount', '1'],
    ['org.example', 'a'],
    ['snapCount', '2'],
  ] as const;
  const { settings } = linesToSettings(
    lines.map(([key, value], index) => ({ key, value, from: `VARIABLE_${index}` })),
    'test',
  );
  expect(settings.get('extraConfig')).toMatchObject({
    text: 'org.example=a\nsnapCount=2',
    displayName: 'VARIABLE_1 and VARIABLE_2',
  });
});

describe('lines that accompany a setting', () => {
  const convert = (entries: Readonly<Record<string, string>>) =>
    linesToSettings(
      Object.entries(entries).map(([key, value]) => ({ key, value, from: key })),
      'test',
    ).settings;
  const netty = { serverCnxnFactory: 'org.apache.zookeeper.server.NettyServerCnxnFactory' };

  it('keeps the Netty factory as an extra line only if there is no secure port', () => {
    expect(convert(netty).get('extraConfig')?.text).toBe(`serverCnxnFactory=${netty.serverCnxnFactory}`);
    const secure = convert({ ...netty, secureClientPort: '2281' });
    expect(secure.get('secureClientPort')?.text).toBe('2281');
    expect(secure.has('extraConfig')).toBe(false);
  });

  it('keeps another factory alongside a secure port, so that validation can reject it', () => {
    const custom = convert({ serverCnxnFactory: 'org.example.Factory', secureClientPort: '2281' });
    expect(custom.get('extraConfig')?.text).toBe('serverCnxnFactory=org.example.Factory');
  });

  it('attributes the default metrics port to the variable that enables metrics', () => {
    const provider = 'org.apache.zookeeper.metrics.prometheus.PrometheusMetricsProvider';
    expect(convert({ 'metricsProvider.className': provider }).get('metricsPort')).toMatchObject({
      text: '7000',
      displayName: 'metricsProvider.className',
    });
  });
});
