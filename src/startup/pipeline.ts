// Prepares a server's configuration and volume, after which zk-entrypoint executes ZooKeeper. One pass through the pipeline
// repairs the volume, validates it, decides with the peers how to start, and records that decision.
//
// A pass that changes the volume or the membership mode ends early. The pipeline then reloads the server and starts over,
// so that no stage acts on stale state. A restart after a crash takes the same path.

import { reloadServer } from '../server/load.ts';
import type { Plan } from '../server/render.ts';
import type { MemberServer, Server } from '../server/server.ts';
import { setDataAside } from '../volume/set-aside.ts';
import type { MembershipMode, StartupOutcome } from '../zookeeper/startup-state.ts';
import { mustListenOnAllAddresses } from './bind-address.ts';
import type { RerunPipelineDecision } from './decision/decision.ts';
import type { PeerStates } from './decision/peer-state.ts';
import type { LocalState } from './decision/state.ts';
import { VolumeErrorHold } from './hold.ts';
import { chooseNextStep } from './next-step.ts';
import type { SurveyInput } from './peers/survey-once.ts';
import { acceptRecovery, dropExpiredRecoveryFlags, giveUpRestore, writeProgress } from './progress.ts';
import { repairVolume } from './repair.ts';
import { rejectUnprotectedEmptyStart } from './root-acl.ts';
import { StartupProcess } from './startup-process.ts';
import { queryPeers } from './survey.ts';
import { buildSurveyInput } from './survey-input.ts';
import { checkQuorumTls } from './tls.ts';
import { type InputChanged, waitForPeers } from './wait-for-peers.ts';
import { writeOutcome } from './write.ts';

export interface PreparedServer {
  readonly plan: Plan;
  readonly mode: MembershipMode;
  /** Locked until this process exits; undefined if the file system does not support locks. */
  readonly lockFile: string | undefined;
}

/** The state that all passes share. */
interface Pipeline {
  readonly startup: StartupProcess;
  readonly hold: VolumeErrorHold;
  readonly startedAt: string;
}

type PassResult =
  | { readonly kind: 'ready'; readonly plan: Plan }
  | { readonly kind: 'start-over'; readonly peerMode?: MembershipMode };

const startOver: PassResult = { kind: 'start-over' };

/**
 * @param flags the command-line flags, which are recorded for later commands in this container
 * @throws {OperationalError} if the server must not start
 */
export async function prepareServer(
  program: string,
  initialServer: Server,
  flags?: readonly string[],
): Promise<PreparedServer> {
  const startup = new StartupProcess(program, { flags });
  const hold = new VolumeErrorHold(startup);
  const pipeline = { startup, hold, startedAt: initialServer.time };
  let server = initialServer;
  for (;;) {
    const result = await runPass(pipeline, server).catch(async (error: unknown) => {
      await hold.waitOrRethrow(error, server);
      return startOver;
    });
    if (result.kind === 'ready') {
      await hold.freeClientPort();
      return { plan: result.plan, mode: server.mode, lockFile: startup.lockFile };
    }
    server = reloadServer(server, result.peerMode);
  }
}

async function runPass(pipeline: Pipeline, unvalidatedServer: Server): Promise<PassResult> {
  const { startup, startedAt } = pipeline;
  const isOutdatedByRepair = await repairVolume(startup, unvalidatedServer);
  if (isOutdatedByRepair) return startOver;

  const plan = startup.validateAndWriteConfiguration(unvalidatedServer);
  const server: MemberServer = { ...unvalidatedServer, ensemble: plan.ensemble };
  rejectUnprotectedEmptyStart(server, plan.prerequisite);
  const hasDroppedFlags = dropExpiredRecoveryFlags(startup.program, server, startedAt);
  if (hasDroppedFlags) return startOver;

  const surveyInput = buildSurveyInput(server);
  const decision = await decideStartup(pipeline, server, plan, surveyInput);
  switch (decision.kind) {
    case 'bootstrapped':
    case 'joined':
    case 'voting-for-peer':
    case 'recovered':
      return { kind: 'ready', plan: await finishStartup(startup.program, server, plan, decision) };
    case 'switch-mode':
      return { kind: 'start-over', peerMode: decision.mode };
    case 'input-changed':
      return startOver;
    default:
      await changeVolume(pipeline, server, surveyInput.self, decision);
      return startOver;
  }
}

async function decideStartup(
  { startup, hold }: Pipeline,
  server: MemberServer,
  { prerequisite }: Plan,
  surveyInput: SurveyInput,
): Promise<StartupOutcome | RerunPipelineDecision | InputChanged> {
  const { self } = surveyInput;
  const freeClientPort = () => hold.freeClientPort();
  let peers: PeerStates | undefined;
  for (;;) {
    const step = chooseNextStep({ server, prerequisite, self, peers });
    switch (step.kind) {
      case 'query-peers':
        peers = await queryPeers(server, surveyInput);
        break;
      case 'wait-for-peers':
        return waitForPeers(startup.program, server, { ...step, self, peers, freeClientPort });
      case 'accept-recovery':
      case 'restore-backup':
        return step;
      case 'start':
        return step.outcome;
    }
  }
}

/** Returns the plan that ZooKeeper starts with. */
async function finishStartup(
  program: string,
  server: MemberServer,
  initialPlan: Plan,
  outcome: StartupOutcome,
): Promise<Plan> {
  const listensOnAllAddresses = await mustListenOnAllAddresses(program, server);
  const finalPlan = writeOutcome(program, server, initialPlan, outcome, { listensOnAllAddresses });
  await checkQuorumTls(program, server);
  return finalPlan;
}

/** Performs a step of a recovery or restore that must be on disk before startup decides again. */
async function changeVolume(
  { startup: { program, flags = [] }, hold }: Pipeline,
  server: MemberServer,
  self: LocalState,
  decision: Exclude<RerunPipelineDecision, { kind: 'switch-mode' }>,
): Promise<void> {
  switch (decision.kind) {
    case 'accept-recovery':
      return acceptRecovery(program, server, self, decision.replacedEpoch);
    case 'restore-backup': {
      await hold.freeClientPort();
      const { restoreBackup } = await import('./restore-from.ts');
      return restoreBackup(program, server, flags);
    }
    case 'undo-restore':
      return giveUpRestore(program, server);
    case 'authorize-voters':
      return writeProgress(program, server, { kind: 'requested', authorizedVoters: decision.voters });
    case 'adopt-identity':
      return writeProgress(program, server, { kind: 'identity-updated', identity: decision.identity });
    case 'set-aside':
      setDataAside(program, server, server.ensemble.myId, 'the ensemble is being replaced with a backup');
      return;
    default:
      return decision satisfies never;
  }
}
