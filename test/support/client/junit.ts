// Downloads the JUnit console launcher from Maven Central into .cache.
import { existsSync } from 'node:fs';
import { fileURLToPath } from 'node:url';
import { execa } from 'execa';
import { requireJavaTools } from '../server/java.ts';

const version = '6.1.3';

/** Returns the path of the jar, and downloads it if it is missing. */
export async function junitConsole(): Promise<string> {
  const directory = fileURLToPath(new URL('../../../.cache', import.meta.url));
  const jar = `${directory}/junit-platform-console-standalone-${version}.jar`;
  if (existsSync(jar)) return jar;
  requireJavaTools();
  const artifact = `org.junit.platform:junit-platform-console-standalone:${version}`;
  await execa('mvn', [
    '-q',
    '-B',
    'dependency:copy',
    `-Dartifact=${artifact}`,
    `-DoutputDirectory=${directory}`,
  ]);
  return jar;
}
