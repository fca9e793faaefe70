// What the suite measured, as bench/CLUSTER.md. Every scenario has a line, also one that was not run.
import { existsSync, mkdirSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { checkout } from './kubectl.ts';

export interface Measured {
  readonly writes?: number;
  readonly reads?: number;
  readonly writeGapMs?: number;
  readonly readGapMs?: number;
  readonly note?: string;
}

export const scenarios = {
  install: 'First start, as docs/kubernetes.md types it',
  verify: 'Commands of docs/kubernetes.md, Verify',
  update: 'Rolling update',
  eviction: 'Eviction of each pod, one after the other',
  'delete-one': 'Deletion of one pod',
  'delete-two': 'Deletion of two pods',
  'delete-all': 'Deletion of all pods',
  force: 'Forced deletion of one pod',
  frozen: 'A frozen server',
  refused: 'A setting that is refused: kubectl describe, and rollout undo',
  'lost-claim': 'A lost claim, as docs/operations.md types it',
  'lost-majority': 'Two lost claims: nobody serves, and the data stays',
  'restore-young': 'All claims lost, restored from a new backup as docs/backup.md types it',
  'restore-old': 'All claims lost, restored from an old backup as docs/backup.md types it',
  'scale-3-5': 'kubectl scale, three to five',
  'scale-5-3': 'kubectl scale, five to three',
  'scale-3-1': 'kubectl scale, three to one',
  'scale-1-3': 'kubectl scale, one to three',
  'helm-3-5': 'helm upgrade --set servers=5',
  'helm-5-3': 'helm upgrade --set servers=3',
  'reuse-values': 'helm upgrade --reuse-values with the values of an earlier release, then rollback',
  'rollback-mode-and-size': 'Static 3, dynamic 3, dynamic 5, then helm rollback to static 3',
  'rollback-static': 'helm upgrade --set membership=static, then rollback',
  'rollback-size': 'helm upgrade --set servers=5, then rollback',
  'backup-pvc': 'Replacing the PVC of a server right after its backup job',
  'rollback-template-and-size': 'Three servers to one with a pod template change, then rollback',
  storage: 'helm upgrade --set storage=20Gi is rejected; the StatefulSet is recreated',
  'corrupt-pvc': 'A corrupt volume resyncs automatically',
  'held-volume': 'A second corruption is held, and fixed with the command from kubectl describe',
  reinstall: 'helm uninstall and reinstall',
  'rollback-rejected': 'helm rollback from three static servers to one is rejected',
  'kustomize-static': 'Dynamic to static with kustomize, deleting the ServiceAccount',
  'bitnami-3-5': "Bitnami's chart with our image and ZK_MEMBERSHIP=auto, replicaCount=5",
  'bitnami-5-3': 'The same, replicaCount=3',
  grow: 'Three to five servers with a static list, as docs/scaling.md types it',
  shrink: 'Five to three servers with a static list, as docs/scaling.md types it',
  'to-dynamic': 'From a static list to dynamic membership, as docs/scaling.md types it, and three to five',
  'late-pod': 'A first start with one pod late',
  'late-names': 'A first start with names that come late',
  'old-address': 'A pod that returns while its name has the old address',
  chart: 'The chart, helm test, the commands of its notes',
  strict: 'The chart, strict: a misspelt variable stops the update at its first pod',
  tls: 'The chart with TLS, as docs/kubernetes.md types it, helm test, the commands of its notes',
  'other-chart': "The claims of Bitnami's chart taken over, as docs/migrating.md types it",
  'old-chart': 'The old chart with only the image changed',
  'old-chart-names': 'The same, with publishNotReadyAddresses: true in the headless Service',
} as const;
export type Scenario = keyof typeof scenarios;

const folder = join(checkout, '.cache/cluster-report');

/** Keeps what one scenario measured, for the report. */
export function record(scenario: Scenario, measured: Measured): void {
  mkdirSync(folder, { recursive: true });
  writeFileSync(join(folder, `${scenario}.json`), JSON.stringify(measured));
}

export function measuredOf(scenario: Scenario): Measured | undefined {
  const file = join(folder, `${scenario}.json`);
  return existsSync(file) ? JSON.parse(readFileSync(file, 'utf8')) : undefined;
}

export { folder as recordsFolder };
