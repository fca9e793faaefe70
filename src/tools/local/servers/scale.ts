// Implements `zk-local scale` for an ensemble with dynamic membership. To grow, it starts new servers, which add
// themselves to the ensemble. To shrink, it removes the servers with the highest IDs through zk-member, and stops them.

import { deadlineAfter, poll } from '../../../base/poll.ts';
import { exitCodes, OperationalError, type Problem } from '../../../base/problem.ts';
import { checkMemory } from './memory.ts';
import { type LaunchConfig, runZkMember } from './process.ts';
import { savePorts } from './saved-ports.ts';
import { type LocalServer, readyTimeoutMs } from './server.ts';

const pollMs = 50;
const settleTimeoutMs = 30_000;

/** Resolves when the ensemble has this many voters. Rejects with an OperationalError if a server cannot join or leave. */
export type Scale = (targetSize: number) => Promise<void>;

interface ScalableConfig extends LaunchConfig {
  /** The servers that zk-local manages, whether or not they vote yet. Scaling modifies this array in place. */
  readonly servers: LocalServer[];
}

export function createScale(
  config: ScalableConfig,
  createServer: (index: number) => Promise<LocalServer>,
): Scale {
  const { servers } = config;
  /** Includes the servers that a scale-down has removed, so that they can rejoin with their ports and data. */
  const allServersByIndex = [...servers];
  /** The servers that were removed, or were added and do not vote yet. This set lets the next `scale` finish a failed join. */
  const nonVoters = new Set<LocalServer>();

  async function scale(targetSize: number): Promise<void> {
    const problems = checkMemory(Math.max(0, targetSize - servers.length), config.environment);
    if (problems.length > 0) throw new OperationalError(exitCodes.unavailable, problems);
    await removeServersBeyond(targetSize);
    await appendServersUpTo(targetSize);
    savePorts(config.directory, servers);
    await joinNonVoters();
    await waitUntilSettled(servers);
  }

  async function removeServersBeyond(targetSize: number): Promise<void> {
    const roles = await Promise.all(servers.map((server) => server.findRole()));
    const isServing = ({ index }: LocalServer) => roles[index] !== undefined;
    const isLeader = ({ index }: LocalServer) => roles[index] === 'leader';
    const servingSurvivor = servers.slice(0, targetSize).find(isServing);
    // Remove the leader last, so that there is at most one election.
    const leaving = servers.slice(targetSize).sort((a, b) => Number(isLeader(a)) - Number(isLeader(b)));
    for (const server of leaving) {
      await removeMember(server, isServing(server) ? server : servingSurvivor, config);
      nonVoters.add(server);
      await server.stop();
    }
    servers.splice(targetSize);
  }

  async function appendServersUpTo(targetSize: number): Promise<void> {
    for (let index = servers.length; index < targetSize; index++) {
      const server = allServersByIndex[index] ?? (await createServer(index));
      allServersByIndex[index] = server;
      servers.push(server);
      nonVoters.add(server);
    }
  }

  async function joinNonVoters(): Promise<void> {
    const joining = servers.filter((server) => nonVoters.has(server));
    for (const server of joining) if (server.state !== 'running') server.start();
    await Promise.all(
      joining.map(async (server) => {
        await waitUntilVoter(server);
        nonVoters.delete(server);
      }),
    );
  }

  return scale;
}

/** Removes `server` from the member list by running zk-member on a serving server, which may be `server` itself. */
async function removeMember(
  server: LocalServer,
  servingServer: LocalServer | undefined,
  config: LaunchConfig,
): Promise<void> {
  if (servingServer === undefined) throw scalingError(server, 'no server serves');
  const args = servingServer === server ? ['leave'] : ['settle', `--remove=${server.id}`];
  const { exitCode, stderr } = await runZkMember(servingServer.index, config, args);
  if (exitCode !== exitCodes.done) throw scalingError(server, stderr.trim());
}

/** A joining server first serves without a vote, as an observer or a non-voting follower. */
async function waitUntilVoter(server: LocalServer): Promise<void> {
  const listsItselfAsVoter = async () => {
    await server.waitUntilReady();
    return (await server.findVoters()).includes(server.id);
  };
  const deadlineMs = deadlineAfter(readyTimeoutMs);
  const isVoter = await poll(listsItselfAsVoter, { deadlineMs, intervalMs: pollMs });
  if (!isVoter) throw scalingError(server, `it does not vote after ${readyTimeoutMs / 1000} s`);
}

/**
 * Waits until every running server votes under the new member list. A change needs only a quorum, so the other servers
 * may still be applying it, or reconnecting to a new leader. A timeout is not an error, because the change is committed.
 */
async function waitUntilSettled(servers: readonly LocalServer[]): Promise<void> {
  const isSettled = async (server: LocalServer) => {
    if (server.state !== 'running') return true;
    const hasNewList = (await server.findVoters()).length === servers.length;
    return hasNewList && ['leader', 'follower'].includes((await server.findRole()) ?? '');
  };
  await poll(async () => (await Promise.all(servers.map(isSettled))).every(Boolean), {
    deadlineMs: deadlineAfter(settleTimeoutMs),
    intervalMs: pollMs,
  });
}

function scalingError({ name, logFile }: LocalServer, reason: string): OperationalError {
  const problem: Problem = {
    id: 'members-not-changed',
    severity: 'error',
    subject: name,
    message: `${name} did not join or leave the ensemble: ${reason}`,
    fix: `wait for a quorum and scale again; the server log is ${logFile}`,
  };
  return new OperationalError(exitCodes.unavailable, problem);
}

/** Builds the error for a request to scale an ensemble that cannot be scaled. */
export function sizeIsFixed(directory: string): OperationalError {
  return new OperationalError(exitCodes.unavailable, {
    id: 'size-is-fixed',
    severity: 'error',
    subject: directory,
    message: `the ensemble in ${directory} cannot be scaled because it has static membership or observers`,
    fix: 'start it with --membership dynamic, and without --observers',
  });
}
