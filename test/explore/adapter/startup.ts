// Runs one pass of startup against the model. The product code chooses each step, makes every decision and renders every
// file; this adapter only performs the effects.

import { renderVolume } from '../../../src/server/render.ts';
import { buildPlan } from '../../../src/server/validate.ts';
import { decide } from '../../../src/startup/decision/decide.ts';
import type { Decision } from '../../../src/startup/decision/decision.ts';
import { buildOutcome, proposeIdentity } from '../../../src/startup/decision/outcome.ts';
import type { PeerStates } from '../../../src/startup/decision/peer-state.ts';
import { decideResync } from '../../../src/startup/decision/resync.ts';
import type { LocalState } from '../../../src/startup/decision/state.ts';
import { chooseNextStep } from '../../../src/startup/next-step.ts';
import { findPrerequisite, type WaitProgress } from '../../../src/volume/changes/next-state.ts';
import { findExpiryReason } from '../../../src/volume/records/expiry.ts';
import { buildLostHistory } from '../../../src/volume/records/history.ts';
import { renderHistory } from '../../../src/volume/records/history-json.ts';
import type { StartupOutcome } from '../../../src/zookeeper/startup-outcome.ts';
import { intern, memoize } from '../model/intern.ts';
import type { Startup } from '../model/product.ts';
import { type Deployment, type Disk, emptyDisk, type Server, type State } from '../model/state.ts';
import { initialSurvey, inspect, type SurveyResult, survey, waitSurvey } from './network.ts';
import { dropExpiredRecoveryFlags, restoredVolume, runPendingRequest } from './requests.ts';
import { applyFiles, paths, timeAt, toModelConfiguration, withFile } from './volume.ts';

/** Tests replace these rules to show that the search detects a disabled safety check. */
export interface Rules {
  readonly decide: typeof decide;
  readonly decideResync: typeof decideResync;
  readonly buildOutcome: typeof buildOutcome;
  /** False to ignore the JVM flag that makes a recovered leader send snapshots. */
  readonly honorsSnapshotSync: boolean;
  /** False to keep `--lost` and `--discard-newer` past their deadline. */
  readonly expiresRecoveryFlags: boolean;
  readonly findExpiryReason: typeof findExpiryReason;
}

export const productRules: Rules = {
  honorsSnapshotSync: true,
  expiresRecoveryFlags: true,
  decide,
  decideResync,
  buildOutcome,
  findExpiryReason,
};

export function runPipeline(rules: Rules, state: State, server: Server): Startup {
  const { id, pod = state.deployment, disk, mode } = server;
  const resync = () => setAside(state, survey(state, server).self);
  const requested = runPendingRequest(rules.findExpiryReason, state, server, resync);
  if (requested) return requested;
  const { member, errors } = inspect(id, pod, disk, mode);
  const repaired = member && repair(rules, state, server, errors);
  if (repaired) return repaired;
  if (!member || errors.length > 0) return reject(errors.join());
  const expired =
    rules.expiresRecoveryFlags &&
    member.volumeState.isRecoverySource &&
    dropExpiredRecoveryFlags(state, server);
  if (expired) return expired;

  const initial = initialSurvey(state, server);
  const progress = {
    server: { mode: member.mode, ...entropy(state) },
    prerequisite: findPrerequisite(member),
    self: initial.self,
  };
  let peers: PeerStates | undefined;
  for (;;) {
    const step = chooseNextStep({ ...progress, peers }, rules);
    switch (step.kind) {
      case 'query-peers':
        peers = initial.peers;
        break;
      case 'wait-for-peers': {
        const disks = step.addsVotersToRequest
          ? writeProgress(id, pod, disk, mode, { kind: 'requested' })
          : [];
        if (disks.length > 0) return { decision: 'bind the request', disks, mode };
        const surveyed = waitSurvey(state, server, initial.self);
        return applyDecision(rules, state, server, surveyed, rules.decide(surveyed.self, surveyed.peers));
      }
      case 'accept-recovery':
      case 'forbid-bootstrap':
      case 'restore-backup':
        return applyDecision(rules, state, server, survey(state, server), step);
      case 'start': {
        const createsIdentity = member.isStandalone && step.outcome.kind === 'bootstrapped';
        return {
          ...startJvm(id, pod, disk, mode, state.clock + Number(createsIdentity), step.outcome),
          createsIdentity,
        };
      }
    }
  }
}

/** Models the resync part of the repair stage. Returns undefined if the volume stays as it is. */
function repair(rules: Rules, state: State, server: Server, errors: readonly string[]): Startup | undefined {
  const request = server.disk.files[paths.resyncRequest];
  if (request === undefined && !(server.disk.isCorrupt && errors.length === 1)) return undefined;
  const { self, peers } = survey(state, server);
  if (rules.decideResync(self, peers, { ensemble: request || undefined }).kind === 'resync')
    return setAside(state, self);
  if (errors.length > 0) return undefined;
  return {
    decision: 'drop the resync request',
    disks: [withFile(server.disk, paths.resyncRequest, undefined)],
  };
}

/** Performs a decision as the wait in src/startup/peers/wait.ts does. */
function applyDecision(
  rules: Rules,
  state: State,
  server: Server,
  { self, peers }: SurveyResult,
  decision: Decision,
): Startup {
  const { id, pod = state.deployment, disk, mode } = server;
  const record = (progress: WaitProgress) => writeProgress(id, pod, disk, mode, progress);
  const { kind } = decision;
  switch (kind) {
    case 'wait':
      return { decision: kind, disks: [], mode };
    case 'switch-mode':
      return { decision: `switch to ${decision.mode}`, disks: [], mode: decision.mode };
    case 'restore-backup':
      return { decision: kind, disks: [restoredVolume(state, server, false)] };
    case 'forbid-bootstrap':
      return { decision: kind, disks: record({ kind: 'attaching' }) };
    case 'undo-restore':
      return { decision: kind, disks: [disk.replaced ?? emptyDisk] };
    case 'authorize-voters':
      return {
        decision: `authorize ${decision.voters}`,
        disks: record({ kind: 'requested', authorizedVoters: decision.voters }),
      };
    case 'adopt-identity':
      return { decision: kind, disks: record({ kind: 'identity-updated', identity: decision.identity }) };
    case 'set-aside':
      return setAside(state, self);
    case 'prepare-bootstrap':
    case 'accept-recovery': {
      const { newVolumeId, time } = entropy(state);
      const proposedIdentity = proposeIdentity(self, newVolumeId, time);
      const disks = record(
        kind === 'prepare-bootstrap'
          ? { kind: 'prepared', preparedVoters: decision.preparedVoters, proposedIdentity }
          : { kind: 'requested', proposedIdentity, replacedEpoch: decision.replacedEpoch },
      );
      return {
        decision: kind,
        disks,
        mode: kind === 'prepare-bootstrap' ? mode : undefined,
        createsIdentity: proposedIdentity !== self.proposedIdentity,
      };
    }
    case 'superseded':
      return reject(kind, record({ kind: 'superseded', peerId: decision.id }));
    case 'reject-identity':
      return reject(
        kind,
        decision.isSuperseded
          ? record({ kind: 'superseded', peerId: decision.id, successor: decision.identity })
          : [],
      );
    case 'reject-standalone':
    case 'reject-member-list':
      return reject(kind);
    default:
      return startJvm(id, pod, disk, mode, state.clock, rules.buildOutcome(decision, self, peers));
  }
}

/** Returns deterministic values in place of the random ID and the current time. */
function entropy({ clock }: State): { readonly newVolumeId: string; readonly time: string } {
  return { newVolumeId: `e${clock + 1}`, time: timeAt(clock + 1) };
}

function reject(error: string, disks: readonly Disk[] = []): Startup {
  return { decision: error, disks, error };
}

/** Modeled as one atomic step, because the product completes an interrupted set-aside before it does anything else. */
function setAside({ clock }: State, { id, membershipMode }: LocalState): Startup {
  const history = buildLostHistory({ id, zookeeper: null, toolkit: '', time: timeAt(clock) }, membershipMode);
  return { decision: 'set-aside', disks: [withFile(emptyDisk, paths.history, renderHistory(history))] };
}

/** Returns the states that the volume passes through while startup records its progress. */
const writeProgress = memoize(
  (id: number, pod: Deployment, disk: Disk, mode: Server['mode'], progress: WaitProgress) => {
    const { member } = inspect(id, pod, disk, mode);
    return member ? applyFiles(disk, renderVolume(member, progress).volumeFiles) : [];
  },
);

/** Writes the final plan and starts the model's JVM from the rendered files. */
const startJvm = memoize(
  (
    id: number,
    pod: Deployment,
    disk: Disk,
    mode: Server['mode'],
    clock: number,
    outcome: StartupOutcome,
  ): Startup => {
    const { member } = inspect(id, pod, disk, mode);
    if (!member) throw new Error(`server ${id} is not a member`);
    const { plan, problems } = buildPlan({ ...member, time: timeAt(clock) }, outcome);
    if (!plan) throw new Error(`no plan: ${JSON.stringify(problems)}`);
    const removed = plan.removedFiles.map((path) => ({ path, text: '', isRemoved: true as const }));
    const disks = applyFiles(disk, [...plan.volumeFiles, ...removed]);
    const generated = (name: string) =>
      [...plan.files, ...plan.volumeFiles].find(({ path }) => path.endsWith(name))?.text ?? '';
    const zooCfg = generated('/zoo.cfg');
    const stored = zooCfg.includes('dynamicConfigFile=') ? (disks.at(-1) ?? disk).committed : undefined;
    const listed = stored ?? toModelConfiguration(zooCfg);
    const isStandalone = listed.voters.length === 0;
    const ensembleMode = zooCfg.includes('reconfigEnabled=true') ? 'dynamic' : 'static';
    const jvm = intern({
      mode: isStandalone ? 'standalone' : ensembleMode,
      configuration: isStandalone ? { ...listed, voters: [id], domain: pod.domain } : listed,
      environment:
        /\/zk-bootstrap\/[\w/,=+]+/.exec(plan.environment.CLASSPATH ?? generated('/java.env'))?.[0] ?? '',
      forcesSnapshots: generated('/java.env').includes('-Dzookeeper.forceSnapshotSync=true'),
    } as const);
    return { decision: `exec (${outcome.kind})`, disks, jvm };
  },
);
