// Runs this directory's scripts in the cluster, in an idle pod with the image under test.
import { build } from 'esbuild';
import type { Manifest } from '../support/kubernetes/manifests.ts';
import { checkout, image, type Namespace } from './namespace.ts';

/** Bundles a script of this directory. */
export async function bundle(script: string): Promise<string> {
  const { outputFiles } = await build({
    entryPoints: [`${checkout}/test/cluster/${script}`],
    bundle: true,
    platform: 'node',
    format: 'esm',
    banner: {
      js: "import { createRequire } from 'node:module'; const require = createRequire('/client/');",
    },
    minify: true,
    write: false,
  });
  return outputFiles[0]?.text ?? '';
}

export interface PodOptions {
  readonly env?: readonly Manifest[];
  /** Additional volumes. Each is mounted at /VOLUME_NAME. */
  readonly volumes?: readonly Manifest[];
}

/** Starts a pod with the label `script=NAME` and the files in /NAME, and waits until it is ready. */
export async function startScriptPod(
  namespace: Namespace,
  name: string,
  files: Readonly<Record<string, string>>,
  { env = [], volumes: extraVolumes = [] }: PodOptions = {},
): Promise<void> {
  const volumes = [{ name, configMap: { name } }, ...extraVolumes];
  await namespace.apply(
    { apiVersion: 'v1', kind: 'ConfigMap', metadata: { name }, data: files },
    {
      apiVersion: 'v1',
      kind: 'Pod',
      metadata: { name, labels: { script: name } },
      spec: {
        securityContext: { runAsNonRoot: true, runAsUser: 1000, seccompProfile: { type: 'RuntimeDefault' } },
        terminationGracePeriodSeconds: 1,
        containers: [
          {
            name,
            image,
            imagePullPolicy: 'IfNotPresent',
            command: ['bash', '-c', 'trap "exit 0" TERM; sleep infinity & wait'],
            securityContext: { allowPrivilegeEscalation: false, capabilities: { drop: ['ALL'] } },
            env,
            volumeMounts: volumes.map((volume) => ({ name: volume.name, mountPath: `/${volume.name}` })),
          },
        ],
        volumes,
      },
    },
  );
  await namespace.untilReady([name]);
}
