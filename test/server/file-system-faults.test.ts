// Kills zk-gen-config at every file system call, and runs it on full and unwritable disks. Every file must be either the
// complete old version or the complete new version, and the next run must succeed.
import {
  chmodSync,
  chownSync,
  cpSync,
  existsSync,
  mkdirSync,
  readdirSync,
  readFileSync,
  rmSync,
  statSync,
  writeFileSync,
} from 'node:fs';
import { basename, join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { execa } from 'execa';
import { describe, expect, it } from 'vitest';
import { epochFiles, epochPath } from '../../src/volume/paths.ts';
import { durableCalls, publishedPaths } from '../support/process/durable-calls.ts';
import type { Faults } from '../support/process/fault-injection.ts';
import { freePorts } from '../support/process/free-port.ts';
import { printedIds, temporaryDirectory, withNodeFlags } from '../support/process/run.ts';
import { current } from '../support/server/zookeeper-jars.ts';

const isRoot = process.getuid?.() === 0;
const injection = fileURLToPath(new URL('../support/process/fault-injection.ts', import.meta.url));
/** A UID that owns no files, for use when the tests run as root. */
const unprivilegedUid = 12_345;
/** The UID that writes the files. */
const user = isRoot ? unprivilegedUid : process.getuid?.();

interface RunResult {
  readonly status: number | undefined;
  readonly signal: string | undefined;
  readonly stderr: string;
}

/** Creates a temporary directory that the server's user can access. */
function podDirectory() {
  const directory = temporaryDirectory();
  chmodSync(directory.path, 0o755);
  return directory;
}

/** Returns the settings of a standalone server that keeps its files under one directory. */
function buildSettings(
  directory: string,
  overrides: Readonly<Record<string, string>> = {},
): Record<string, string> {
  return {
    PATH: process.env.PATH ?? '',
    ZK_REPLICAS: '1',
    ZK_HOST_NAME: 'zk-0',
    ZK_VERSION: '3.9.4',
    // As root, use another user, so that the chown calls are also covered.
    ZK_USER: isRoot ? `${unprivilegedUid}:${unprivilegedUid}` : `${process.getuid?.()}:${process.getgid?.()}`,
    ZK_HEAP_SIZE: '1G',
    ZK_CONF_DIR: join(directory, 'conf'),
    ZK_DATA_DIR: join(directory, 'data'),
    ZK_DATA_LOG_DIR: join(directory, 'log'),
    ZK_LOG_DIR: join(directory, 'logs'),
    ...overrides,
  };
}

async function generate(
  settings: Record<string, string>,
  options: { readonly faults?: Faults; readonly uid?: number } = {},
): Promise<RunResult> {
  const { faults, uid } = options;
  const [node, ...args] = withNodeFlags('zk-gen-config', ...(faults ? ['--import', injection] : []));
  const { exitCode, signal, stderr } = await execa(node, [...args, '--wait'], {
    env: { ...settings, FAULTS: JSON.stringify(faults) },
    extendEnv: false,
    reject: false,
    stdin: 'ignore',
    ...(uid === undefined ? {} : { uid, gid: uid }),
  });
  return { status: exitCode, signal, stderr };
}

/** Matches the timestamps and random IDs in the volume history and the volume ID file. */
const volatileValues =
  /(?<="(?:time|ensemble)": )"[^"]+"|(?<="logFolderMs": )[\d.]+|[\da-f]{8}(?:-[\da-f]{4}){3}-[\da-f]{12}/g;

/** Reads all files by relative path, with volatile values masked. Skips the lock file, which contains a PID. */
function readFiles(directory: string): ReadonlyMap<string, string> {
  const entries = existsSync(directory)
    ? readdirSync(directory, { recursive: true, withFileTypes: true })
    : [];
  return new Map(
    entries
      .filter((entry) => entry.isFile() && entry.name !== 'zk-bootstrap.lock')
      .map((entry) => {
        const path = join(entry.parentPath, entry.name);
        const text = readFileSync(path, 'utf8');
        return [path.slice(directory.length + 1), text.replaceAll(volatileValues, '…')];
      }),
  );
}

/** True for the temporary file of an atomic write, which a killed run may leave behind. */
function isTemporaryFile(path: string): boolean {
  return /^\..+\.new$/.test(basename(path));
}

/**
 * Kills zk-gen-config at each file system call in turn, restoring the prepared directory before each run.
 * @returns the number of calls
 */
async function killAtEachCall(
  prepare: (directory: string) => Promise<void>,
  settings: (directory: string) => Record<string, string>,
): Promise<number> {
  using root = podDirectory();
  const directory = join(root.path, 'pod');
  const prepared = join(root.path, 'prepared');
  mkdirSync(directory);
  await prepare(directory);
  cpSync(directory, prepared, { recursive: true });
  const restore = () => {
    rmSync(directory, { recursive: true });
    cpSync(prepared, directory, { recursive: true });
  };
  const before = readFiles(directory);
  expect((await generate(settings(directory))).status).toBe(0);
  const expected = readFiles(directory);

  for (let killAt = 1; ; killAt++) {
    restore();
    const result = await generate(settings(directory), { faults: { directory, killAt } });
    if (result.status === 0) {
      expect(readFiles(directory)).toEqual(expected);
      return killAt - 1;
    }
    expect(result.signal, result.stderr).toBe('SIGKILL');
    const after = readFiles(directory);
    for (const [path, text] of after)
      if (!isTemporaryFile(path))
        expect([before.get(path), expected.get(path)], `${path} at call ${killAt}`).toContain(text);
    for (const path of before.keys())
      expect(after.has(path), `${path} is there at call ${killAt}`).toBe(true);

    const next = await generate(settings(directory));
    expect(next, `the start after the kill at call ${killAt}`).toMatchObject({ status: 0 });
    const finished = [...readFiles(directory)].filter(([path]) => !isTemporaryFile(path));
    expect(new Map(finished), `after the kill at call ${killAt}`).toEqual(expected);
  }
}

// These tests run several hundred processes in sequence.
describe('zk-gen-config killed at any file system call', { timeout: 300_000 }, () => {
  it('leaves only complete files in a new directory, and the next run succeeds', async () => {
    const calls = await killAtEachCall(
      async () => {},
      (directory) => buildSettings(directory),
    );
    expect(calls).toBeGreaterThan(35);
  });

  it('leaves either the old or the new version of each file when all files change', async () => {
    const calls = await killAtEachCall(
      async (directory) => {
        expect((await generate(buildSettings(directory))).status).toBe(0);
        writeFileSync(join(directory, 'data', 'myid'), '7\n');
      },
      (directory) =>
        buildSettings(directory, {
          ZK_TICK_TIME: '1000',
          ZK_HEAP_SIZE: '2G',
          ZK_LOG_LEVEL: 'WARN',
          ZK_VERSION: current,
        }),
    );
    expect(calls).toBeGreaterThan(25);
  });

  it('fsyncs each file before the rename, and its directory afterwards', async () => {
    using directory = podDirectory();
    using traceDirectory = temporaryDirectory();
    const trace = join(traceDirectory.path, 'trace');
    await generate(buildSettings(directory.path), { faults: { directory: directory.path, trace } });
    expect(publishedPaths(durableCalls(trace))).toEqual([
      '/data/myid',
      '/log/initialize',
      '/log/zk-bootstrap-volume',
      '/data/zk-bootstrap.json',
    ]);
  });

  it('persists the epoch files, then the marker, then the history during a bootstrap', async () => {
    using root = podDirectory();
    using traceDirectory = temporaryDirectory();
    const trace = join(traceDirectory.path, 'trace');
    const ports = await freePorts(2);
    const members = ports.map(
      ({ client, server, election }, index) =>
        `server.${index + 1}=127.0.0.1:${server}:${election};${client}`,
    );
    const directories = members.map((_, index) => join(root.path, `zk-${index}`));
    const settings = directories.map((directory, index) => {
      mkdirSync(join(directory, 'data', 'version-2'), { recursive: true });
      for (const file of epochFiles) writeFileSync(epochPath(join(directory, 'data'), file), '-1');
      const { ZK_REPLICAS, ...others } = buildSettings(directory, {
        ZK_SERVERS: members.join(' '),
        ZK_MY_ID: String(index + 1),
        ZK_CLIENT_PORT: String(ports[index]?.client),
      });
      return others;
    });
    const [first = '', second = ''] = directories;
    const result = await Promise.all([
      generate(settings[0] ?? {}, { faults: { directory: first, trace } }),
      generate(settings[1] ?? {}),
    ]);
    expect(
      result.map(({ status }) => status),
      result.map(({ stderr }) => stderr).join('\n'),
    ).toEqual([0, 0]);
    // The second server's marker records that server 1 has also agreed to bootstrap.
    expect(readFiles(second).get('log/initialize')).toMatch(/^bootstrap 1 of /);
    expect(publishedPaths(durableCalls(trace))).toEqual([
      '/data/myid',
      '/data/version-2/acceptedEpoch',
      '/data/version-2/currentEpoch',
      '/log/initialize',
      '/log/zk-bootstrap-volume',
      '/data/zk-bootstrap.json',
    ]);
  });
});

describe('a full disk', () => {
  it.each([1, 2, 3, 4, 5, 6, 7, 8])(
    'exits with code 74 at write %i, reports the path and the user, and keeps the old files',
    async (fullAt) => {
      using directory = podDirectory();
      const settings = buildSettings(directory.path);
      await generate(settings);
      const before = readFiles(directory.path);
      // Remove or change every generated file, so that the next run has to write all of them.
      for (const file of ['log/initialize', 'data/zk-bootstrap.json']) rmSync(join(directory.path, file));
      const changed = {
        ...settings,
        ZK_TICK_TIME: '1000',
        ZK_HEAP_SIZE: '2G',
        ZK_LOG_LEVEL: 'WARN',
        ZK_VERSION: current,
      };
      writeFileSync(join(directory.path, 'data', 'myid'), '7\n');
      const result = await generate(changed, { faults: { directory: directory.path, fullAt } });
      expect(result.status).toBe(74);
      expect(printedIds(result.stderr)).toContain('file-not-writable');
      expect(result.stderr).toMatch(
        new RegExp(`: ${directory.path}/\\S+ cannot be written by user ${user} \\(ENOSPC\\)`),
      );
      const files = [...readFiles(directory.path)];
      expect(files.filter(([path]) => isTemporaryFile(path))).toEqual([]);
      expect(files.filter(([path, text]) => before.get(path) === text).length).toBeGreaterThan(0);
      expect((await generate(changed)).status).toBe(0);
    },
  );
});

describe('an unwritable directory', () => {
  /** Creates a directory without write permission. */
  const createReadOnlyDirectory = (path: string) => {
    mkdirSync(path, { recursive: true });
    chmodSync(path, 0o555);
  };
  const uid = isRoot ? unprivilegedUid : undefined;
  const makeWritable = (path: string) => {
    chmodSync(path, 0o755);
    if (isRoot) chownSync(path, unprivilegedUid, unprivilegedUid);
  };

  it.each(['conf', 'data', 'log'])(
    'exits with code 74 and reports the path and the user for the %s directory',
    async (name) => {
      using directory = podDirectory();
      makeWritable(directory.path);
      createReadOnlyDirectory(join(directory.path, name));
      if (isRoot) chownSync(join(directory.path, name), 0, 0);
      const result = await generate(buildSettings(directory.path), uid === undefined ? {} : { uid });
      expect(result.status, result.stderr).toBe(74);
      // The first operation in the transaction log directory is mkdir.
      expect(printedIds(result.stderr)).toContain(
        name === 'log' ? 'folder-not-writable' : 'file-not-writable',
      );
      expect(result.stderr).toMatch(
        new RegExp(`: ${directory.path}/${name}/\\S+ cannot be .* by user ${user} \\(EACCES\\)`),
      );
      chmodSync(join(directory.path, name), 0o755);
    },
  );

  it('succeeds if the files are already up to date, and otherwise fails without changing them', async () => {
    using directory = podDirectory();
    makeWritable(directory.path);
    const options = uid === undefined ? {} : { uid };
    expect((await generate(buildSettings(directory.path), options)).status).toBe(0);
    const before = readFiles(directory.path);
    const conf = join(directory.path, 'conf');
    for (const name of readdirSync(conf)) chmodSync(join(conf, name), 0o444);
    createReadOnlyDirectory(conf);
    expect((await generate(buildSettings(directory.path), options)).status).toBe(0);
    const changed = await generate(buildSettings(directory.path, { ZK_TICK_TIME: '1000' }), options);
    expect(changed.status).toBe(74);
    expect(changed.stderr).toContain(`${conf}/zoo.cfg cannot be written by user ${user} (EACCES)`);
    expect(readFiles(directory.path)).toEqual(before);
    chmodSync(conf, 0o755);
  });

  it.each(['conf', 'data', 'log'])(
    'exits with code 74 and preserves a file that is in place of the %s directory',
    async (name) => {
      using directory = podDirectory();
      writeFileSync(join(directory.path, name), 'precious\n');
      const result = await generate(buildSettings(directory.path));
      expect(result.status, result.stderr).toBe(74);
      expect(printedIds(result.stderr)).toContain('folder-not-writable');
      expect(result.stderr).toContain(`: ${directory.path}/${name} cannot be created as a directory`);
      expect(readFileSync(join(directory.path, name), 'utf8')).toBe('precious\n');
    },
  );

  it('exits with code 74 if zoo.cfg is a directory', async () => {
    using directory = podDirectory();
    mkdirSync(join(directory.path, 'conf', 'zoo.cfg'), { recursive: true });
    const result = await generate(buildSettings(directory.path));
    expect(result.status, result.stderr).toBe(74);
    expect(printedIds(result.stderr)).toContain('file-not-writable');
    expect(result.stderr).toContain(`: ${directory.path}/conf/zoo.cfg cannot be written`);
    expect(statSync(join(directory.path, 'conf', 'zoo.cfg')).isDirectory()).toBe(true);
  });
});

/** True if tmpfs can be mounted, which requires root and, in a container, CAP_SYS_ADMIN. */
async function canMount(): Promise<boolean> {
  using directory = podDirectory();
  const mounted = await execa('mount', ['-t', 'tmpfs', 'none', directory.path], { reject: false });
  if (mounted.failed) return false;
  await execa('umount', [directory.path]);
  return true;
}

// Without mounts, the injected write failures and unwritable directories above cover similar cases.
if (await canMount()) {
  describe('a mounted configuration directory', () => {
    it('exits with code 74 and keeps the old files if the file system is full', async () => {
      using directory = podDirectory();
      const conf = join(directory.path, 'conf');
      mkdirSync(conf);
      await execa('mount', ['-t', 'tmpfs', '-o', 'size=64k,mode=777', 'none', conf]);
      try {
        const settings = buildSettings(directory.path);
        expect((await generate(settings)).status).toBe(0);
        const before = readFiles(directory.path);
        // Fill the file system to the last byte with ever smaller writes.
        for (let size = 32_768; size >= 1; size = Math.floor(size / 2)) {
          try {
            writeFileSync(join(conf, 'filler'), Buffer.alloc(size), { flag: 'a' });
          } catch {}
        }
        const result = await generate({ ...settings, ZK_TICK_TIME: '1000' });
        expect(result.status).toBe(74);
        expect(result.stderr).toContain(`${conf}/zoo.cfg cannot be written by user ${user} (ENOSPC)`);
        rmSync(join(conf, 'filler'));
        expect(readFiles(directory.path)).toEqual(before);
        expect((await generate({ ...settings, ZK_TICK_TIME: '1000' })).status).toBe(0);
      } finally {
        await execa('umount', [conf]);
      }
    });

    it('succeeds on a read-only file system if the files are up to date, and otherwise exits with code 74', async () => {
      using directory = podDirectory();
      const conf = join(directory.path, 'conf');
      mkdirSync(conf);
      await execa('mount', ['-t', 'tmpfs', '-o', 'size=1m,mode=777', 'none', conf]);
      try {
        const settings = buildSettings(directory.path);
        expect((await generate(settings)).status).toBe(0);
        await execa('mount', ['-o', 'remount,ro', conf]);
        const before = readFiles(directory.path);
        expect((await generate(settings)).status).toBe(0);
        const result = await generate({ ...settings, ZK_TICK_TIME: '1000' });
        expect(result.status).toBe(74);
        expect(result.stderr).toContain(`${conf}/zoo.cfg is read-only and differs`);
        expect(readFiles(directory.path)).toEqual(before);
      } finally {
        await execa('umount', [conf]);
      }
    });

    it('writes a bind-mounted zoo.cfg in place, and reports that it did', async () => {
      using directory = podDirectory();
      const settings = buildSettings(directory.path);
      expect((await generate(settings)).status).toBe(0);
      const cfg = join(directory.path, 'conf', 'zoo.cfg');
      await execa('mount', ['--bind', cfg, cfg]);
      try {
        const result = await generate({ ...settings, ZK_TICK_TIME: '1000' });
        expect(result.status, result.stderr).toBe(0);
        expect(result.stderr).toContain(`${cfg}: written in place, because it cannot be replaced`);
        expect(readFileSync(cfg, 'utf8')).toContain('tickTime=1000');
      } finally {
        await execa('umount', [cfg]);
      }
    });
  });
}
