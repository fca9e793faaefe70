// Tells the failures of a change of the members that may pass by themselves from those that do not, and from bugs. Pure.
import { errorCode, OperationalError, status } from '../../problem.ts';
import { membersNotChangeable } from '../problems.ts';

/** The result is unknown, another change came first, or a server is not up yet. */
const passing = new Set([
  'ConnectionLoss',
  'OperationTimeout',
  'SessionExpired',
  'SessionMoved',
  'UnknownSession',
  'RequestTimeout',
  'BadVersion',
  'NewConfigNoQuorum',
  'ReconfigInProgress',
  // The server is overloaded (throttled_op_wait_time).
  'ThrottledOp',
  // Two members have the same address while a name still resolves to that of a server that is gone.
  'BadArguments',
  // The server has just ended, or is not there yet.
  'ECONNREFUSED',
  'ECONNRESET',
  'EPIPE',
  'ETIMEDOUT',
]);

/** The answers of a server that refuses this client, or every change. */
const refusals = new Set(['NoAuth', 'AuthFailed', 'ReconfigDisabled', 'Unimplemented']);

/**
 * The code of a failure after which to look again.
 * @throws {OperationalError} 78 when the server refuses every change; the error itself when it is a bug
 */
export function passingCode(error: unknown, server: string): string {
  const code = errorCode(error);
  if (passing.has(code)) return code;
  if (!refusals.has(code)) throw error;
  throw new OperationalError(status.configuration, membersNotChangeable(server, `answers ${code}`), {
    cause: error,
  });
}
