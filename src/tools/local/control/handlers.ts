// Implements the zk-local subcommands. Most of them send one request to the control socket in the ensemble directory, where
// the zk-local process that runs the ensemble answers it. Each handler returns the text to print on stdout.

import { existsSync } from 'node:fs';
import { isIP } from 'node:net';
import { dirname, join, resolve } from 'node:path';
import { logInfo } from '../../../base/log.ts';
import { hostName, invalidValue } from '../../../base/parsers.ts';
import { deadlineAfter, poll } from '../../../base/poll.ts';
import { exitCodes, OperationalError } from '../../../base/problem.ts';
import { removeAbandonedEnsembles } from '../clean.ts';
import { isEnsembleDirectory } from '../directory.ts';
import { formatState, renderStatus } from '../display.ts';
import type { EnsembleDocument, ServerDocument, StopDocument } from '../document.ts';
import { parseServerCount } from './requests.ts';
import { sendRequest } from './socket.ts';

const memberPattern = /^(?:(?:zk-)?\d+|leader|follower|observer|standalone)$/;
const exitTimeoutMs = 5_000;

export interface SubcommandCall {
  readonly name: string;
  readonly args: readonly string[];
  readonly options: ReadonlyMap<string, string>;
  /** The ensemble directory from --dir or ZK_LOCAL_DIR. */
  readonly directory: string | undefined;
  readonly findRunning: () => readonly string[];
}

export async function showStatus(call: SubcommandCall): Promise<string> {
  const directory = call.args[0] ?? selectDirectory(call);
  const ensemble = (await sendRequest(resolve(directory), { command: 'status' })) as EnsembleDocument;
  return call.options.has('json') ? jsonLine(ensemble) : renderStatus(ensemble);
}

export async function scaleEnsemble(call: SubcommandCall): Promise<string> {
  const [text] = call.args;
  if (text === undefined) throw missingArgument(call, 'N');
  const servers = parseServerCount(text);
  const ensemble = (await sendRequest(resolve(selectDirectory(call)), {
    command: 'scale',
    servers,
  })) as EnsembleDocument;
  return call.options.has('json') ? jsonLine(ensemble) : renderStatus(ensemble);
}

/** Handles the subcommands that act on one server, such as `kill` and `freeze`. */
export async function injectFault(call: SubcommandCall): Promise<string> {
  const [member] = call.args;
  if (member === undefined) throw missingArgument(call, 'MEMBER');
  const request = { command: call.name, member, waits: call.options.has('wait') };
  const server = (await sendRequest(resolve(selectDirectory(call)), request)) as ServerDocument;
  return call.options.has('json') ? jsonLine(server) : `${server.name} ${formatState(server)}\n`;
}

/** `stop zk-0 --dir ./ensemble` stops one server. `stop ./ensemble` and `stop --dir ./ensemble` stop all of them. */
export function stopServerOrEnsemble(call: SubcommandCall): Promise<string> {
  const [target] = call.args;
  return target !== undefined && namesServer(target, call) ? injectFault(call) : stopEnsemble(call);
}

function namesServer(target: string, { directory, options }: SubcommandCall): boolean {
  if (target.includes('/')) return false;
  if (options.has('dir')) return true;
  const isMember = memberPattern.test(target);
  const hasEnsemble = directory !== undefined;
  return isEnsembleDirectory(target) ? isMember && hasEnsemble : isMember || hasEnsemble;
}

async function stopEnsemble(call: SubcommandCall): Promise<string> {
  const directory = call.args[0] ?? call.directory;
  if (directory === undefined) throw missingArgument(call, 'DIR');
  const { kept: keptPath, pid } = (await sendRequest(resolve(directory), {
    command: 'stop',
  })) as StopDocument;
  // The ensemble's zk-local process replies just before it exits, so this wait normally takes milliseconds.
  await poll(() => !isRunning(pid), { deadlineMs: deadlineAfter(exitTimeoutMs), intervalMs: 10 });
  if (call.options.has('json')) return jsonLine({ kept: keptPath });
  return keptPath === null ? '' : `${keptPath} is kept\n`;
}

function isRunning(pid: number): boolean {
  try {
    return process.kill(pid, 0);
  } catch {
    return false;
  }
}

export async function clean({ options }: SubcommandCall): Promise<string> {
  return removeAbandonedEnsembles({ includeKept: options.has('kept') })
    .map(({ directory, processes }) => {
      const terminated = processes.length > 0 ? `, terminated processes ${processes.join(' ')}` : '';
      return `removed ${directory}${terminated}\n`;
    })
    .join('');
}

export async function issueCertificates(call: SubcommandCall): Promise<string> {
  const ensembleTlsDirectory = call.directory === undefined ? undefined : join(call.directory, 'tls');
  const directory = call.args[0] ?? ensembleTlsDirectory;
  if (directory === undefined) throw missingArgument(call, 'DIR');
  const renewsEnsemble = call.options.has('renew') && call.args.length === 0;
  if (renewsEnsemble && !existsSync(dirname(directory)))
    logInfo('zk-local', `${call.directory} does not exist, so no running ensemble gets these certificates`);
  const names = parseNames(call.options.get('names'));
  const { ensureCertificates } = await import('../credentials/certificates.ts');
  const { issued } = ensureCertificates(resolve(directory), names, { renewAll: call.options.has('renew') });
  return issued.map((path) => `${path}\n`).join('');
}

/** Parses the value of --names. Returns undefined if the flag is not set. */
function parseNames(value: string | undefined): readonly string[] | undefined {
  if (value === undefined) return undefined;
  const names = value.split(/[\s,]+/).filter(Boolean);
  const invalid = names.find((name) => isIP(name) === 0 && !hostName.parse(name.replace(/^\*\./, '')).ok);
  // A DNS name in a certificate has no trailing dot.
  if (invalid === undefined && names.length > 0) return names.map((name) => name.replace(/\.$/, ''));
  throw new OperationalError(
    exitCodes.usage,
    invalidValue(
      '--names',
      'names or addresses, separated by commas',
      invalid ?? value,
      '--names zk-0,zk-1,zk-2',
    ),
  );
}

/** Defaults to the only running ensemble. Stopping a whole ensemble can delete its data, and so has no such default. */
function selectDirectory(call: SubcommandCall): string {
  if (call.directory !== undefined) return call.directory;
  const [only, ...others] = call.findRunning();
  if (only !== undefined && others.length === 0) return only;
  const reason =
    only === undefined
      ? 'no running ensemble was found'
      : `several ensembles are running: ${[only, ...others].join(', ')}`;
  throw missingArgument(call, `--dir DIR, because ${reason}`);
}

function jsonLine(value: unknown): string {
  return `${JSON.stringify(value)}\n`;
}

function missingArgument({ name }: SubcommandCall, argument: string): OperationalError {
  return new OperationalError(exitCodes.usage, {
    id: 'argument-missing',
    severity: 'error',
    subject: `zk-local ${name}`,
    message: `zk-local ${name} needs ${argument}`,
    fix: `see zk-local ${name} --help; zk-local --detach and --json print the ensemble directory`,
  });
}
