// Defines a scenario: a test that records its measurements, or the reason that it failed, as a row in the report.
// The scenarios of a group can share a deployment, which is replaced after a failure.
import { afterAll, beforeAll, it } from 'vitest';
import { hasResourceType, Namespace } from './namespace.ts';
import { type Measurements, record, type Scenario, scenarios } from './report.ts';

interface Options {
  /** The scenario whose result this one starts from. It runs first if it has not run on the current deployment. */
  readonly after?: Scenario | undefined;
  /** The CRD of a controller, without which the scenario is skipped. */
  readonly needs?: string;
}

interface Definition extends Options {
  readonly run: () => Promise<Measurements>;
}

const definitions = new Map<Scenario, Definition>();
const failed = new Set<Scenario>();
let deploy: (() => Promise<void>) | undefined;
/** The scenarios that have passed on the current deployment. Undefined if there is no deployment. */
let passed: Set<Scenario> | undefined;

/** Runs `setUp` before the first scenario of the enclosing group, and again before a scenario that follows a failure. */
export function shareDeployment(setUp: () => Promise<void>): void {
  beforeAll(() => {
    deploy = setUp;
  });
  afterAll(() => {
    deploy = undefined;
    return discardDeployment();
  });
}

/** The namespaces that a scenario creates are deleted with the shared deployment, or after it if there is none. */
export function scenario(id: Scenario, run: () => Promise<Measurements>, options: Options = {}): void {
  definitions.set(id, { ...options, run });
  it(scenarios[id], async ({ skip, onTestFinished }) => {
    const { needs } = options;
    if (needs && !(await hasResourceType(needs))) skip(`the cluster has no ${needs}`);
    // Unlike a finally block, this hook also runs after a timeout.
    onTestFinished(async ({ task }) => {
      if (task.result?.state === 'fail') {
        failed.add(id);
        console.error(await Namespace.describeAll());
      }
      if (failed.has(id) || !deploy) await discardDeployment();
    });
    record(id, { note: 'failed: did not finish' });
    try {
      record(id, await runWithPrerequisites(id));
    } catch (error) {
      record(id, { note: `failed: ${summarizeError(error)}` });
      throw error;
    }
  });
}

async function runWithPrerequisites(id: Scenario): Promise<Measurements> {
  const definition = definitions.get(id);
  if (!definition) throw new Error(`the scenario ${id} is not in this file`);
  if (failed.has(id)) throw new Error(`needs the scenario ${id}, which failed`);
  const { after, run } = definition;
  if (after && !passed?.has(after)) await runWithPrerequisites(after);
  if (!passed) await deploy?.();
  passed ??= new Set();
  const passedHere = passed;
  const measurements = await run();
  passedHere.add(id);
  return measurements;
}

function discardDeployment(): Promise<void> {
  passed = undefined;
  return Namespace.deleteAll();
}

function summarizeError(error: unknown): string {
  const [line = ''] = String(error instanceof Error ? error.message : error).split('\n');
  return line.replaceAll('|', ' ').slice(0, 120);
}

export const secondsSince = (start: number) => ((Date.now() - start) / 1000).toFixed(1);
