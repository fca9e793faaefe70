// Prepares a server's configuration and volume, after which zk-entrypoint executes ZooKeeper. `runPass` lists the stages.
//
// A pass that changes the volume or the membership mode ends early. The pipeline then reloads the server and starts over,
// so that no stage acts on stale state. A restart after a crash takes the same path.

import { reloadServer } from '../server/load.ts';
import type { MemberServer, Server } from '../server/server.ts';
import { setDataAside } from '../volume/set-aside.ts';
import type { StartupOutcome } from '../zookeeper/startup-state.ts';
import { applyPendingRestore } from './apply-pending-restore.ts';
import type { RerunPipelineDecision } from './decision/decision.ts';
import type { PeerStates } from './decision/peer-state.ts';
import { VolumeErrorHold } from './hold.ts';
import { ignoreOldCopies } from './ignore-old-copies.ts';
import { chooseNextStep } from './next-step.ts';
import { acceptRecovery, dropExpiredRecoveryFlags, giveUpRestore, writeProgress } from './progress.ts';
import { repairVolume } from './repair.ts';
import { rejectUnprotectedEmptyStart } from './root-acl.ts';
import {
  type Acquired,
  acquireVolume,
  type Configured,
  configure,
  type Validated,
  validate,
} from './stages.ts';
import { StartupProcess } from './startup-process.ts';
import { queryPeers } from './survey.ts';
import { buildSurveyInput } from './survey-input.ts';
import { type InputChanged, waitForPeers } from './wait-for-peers.ts';
import { type PreparedServer, writeOutcome } from './write-outcome.ts';

/** The state that all passes share. */
interface Pipeline {
  readonly startup: StartupProcess;
  readonly hold: VolumeErrorHold;
  readonly startedAt: string;
  readonly load: () => Server;
}

interface PipelineOptions {
  /** Reads all of the server's inputs again, where `reloadServer` reads only the volume's state. */
  readonly load: () => Server;
  /** The command-line flags, which are recorded for later commands in this container. */
  readonly flags?: readonly string[];
}

type PassResult =
  | { readonly kind: 'ready'; readonly prepared: PreparedServer }
  | { readonly kind: 'start-over'; readonly server: Server };

type StartupDecision = StartupOutcome | RerunPipelineDecision | InputChanged;

const startOver = (server: Server): PassResult => ({ kind: 'start-over', server });

/** @throws {OperationalError} if the server must not start */
export async function prepareServer(
  program: string,
  initialServer: Server,
  { load, flags }: PipelineOptions,
): Promise<PreparedServer> {
  const startup = new StartupProcess(program, { flags });
  const hold = new VolumeErrorHold(startup);
  const pipeline = { startup, hold, load, startedAt: initialServer.time };
  let server = initialServer;
  for (;;) {
    const result = await runPass(pipeline, server).catch(async (error: unknown) => {
      await hold.waitOrRethrow(error, server);
      return startOver(reloadServer(server));
    });
    if (result.kind === 'ready') {
      await hold.freeClientPort();
      return result.prepared;
    }
    server = result.server;
  }
}

async function runPass(pipeline: Pipeline, server: Server): Promise<PassResult> {
  const { startup } = pipeline;
  if (applyPendingRestore(startup, server)) return startOver(pipeline.load());
  const withoutOldCopies = await ignoreOldCopies(startup.program, server);
  if (withoutOldCopies) return startOver(withoutOldCopies);
  if (await repairVolume(startup, server)) return startOver(reloadServer(server));

  const validated: Validated = validate(startup, server);
  const acquired: Acquired = acquireVolume(startup, validated);
  const configured: Configured = configure(startup, acquired);
  const decision: StartupDecision = await decideStartup(pipeline, configured);
  if (!isOutcome(decision)) return startOver(await applyChange(pipeline, configured, decision));
  return { kind: 'ready', prepared: await writeOutcome(startup.program, configured, decision) };
}

async function decideStartup(
  { startup, hold, startedAt }: Pipeline,
  { server, plan: { prerequisite } }: Configured,
): Promise<StartupDecision> {
  rejectUnprotectedEmptyStart(server, prerequisite);
  const hasDroppedFlags = dropExpiredRecoveryFlags(startup.program, server, startedAt);
  if (hasDroppedFlags) return { kind: 'input-changed' };

  const surveyInput = buildSurveyInput(server);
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
      case 'forbid-bootstrap':
      case 'restore-backup':
        return step;
      case 'start':
        return step.outcome;
    }
  }
}

function isOutcome(decision: StartupDecision): decision is StartupOutcome {
  return ['bootstrapped', 'joined', 'voting-for-peer', 'recovered'].includes(decision.kind);
}

/** Carries out a decision that needs another pass, and returns the server for that pass. */
async function applyChange(
  pipeline: Pipeline,
  { server }: Configured,
  decision: RerunPipelineDecision | InputChanged,
): Promise<Server> {
  if (decision.kind === 'switch-mode') return reloadServer(server, decision.mode);
  if (decision.kind !== 'input-changed') await changeVolume(pipeline, server, decision);
  return reloadServer(server);
}

/** Performs a step of a recovery or restore that must be on disk before startup decides again. */
async function changeVolume(
  { startup: { program, flags = [] }, hold }: Pipeline,
  server: MemberServer,
  decision: Exclude<RerunPipelineDecision, { kind: 'switch-mode' }>,
): Promise<void> {
  switch (decision.kind) {
    case 'accept-recovery':
      return acceptRecovery(program, server, buildSurveyInput(server).self, decision.replacedEpoch);
    case 'restore-backup': {
      await hold.freeClientPort();
      const { restoreBackup } = await import('./restore-from.ts');
      return restoreBackup(program, server, flags);
    }
    case 'forbid-bootstrap':
      return writeProgress(program, server, { kind: 'attaching' });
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
