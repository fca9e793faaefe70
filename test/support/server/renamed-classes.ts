// Imitates a ZooKeeper build that the guard does not fit.
import { globSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { execa } from 'execa';
import type { Environment, Pod } from './pods.ts';
import { zookeeperJars } from './zookeeper-jars.ts';

/** Renames a method or field in a copy of the quorum classes, and returns the variables that make the pod use that copy. */
export async function renameInQuorumClasses(pod: Pod, release: string, name: string): Promise<Environment> {
  const jar = join(await zookeeperJars(release), `zookeeper-${release}.jar`);
  await execa('jar', ['xf', jar, 'org/apache/zookeeper/server/quorum'], { cwd: pod.directory });
  // A name of the same length keeps the class files valid.
  for (const path of globSync(join(pod.directory, '**/*.class')))
    writeFileSync(path, readFileSync(path, 'latin1').replaceAll(name, name.toUpperCase()), 'latin1');
  return { JVMFLAGS: `-cp ${pod.directory}:${pod.directory}/conf:${pod.environment().ZK_HOME}/lib/*` };
}
