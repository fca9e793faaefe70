// Words the rejection of an upgrade or rollback, with the steps that resolve it.
import type { Hazard, QuorumLoss } from './decide.ts';

/** The Helm command that is being checked. */
export interface Operation {
  readonly action: 'upgrade' | 'rollback';
  readonly release: string;
  /** The revision that rendered this hook, which is the target of a rollback. */
  readonly revision: number;
  readonly namespace: string;
  readonly statefulSet: string;
  /** The path of this chart's values in a parent chart, such as `zookeeper.`, or an empty string. */
  readonly valuePrefix: string;
}

export function reportHazard(operation: Operation, hazard: Hazard): string {
  const { action, valuePrefix } = operation;
  if (hazard.kind === 'quorum-loss')
    return format(operation, describeLoss(operation, hazard), [
      ...listRepairSteps(operation, hazard),
      `To accept the outage instead, ${describeOverride(operation)}.`,
    ]);
  return format(operation, `going from ${hazard.from} static servers to ${hazard.to} would lose the quorum`, [
    `Deploy with ${valuePrefix}membership=dynamic, wait for the rollout, then repeat the ${action}.`,
    `If the ensemble never ran with ${hazard.from} servers, ${describeOverride(operation)}.`,
  ]);
}

export function reportUnfinishedRollout(operation: Operation): string {
  const { action, namespace, statefulSet } = operation;
  return format(operation, `the ${action} could lose the quorum, because pods are still being replaced`, [
    `Wait for the rollout, then repeat the ${action}:`,
    `  kubectl -n ${namespace} rollout status statefulset/${statefulSet}`,
    'If the rollout is harmful, see docs/kubernetes.md#halt-a-rollout.',
    `To accept the outage instead, ${describeOverride(operation)}.`,
  ]);
}

export function reportApiFailure(operation: Operation, reason: string): string {
  const { action, statefulSet } = operation;
  return format(
    operation,
    `the ${action} cannot be checked, because the API server query failed: ${reason}`,
    [
      `Allow pods with the label app.kubernetes.io/component=${action} to reach the API server.`,
      'For status 403, let their ServiceAccount get the StatefulSet and list pods.',
      `To proceed unchecked, verify that every pod of ${statefulSet} is ready, and ${describeOverride(operation)}.`,
    ],
  );
}

/** A value works with every deployer, including Argo CD and Flux, but a rollback takes no values. */
function describeOverride({ action, valuePrefix }: Operation): string {
  return action === 'rollback'
    ? 'repeat the rollback with --no-hooks'
    : `deploy with the value ${valuePrefix}rolloutCheck.enabled=false until the rollout ends, or with Helm's --no-hooks`;
}

function describeLoss(operation: Operation, { restarted, voters, unready }: QuorumLoss): string {
  const step = restarted === undefined ? 'scales down' : `restarts ${podNames(operation, [restarted])}`;
  const cause =
    unready.length === 0
      ? `all ${voters} voters are needed`
      : `${podNames(operation, unready, ' and ')} ${unready.length === 1 ? 'is' : 'are'} not ready`;
  return `the ${operation.action} would lose the quorum when it ${step}, because ${cause}`;
}

function listRepairSteps(operation: Operation, { unready }: QuorumLoss): readonly string[] {
  if (unready.length === 0)
    return ['Run at least three voters, and scale in an upgrade that changes nothing else.'];
  const kubectl = `kubectl -n ${operation.namespace}`;
  const pods = podNames(operation, unready);
  const strategy = `${operation.valuePrefix}updateStrategy.type`;
  // The values may still have the partition of a trial, which would leave the other pods as they are.
  const partition = `${operation.valuePrefix}updateStrategy.rollingUpdate.partition`;
  return [
    `Wait for ${pods} or repair the cause, then repeat the ${operation.action}. This command shows the cause:`,
    `  ${kubectl} describe pod ${pods}`,
    `If the repair needs other values, such as more memory, apply them to ${pods} only:`,
    `1. Deploy with those values and ${strategy}=OnDelete, which restarts no pod.`,
    `2. Recreate ${pods}. If the log then says that startup is on hold, run its fix while you wait:`,
    `  ${kubectl} delete pod ${pods}`,
    `  until ${kubectl} wait --for=condition=Ready pod ${pods} --timeout=5m; do sleep 1; done`,
    `3. When every pod has been ready for minReadySeconds, update the other pods: deploy with those values,`,
    `   ${strategy}=RollingUpdate and ${partition}=0.`,
  ];
}

function format(
  { action, namespace, release, revision, statefulSet }: Operation,
  problem: string,
  steps: readonly string[],
): string {
  // Helm leaves a rejected rollback pending, which blocks every upgrade. Another rollback cannot reliably clear it,
  // because the preceding revision may be a rejected one too.
  const cancelSteps = [
    "First delete Helm's record of this attempt, which would block upgrades:",
    `  kubectl -n ${namespace} delete secret -l owner=helm,name=${release},status=pending-rollback`,
  ];
  const helm = `helm -n ${namespace}`;
  const repeatSteps = [
    `To repeat the rollback, name its revision, after checking it in ${helm} history ${release}:`,
    `  ${helm} rollback ${release} ${revision}`,
  ];
  const rollbackHint = `With the Helm CLI, a later rollback must name a revision from ${helm} history ${release}, which lists this attempt as failed.`;
  const fix = action === 'rollback' ? [...cancelSteps, ...steps, ...repeatSteps] : [...steps, rollbackHint];
  // Helm 4 prints the whole report as one escaped line.
  const logHint = `To read this report again: kubectl -n ${namespace} logs job/${statefulSet}-${action}`;
  return `zk-bootstrap: error: ${problem}; nothing was changed\n  fix: ${fix.join('\n       ')}\n${logHint}`;
}

function podNames({ statefulSet }: Operation, ordinals: readonly number[], separator = ' '): string {
  return ordinals.map((ordinal) => `${statefulSet}-${ordinal}`).join(separator);
}
