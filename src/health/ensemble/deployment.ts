// Defines what zk-ok --all learns from the local server's settings, in addition to its zoo.cfg. startup/deployment.ts builds it.

import type { Problem } from '../../base/problem.ts';
import { notServing, type Reply } from '../../zookeeper/status.ts';
import { now } from '../clock.ts';
import type { TargetResponse } from '../query.ts';

export interface LocalDeployment {
  readonly myId: number;
  /** The servers in the settings of a dynamic ensemble, whose members can differ. Empty with static membership. */
  readonly configuredIds: readonly number[];
  /**
   * Returns the zoo.cfg entries that locate the members. A server has no zoo.cfg until its startup has passed validation or,
   * with dynamic membership, has finished.
   */
  readConfiguration(): Promise<ReadonlyMap<string, string>>;
  /** The `server.N` entries of this deployment's attached servers. During a move, the member list does not include them yet. */
  readonly attachedEntries: ReadonlyMap<string, string>;
  /**
   * Set if clients use TLS. Queries the plaintext port and then the TLS port, as a starting server does. It assumes the local
   * server's port numbers, and returns undefined if another member would answer on them.
   */
  readonly queryEitherPort:
    | ((
        address: Pick<TargetResponse, 'host' | 'port'>,
        word: string,
        timeoutMs: number,
      ) => Promise<Reply | undefined>)
    | undefined;
  checkProtections(isServing: boolean): Promise<readonly Problem[]>;
}

/**
 * With TLS, a waiting server answers only on its plaintext port, and a running server may answer only on its TLS port.
 * If one port gives no answer, this returns the answer from the other port, with one exception. After a failed TLS query, only
 * the answer "not serving" is accepted, because a serving server must answer on its TLS port.
 */
export async function retryOnOtherPort(
  deployment: Pick<LocalDeployment, 'queryEitherPort'> | undefined,
  response: TargetResponse,
  command: string,
  deadline: number,
): Promise<TargetResponse> {
  const isUnanswered = response.reply.kind === 'refused' || response.reply.kind === 'closed';
  if (!isUnanswered || !deployment?.queryEitherPort) return response;
  const reply = await deployment.queryEitherPort(response, command, Math.max(deadline - now(), 1));
  if (reply?.kind !== 'answer') return response;
  const hidesTlsFailure = response.tls !== undefined && !reply.text.startsWith(notServing);
  return hidesTlsFailure ? response : { ...response, reply };
}
