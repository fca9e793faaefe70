// What the commands that leave a request for the next startup have in common.
import type { Network } from '../../bootstrap/transport/peer.ts';
import type { Ensemble } from '../../ensemble/ensemble.ts';
import type { Facts } from '../../generate/facts.ts';
import type { Subcommand } from '../../membership/commands/subcommand.ts';
import type { OwnServer } from '../../membership/own-server.ts';
import { dropPrivileges } from '../../system/accounts.ts';

export interface RequestContext {
  readonly facts: Facts;
  readonly ensemble: Ensemble;
  readonly network: Network;
}

export interface RequestCommand extends Omit<Subcommand, 'run'> {
  run(own: OwnServer, options: ReadonlyMap<string, string>, context: RequestContext): Promise<number>;
}

/** `docker exec` runs as root, but the server's user must own what is on the volume. */
export function becomeServerUser({ account }: Facts): void {
  if (account) dropPrivileges(account);
}

export function restartAdvice({ host }: Facts): string {
  const command = host.isPod ? ` (kubectl delete pod ${host.name})` : '';
  return `restart this server${command}, unless it is still waiting in startup`;
}
