// Runs a Java source file from test/server/java that answers each line of input with one line of JSON.
import { readdirSync } from 'node:fs';
import { join } from 'node:path';
import { execa } from 'execa';
import { current, snappyJar, zookeeperJars } from './zookeeper-jars.ts';

export interface JavaHelper<Answer> extends Disposable {
  query(line: string): Promise<Answer>;
}

export async function startJavaHelper<Answer>(
  name: string,
  properties: readonly string[] = [],
  { release = current, jars = [] }: { readonly release?: string; readonly jars?: readonly string[] } = {},
): Promise<JavaHelper<Answer>> {
  const directory = await zookeeperJars(release);
  // Without a logging backend, ZooKeeper prints nothing between the answers.
  const releaseJars = readdirSync(directory)
    .filter((jar) => !/logback|log4j|reload4j/.test(jar))
    .map((jar) => join(directory, jar));
  const classPath = [...releaseJars, '/usr/share/java/metrics-core.jar', await snappyJar(), ...jars].join(
    ':',
  );
  const flags = ['-Xmx256m', '-XX:TieredStopAtLevel=1', '-XX:+UseSerialGC', ...properties, '-cp', classPath];
  const jvm = execa('java', [...flags, join(import.meta.dirname, '../../server/java', `${name}.java`)], {
    buffer: { stdout: false },
    reject: false,
  });
  const answers = jvm.iterable();
  return {
    async query(line) {
      jvm.stdin.write(`${line}\n`);
      const { value, done } = await answers.next();
      if (done) throw new Error((await jvm).stderr);
      return JSON.parse(value);
    },
    [Symbol.dispose]: () => void jvm.kill('SIGKILL'),
  };
}
