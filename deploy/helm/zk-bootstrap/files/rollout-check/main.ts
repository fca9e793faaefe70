// The entry point of the pre-upgrade and pre-rollback hooks. It exits with code 1 to make Helm reject the change.
// The check ships in the chart instead of the image, so that it works with images of every toolkit version.
import { setTimeout as pause } from 'node:timers/promises';
import { readPods, readRevision } from './cluster.ts';
import type { Revision } from './decide.ts';
import { type Operation, reportApiFailure, reportHazard, reportUnfinishedRollout } from './report.ts';
import { assess, type Finding, type LiveRevision } from './running-rollout.ts';
import { querySettlingMs } from './settling.ts';

const operation: Operation = JSON.parse(process.env.OPERATION ?? '');
const target: Revision = JSON.parse(process.env.TARGET ?? '');

/** Counted from the start of this process. The report must come before Helm's default timeout of five minutes. */
const waitLimitMs = 270_000;
/** The controller recreates a deleted pod within this time, unless something such as a quota prevents it. */
const recreationMs = 3_000;

async function inspect(settlingMs: number): Promise<Finding | undefined> {
  const { namespace, statefulSet } = operation;
  const pods = await readPods(namespace, statefulSet, process.env.POD_SELECTOR ?? '', settlingMs);
  // A first install has neither a StatefulSet nor pods. After a deletion with --cascade=orphan, the new StatefulSet
  // adopts the pods and replaces those that are outdated.
  const orphaned: LiveRevision = { replicas: target.replicas, observers: target.observers, minReadyMs: 0 };
  return assess((await readRevision(namespace, statefulSet)) ?? orphaned, target, pods);
}

/** Returns the error report, or undefined if the change may proceed. Waits while pods that it depends on are replaced. */
async function check(): Promise<string | undefined> {
  const settlingMs = await querySettlingMs();
  let lastProgressMs = performance.now();
  for (let attempt = 0; performance.now() < waitLimitMs; attempt++) {
    const finding = await inspect(settlingMs);
    if (!finding) return undefined;
    const { hazard, causes } = finding;
    if (causes.includes('stopping') || causes.includes('starting')) lastProgressMs = performance.now();
    else if (!causes.includes('missing') || performance.now() - lastProgressMs > recreationMs)
      return reportHazard(operation, hazard);
    // Helm prints this line if its timeout ends first.
    if (attempt === 0)
      console.log(`zk-bootstrap: waiting up to ${waitLimitMs / 1000} s for pods that are being replaced`);
    await pause(1_000);
  }
  return reportUnfinishedRollout(operation);
}

const report = await check().catch((error: Error) => reportApiFailure(operation, error.message));
if (report) console.error(report);
// An unanswered DNS query would keep the process running, and prolong the handover to Helm.
process.exit(report ? 1 : 0);
