// The entry point of the pre-upgrade and pre-rollback hooks. It exits with code 1 to make Helm reject the change.
// The check ships in the chart instead of the image, so that it works with images of every toolkit version.
import { setTimeout as pause } from 'node:timers/promises';
import { readPods, readRevision } from './cluster.ts';
import { dependsOnStartingPod, findHazard, type Revision } from './decide.ts';
import { type Operation, reportApiFailure, reportHazard } from './report.ts';

const operation: Operation = JSON.parse(process.env.OPERATION ?? '');
const target: Revision = JSON.parse(process.env.TARGET ?? '');

/** Half of the Job's deadline, counted from the start of this process. */
const waitLimitMs = 60_000;

/** Returns the error report, or undefined if the change may proceed. */
async function check(): Promise<string | undefined> {
  const { namespace, statefulSet } = operation;
  const pods = await readPods(namespace, statefulSet, process.env.POD_SELECTOR ?? '');
  // A first install has neither a StatefulSet nor pods. After a deletion with --cascade=orphan, the new StatefulSet
  // adopts the pods and replaces those that are outdated.
  const orphaned: Revision = { replicas: target.replicas, observers: target.observers };
  const current = (await readRevision(namespace, statefulSet)) ?? orphaned;
  const hazard = findHazard(current, target, pods);
  if (!hazard) return undefined;
  if (!dependsOnStartingPod(hazard, pods) || performance.now() > waitLimitMs)
    return reportHazard(operation, hazard);
  await pause(1_000);
  return check();
}

const report = await check().catch((error: Error) => reportApiFailure(operation, error.message));
if (report) {
  console.error(report);
  process.exitCode = 1;
}
