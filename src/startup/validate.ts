// Startup stage: validates the settings and the volume, and plans the files that do not depend on the peers.

import type { Plan } from '../server/render.ts';
import { requirePlan, startupNotes } from '../server/report.ts';
import type { MemberServer, Server } from '../server/server.ts';
import { buildPlan } from '../server/validate.ts';
import type { StartupProcess } from './startup-process.ts';

/** The settings and the volume have no errors, and the member list is known. */
export interface Validated {
  readonly server: MemberServer;
  /** Lacks everything that depends on the peers. */
  readonly plan: Plan;
}

/** @throws {OperationalError} with every error in the settings and on the volume */
export function validate(startup: StartupProcess, server: Server): Validated {
  const result = buildPlan(server);
  const plan = requirePlan(startup.program, result, server.settings, (warnings) => startup.logOnce(warnings));
  startup.logOnce(startupNotes(result));
  return { server: { ...server, ensemble: plan.ensemble }, plan };
}
