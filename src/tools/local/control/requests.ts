// Handles the requests that subcommands such as `zk-local kill` send to a running ensemble over its control socket.
// Scaling and faults (operations on one server, such as kill or freeze) are queued, and run one at a time. Requests for the
// status or to stop the whole ensemble are handled immediately.

import { invalidValue, wholeNumber } from '../../../base/parsers.ts';
import { exitCodes, OperationalError } from '../../../base/problem.ts';
import type { EnsembleDocument, StopDocument } from '../document.ts';
import type { Output } from '../output.ts';
import type { LocalEnsemble } from '../servers/ensemble.ts';
import { applyFault, faults, findServer } from './faults.ts';
import { type ControlRequest, notRunning } from './socket.ts';

export interface RequestHandler {
  handle(request: ControlRequest): Promise<unknown>;
  /** Starts processing faults and scaling requests, which are queued until this is called. */
  begin(): void;
  /** Rejects all queued and later changes, and resolves when the change in progress is complete. */
  finish(): Promise<void>;
}

/** How long a request such as `kill leader` waits for a server to take that role. */
const electionTimeoutMs = 5_000;

/** @param stopEnsemble resolves when all servers have exited */
export function createRequestHandler(
  { servers, directory, describe, scale }: LocalEnsemble,
  { print }: Output,
  stopEnsemble: () => Promise<StopDocument>,
): RequestHandler {
  const queueOpened = Promise.withResolvers<void>();
  let queue: Promise<unknown> = queueOpened.promise;
  let isFinished = false;

  /** Runs the work after all previously queued work has finished. */
  function enqueue<T>(work: () => Promise<T>): Promise<T> {
    const result = queue.then(() => {
      if (isFinished) throw notRunning(directory, 'it is being stopped');
      return work();
    });
    queue = result.catch(() => {});
    return result;
  }

  async function handleScale(request: ControlRequest): Promise<EnsembleDocument> {
    // The API passes its arguments on unchecked.
    const size = parseServerCount(String(request.servers));
    await enqueue(() => scale(size));
    print(`scale ${size}`);
    return describe();
  }

  async function handleFault({ command, member: selector = '', waits }: ControlRequest): Promise<unknown> {
    const fault = faults.find((name) => name === command);
    if (fault === undefined) throw new Error(`expected a fault, got ${command}`);
    const server = await enqueue(async () => {
      const target = await findServer(servers, selector, fault, electionTimeoutMs);
      await applyFault(fault, target, directory);
      print(`${fault} ${target.name}${target.name === selector ? '' : ` (${selector})`}`);
      return target;
    });
    if (waits) await server.waitUntilReady();
    return server.describe();
  }

  return {
    handle(request) {
      if (request.command === 'status') return describe();
      if (request.command === 'stop' && request.member === undefined) return stopEnsemble();
      if (request.command === 'scale') return handleScale(request);
      return handleFault(request);
    },
    begin: queueOpened.resolve,
    async finish() {
      isFinished = true;
      queueOpened.resolve();
      await queue;
    },
  };
}

/** @throws {OperationalError} unless the text is a valid ensemble size */
export function parseServerCount(text: string): number {
  const count = wholeNumber(1, 99).parse(text);
  if (count.ok) return count.value;
  throw new OperationalError(exitCodes.usage, invalidValue('N', count.expected, text, 'zk-local scale 5'));
}
