// Freezes a pod's server from its node, because processes inside a container cannot send SIGSTOP to their PID 1.
import { until } from '../support/process/poll.ts';
import { image, Namespace } from './namespace.ts';

/** Sends SIGSTOP to the server process to simulate a hung machine. */
export async function freeze(namespace: Namespace, pod: string): Promise<void> {
  const { metadata, spec } = await namespace.pod(pod);
  const privileged = await Namespace.create('freeze', 'privileged');
  // A process's cgroup path contains the pod UID, written with either hyphens or underscores.
  const uid = metadata.uid.replaceAll('-', '[-_]');
  const script = `for d in /proc/[0-9]*; do
    if grep -q '${uid}' $d/cgroup 2>/dev/null && grep -q QuorumPeerMain $d/cmdline 2>/dev/null; then
      kill -STOP \${d#/proc/} && echo stopped; fi; done`;
  await privileged.apply({
    apiVersion: 'v1',
    kind: 'Pod',
    metadata: { name: 'freeze' },
    spec: {
      nodeName: spec.nodeName,
      hostPID: true,
      restartPolicy: 'Never',
      containers: [
        {
          name: 'freeze',
          image,
          imagePullPolicy: 'IfNotPresent',
          command: ['bash', '-c', script],
          securityContext: { privileged: true, runAsUser: 0 },
        },
      ],
    },
  });
  await until(
    'the server to be stopped',
    async () => /stopped/.test(await privileged.kubectl('logs', 'freeze').catch(() => '')),
    60_000,
  );
}
