// Startup stage: queries the peers, and waits for them if necessary, until the rules in decision/ reach a decision.

import type { StartupOutcome } from '../zookeeper/startup-outcome.ts';
import type { Configured } from './configure.ts';
import type { RerunPipelineDecision } from './decision/decision.ts';
import type { PeerStates } from './decision/peer-state.ts';
import { isIntactMember } from './decision/state.ts';
import type { VolumeErrorHold } from './hold.ts';
import { chooseNextStep } from './next-step.ts';
import type { Announcements } from './peers/announcements.ts';
import type { EarlierPeers } from './peers/earlier-peers.ts';
import { dropExpiredRecoveryFlags } from './progress.ts';
import { rejectUnprotectedEmptyStart } from './root-acl.ts';
import type { StartupProcess } from './startup-process.ts';
import { queryPeers } from './survey.ts';
import { buildSurveyInput } from './survey-input.ts';
import { type InputChanged, waitForPeers } from './wait-for-peers.ts';

export type StartupDecision = StartupOutcome | RerunPipelineDecision | InputChanged;

interface DecisionContext {
  readonly startup: StartupProcess;
  readonly hold: VolumeErrorHold;
  readonly announcements: Announcements;
  readonly earlierPeers: EarlierPeers;
  /** When the first pass began. */
  readonly startedAt: string;
}

export async function decideStartup(
  { startup, hold, announcements, earlierPeers, startedAt }: DecisionContext,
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
        earlierPeers.recordReplies(surveyInput.otherMembers, peers);
        break;
      case 'wait-for-peers':
        return waitForPeers(startup.program, server, {
          ...step,
          isIntactMember: isIntactMember(self),
          peers,
          freeClientPort,
          announcements,
          earlierPeers,
        });
      case 'accept-recovery':
      case 'forbid-bootstrap':
      case 'restore-backup':
        return step;
      case 'start':
        return step.outcome;
    }
  }
}

export function isOutcome(decision: StartupDecision): decision is StartupOutcome {
  return ['bootstrapped', 'joined', 'voting-for-peer', 'recovered'].includes(decision.kind);
}
