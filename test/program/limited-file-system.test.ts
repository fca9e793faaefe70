// Tests startup on a file system that stores data but lacks other features, as an SMB share does. A preload script limits
// the file functions of the built command.

import { existsSync, mkdirSync, readdirSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, it, onTestFinished } from 'vitest';
import { freePorts } from '../support/process/free-port.ts';
import { printedIds, run, temporaryDirectory, withNodeFlags } from '../support/process/run.ts';
import { createFakeHome, serverEnvironment } from '../support/server/one-shot-server.ts';

const preload = `
const fs = require('node:fs');
const { fchmodSync, fsyncSync } = fs;
const { SHARE, FIXED_MODE, SYNC_ERROR } = process.env;
const fail = (code) => { throw Object.assign(new Error(code), { code }); };
fs.chmodSync = fs.symlinkSync = () => fail('EPERM');
fs.fsyncSync = (file) => (fs.fstatSync(file).isDirectory() ? fail(SYNC_ERROR) : fsyncSync(file));
fs.fchmodSync = (file) => {
  if (fs.readlinkSync('/proc/self/fd/' + file).includes('/' + SHARE + '/')) fchmodSync(file, FIXED_MODE);
  fail('EPERM');
};`;

async function prepare(settings: Readonly<Record<string, string | undefined>>) {
  const directory = temporaryDirectory();
  onTestFinished(() => directory[Symbol.dispose]());
  const path = (name: string): string => join(directory.path, name);
  writeFileSync(path('limits.cjs'), preload);
  const limits = { SHARE: 'data', FIXED_MODE: '777', SYNC_ERROR: 'EINVAL' };
  const environment = {
    ...serverEnvironment(directory.path),
    ZK_HOME: createFakeHome(directory.path, '#!/bin/sh\n'),
    ...limits,
    ...settings,
  };
  const command = withNodeFlags('zk-entrypoint', '--require', path('limits.cjs'));
  return { path, ...(await run('zk-entrypoint', [], environment, command)) };
}

const secret = { ZK_EXTRA_CONFIG: 'ssl.keyStore.password=hunter2' };

async function dynamicMember() {
  const [ports] = await freePorts(1);
  return {
    ZK_MEMBERSHIP: 'dynamic',
    ZK_REPLICAS: undefined,
    ZK_MY_ID: '1',
    ZK_SERVERS: `127.0.0.1:${ports?.server}:${ports?.election}`,
    ZK_CLIENT_PORT: String(ports?.client),
  };
}

it('prepares a dynamic member without chmod, symbolic links or directory fsync', async () => {
  const { status, stderr, path } = await prepare(await dynamicMember());
  expect(status, stderr).toBe(0);
  expect(readFileSync(path('data/myid'), 'utf8')).toBe('1\n');
  expect(existsSync(path('conf/zk-member/password'))).toBe(true);
});

/** Java 8 reads no argument files, so secrets stay in zoo.cfg. */
async function prepareDynamicMember(javaVersion: string, ZK_EXTRA_CONFIG: string) {
  using java = temporaryDirectory();
  mkdirSync(join(java.path, 'bin'));
  writeFileSync(join(java.path, 'bin/java'), '', { mode: 0o755 });
  writeFileSync(join(java.path, 'release'), `JAVA_VERSION="${javaVersion}"\n`);
  return await prepare({ ...(await dynamicMember()), ZK_EXTRA_CONFIG, JAVA_HOME: java.path });
}

it('keeps the password of a dynamic member off such a volume', async () => {
  const { status, stderr, path } = await prepareDynamicMember('17.0.1', secret.ZK_EXTRA_CONFIG);
  expect(status, stderr).toBe(0);
  expect(readFileSync(path('data/membership/zoo.cfg'), 'utf8')).not.toContain('hunter2');
});

it('rejects a password that must stay in the zoo.cfg on such a volume', async () => {
  const { status, stderr } = await prepareDynamicMember('1.8.0', secret.ZK_EXTRA_CONFIG);
  expect(status, stderr).toBe(74);
});

it('warns about a possible secret in a directory that it cannot close', async () => {
  const { status, stderr } = await prepareDynamicMember('1.8.0', 'plugin.token=hunter2');
  expect(status, stderr).toBe(0);
  expect(printedIds(stderr)).toContain('secret-on-volume');
});

it('writes a secret only if the fixed mode is private', async () => {
  const exposed = await prepare({ SHARE: 'conf', ...secret });
  expect(exposed).toMatchObject({ status: 74, stderr: expect.stringContaining('file_mode=0600') });
  expect(readdirSync(exposed.path('conf')).filter((name) => name.includes('zoo.cfg'))).toEqual([]);
  expect((await prepare({ SHARE: 'conf', FIXED_MODE: '700', ...secret })).status).toBe(0);
});

it('fails if a directory fsync reports an I/O error', async () => {
  expect((await prepare({ SYNC_ERROR: 'EIO' })).status).toBe(74);
});

it('only warns if the log directory cannot be created', async () => {
  const { status, stderr } = await prepare({ ZK_LOG_DIR: '/dev/null/logs' });
  expect(status, stderr).toBe(0);
  expect(printedIds(stderr)).toContain('log-directory-unavailable');
});
