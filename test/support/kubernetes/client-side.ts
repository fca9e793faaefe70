// Types the commands of a document into a shell without a cluster: `kubectl` and `helm` are the real programs, which
// refuse flags that they do not have, render what is to be applied or installed, and read the files that they are given.
// An API server, should one of them ask for it, is a server of the test that has nothing.
import { once } from 'node:events';
import { cpSync, mkdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { createServer } from 'node:http';
import type { AddressInfo } from 'node:net';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { execa } from 'execa';
import { supported } from './kubernetes.ts';
import { helm, kubectl } from './kubernetes-tools.ts';

const root = fileURLToPath(new URL('../../..', import.meta.url));

/** Runs a command, unless one that differs by numbers alone has run, and notes what it is refused for. */
const judge = `judge() {
  local known=" \${*//[0-9]/} "
  [[ -e judged && $(<judged) == *"$known"* ]] && return
  echo "$known" >>judged
  "$@" >/dev/null 2>answer || { echo "\${*@Q}"; cat answer; } >>refused
}`;

/** What of a command works without a cluster is done; of everything, the flags are judged. */
const kubectlWithoutCluster = `#!/bin/bash
own=()
for word; do [[ $word == -- ]] && break; own+=("$word"); done
${judge}
judge "$KUBECTL" "\${own[@]}" --help
case " \${own[*]} " in
  *" create "*) judge "$KUBECTL" "\${own[@]}" --dry-run=client ;;
  *" apply "*)
    while [[ $# -gt 1 ]]; do
      case $1 in
        -k | --kustomize) judge "$KUBECTL" kustomize "$2" ;;
        -f | --filename) judge test -e "$2" ;;
      esac
      shift
    done ;;
esac
`;

/** `template` does what an installation or an upgrade would send, and knows fewer flags. */
const helmWithoutCluster = `#!/bin/bash
${judge}
judge "$HELM" "$@" --help
words=() isRendered=
for word; do
  case $word in
    install | upgrade) words+=(template --kube-version ${supported.newest}) isRendered=yes ;;
    --install | --reuse-values | --take-ownership | --force-conflicts) ;;
    *) words+=("$word") ;;
  esac
done
[[ -z $isRendered ]] || judge "$HELM" "\${words[@]}"
`;

/** Programs whose commands are run elsewhere; with certificates, the next commands have something to read. */
const others = ['docker', 'kind', 'npm', 'npx', 'zk-backup', 'zk-gen-config', 'zk-ok', 'zk-restore'];
const zkLocal = `#!/bin/bash
[[ $1 != certificates ]] || exec ${join(root, 'bin/zk-local')} "$@"
`;

export interface ClientSide {
  /** Beside the files that the documents name. */
  write(file: string, text: string): void;
  /** What the programs have refused, and what the shell has not found; empty when all is well. */
  type(commands: string): Promise<string>;
}

/** @param folder an empty one, in which the commands run */
export function clientSide(folder: string): ClientSide {
  const programs = join(folder, '.programs');
  mkdirSync(programs);
  const scripts = { kubectl: kubectlWithoutCluster, helm: helmWithoutCluster, 'zk-local': zkLocal };
  for (const [name, script] of [
    ...Object.entries(scripts),
    ...others.map((name) => [name, '#!/bin/sh\n'] as const),
  ])
    writeFileSync(join(programs, name), script, { mode: 0o755 });
  // kustomize follows no link out of its folder.
  for (const checkout of ['', 'zk-bootstrap'])
    cpSync(join(root, 'deploy'), join(folder, checkout, 'deploy'), { recursive: true });
  const refused = join(folder, 'refused');
  const config = join(folder, '.kubeconfig');
  return {
    write(file, text) {
      writeFileSync(join(folder, file), text);
      // The same command may read it.
      rmSync(join(folder, 'judged'), { force: true });
    },
    async type(commands) {
      writeFileSync(refused, '');
      await using api = await openApiServer();
      writeFileSync(config, api.config);
      const { stderr } = await execa('bash', ['-c', commands], {
        cwd: folder,
        env: {
          PATH: `${programs}:/usr/bin:/bin`,
          HOME: folder,
          KUBECONFIG: config,
          KUBECTL: kubectl,
          HELM: helm,
        },
        extendEnv: false,
        reject: false,
        stdin: 'ignore',
        timeout: 50_000,
      });
      const missing = stderr.split('\n').filter((line) => /command not found|syntax error/.test(line));
      return [readFileSync(refused, 'utf8'), ...missing].join('\n').trim();
    },
  };
}

/** An API server on loopback that has nothing, and the configuration with which kubectl and helm ask it and no other. */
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
