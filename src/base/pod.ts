// Detects a Kubernetes pod by a variable that the kubelet sets in every container, even without service links.

export function runsInPod(environment: NodeJS.ProcessEnv = process.env): boolean {
  return Boolean(environment.KUBERNETES_SERVICE_HOST);
}
