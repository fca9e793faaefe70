// Runs an S3-compatible server in its own namespace of the cluster, so that it outlives the namespace under test.
import { execa } from 'execa';
import { bucket, environmentFor, installRclone, serveArguments } from '../support/server/object-store.ts';
import { image, Namespace } from './namespace.ts';

const port = 9000;

/** Copies this machine's rclone into a pod, so that no other image is needed. The nodes must have the same architecture. */
export async function startClusterObjectStore() {
  const namespace = await Namespace.create('s3');
  const script = `mkdir -p /tmp/s3/${bucket}; until [ -x /tmp/rclone ]; do sleep 1; done; exec /tmp/rclone "$@"`;
  const container = {
    name: 's3',
    image,
    imagePullPolicy: 'IfNotPresent',
    command: ['sh', '-c', script, 'sh', ...serveArguments('/tmp/s3', `:${port}`)],
    readinessProbe: { tcpSocket: { port }, periodSeconds: 1 },
  };
  const spec = { containers: [container], terminationGracePeriodSeconds: 1 };
  await namespace.apply({ apiVersion: 'v1', kind: 'Pod', metadata: { name: 's3' }, spec });
  await namespace.kubectl('wait', '--for=jsonpath={.status.phase}=Running', 'pod/s3', '--timeout=2m');
  const receive = ['sh', '-c', 'cat > /tmp/rclone && chmod +x /tmp/rclone'];
  await execa('kubectl', ['-n', namespace.name, 'exec', '-i', 's3', '--', ...receive], {
    inputFile: await installRclone(),
  });
  await namespace.untilReady(['s3']);
  const { podIP } = (await namespace.pod('s3')).status;
  return { environment: environmentFor(`http://${podIP}:${port}`) };
}
