// Tests guard/bin/java, which must add the guard to the class path in each form that a release's zkServer.sh uses.
import { mkdirSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { expect, it } from 'vitest';
import { run, temporaryDirectory } from '../support/process/run.ts';

const guard = fileURLToPath(new URL('../../guard', import.meta.url));
const jar = `${guard}/zk-bootstrap-guard.jar`;
const mainClass = 'org.apache.zookeeper.server.quorum.QuorumPeerMain';
const guardedCommand = `zkbootstrap.GuardedQuorumPeerMain ${mainClass} zoo.cfg`;

/** Runs the launcher with a Java that prints its CLASSPATH variable and its arguments. */
async function launch(flags: readonly string[], CLASSPATH?: string) {
  using home = temporaryDirectory();
  mkdirSync(join(home.path, 'bin'));
  writeFileSync(join(home.path, 'bin/java'), '#!/bin/sh\necho "$CLASSPATH"; echo "$*"\n', { mode: 0o755 });
  const environment = { GUARDED_JAVA_HOME: home.path, CLASSPATH };
  const { stdout } = await run('java', [...flags, mainClass, 'zoo.cfg'], environment, [`${guard}/bin/java`]);
  const [classPathVariable, args] = stdout.split('\n');
  return { classPathVariable, args };
}

it.each([
  [['-cp', 'zk.jar:conf:'], `-cp zk.jar:conf:${jar}`],
  [['-classpath', 'zk.jar'], `-classpath zk.jar:${jar}`],
  [['--class-path=zk.jar'], `--class-path=zk.jar:${jar}`],
])('appends the guard to %j', async (flags, expected) => {
  expect((await launch(flags)).args).toBe(`${expected} ${guardedCommand}`);
});

it('appends the guard to the CLASSPATH variable, which the scripts of ZooKeeper 3.10 use', async () => {
  expect(await launch([], 'zk.jar:conf:')).toEqual({
    classPathVariable: `zk.jar:conf:${jar}`,
    args: guardedCommand,
  });
});
