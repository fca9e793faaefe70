// Serves a chart from a pod, for controllers that cannot read this machine's files.
import { image, type Namespace, nodePath } from './namespace.ts';

const name = 'charts';
const port = 8080;
const server = `require('node:http')
  .createServer(({ url }, response) =>
    require('node:fs').readFile('/charts' + url, (error, data) => response.writeHead(error ? 404 : 200).end(data)))
  .listen(${port})`;

/** Packages the chart, and returns the URL of a Helm repository that contains it. */
export async function serveChartRepository(namespace: Namespace, chart: string): Promise<string> {
  await namespace.runShell(`helm package ${chart} --destination charts
    helm repo index charts
    kubectl create configmap ${name} --from-file=charts`);
  const container = {
    name,
    image,
    imagePullPolicy: 'IfNotPresent',
    command: [nodePath, '--eval', server],
    readinessProbe: { httpGet: { port, path: '/index.yaml' }, periodSeconds: 1 },
    securityContext: { allowPrivilegeEscalation: false, capabilities: { drop: ['ALL'] } },
    volumeMounts: [{ name, mountPath: '/charts' }],
  };
  const spec = {
    securityContext: { runAsNonRoot: true, runAsUser: 1000, seccompProfile: { type: 'RuntimeDefault' } },
    terminationGracePeriodSeconds: 1,
    containers: [container],
    volumes: [{ name, configMap: { name } }],
  };
  await namespace.apply({ apiVersion: 'v1', kind: 'Pod', metadata: { name }, spec });
  await namespace.untilReady([name]);
  // Unlike a Service name, the address also works for a controller that runs outside the cluster.
  return `http://${(await namespace.pod(name)).status.podIP}:${port}`;
}
