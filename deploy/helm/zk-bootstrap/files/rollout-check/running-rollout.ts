// Extends the decision to pods that are being replaced. A running rollout continues until Helm applies the change, so
// "all pods are ready" proves nothing between two of its steps.
import { findHazard, type Hazard, type Pod, type Revision } from './decide.ts';

/** The running StatefulSet. */
export interface LiveRevision extends Revision {
  /** The controller's name for the template. Unlike the checksum, it also reflects changes made with kubectl. */
  readonly controllerRevision?: string | undefined;
  readonly minReadyMs: number;
}

export interface LivePod extends Pod {
  readonly controllerRevision?: string | undefined;
  /** The time until the pod can be ready at the earliest. It is negative for a ready pod, and infinite if none is expected. */
  readonly readyInMs: number;
}

export interface Finding {
  readonly hazard: Hazard;
  /** The state of each unready voter that the hazard depends on. */
  readonly causes: readonly (Pod['state'] | 'missing')[];
}

/** The time allowed between the last query and Helm's update of the StatefulSet. */
const handoverMs = 15_000;

/** Returns undefined if the change is safe both now and after the running rollout has stopped its next pod. */
export function assess(
  current: LiveRevision,
  target: Revision,
  pods: readonly LivePod[],
): Finding | undefined {
  for (const candidate of [pods, stopNextPod(current, pods)]) {
    const hazard = findHazard(current, target, candidate);
    if (!hazard) continue;
    const unready = hazard.kind === 'quorum-loss' ? hazard.unready : [];
    const causes = unready.map(
      (ordinal) => candidate.find((pod) => pod.ordinal === ordinal)?.state ?? 'missing',
    );
    return { hazard, causes };
  }
  return undefined;
}

/**
 * Returns the pods after the running rollout's next step, or unchanged if that step cannot come during the handover. The
 * controller stops the highest outdated pod as soon as all higher ordinals are available.
 */
function stopNextPod(current: LiveRevision, pods: readonly LivePod[]): readonly Pod[] {
  for (let ordinal = current.replicas - 1; ordinal >= (current.partition ?? current.replicas); ordinal--) {
    const next = pods.find((pod) => pod.ordinal === ordinal);
    if (!next) break;
    if (next.controllerRevision !== current.controllerRevision)
      return pods.map((pod) =>
        pod.ordinal < ordinal ? pod : { ...pod, state: pod === next ? 'stopping' : 'ready' },
      );
    if (next.readyInMs + current.minReadyMs > handoverMs) break;
  }
  return pods;
}
