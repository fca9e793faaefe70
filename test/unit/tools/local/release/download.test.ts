// Tests the download of ZooKeeper releases against HTTP servers on loopback and a fake mvn.
import { execFileSync } from 'node:child_process';
import { createHash } from 'node:crypto';
import { once } from 'node:events';
import { existsSync, mkdirSync, readdirSync, readFileSync, statSync, writeFileSync } from 'node:fs';
import { createServer, type RequestListener } from 'node:http';
import type { AddressInfo } from 'node:net';
import { join } from 'node:path';
import { describe, expect, it, vi } from 'vitest';
import { OperationalError } from '../../../../../src/base/problem.ts';
import { ensureRelease } from '../../../../../src/tools/local/release/download.ts';
import { freePort } from '../../../../support/process/free-port.ts';
import { temporaryDirectory } from '../../../../support/process/run.ts';

const jarContent = 'the bytes of a jar';
const path = 'org/example/a/1/a-1.jar';
const jars = { [path]: createHash('sha256').update(jarContent).digest('hex') };

/** Starts an HTTP server on loopback that records the requested URLs. */
async function startRepository(listener: RequestListener) {
  const requests: string[] = [];
  const server = createServer((request, response) => {
    requests.push(request.url ?? '');
    listener(request, response);
  }).listen(0, '127.0.0.1');
  await once(server, 'listening');
  return {
    requests,
    url: `http://127.0.0.1:${(server.address() as AddressInfo).port}`,
    [Symbol.dispose]() {
      server.closeAllConnections();
      server.close();
    },
  };
}

const serveJar: RequestListener = (_request, response) => response.end(jarContent);

function fetchRelease(
  home: string,
  mirror: string | undefined,
  variables: NodeJS.ProcessEnv = {},
): Promise<string> {
  vi.stubEnv('HOME', home);
  const environment = { XDG_CACHE_HOME: home, ZK_LOCAL_MIRROR: mirror, ...variables };
  return ensureRelease('3.9.9', environment, () => {}, jars);
}

async function captureProblem(release: Promise<unknown>) {
  const error = await release.catch((thrown: unknown) => thrown);
  if (!(error instanceof OperationalError)) throw new Error(`expected an OperationalError, got ${error}`);
  return { status: error.status, ...error.problems[0] };
}

const listCache = (home: string) => readdirSync(join(home, 'zk-bootstrap'));

describe('ensureRelease', () => {
  it('downloads a release once, and adds a zkServer.sh', async () => {
    using home = temporaryDirectory();
    using mirror = await startRepository(serveJar);
    const directory = await fetchRelease(home.path, mirror.url);
    expect(readFileSync(join(directory, 'lib/a-1.jar'), 'utf8')).toBe(jarContent);
    expect(existsSync(join(directory, 'bin/zkServer.sh'))).toBe(true);
    expect(await fetchRelease(home.path, mirror.url)).toBe(directory);
    expect(mirror.requests).toEqual([`/${path}`]);
    expect(listCache(home.path)).toEqual(['zookeeper-3.9.9']);
  });

  it('replaces a cached zkServer.sh with a script that passes CLASSPATH to Java', async () => {
    using home = temporaryDirectory();
    using mirror = await startRepository(serveJar);
    const directory = await fetchRelease(home.path, mirror.url);
    const script = join(directory, 'bin/zkServer.sh');
    writeFileSync(script, '#!/bin/sh\n');
    await fetchRelease(home.path, mirror.url);
    writeFileSync(join(directory, 'bin/java'), '#!/bin/sh\necho "$@"\n', { mode: 0o755 });
    writeFileSync(join(directory, 'java.env'), 'CLASSPATH=/identity\n');
    const env = { PATH: process.env.PATH, JAVA_HOME: directory, ZOOCFGDIR: directory };
    expect(execFileSync(script, { env, encoding: 'utf8' })).toContain('/lib/*:/identity ');
  });

  it('handles two concurrent downloads of the same release', async () => {
    using home = temporaryDirectory();
    using mirror = await startRepository(serveJar);
    await Promise.all([fetchRelease(home.path, mirror.url), fetchRelease(home.path, mirror.url)]);
    expect(listCache(home.path)).toEqual(['zookeeper-3.9.9']);
  });

  it('uses a jar from the local Maven repository only if its checksum matches', async () => {
    using home = temporaryDirectory();
    mkdirSync(join(home.path, '.m2/repository', path, '..'), { recursive: true });
    writeFileSync(join(home.path, '.m2/repository', path), jarContent);
    await fetchRelease(home.path, undefined);
    // That call needed no mirror. Once the local copy is damaged, the jar must be downloaded.
    writeFileSync(join(home.path, '.m2/repository', path), 'damaged');
    using emptyCache = temporaryDirectory();
    using mirror = await startRepository(serveJar);
    vi.stubEnv('HOME', home.path);
    await ensureRelease(
      '3.9.9',
      { XDG_CACHE_HOME: emptyCache.path, ZK_LOCAL_MIRROR: mirror.url },
      () => {},
      jars,
    );
    expect(mirror.requests).toHaveLength(1);
  });

  it('downloads with mvn, and verifies the result', async () => {
    using home = temporaryDirectory();
    const PATH = `${home.path}:/bin`;
    // The fake mvn accepts only the goal dependency:copy, and writes the jar next to the file in its fifth argument.
    const installFakeMaven = (bytes: string) =>
      writeFileSync(
        join(home.path, 'mvn'),
        `#!/bin/sh\n[ "$5 $6" = "$5 dependency:copy" ] && printf '${bytes}' >"$(dirname "$5")/a-1.jar"\n`,
        { mode: 0o755 },
      );
    installFakeMaven('other');
    expect(await captureProblem(fetchRelease(home.path, undefined, { PATH }))).toMatchObject({
      id: 'checksum-differs',
    });
    expect(listCache(home.path)).toEqual([]);
    installFakeMaven(jarContent);
    const directory = await fetchRelease(home.path, undefined, { PATH });
    expect(readdirSync(join(directory, 'lib'))).toEqual(['a-1.jar']);
  });

  it('makes a release as accessible as the cache', async () => {
    using home = temporaryDirectory();
    using mirror = await startRepository(serveJar);
    const directory = await fetchRelease(home.path, mirror.url);
    expect(statSync(directory).mode).toBe(statSync(join(directory, '..')).mode);
  });

  it('follows redirects', async () => {
    using home = temporaryDirectory();
    using target = await startRepository(serveJar);
    using mirror = await startRepository((_request, response) =>
      response.writeHead(302, { location: `${target.url}/other` }).end(),
    );
    await fetchRelease(home.path, mirror.url);
    expect(target.requests).toEqual(['/other']);
  });

  it('uses HTTP_PROXY for an http mirror', async () => {
    using home = temporaryDirectory();
    using proxy = await startRepository(serveJar);
    await fetchRelease(home.path, 'http://mirror.example/maven', { HTTP_PROXY: proxy.url });
    expect(proxy.requests).toEqual([`http://mirror.example/maven/${path}`]);
  });

  it('fails if HTTPS_PROXY does not open a tunnel to an https mirror', async () => {
    using home = temporaryDirectory();
    using proxy = await startRepository(serveJar);
    const problem = await captureProblem(
      fetchRelease(home.path, 'https://mirror.example/maven', { HTTPS_PROXY: proxy.url }),
    );
    expect(problem.id).toBe('download-failed');
  });
});

describe('ensureRelease after a failed download', () => {
  it.each<[failure: string, listener: RequestListener, id: string, message: RegExp]>([
    ['a different jar', (_, response) => response.end('other'), 'checksum-differs', /SHA-256/],
    ['a truncated jar', (_, response) => response.end(jarContent.slice(1)), 'checksum-differs', /SHA-256/],
    ['an HTTP error', (_, response) => response.writeHead(404).end(jarContent), 'download-failed', /404/],
    ['a connection reset', (request) => request.socket.destroy(), 'download-failed', /ECONNRESET/],
    [
      'a redirect loop',
      (_, response) => response.writeHead(301, { location: '/again' }).end(),
      'download-failed',
      /301/,
    ],
  ])('reports %s and caches nothing', async (_failure, listener, id, message) => {
    using home = temporaryDirectory();
    using mirror = await startRepository(listener);
    expect(await captureProblem(fetchRelease(home.path, mirror.url))).toMatchObject({
      status: 69,
      id,
      message: expect.stringMatching(message),
    });
    expect(listCache(home.path)).toEqual([]);
  });

  it('reports that no repository is configured and caches nothing', async () => {
    using home = temporaryDirectory();
    expect(await captureProblem(fetchRelease(home.path, undefined))).toMatchObject({
      status: 69,
      id: 'no-maven-repository',
    });
    expect(listCache(home.path)).toEqual([]);
  });

  it('reports the first error from mvn and caches nothing', async () => {
    using home = temporaryDirectory();
    const output = '[INFO] one\\n\\033[0m[ERROR] no such host -> [Help 1]\\n[ERROR] more\\n';
    writeFileSync(join(home.path, 'mvn'), `#!/bin/sh\nprintf '${output}'; exit 1\n`, { mode: 0o755 });
    expect(
      await captureProblem(fetchRelease(home.path, undefined, { PATH: `${home.path}:/bin` })),
    ).toMatchObject({
      status: 69,
      id: 'download-failed',
      message: 'mvn could not download ZooKeeper: no such host',
    });
    expect(listCache(home.path)).toEqual([]);
  });

  it('reports an invalid proxy URL without its password', async () => {
    using home = temporaryDirectory();
    using mirror = await startRepository(serveJar);
    const problem = await captureProblem(
      fetchRelease(home.path, mirror.url, { HTTP_PROXY: 'http://me:secret#1@127.0.0.1:1' }),
    );
    expect(problem).toMatchObject({ id: 'download-failed', message: expect.not.stringContaining('secret') });
  });

  it('does not blame the network for a version that the repository lacks', async () => {
    using home = temporaryDirectory();
    using mirror = await startRepository((_, response) => response.writeHead(404).end());
    expect((await captureProblem(fetchRelease(home.path, mirror.url))).fix).toContain('version');
  });

  it('reports a refused connection', async () => {
    using home = temporaryDirectory();
    expect(
      await captureProblem(fetchRelease(home.path, `http://127.0.0.1:${await freePort()}`)),
    ).toMatchObject({
      id: 'download-failed',
      message: expect.stringContaining('ECONNREFUSED'),
    });
  });
});

describe('ensureRelease without a pinned checksum', () => {
  const serve =
    (checksum: string): RequestListener =>
    (request, response) =>
      void response.end(request.url?.endsWith('.sha1') ? checksum : jarContent);
  const fetchUnpinned = (home: string, mirror: string) => {
    vi.stubEnv('HOME', home);
    const environment = { XDG_CACHE_HOME: home, ZK_LOCAL_MIRROR: mirror };
    return ensureRelease('3.9.9', environment, () => {}, { [path]: undefined });
  };

  it('accepts a jar that matches the repository checksum', async () => {
    using home = temporaryDirectory();
    using mirror = await startRepository(
      serve(`${createHash('sha1').update(jarContent).digest('hex')}  a-1.jar\n`),
    );
    expect(existsSync(join(await fetchUnpinned(home.path, mirror.url), 'lib/a-1.jar'))).toBe(true);
  });

  it.each(['0'.repeat(40), '', '<html>'])(
    'rejects the jar if the repository checksum is %j',
    async (checksum) => {
      using home = temporaryDirectory();
      using mirror = await startRepository(serve(checksum));
      expect(await captureProblem(fetchUnpinned(home.path, mirror.url))).toMatchObject({
        id: 'checksum-differs',
      });
      expect(listCache(home.path)).toEqual([]);
    },
  );
});
