// Serves the jars of a ZooKeeper release as a Maven repository on loopback, for zk-local to download from.
import { createHash } from 'node:crypto';
import { once } from 'node:events';
import { existsSync, mkdtempSync, readFileSync, renameSync, rmSync, writeFileSync } from 'node:fs';
import { createServer } from 'node:http';
import type { AddressInfo } from 'node:net';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { execa } from 'execa';
import { renderPom } from '../../../src/tools/local/release/maven.ts';
import { listJars } from '../../../src/tools/local/release/versions.ts';
import { requireJavaTools } from './java.ts';

export interface Repository extends AsyncDisposable {
  readonly url: string;
  /** The request paths received so far. */
  readonly requests: readonly string[];
}

/** Starts the repository. `transform` can corrupt the jars; the checksums still describe the original jars. */
export async function localRepository(
  version: string,
  transform: (bytes: Buffer) => Buffer = (bytes) => bytes,
): Promise<Repository> {
  const directory = await downloadJars(version);
  const requests: string[] = [];
  const server = createServer(({ url = '' }, response) => {
    requests.push(url);
    const file = join(directory, url.replace(/\.sha1$/, ''));
    if (existsSync(file) && url !== '/') {
      const bytes = readFileSync(file);
      response.end(url.endsWith('.sha1') ? createHash('sha1').update(bytes).digest('hex') : transform(bytes));
    } else response.writeHead(404).end();
  }).listen(0, '127.0.0.1');
  await once(server, 'listening');
  return {
    url: `http://127.0.0.1:${(server.address() as AddressInfo).port}`,
    requests,
    async [Symbol.asyncDispose]() {
      server.closeAllConnections();
      server.close();
    },
  };
}

async function downloadJars(version: string): Promise<string> {
  const directory = fileURLToPath(new URL(`../../../.cache/maven-${version}`, import.meta.url));
  if (existsSync(directory)) return directory;
  requireJavaTools();
  const staging = mkdtempSync(`${directory}-`);
  try {
    const outputDirectory = (path: string) => join(staging, 'jars', path, '..');
    writeFileSync(join(staging, 'pom.xml'), renderPom(Object.keys(listJars(version)), outputDirectory));
    await execa('mvn', ['-q', '-B', 'dependency:copy'], { cwd: staging, all: true });
    if (!existsSync(directory)) renameSync(join(staging, 'jars'), directory);
  } finally {
    rmSync(staging, { recursive: true, force: true });
  }
  return directory;
}
