// Implements the server and client of an ensemble's control socket. Each connection carries one request and one reply,
// each a line of JSON. Other releases use the same messages, so field names such as `waits` and `status` must not change.
import { chmodSync } from 'node:fs';
import { connect, createServer, type Socket } from 'node:net';
import { errorCode, errorPath, exitCodes, OperationalError, type Problem } from '../../../base/problem.ts';
import { controlSocketPath, isEnsembleDirectory } from '../directory.ts';

export interface ControlRequest {
  /** `status`, `scale`, or a fault such as `kill`. Without a member, `stop` stops the whole ensemble. */
  readonly command: string;
  /** The target server's name, ID or role. */
  readonly member?: string;
  /** The desired number of servers, for `scale`. */
  readonly servers?: number;
  /** If true, the reply is delayed until the member serves clients. */
  readonly waits?: boolean;
}

type ControlReply =
  | { readonly result: unknown }
  /** A failure. `status` is the exit code for the client, and is unrelated to the `status` command. */
  | { readonly status: number; readonly problems: readonly Problem[] };

const maxLineLength = 64 * 1024;
/** The client's timeout, which must exceed the duration of the slowest request. */
const replyTimeoutMs = 120_000;
/** The socket errors which show that zk-local has exited. */
const stoppedCodes = ['ENOENT', 'ECONNREFUSED', 'ECONNRESET', 'EPIPE'];

/**
 * Listens on the control socket, and replies to each request with the handler's result. If the handler throws,
 * the reply has an exit code and problems (each a message with a suggested fix).
 * Returns a function that closes the socket and resolves when all pending requests have been answered.
 */
export async function openControlSocket(
  directory: string,
  handle: (request: ControlRequest) => Promise<unknown>,
): Promise<() => Promise<void>> {
  const server = createServer((socket) => void serveConnection(directory, socket, handle));
  // Set the umask first, so that the socket is never accessible to other users, even briefly.
  const umask = process.umask(0o177);
  const listening = new Promise<void>((resolve, reject) => {
    server.once('error', reject);
    server.listen(controlSocketPath(directory), resolve);
  });
  process.umask(umask);
  await listening;
  // Also set the mode explicitly, so that the final permissions do not depend on the umask alone.
  chmodSync(controlSocketPath(directory), 0o600);
  return () => new Promise((resolve) => void server.close(() => resolve()));
}

async function serveConnection(
  directory: string,
  socket: Socket,
  handle: (request: ControlRequest) => Promise<unknown>,
): Promise<void> {
  // Ignore errors from a client that has disconnected.
  socket.on('error', () => {});
  const line = await readLine(socket);
  if (line === undefined) socket.destroy();
  else socket.end(`${JSON.stringify(await buildReply(directory, line, handle))}\n`);
}

async function buildReply(
  directory: string,
  line: string,
  handle: (request: ControlRequest) => Promise<unknown>,
): Promise<ControlReply> {
  try {
    return { result: await handle(JSON.parse(line) as ControlRequest) };
  } catch (error) {
    const exitCode = errorPath(error) === undefined ? exitCodes.bug : exitCodes.files;
    const { status, problems } =
      error instanceof OperationalError ? error : requestFailed(directory, error, exitCode);
    return { status, problems };
  }
}

/**
 * Sends a request to the ensemble in the directory, and returns the result.
 * @throws {OperationalError} if the reply contains problems, or the ensemble is not running
 */
export async function sendRequest(directory: string, request: ControlRequest): Promise<unknown> {
  if (!isEnsembleDirectory(directory)) throw notAnEnsembleDirectory(directory);
  const socket = connect(controlSocketPath(directory));
  socket.setTimeout(replyTimeoutMs, () =>
    socket.destroy(new Error(`no reply within ${replyTimeoutMs / 1000} s`)),
  );
  const failed = new Promise<never>((_, reject) => socket.once('error', reject));
  let line: string | undefined;
  try {
    socket.write(`${JSON.stringify(request)}\n`);
    line = await Promise.race([readLine(socket), failed]);
  } catch (error) {
    if (stoppedCodes.includes(errorCode(error))) throw notRunning(directory, errorCode(error));
    throw requestFailed(directory, error, exitCodes.unavailable);
  } finally {
    socket.destroy();
  }
  if (line === undefined) throw notRunning(directory, 'it exited before it replied');
  const reply = JSON.parse(line) as ControlReply;
  if ('problems' in reply) throw new OperationalError(reply.status, reply.problems);
  return reply.result;
}

/** Reads the first line. Returns undefined if the connection closes first, or the line is too long. */
function readLine(socket: Socket): Promise<string | undefined> {
  return new Promise((resolve) => {
    let received = '';
    socket.setEncoding('utf8');
    socket.on('data', (chunk) => {
      received += String(chunk);
      const end = received.indexOf('\n');
      if (end >= 0) resolve(received.slice(0, end));
      else if (received.length > maxLineLength) resolve(undefined);
    });
    socket.once('close', () => resolve(undefined));
  });
}

function notAnEnsembleDirectory(directory: string): OperationalError {
  return new OperationalError(exitCodes.usage, {
    id: 'not-a-local-ensemble',
    severity: 'error',
    subject: directory,
    message: `${directory} is not a zk-local directory: it does not contain zk-local.json`,
    fix: 'pass the directory printed by zk-local --detach or --json',
  });
}

function requestFailed(directory: string, cause: unknown, exitCode: number): OperationalError {
  return new OperationalError(exitCode, {
    id: 'ensemble-request-failed',
    severity: 'error',
    subject: directory,
    message: `the request to the ensemble in ${directory} failed: ${cause instanceof Error ? cause.message : cause}`,
    fix: `check ${errorPath(cause) ?? "that the ensemble's zk-local is not suspended, and has this command's user and version"}, and repeat the command`,
  });
}

export function notRunning(directory: string, reason: string): OperationalError {
  return new OperationalError(exitCodes.unavailable, {
    id: 'ensemble-not-running',
    severity: 'error',
    subject: directory,
    message: `no ensemble is running in ${directory} (${reason})`,
    fix: 'start one with zk-local; zk-local clean removes the leftovers of a killed ensemble',
  });
}
