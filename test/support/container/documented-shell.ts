// Runs commands from the documentation in a shell where `kubectl`, `zk-ok` and `docker` target a test's containers.

import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { execa } from 'execa';
import { findExecutable } from '../../../src/base/exec.ts';
import type { RunResult } from '../process/run.ts';
import type { Container } from './containers.ts';
import { checkout } from './docker.ts';
import { imageName } from './images.ts';

/** A fake kubectl that maps pod zk-N to the Nth container. `get` supports only pod names. */
const kubectl = `#!/bin/bash
[[ $1 == -n ]] && shift 2
verb=$1; shift
while [[ $1 == -* ]]; do shift; done
containers=($CONTAINERS)
container=\${containers[\${1##*-}]}
case $verb in
  exec) exec docker exec "$container" "\${@:3}" ;;
  logs) exec docker logs "$container" 2>&1 ;;
  get) [[ $1 != pods ]] || printf 'zk-%s\\n' "\${!containers[@]}" ;;
esac
`;

/** A wrapper that runs zk-ok in the first container. */
const zkOk = `#!/bin/bash
exec docker exec "\${CONTAINERS%% *}" zk-ok "$@"
`;

/** A docker wrapper that substitutes the test's images, names and a free port, and saves the container ID to a file. */
const docker = `#!/bin/bash
words=()
for word; do
  case $last,$word in
    --tag,zk-bootstrap*) word=$NAME\${word#zk-bootstrap} ;;
    *,zk-bootstrap) word=$IMAGE ;;
    *,zk-bootstrap:compat) word=${imageName('compat')} ;;
    --user,*) ;;
    *,zookeeper | *,zookeeper:*) word=$NAME\${word#zookeeper} ;;
    *,127.0.0.1:2181:2181) word=127.0.0.1::2181 ;;
  esac
  words+=("$word")
  last=$word
  [[ $word == run ]] && words+=(--cidfile "$ID_FILE")
  [[ $word == build ]] && words+=($BUILD_ARGUMENTS)
done
exec "$DOCKER" "\${words[@]}"
`;

export interface ShellOptions {
  /** The containers that `kubectl` treats as pods zk-0, zk-1 and so on. */
  readonly containers?: readonly Container[];
  /** The image that replaces zk-bootstrap in `docker` commands. */
  readonly image?: string;
  /** Replaces "zookeeper" in container and volume names, and "zk-bootstrap" in the tags of built images. */
  readonly name?: string;
  /** Additional arguments for `docker build`. */
  readonly buildArguments?: Readonly<Record<string, string>>;
}

/** Runs the commands with bash. `directory` receives the wrapper scripts and the container ID file, `id`. */
export function runInShell(
  commands: string,
  directory: string,
  { containers = [], image, name, buildArguments = {} }: ShellOptions,
): Promise<RunResult> {
  const dockerPath = findExecutable('docker', process.env.PATH);
  writeFileSync(join(directory, 'kubectl'), kubectl, { mode: 0o755 });
  writeFileSync(join(directory, 'zk-ok'), zkOk, { mode: 0o755 });
  if (image) writeFileSync(join(directory, 'docker'), docker, { mode: 0o755 });
  const env = {
    PATH: `${directory}:${process.env.PATH}`,
    CONTAINERS: containers.map(({ id }) => id).join(' '),
    DOCKER: dockerPath,
    IMAGE: image,
    NAME: name,
    BUILD_ARGUMENTS: Object.entries(buildArguments)
      .map(([argument, value]) => `--build-arg ${argument}=${value}`)
      .join(' '),
    ID_FILE: join(directory, 'id'),
  };
  return run(commands, env);
}

async function run(commands: string, env: Readonly<Record<string, string | undefined>>): Promise<RunResult> {
  const result = await execa('bash', ['-c', commands], {
    cwd: checkout,
    env,
    reject: false,
    stdin: 'ignore',
    timeout: 170_000,
  });
  return { status: result.exitCode, signal: result.signal, stdout: result.stdout, stderr: result.stderr };
}
