// Tests whole runs of `zk-backup undelete` against a simulated server.
import { execFileSync } from 'node:child_process';
import { readFileSync, rmSync, writeFileSync } from 'node:fs';
import { describe, expect, it, vi } from 'vitest';
import { OperationalError } from '../../../../../src/base/problem.ts';
import { readToolSettings } from '../../../../../src/server/target/settings.ts';
import { parseOptionValues } from '../../../../../src/settings/cli/option-values.ts';
import { readCredentials } from '../../../../../src/tools/backup/undelete/connect.ts';
import { undeleteSpec } from '../../../../../src/tools/backup/undelete/options.ts';
import { formatUndeleteCommand } from '../../../../../src/tools/backup/undelete/report.ts';
import { temporaryDirectory } from '../../../../support/process/run.ts';
import { Deployment } from '../../../../support/undelete/deployment.ts';
import { errorCodes } from '../../../../support/undelete/simulated-server.ts';

it('warns of a key without a certificate', async () => {
  await using zk = await Deployment.start();
  zk.create('/app');
  expect((await zk.undo(zk.delete('/app'), '--key=absent.key')).outcome).toEqual([0, 'setting-ignored']);
});

describe('sequence counters', () => {
  async function withConsumedNumbers(): Promise<readonly [Deployment, string]> {
    const zk = await Deployment.start();
    zk.create('/table', '/table/numbers', '/table/locks');
    zk.consume('/table/numbers', 5);
    zk.consume('/table/locks', 2000);
    return [zk, zk.delete('/table/numbers', '/table/locks', '/table')];
  }
  const countersOf = ({ server }: Deployment): readonly unknown[] =>
    ['/table', '/table/numbers', '/table/locks'].map((path) => server.get(path)?.creates);

  it('previews the increments, restores the counters of childless znodes, and then has nothing to do', async () => {
    const [deployment, incident] = await withConsumedNumbers();
    await using zk = deployment;
    const preview = await zk.run('undelete', `--incident=${incident}`, '--path=/table');
    expect(preview.stdout).toContain('increments: 2005\n  2000 for /table/locks\n  5 for /table/numbers\n');
    expect(zk.server.get('/table')).toBeUndefined();
    expect(JSON.parse((await zk.undo(incident, '--json')).stdout)).toMatchObject({ counterIncrements: 2005 });
    expect(countersOf(zk)).toEqual([2, 5, 2000]);
    const rerun = JSON.parse((await zk.undo(incident, '--json')).stdout);
    expect(rerun).toMatchObject({ restored: [], recreated: [], counterIncrements: 0 });
  });

  it('refuses before writing above the limit, and with the flag lowers only the largest counter', async () => {
    const [deployment, incident] = await withConsumedNumbers();
    await using zk = deployment;
    const limit = '--max-counter-increments=2004';
    expect((await zk.undo(incident, limit)).outcome).toEqual([78, 'undelete-counter-too-far']);
    expect(zk.server.get('/table')).toBeUndefined();
    const lowered = await zk.undo(incident, limit, '--allow-lower-counters', '--json');
    expect(lowered.outcome).toEqual([0, 'undelete-counters-lowered']);
    expect(JSON.parse(lowered.stdout)).toMatchObject({ lowerCounters: ['/table/locks'] });
    expect(countersOf(zk)).toEqual([2, 5, 0]);
    expect((await zk.undo(incident, '--max-counter-increments=2000')).outcome).toEqual([0]);
    expect(countersOf(zk)).toEqual([2, 5, 2000]);
  });

  it('completes a counter after an interruption', async () => {
    const [deployment, incident] = await withConsumedNumbers();
    await using zk = deployment;
    zk.server.afterCommit = () => 'disconnect';
    expect((await zk.undo(incident)).outcome).toEqual([69, 'undelete-server-unavailable']);
    expect(zk.server.get('/table/locks')?.creates).toBeLessThan(2000);
    zk.server.afterCommit = () => undefined;
    expect((await zk.undo(incident)).outcome).toEqual([0]);
    expect(countersOf(zk)).toEqual([2, 5, 2000]);
  });

  it('fails if the application has recreated every znode with a lower counter', async () => {
    const [deployment, incident] = await withConsumedNumbers();
    await using zk = deployment;
    zk.create('/table', '/table/numbers', '/table/locks');
    expect((await zk.undo(incident)).outcome).toEqual([1, 'undelete-znodes-withheld']);
    expect((await zk.undo(incident, '--beneath-recreated')).outcome).toEqual([0]);
    expect(countersOf(zk)).toEqual([2, 5, 2000]);
  });
});

describe('an accident in several incidents', () => {
  async function withSplitAccident(): Promise<readonly [Deployment, string, string, string]> {
    const zk = await Deployment.start();
    zk.create('/app=old', '/app/a=a', '/app/b=b', '/app/c=c');
    const [first, second] = [zk.delete('/app/a'), zk.delete('/app/b')];
    zk.server.commit([{ name: 'setData', path: '/app', data: 'new' }]);
    return [zk, first, second, zk.delete('/app/c', '/app')];
  }
  const dataOf = ({ server }: Deployment): readonly unknown[] =>
    ['/app', '/app/a', '/app/b', '/app/c'].map((path) => server.get(path)?.data);

  it('lists the incidents together, with flags that undo all of them', async () => {
    const [deployment] = await withSplitAccident();
    await using zk = deployment;
    const [, flags = ''] = /these 3 together: (.*)/.exec((await zk.run('deletes')).stdout) ?? [];
    const lines = (await zk.run('deletes', '--json')).stdout.trim().split('\n');
    expect(lines.map((line) => JSON.parse(line).group)).toEqual(Array(3).fill('0x5-0x5'));
    expect((await zk.run('undelete', ...flags.split(' '), '--apply')).outcome).toEqual([0]);
    expect(dataOf(zk)).toEqual(['new', 'a', 'b', 'c']);
  });

  it('undoes only the named incidents', async () => {
    const [deployment, first, , last] = await withSplitAccident();
    await using zk = deployment;
    expect((await zk.undo(`${last},${first}`)).outcome).toEqual([0]);
    expect(dataOf(zk)).toEqual(['new', 'a', undefined, 'c']);
  });

  it.each(['the volume', 'an earlier backup'])('undoes them one by one from %s', async (source) => {
    const [deployment, ...incidents] = await withSplitAccident();
    await using zk = deployment;
    const args = source === 'the volume' ? [] : [zk.backUp()];
    for (const incident of incidents) expect((await zk.undo(incident, ...args)).outcome).toEqual([0]);
    expect(dataOf(zk)).toEqual(['new', 'a', 'b', 'c']);
  });

  it("takes znodes for the application's although one transaction created them with the original data", async () => {
    const [deployment, ...incidents] = await withSplitAccident();
    await using zk = deployment;
    zk.create('/app=new', '/app/a=a');
    const { outcome, stdout } = await zk.undo(incidents.join(), '--json');
    expect(outcome).toEqual([1, 'undelete-znodes-withheld']);
    expect(JSON.parse(stdout)).toMatchObject({ present: ['/app/a'], withheld: ['/app/b', '/app/c'] });
  });

  it("takes an undelete's znodes for the application's if no log shows their origin", async () => {
    const [deployment, first, , last] = await withSplitAccident();
    await using zk = deployment;
    const backup = zk.backUp();
    await zk.undo(last);
    rmSync(`${zk.dataDir}/version-2`, { recursive: true });
    expect((await zk.undo(first, backup)).outcome).toEqual([1, 'undelete-znodes-withheld']);
  });
});

it('does not create a consumed znode again after a conflict', async () => {
  await using zk = await Deployment.start();
  const large = 'x'.repeat(40_000);
  zk.create('/jobs', `/jobs/a=${large}`, `/jobs/b=${large}`, '/jobs/status=old');
  const incident = zk.delete('/jobs/a', '/jobs/b', '/jobs/status', '/jobs');
  zk.server.afterCommit = () => {
    zk.server.afterCommit = () => undefined;
    zk.delete('/jobs/a');
    zk.create('/jobs/status=running');
  };
  expect((await zk.undo(incident)).outcome).toEqual([0]);
  const lengths = ['a', 'b', 'status'].map((name) => zk.server.get(`/jobs/${name}`)?.data.length);
  expect(lengths).toEqual([undefined, large.length, 'running'.length]);
});

describe('a value that only setData can carry', () => {
  const maxRequestBytes = 10_000;
  const value = 'x'.repeat(maxRequestBytes - 20 - '/app/state'.length);
  async function withFullZnode(): Promise<readonly [Deployment, string]> {
    const zk = await Deployment.start();
    zk.server.maxRequestBytes = maxRequestBytes;
    zk.create('/app', `/app/state=${value}`);
    return [zk, zk.delete('/app/state', '/app')];
  }

  it('is named in the preview, and restored even after an interruption between the two requests', async () => {
    const [deployment, incident] = await withFullZnode();
    await using zk = deployment;
    const preview = await zk.run('undelete', `--incident=${incident}`, '--path=/');
    expect(preview.stdout).toMatch(/jute\.maxbuffer.*\n {2}\/app\/state\n/);
    zk.server.afterCommit = () => 'disconnect';
    expect((await zk.undo(incident)).status).toBe(69);
    expect(zk.server.get('/app/state')?.data).toBe('');
    expect((await zk.undo(incident)).outcome).toEqual([0]);
    expect(zk.server.get('/app/state')?.data).toBe(value);
  });

  it('does not overwrite what a client sets between the two requests', async () => {
    const [deployment, incident] = await withFullZnode();
    await using zk = deployment;
    zk.server.afterCommit = () => zk.server.commit([{ name: 'setData', path: '/app/state', data: 'new' }]);
    expect((await zk.undo(incident)).outcome).toEqual([0]);
    expect(zk.server.get('/app/state')?.data).toBe('new');
  });

  it('is refused before any write without the WRITE permission, or if the limit is one byte lower', async () => {
    const [deployment, incident] = await withFullZnode();
    await using zk = deployment;
    zk.server.reject = (name) => (name === 'setData' ? errorCodes.NoAuth : undefined);
    expect((await zk.undo(incident)).outcome).toEqual([78, 'undelete-not-authorized']);
    zk.server.maxRequestBytes -= 1;
    expect((await zk.undo(incident)).outcome).toEqual([78, 'undelete-value-too-large']);
    expect(zk.server.get('/app')).toBeUndefined();
  });
});

it('stops instead of writing data that has changed in the log since it was scanned', async () => {
  await using zk = await Deployment.start();
  zk.create('/app=original');
  const incident = zk.delete('/app');
  const log = `${zk.dataDir}/version-2/log.1`;
  zk.server.reject = () =>
    void writeFileSync(log, readFileSync(log, 'latin1').replace('original', 'replaced'), 'latin1');
  expect((await zk.undo(incident)).outcome).toEqual([78, 'undelete-history-incomplete']);
  expect(zk.server.get('/app')).toBeUndefined();
});

it("restores an unrelated ensemble's znodes only with its ID, whatever the zxids", async () => {
  await using staging = await Deployment.start('bbbb');
  await using zk = await Deployment.start();
  staging.create('/app', '/app/url=staging');
  zk.create('/app');
  const [incident, backup] = [staging.delete('/app/url'), staging.backUp()];
  for (const flags of [[], ['--from-ensemble=aaaa']])
    expect((await zk.undo(incident, backup, ...flags)).outcome).toEqual([78, 'undelete-other-ensemble']);
  expect((await zk.undo(incident, backup, '--from-ensemble=bbbb')).status).toBe(1);
  expect((await zk.undo(incident, backup, '--from-ensemble=bbbb', '--beneath-recreated')).status).toBe(0);
  expect(zk.server.get('/app/url')?.data).toBe('staging');
});

const gibibytes = (count: number): number => count * 1024 ** 3;

describe.each([
  ['v2', 'memory.max', 'memory.current', 'memory.stat', ''],
  ['v1', 'memory/memory.limit_in_bytes', 'memory/memory.usage_in_bytes', 'memory/memory.stat', 'total_'],
])('in a full container with cgroup %s', (_, limitFile, usageFile, statFile, prefix) => {
  it.each([
    ['inactive_file', [0]],
    ['active_file', [0]],
    ['shmem', [78, 'undelete-memory-insufficient']],
  ])('decides by whether %s is reclaimable', async (kind, expected) => {
    await using zk = await Deployment.start();
    zk.create('/app');
    const incident = zk.delete('/app');
    zk.writeFile(`cgroup/${limitFile}`, gibibytes(64));
    zk.writeFile(`cgroup/${usageFile}`, gibibytes(64));
    zk.writeFile(`cgroup/${statFile}`, `anon 1\n${prefix}${kind} ${gibibytes(32)}\n`);
    expect((await zk.run('deletes')).outcome).toEqual(expected);
    expect((await zk.undo(incident)).outcome).toEqual(expected);
    expect(zk.server.get('/app') !== undefined).toBe(expected[0] === 0);
  });
});

it.each(['/a b ', "/it's", '/$HOME`id`"!*', '/back\\slash\\u200f', '/acme\u200f%s', '/a\u2028', '/é漢'])(
  'prints a command that a shell turns back into the path %j',
  (path) => {
    const command = formatUndeleteCommand({ ranges: [{ first: 1n, last: 2n }], path }, ['my backup.tar']);
    expect(command).not.toMatch(/[\u200f\u2028]/);
    const echo = command.replace('zk-backup undelete', "printf '%s\\n'");
    const printed = execFileSync('sh', ['-c', echo], { encoding: 'utf8' });
    expect(printed).toBe(`--incident=0x1-0x2\n--path=${path}\nmy backup.tar\n`);
  },
);

it('says when to stop and restart the clients, unless there is nothing to restore', async () => {
  await using zk = await Deployment.start();
  zk.create('/app');
  const incident = zk.delete('/app');
  expect((await zk.run('undelete', `--incident=${incident}`, '--path=/')).advice.join()).toContain(
    'stop any client',
  );
  expect((await zk.undo(incident)).advice.join()).toContain(
    'restart every client that ran during the delete',
  );
  expect((await zk.undo(incident)).advice).toEqual([]);
});

it('rejects an invalid --client-port instead of using the default port', async () => {
  await using zk = await Deployment.start();
  zk.create('/app');
  const { outcome } = await zk.undo(zk.delete('/app'), '--client-port=218l', `--host=127.0.0.1:${zk.port}`);
  expect(outcome).toEqual([64, 'invalid-value']);
});

it('names an unreadable ZK_SASL_USERS_FILE only if --sasl-user needs it', async () => {
  await using zk = await Deployment.start();
  zk.create('/app');
  const incident = zk.delete('/app');
  vi.stubEnv('ZK_SASL_USERS_FILE', `${zk.dataDir}/missing`);
  expect(await zk.undo(incident, '--sasl-user=app')).toMatchObject({
    status: 64,
    problems: [{ subject: 'ZK_SASL_USERS_FILE' }],
  });
  expect((await zk.undo(incident)).outcome).toEqual([0]);
});

it.each(['ZK_SASL_USERS', 'ZK_SASL_USERS_FILE'])('reads %s alongside a user-supplied zoo.cfg', (variable) => {
  using directory = temporaryDirectory();
  writeFileSync(`${directory.path}/zoo.cfg`, `dataDir=${directory.path}\nclientPort=2181\n`);
  writeFileSync(`${directory.path}/users`, 'app:secret\n');
  vi.stubEnv(variable, variable.endsWith('_FILE') ? `${directory.path}/users` : 'app:secret');
  const options = parseOptionValues(undeleteSpec.options, new Map([['sasl-user', 'app']]));
  const { sasl } = readCredentials(options, readToolSettings(new Map([['conf-dir', [directory.path]]])));
  expect(sasl).toEqual({ name: 'app', password: 'secret' });
});

describe('--digest-file', () => {
  function readDigests(content: string): readonly string[] {
    using directory = temporaryDirectory();
    const file = `${directory.path}/credentials`;
    writeFileSync(file, content);
    const options = parseOptionValues(undeleteSpec.options, new Map([['digest-file', file]]));
    const { digests } = readCredentials(options, readToolSettings(new Map([['conf-dir', [directory.path]]])));
    return digests.map(({ name, password }) => `${name}:${password}`);
  }

  it.each(['CORP\\app:secret', 'solr admin:a:b ', 'app:x${y', 'app:old\napp:new'])(
    'accepts %j, as ZooKeeper does',
    (content) => {
      expect(readDigests(content)).toEqual(content.split('\n'));
    },
  );

  it('ignores a byte order mark, CRLF and blank lines', () => {
    expect(readDigests('\ufeffa:b\r\n\r\nc:d\r\n')).toEqual(['a:b', 'c:d']);
  });

  it.each(['', 'secret', 'app:', ':secret', ' app:secret', 'app:secret\nsecret'])('rejects %j', (content) => {
    expect(() => readDigests(content)).toThrow(OperationalError);
  });
});

it('refuses to read both the backup and the credentials from standard input', async () => {
  await using zk = await Deployment.start();
  zk.create('/app');
  expect((await zk.undo(zk.delete('/app'), '--digest-file=-', '-')).outcome).toEqual([64, 'invalid-value']);
});

it('suggests only applicable flags if the server is not ready before the first write', async () => {
  await using zk = await Deployment.start();
  zk.create('/app');
  zk.server.mode = 'read-only';
  const { outcome, problems } = await zk.undo(zk.delete('/app'));
  expect(outcome).toEqual([69, 'undelete-server-unavailable']);
  expect(JSON.stringify(problems).match(/--[a-z-]+/g)).toEqual(['--host']);
});
