// Downloads jars with Maven, which has the mirrors, logins, proxies and certificates that its user has configured.
import { rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { execa } from 'execa';
import { OperationalError, status } from '../../problem.ts';
import { mirrorVariable } from './maven.ts';

/** For a Maven that waits for a repository which sends nothing. */
const longestMs = 300_000;

/**
 * Writes jars to a folder.
 * @param paths as in a Maven repository
 * @throws {OperationalError} with the first error that Maven prints
 */
export async function runMaven(
  maven: string,
  paths: readonly string[],
  folder: string,
  environment: NodeJS.ProcessEnv,
): Promise<void> {
  const project = join(folder, 'pom.xml');
  writeFileSync(project, projectOf(paths, folder));
  // With other checksums than those of the repository it fails.
  const words = ['--batch-mode', '--quiet', '--strict-checksums', '--file', project, 'dependency:copy'];
  try {
    await execa(maven, words, {
      env: environment,
      extendEnv: false,
      stdin: 'ignore',
      timeout: longestMs,
      killSignal: 'SIGKILL',
    });
  } catch (error) {
    const { stdout = '', message } = error as { readonly stdout?: string; readonly message: string };
    const [, reason = message.split('\n')[0]] = /^\[ERROR\] (.*?)(?: -> \[Help 1\])?$/m.exec(stdout) ?? [];
    throw new OperationalError(
      status.unavailable,
      {
        id: 'download-failed',
        severity: 'error',
        subject: 'mvn',
        message: `mvn could not download ZooKeeper: ${reason}`,
        fix: `correct what it reports, or set ${mirrorVariable} to the URL of a reachable Maven repository`,
      },
      { cause: error },
    );
  } finally {
    rmSync(project);
  }
}

/**
 * A project that copies exactly these jars, without a look at what they depend on.
 * @param folder where they are copied to, or the folder of each
 */
export function projectOf(paths: readonly string[], folder: string | ((path: string) => string)): string {
  const items = paths.map((path) => {
    const [, version, name, ...group] = path.split('/').reverse();
    return `<artifactItem>
<groupId>${group.reverse().join('.')}</groupId><artifactId>${name}</artifactId><version>${version}</version>
<outputDirectory>${typeof folder === 'string' ? folder : folder(path)}</outputDirectory>
</artifactItem>`;
  });
  return `<project xmlns="http://maven.apache.org/POM/4.0.0">
<modelVersion>4.0.0</modelVersion>
<groupId>zk-bootstrap</groupId><artifactId>jars</artifactId><version>1</version><packaging>pom</packaging>
<build><plugins><plugin><artifactId>maven-dependency-plugin</artifactId>
<configuration><artifactItems>${items.join('\n')}</artifactItems></configuration>
</plugin></plugins></build>
</project>
`;
}
