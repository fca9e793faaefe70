// Carries out `zk-local kill leader`, `zk-local start zk-0` and the like, inside the zk-local process that runs the ensemble.
// Each such operation on one server is called a fault, even one that undoes another, as `start` and `thaw` do.

import { deadlineAfter, poll } from '../../../base/poll.ts';
import { exitCodes, OperationalError } from '../../../base/problem.ts';
import type { ProblemId } from '../../../base/problem-ids.ts';
import { shell } from '../../../base/shell.ts';
import type { LocalServer } from '../servers/server.ts';

export const faults = ['kill', 'stop', 'start', 'restart', 'freeze', 'thaw', 'wipe'] as const;

export type Fault = (typeof faults)[number];

const roles = ['leader', 'follower', 'observer', 'standalone'];

const pollMs = 100;

/**
 * These faults act on a server that is not serving, and so has no role. `start leader`, for example, selects a stopped or
 * failed server whose last role was leader.
 */
const inactiveStatesByFault: Readonly<Partial<Record<Fault, readonly LocalServer['state'][]>>> = {
  thaw: ['frozen'],
  start: ['stopped', 'failed'],
  wipe: ['stopped', 'failed'],
};

/**
 * Finds the target of a fault by name, ID or role. If several servers have the role, returns the first.
 * @param electionTimeoutMs how long to wait for a server to take the role, because no server has a role during an election
 * @throws {OperationalError} if no server matches
 */
export async function findServer(
  servers: readonly LocalServer[],
  selector: string,
  fault: Fault,
  electionTimeoutMs: number,
): Promise<LocalServer> {
  const named = servers.find(({ name, id }) => name === selector || String(id) === selector);
  if (named !== undefined) return named;
  if (!roles.includes(selector)) throw unknownServer(servers, selector);
  const inactiveStates = inactiveStatesByFault[fault];
  if (inactiveStates !== undefined) return findByLastRole(servers, selector, inactiveStates);
  return waitForRole(servers, selector, electionTimeoutMs);
}

function findByLastRole(
  servers: readonly LocalServer[],
  role: string,
  states: readonly LocalServer['state'][],
): LocalServer {
  const server = servers.find(({ state, lastRole }) => states.includes(state) && lastRole === role);
  if (server !== undefined) return server;
  throw noServerInRole(servers, role, `no server that was ${role} is ${states.join(' or ')}`);
}

async function waitForRole(
  servers: readonly LocalServer[],
  role: string,
  timeoutMs: number,
): Promise<LocalServer> {
  const findHolder = async () => {
    for (const server of servers) if ((await server.findRole()) === role) return server;
    return undefined;
  };
  const holder = await poll(findHolder, { deadlineMs: deadlineAfter(timeoutMs), intervalMs: pollMs });
  if (holder !== undefined) return holder;
  throw noServerInRole(servers, role, `no server is ${role} now`);
}

/**
 * Applies the fault, and resolves when it has taken effect.
 * @param directory the ensemble's directory, which the commands in a fix need
 * @throws {OperationalError} if the server's state does not allow the fault
 */
export async function applyFault(fault: Fault, server: LocalServer, directory: string): Promise<void> {
  const command = (next: Fault): string => shell`zk-local ${next} ${server.name} --dir ${directory}`;
  const hasProcess = server.state === 'running' || server.state === 'frozen';
  switch (fault) {
    case 'start':
      if (hasProcess) throw alreadyRunning(server, command('restart'));
      return server.start();
    case 'restart':
      await server.stop();
      return server.start();
    case 'wipe':
      if (hasProcess) throw cannotWipeWhileRunning(server, `${command('stop')} && ${command('wipe')}`);
      return server.wipe();
    case 'kill':
    case 'stop':
    case 'freeze':
    case 'thaw':
      if (!hasProcess) throw noProcessToSignal(server, fault, command('start'));
      // Record the role while the server still responds, so that a later `start leader` or `thaw leader` can find it.
      await server.findRole();
      return server[fault]();
  }
}

function unknownServer(servers: readonly LocalServer[], selector: string): OperationalError {
  const names = servers.map(({ name, id }) => `${name} (${id})`).join(', ');
  return new OperationalError(exitCodes.usage, {
    id: 'unknown-member',
    severity: 'error',
    subject: selector,
    message: `${selector} is not a server of this ensemble, which has ${names}`,
    fix: 'specify a server name, an ID, or a role: leader, follower or observer',
  });
}

function noServerInRole(servers: readonly LocalServer[], role: string, reason: string): OperationalError {
  const message = `${reason}: ${servers.map(({ name, state }) => `${name} ${state}`).join(', ')}`;
  const fix =
    'wait for the election to finish, or specify a server by name; zk-local status lists the servers';
  return wrongState('no-member-in-role', role, message, fix);
}

function alreadyRunning({ name, state }: LocalServer, fix: string): OperationalError {
  return wrongState('member-running', name, `${name} is ${state} already`, fix);
}

function cannotWipeWhileRunning({ name, state }: LocalServer, fix: string): OperationalError {
  const message = `${name} is ${state}: only the volume of a stopped server can be wiped`;
  return wrongState('member-running', name, message, fix);
}

function noProcessToSignal({ name, state }: LocalServer, fault: Fault, fix: string): OperationalError {
  const message = `${name} is ${state}: there is no process to ${fault}`;
  return wrongState('member-not-running', name, message, fix);
}

function wrongState(id: ProblemId, subject: string, message: string, fix: string): OperationalError {
  return new OperationalError(exitCodes.unavailable, { id, severity: 'error', subject, message, fix });
}
