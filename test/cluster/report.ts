// Lists the scenarios and stores their measurements, from which bench/CLUSTER.md is generated.
import { existsSync, mkdirSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { checkout } from './namespace.ts';

export interface Measurements {
  readonly writes?: number;
  readonly reads?: number;
  readonly writeGapMs?: number;
  readonly readGapMs?: number;
  readonly note?: string;
}

export const scenarios = {
  install: 'Install the manifests',
  verify: 'Run the verification commands',
  update: 'Rolling update',
  eviction: 'Evict each pod in turn',
  'delete-one': 'Delete one pod',
  'delete-two': 'Delete two pods',
  'delete-all': 'Delete all pods',
  force: 'Force-delete one pod',
  frozen: 'Freeze one server',
  refused: 'Roll out an invalid setting, then apply the earlier overlay',
  'lost-claim': 'Replace one PVC',
  'lost-majority': 'Lose two of three PVCs: no server serves',
  'recover-last-pod': 'Lose two volumes with a quorum password, and recover on the last pod',
  'restore-young': 'Lose all PVCs, restore a current backup',
  'restore-old': 'Lose all PVCs, restore an older backup',
  'uninstall-manifests': 'Uninstall the manifests with the backup component',
  readme: "Apply the README's StatefulSet without its pod management policy, then follow the fix",
  'readme-repair': "Corrupt a volume of the README's StatefulSet, then resync it",
  'readme-hold-zk-0': 'Corrupt `zk-0` without hold, then repair it and update the other pods',
  'readme-hold-zk-1': 'Corrupt `zk-1` without hold, then repair it and update the other pods',
  'readme-scale-back': 'Scale a static ensemble to 5, raise `ZK_REPLICAS`, then undo both',
  'readme-scale-up': 'Scale a static ensemble to 5, then restart all servers together',
  'logs-1': 'One server: move its logs off an anonymous volume',
  'logs-deployment': 'One server in a Deployment: move its logs off an `emptyDir`',
  'logs-2-flags': 'Two servers with directory flags: move their logs off an `emptyDir`',
  'logs-2': 'Two servers: move their logs off an anonymous volume',
  'logs-2-snapshots': 'Two servers with later snapshots: move their logs off an `emptyDir`',
  'logs-3': 'Three servers: move their logs off an anonymous volume',
  'logs-3-lost': 'Three servers: move their logs off an `emptyDir`, after one pod has lost them',
  'logs-3-majority-lost': 'Three servers: move their logs off an `emptyDir`, after two pods have lost them',
  'forgotten-restore': 'Stage a restore, forget it, then upgrade: the restore expires',
  'restore-from': 'Back up to object storage, delete the namespace, then reinstall with `restore.from`',
  'restore-clone': 'Clone a running release with `restore.from`, then back up the clone',
  'move-plain': 'Cut over from three plain servers with 100,000 znodes, in one session',
  'move-release': 'Cut over from a release with quorum TLS and 100,000 znodes, in one session',
  'scale-3-5': '`kubectl scale` from 3 to 5',
  'scale-5-3': '`kubectl scale` from 5 to 3',
  'scale-3-1': '`kubectl scale` from 3 to 1',
  'scale-1-3': '`kubectl scale` from 1 to 3',
  'helm-3-5': '`helm upgrade` from 3 to 5 servers',
  'helm-5-3': '`helm upgrade` from 5 to 3 servers',
  'reuse-values': '`helm upgrade --reuse-values` with the values of an earlier release, then roll back',
  'reset-then-reuse-values':
    '`helm upgrade --reset-then-reuse-values` from an earlier release, then roll back',
  'remove-value': 'Remove a value with `null`',
  'rollback-mode-and-size': 'Upgrade from static 3 to dynamic 3 to dynamic 5, then roll back to static 3',
  'rollback-static': 'Upgrade to `membership=static`, then roll back',
  'rollback-size': 'Upgrade to `servers=5`, then roll back',
  'rollback-settings': 'Upgrade with changed settings, then roll back',
  'rollback-diagnostic': 'Upgrade to `diagnosticMode=true`, inspect a volume, then roll back',
  'backup-pvc': 'Back up to a PVC, replace the PVC of the backed-up server, then roll back',
  'backup-download': 'Copy a scheduled backup from its PVC',
  'backup-s3': 'Back up to object storage while the first server is down',
  'point-in-time': 'Roll back to just before a delete',
  'backup-no-quorum': 'Run the backup job without a quorum',
  'rollback-template-and-size': 'Upgrade from 3 servers to 1 with a pod template change, then roll back',
  storage: 'Upgrade to `storage=20Gi`: rejected until the StatefulSet is recreated',
  'corrupt-pvc': 'Corrupt one volume: it resyncs automatically',
  'held-volume': 'Corrupt it again: the pod is held until the fix from `kubectl describe` is run',
  reinstall: '`helm uninstall`, then reinstall',
  'served-interrupted-1': 'One server: complete an interrupted bootstrap',
  'served-kept-1': 'One server: keep the served record through an upgrade, a rollback and `kubectl apply`',
  'served-reattach-1': 'One server: lose every PVC, wait, and reattach the volumes',
  'served-restore-1': 'One server: lose every PVC, wait, and restore a backup',
  'served-start-over-1': 'One server: lose every PVC, wait, and clear the record',
  'served-wait-reinstall-1': 'One server: keep waiting after a reinstallation, then start over',
  'served-wait-forbidden-1': 'One server: keep waiting without the Role, then start over',
  'served-reinstall-1': 'One server: reinstall with the PVCs, then without them',
  'served-interrupted-3': 'Three servers: complete an interrupted bootstrap',
  'served-kept-3': 'Three servers: keep the served record through an upgrade, a rollback and `kubectl apply`',
  'served-reattach-3': 'Three servers: lose every PVC, wait, and reattach the volumes',
  'served-restore-3': 'Three servers: lose every PVC, wait, and restore a backup',
  'served-start-over-3': 'Three servers: lose every PVC, wait, and clear the record',
  'served-wait-reinstall-3': 'Three servers: keep waiting after a reinstallation, then start over',
  'served-wait-forbidden-3': 'Three servers: keep waiting without the Role, then start over',
  'served-reinstall-3': 'Three servers: reinstall with the PVCs, then without them',
  'served-sasl': 'Three static servers that require SASL: lose every PVC, wait, and clear the record',
  'rollback-rejected': 'Roll back from 3 static servers to 1: rejected',
  'rollback-static-size': 'Upgrade from 3 static servers to 4, then roll back',
  'unready-0': 'zk-0 is not ready: an upgrade and a rollback are rejected',
  'unready-1': 'zk-1 is not ready: an upgrade and a rollback are rejected',
  'unready-2': 'zk-2 is not ready: an upgrade and a rollback replace only zk-2',
  'atomic-rejected': 'Upgrade with `--atomic` while zk-0 is not ready: rejected',
  'atomic-stalled': 'Upgrade with `--atomic` while zk-2 is not ready: stalls and is rolled back',
  'printed-repair': 'Repair zk-0 with a new value, following the steps that the rejection prints',
  'mistyped-tag': 'Upgrade to an image that does not exist: no pod restarts, and the correction passes',
  partition:
    'Try a broken change on the last pod, restart another server, roll back, then apply a good change',
  'partition-repair': 'Try a change on the last pod, repair zk-0, then restore rolling updates',
  'running-rollback-3': 'Three servers: roll back while the rollout replaces zk-1',
  'running-atomic-3': 'Three servers: `--atomic` times out during a healthy rollout',
  'running-rollback-5': 'Five servers: roll back while the rollout replaces zk-3',
  'running-atomic-5': 'Five servers: `--atomic` times out during a healthy rollout',
  'running-rollback-takeover': 'With `migrateFrom`: roll back while the rollout replaces zk-1',
  'running-atomic-takeover': 'With `migrateFrom`: `--atomic` times out during a healthy rollout',
  'halt-helm-4': 'Helm 4: halt a rollout at zk-1, then roll back; zk-0 keeps running',
  'halt-helm-4-waiting': 'Helm 4: the same halt interrupts an upgrade with `--rollback-on-failure`',
  'halt-helm-3': 'Helm 3: halt a rollout at zk-1, then roll back; zk-0 keeps running',
  'halt-helm-3-waiting': 'Helm 3: the same halt interrupts an upgrade with `--atomic`',
  'halt-helm-3-release': 'Helm 4: the same halt on a release that Helm 3 installed',
  'node-upgrade': 'Drain and uncordon the node of each server in turn',
  'passes-degraded': 'zk-0 is not ready: an unchanged template, `OnDelete` and `diagnosticMode` pass',
  'passes-no-quorum': 'No quorum: an upgrade and a rollback pass',
  'passes-single': 'One server: an upgrade and a rollback pass',
  'rendered-hook':
    'Run the pre-upgrade hook from `helm template`: a first install passes, an unsafe sync does not',
  'observer-unready':
    'With an observer: rejected while zk-0 or zk-1 is not ready, accepted while zk-2 is not',
  'kustomize-static': 'Change to static membership with kustomize and delete the ServiceAccount',
  'rendered-over-static':
    '`helm template` adds two servers to a static ensemble: their logs name the fix, which is applied',
  'rendered-pinned': '`helm template` with pinned values, from 3 servers to 1 and back',
  'flux-rejected': 'Under Flux, zk-0 is not ready: an upgrade is rejected, and passes after the repair',
  'bitnami-3-5': 'Bitnami chart with this image and `ZK_MEMBERSHIP=auto`, from 3 to 5 servers',
  'bitnami-5-3': 'Bitnami chart with this image and `ZK_MEMBERSHIP=auto`, from 5 to 3 servers',
  grow: 'Scale a static ensemble from 3 to 5',
  shrink: 'Scale a static ensemble from 5 to 3',
  'to-dynamic': 'Change from static to dynamic membership',
  'late-pod': 'Bootstrap with one pod delayed',
  'late-names': 'Bootstrap with delayed DNS records',
  'old-address': 'Recreate a pod while its DNS record is stale',
  'stale-dns-rollout': 'Rolling update while DNS keeps each old address for 25 seconds',
  'stale-dns-evictions': 'Evict each pod as soon as the budget allows, with the same DNS',
  'slow-termination': 'Delete all pods while one is slow to terminate',
  'upgrade-after-scaling': 'Scale from 1 to 3 servers, and upgrade at once',
  chart: 'Install the chart, run `helm test` and the commands in its notes',
  restricted: 'With the `edit` role under a quota: install, back up, test, upgrade, roll back and uninstall',
  strict: 'With `strict=true`, a misspelled variable stops the rollout at the first pod',
  tls: 'Install the chart with TLS, run `helm test` and the commands in its notes',
  'cert-manager-renewal': 'cert-manager renews the client and quorum certificates',
  'other-chart': 'Migrate from the Bitnami chart',
  'other-chart-rollback': 'Roll back to the Bitnami chart',
  'other-chart-auth': 'Migrate from version 13 of the Bitnami chart, with client authentication',
  'other-chart-auth-claim': 'Replace one PVC after that migration',
  'other-chart-large': 'Migrate from version 12 of the Bitnami chart, with 250 MB of data',
  'other-subchart': 'Replace a one-server Bitnami subchart',
  'ignored-claims': 'Reinstall it without `migrateFrom`: rejected',
  'old-chart': 'Incubator chart with this image',
  'old-chart-names': 'Incubator chart with this image and `publishNotReadyAddresses: true`',
  'old-chart-upgrade': 'Migrate from the incubator chart',
} as const;
export type Scenario = keyof typeof scenarios;

export const recordsDirectory = join(checkout, '.cache/cluster-report');

/** Saves a scenario's measurements for the report. */
export function record(scenario: Scenario, measurements: Measurements): void {
  mkdirSync(recordsDirectory, { recursive: true });
  writeFileSync(join(recordsDirectory, `${scenario}.json`), JSON.stringify(measurements));
}

export function readMeasurements(scenario: Scenario): Measurements | undefined {
  const file = join(recordsDirectory, `${scenario}.json`);
  return existsSync(file) ? JSON.parse(readFileSync(file, 'utf8')) : undefined;
}
