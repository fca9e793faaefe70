// Words the steps that keep a fix from starting a harmful rollout. With Parallel pods, a rolling update can stop the pod with the
// highest ordinal even while another pod is down, and then waits until its replacement is ready.

import { formatProblem, type Problem, selectFix } from './problem.ts';

/** Follows any fix that may change a setting while a member is down. */
export const repairBeforeUpdate =
  'on Kubernetes, a rolling update can lose the quorum or stall while a pod is unready, so change the pod template only with the OnDelete strategy, and then delete that pod (docs/kubernetes.md#repair-a-pod-before-an-update)';

/** Follows a fix that extends a static member list, which a rolling update cannot apply. */
export const restartTogether =
  'restart all servers together, which interrupts service (docs/scaling.md#scale-a-static-ensemble-up)';

/** Returns the line that follows a pod's startup errors, unless a fix has its own procedure. */
export function adviseOnRollout(problems: readonly Problem[], isPod: boolean): string | undefined {
  return isPod && !problems.some(({ inPod }) => inPod?.hasRestartSteps) ? repairBeforeUpdate : undefined;
}

/** Formats startup errors for `kubectl describe pod`, whose reader may never see the log. */
export function formatWithAdvice(program: string, problems: readonly Problem[], isPod: boolean): string {
  const advice = adviseOnRollout(problems, isPod);
  const text = problems.map((problem) => formatProblem(program, selectFix(problem, isPod))).join('');
  return text && advice ? `${text}${program}: ${advice}\n` : text;
}
