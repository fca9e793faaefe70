// Validates documented commands without a cluster. Wrappers call the real `kubectl` and `helm` to check flags, render
// manifests and read the referenced files. Any API request goes to an empty loopback server that the test starts.
import { once } from 'node:events';
import { cpSync, mkdirSync, readFileSync, rmSync, symlinkSync, writeFileSync } from 'node:fs';
import { createServer } from 'node:http';
import type { AddressInfo } from 'node:net';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { execa } from 'execa';
import { quickGoEnvironment } from '../process/quick-start.ts';
import { helm, kubectl } from './kubernetes-tools.ts';
import { supportedVersions } from './manifests.ts';

const root = fileURLToPath(new URL('../../..', import.meta.url));

/** A bash function that runs a command and records any failure. It skips commands that differ from an earlier one only in digits. */
const checkFunction = `check() {
  local key=" \${*//[0-9]/} "
  [[ -e checked && $(<checked) == *"$key"* ]] && return
  echo "$key" >>checked
  "$@" >/dev/null 2>stderr || { echo "\${*@Q}"; cat stderr; } >>failures
}`;

/** Checks the flags of every kubectl command, and runs the parts of `create` and `apply` that need no cluster. */
const kubectlWithoutCluster = `#!/bin/bash
args=()
for arg; do [[ $arg == -- ]] && break; args+=("$arg"); done
${checkFunction}
check "$KUBECTL" "\${args[@]}" --help
case " \${args[*]} " in
  *" --from=cronjob/"*) ;; # reads the CronJob from the cluster
  *" create "*) check "$KUBECTL" "\${args[@]}" --dry-run=client ;;
  *" apply "*)
    while [[ $# -gt 1 ]]; do
      case $1 in
        -k | --kustomize) check "$KUBECTL" kustomize "$2" ;;
        -f | --filename) check test -e "$2" ;;
      esac
      shift
    done ;;
esac
`;

/** Checks the flags of every helm command. Runs `install` and `upgrade` as `template`, without the flags that it lacks. */
const helmWithoutCluster = `#!/bin/bash
${checkFunction}
check "$HELM" "$@" --help
args=() isRendered=
for arg; do
  case $arg in
    install | upgrade) args+=(template --kube-version ${supportedVersions.newest}) isRendered=yes ;;
    --install | --reset-then-reuse-values | --take-ownership) ;;
    *) args+=("$arg") ;;
  esac
done
[[ -z $isRendered ]] || check "$HELM" "\${args[@]}"
`;

/** Other tests cover these commands, so they do nothing here. */
const stubbedCommands = ['docker', 'kind', 'npm', 'npx', 'zk-backup', 'zk-gen-config', 'zk-ok', 'zk-restore'];
/** Only `zk-local certificates` runs, because later commands read the files that it creates. */
const zkLocal = `#!/bin/bash
[[ $1 != certificates ]] || exec ${join(root, 'bin/zk-local')} "$@"
`;

export interface OfflineShell {
  /** Writes a file that the documented commands refer to. */
  write(file: string, text: string): void;
  /** Runs the commands and returns their errors, or an empty string if all are valid. */
  validate(commands: string): Promise<string>;
}

/** @param directory an empty working directory for the commands */
export function createOfflineShell(directory: string): OfflineShell {
  const binDirectory = join(directory, '.programs');
  mkdirSync(binDirectory);
  const scripts = { kubectl: kubectlWithoutCluster, helm: helmWithoutCluster, 'zk-local': zkLocal };
  for (const [name, script] of [
    ...Object.entries(scripts),
    ...stubbedCommands.map((name) => [name, '#!/bin/sh\n'] as const),
  ])
    writeFileSync(join(binDirectory, name), script, { mode: 0o755 });
  symlinkSync(process.execPath, join(binDirectory, 'node'));
  // Copy the directory, because kustomize does not follow symlinks out of its root.
  for (const checkout of ['', 'zk-bootstrap'])
    cpSync(join(root, 'deploy'), join(directory, checkout, 'deploy'), { recursive: true });
  const failuresFile = join(directory, 'failures');
  const config = join(directory, '.kubeconfig');
  return {
    write(file, text) {
      writeFileSync(join(directory, file), text);
      // A command that was already checked may read the new file, so check it again.
      rmSync(join(directory, 'checked'), { force: true });
    },
    async validate(commands) {
      writeFileSync(failuresFile, '');
      await using api = await openApiServer();
      writeFileSync(config, api.config);
      const { stderr } = await execa('bash', ['-c', commands], {
        cwd: directory,
        env: {
          PATH: `${binDirectory}:/usr/bin:/bin`,
          HOME: directory,
          KUBECONFIG: config,
          KUBECTL: kubectl,
          HELM: helm,
          ...quickGoEnvironment,
        },
        extendEnv: false,
        reject: false,
        stdin: 'ignore',
        timeout: 50_000,
      });
      const shellErrors = stderr.split('\n').filter((line) => /command not found|syntax error/.test(line));
      return [readFileSync(failuresFile, 'utf8'), ...shellErrors].join('\n').trim();
    },
  };
}

/** Starts a loopback server that answers 404 to everything, and returns a kubeconfig that points only at it. */
async function openApiServer() {
  const server = createServer((_, response) => response.writeHead(404).end()).listen(0, '127.0.0.1');
  await once(server, 'listening');
  const { port } = server.address() as AddressInfo;
  const name = 'test';
  return {
    config: JSON.stringify({
      apiVersion: 'v1',
      kind: 'Config',
      clusters: [{ name, cluster: { server: `http://127.0.0.1:${port}` } }],
      contexts: [{ name, context: { cluster: name } }],
      'current-context': name,
    }),
    async [Symbol.asyncDispose]() {
      server.closeAllConnections();
      server.close();
      await once(server, 'close');
    },
  };
}
