// Tests that one run reports every invalid setting, each with the expected format, the actual value and a fix.
import { mkdirSync, readdirSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, it } from 'vitest';
import { withChecksum } from '../../src/config/conf-files.ts';
import { printedIds, run, temporaryDirectory } from '../support/process/run.ts';
import { serverEnvironment } from '../support/server/one-shot-server.ts';

it('reports twelve invalid settings in one run and leaves the configuration directory unchanged', async () => {
  using directory = temporaryDirectory();
  const conf = join(directory.path, 'conf');
  mkdirSync(conf);
  writeFileSync(join(conf, 'zoo.cfg'), withChecksum('# Written by zk-gen-config another day\n'));
  const invalidSettings: readonly (readonly [variable: string, text: string])[] = [
    ['ZK_TICK_TIME', '2s'],
    ['ZK_INIT_LIMIT', '0'],
    ['ZK_CLIENT_PORT', '999999'],
    ['ZK_HEAP_SIZE', 'big'],
    ['ZK_LOG_LEVEL', 'LOUD'],
    ['ZK_MAX_CLIENT_CNXNS', '-1'],
    ['ZK_SNAP_RETAIN_COUNT', '3.5'],
    ['ZK_PURGE_INTERVAL', '0x10'],
    ['ZK_LOG_DIR', 'relative/data'],
    ['ZK_QUORUM_LISTEN_ON_ALL_IPS', 'maybe'],
    ['ZK_REPLICAS', '3 4'],
    ['ZK_OBSERVERS', 'some'],
  ];
  const environment = { ...serverEnvironment(directory.path), ...Object.fromEntries(invalidSettings) };
  const { status, stdout, stderr } = await run('zk-gen-config', [], environment);
  expect(status).toBe(78);
  expect(stdout).toBe('');
  expect(printedIds(stderr)).toEqual(invalidSettings.map(() => 'invalid-value'));
  const lines = stderr.split('\n');
  for (const [variable, text] of invalidSettings) {
    const line = lines.findIndex((printed) => printed.includes(`: ${variable}: expected `));
    expect(lines[line]).toContain(`got ${JSON.stringify(text)}`);
    expect(lines[line + 1]).toMatch(/^ {2}fix: \S/);
  }
  expect(readdirSync(conf)).toEqual(['zoo.cfg']);
});
