// Adds zkCli.sh to a downloaded release. Only an interactive run needs it, so a test suite never downloads its library.

import { existsSync } from 'node:fs';
import { join } from 'node:path';
import { OperationalError, type Problem } from '../../../base/problem.ts';
import { createCacheEntry, writeCacheFile } from './cache.ts';
import { fetchJars } from './download.ts';
import type { Jars } from './versions.ts';

/** The shell parses its commands with this library, which a server does not need. */
const shellJars: Jars = {
  'commons-cli/commons-cli/1.5.0/commons-cli-1.5.0.jar':
    'bc8bb01fc0fad250385706e20f927ddcff6173f6339b387dc879237752567ac6',
};

/** Without a configuration, Logback would bury the shell's output in debug messages. */
export const logConfigurations = {
  'logback.xml': '<configuration><root level="OFF"/></configuration>\n',
  'log4j.properties': 'log4j.rootLogger=OFF\n',
};

const zkCliScript = `#!/bin/sh
# A replacement for zkCli.sh in a directory that contains only jars.
home=$(dirname "$(dirname "$(readlink -f "$0")")")
exec "\${JAVA_HOME:+$JAVA_HOME/bin/}java" -cp "$home/shell:$home/shell/*:$home/lib/*" $CLIENT_JVMFLAGS \\
  org.apache.zookeeper.ZooKeeperMain "$@"
`;

/** Returns a failure as warnings, because a cached release must still start without a network. */
export async function ensureShell(
  home: string,
  version: string,
  environment: NodeJS.ProcessEnv,
): Promise<readonly Problem[]> {
  try {
    const directory = join(home, 'shell');
    if (!existsSync(directory)) await downloadShell(directory, version, environment);
    writeCacheFile(join(home, 'bin', 'zkCli.sh'), zkCliScript, 0o755);
    return [];
  } catch (error) {
    if (!(error instanceof OperationalError)) throw error;
    return error.problems.map((problem) => ({
      ...problem,
      severity: 'warning',
      message: `zkCli.sh is unavailable: ${problem.message}`,
    }));
  }
}

async function downloadShell(
  directory: string,
  version: string,
  environment: NodeJS.ProcessEnv,
): Promise<void> {
  await createCacheEntry(directory, async (staging) => {
    await fetchJars(shellJars, staging, `${version}'s shell`, environment);
    for (const [name, text] of Object.entries(logConfigurations)) writeCacheFile(join(staging, name), text);
  });
}
