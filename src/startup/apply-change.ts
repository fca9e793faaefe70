// Startup stage: carries out a decision that changes the volume or the membership mode instead of starting ZooKeeper.

import { reloadServer } from '../server/load.ts';
import type { MemberServer, Server } from '../server/server.ts';
import { setDataAside } from '../volume/changes/set-aside.ts';
import type { Configured } from './configure.ts';
import type { RerunPipelineDecision } from './decision/decision.ts';
import type { VolumeErrorHold } from './hold.ts';
import { acceptRecovery, giveUpRestore, writeProgress } from './progress.ts';
import type { StartupProcess } from './startup-process.ts';
import { buildSurveyInput } from './survey-input.ts';
import type { InputChanged } from './wait-for-peers.ts';

interface ChangeContext {
  readonly startup: StartupProcess;
  readonly hold: VolumeErrorHold;
}

/** Returns the server for the next pass. */
export async function applyChange(
  context: ChangeContext,
  { server }: Configured,
  decision: RerunPipelineDecision | InputChanged,
): Promise<Server> {
  if (decision.kind === 'switch-mode') return reloadServer(server, decision.mode);
  if (decision.kind !== 'input-changed') await changeVolume(context, server, decision);
  return reloadServer(server);
}

/** Performs a step of a recovery or restore that must be on disk before startup decides again. */
async function changeVolume(
  { startup: { program, flags = [] }, hold }: ChangeContext,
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
      // Marks this empty volume as attaching to the ensemble in ZK_JOIN_SERVERS. Such a volume never bootstraps.
      return writeProgress(program, server, { kind: 'attaching' });
    case 'undo-restore':
      return giveUpRestore(program, server);
    case 'authorize-voters':
      // `requested` updates the operator's recovery request, here with the empty servers that may vote.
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
