// Tests when `zk-local certificates` creates, keeps and reissues certificates.
import { X509Certificate } from 'node:crypto';
import { existsSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, it } from 'vitest';
import { run, temporaryDirectory } from '../support/process/run.ts';

const readSerial = (path: string) => new X509Certificate(readFileSync(path)).serialNumber;

const certificates = (...args: readonly string[]) => run('zk-local', ['certificates', ...args]);

it('issues certificates for --names, and reissues them only when a new name is requested', async () => {
  using directory = temporaryDirectory();
  const path = join(directory.path, 'server/tls.crt');
  const first = await certificates(directory.path, '--names', 'zk-0,zk-1.example,10.0.0.1');
  expect(first.stdout).toContain(path);
  const { subjectAltName } = new X509Certificate(readFileSync(path));
  expect(subjectAltName).toBe('DNS:zk-0, DNS:zk-1.example, IP Address:10.0.0.1');
  expect(await certificates(directory.path, '--names', 'zk-1.example,zk-0')).toMatchObject({ stdout: '' });
  expect(await certificates(directory.path)).toMatchObject({ status: 0, stdout: '' });
  const authority = readFileSync(join(directory.path, 'server/ca.crt'), 'utf8');
  const reissued = await certificates(directory.path, '--names', 'zk-2');
  expect(reissued.stdout.split('\n')).toEqual([path, join(directory.path, 'quorum/tls.crt')]);
  expect(readFileSync(join(directory.path, 'server/ca.crt'), 'utf8')).toBe(authority);
});

it('reissues all certificates with --renew, for the same names', async () => {
  using directory = temporaryDirectory();
  await certificates(directory.path, '--names', 'zk-0');
  const paths = ['server', 'quorum', 'client'].map((name) => join(directory.path, name, 'tls.crt'));
  const before = paths.map(readSerial);
  expect((await certificates(directory.path, '--renew')).stdout.split('\n')).toEqual(paths);
  expect(paths.map(readSerial).filter((serial) => before.includes(serial))).toEqual([]);
  expect(new X509Certificate(readFileSync(paths[0] ?? '')).subjectAltName).toBe('DNS:zk-0');
});

it.each(['zk_0!', ' , ', 'a/b'])('rejects the names "%s"', async (names) => {
  using directory = temporaryDirectory();
  expect(await certificates(directory.path, '--names', names)).toMatchObject({ status: 64 });
});

it('drops the trailing dot of a name', async () => {
  using directory = temporaryDirectory();
  await certificates(directory.path, '--names', 'zk.example.');
  const certificate = new X509Certificate(readFileSync(join(directory.path, 'server/tls.crt')));
  expect(certificate.checkHost('zk.example')).toBeDefined();
});

it('names a corrupt file, and replaces removed files', async () => {
  using directory = temporaryDirectory();
  const [key, ca] = [join(directory.path, 'server/tls.key'), join(directory.path, 'client/ca.crt')];
  await certificates(directory.path);
  writeFileSync(key, '');
  expect(await certificates(directory.path)).toMatchObject({
    status: 74,
    stderr: expect.stringContaining(key),
  });
  for (const path of [key, ca]) rmSync(path);
  await certificates(directory.path);
  expect([key, ca].filter(existsSync)).toEqual([key, ca]);
});

it('creates a missing --dir with --renew, and reports that it has no ensemble', async () => {
  using directory = temporaryDirectory();
  expect(await certificates('--renew', '--dir', join(directory.path, 'new'))).toMatchObject({
    status: 0,
    stdout: expect.stringContaining('new/tls/server/tls.crt'),
    stderr: expect.stringContaining('no running ensemble'),
  });
});
