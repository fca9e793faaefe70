// Finds a command as a shell does, and replaces the current process with it, so that Node does not stay in memory.
import { accessSync, closeSync, constants, openSync, readSync, statSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { exitProcess } from './exit.ts';
import { errorCode, exitCodes, OperationalError } from './problem.ts';
import { quoteForShell } from './shell.ts';
import { restoreBlockingStreams } from './streams.ts';

/**
 * Replaces this process with the command.
 *
 * Node normally does that itself. The exception is a container in which the script bin/zk-entrypoint stays PID 1, to
 * handle signals during startup, and runs Node as its child. The script then sets PROCESS_ONE_UID to its own UID. Only
 * PID 1 receives the container's signals, so Node passes the command to the script, and the script executes the command.
 * @throws {OperationalError} if the command is not found or is not executable
 */
export function execCommand(command: readonly [string, ...string[]], environment: NodeJS.ProcessEnv): never {
  const argv = resolveCommand(command, environment);
  const { PROCESS_ONE_UID } = environment;
  if (PROCESS_ONE_UID !== undefined) return delegateToPid1(argv, environment, Number(PROCESS_ONE_UID));

  const [name] = command;
  const [file, ...args] = argv;
  // As in a shell, a command that was found on PATH gets its bare name as argv[0].
  const argv0 = name.includes('/') ? file : name;
  restoreIgnoredSignals();
  restoreBlockingStreams();
  try {
    process.execve?.(file, [argv0, ...args], commandEnvironment(environment));
  } catch (error) {
    // Node has queued a warning that execve is experimental, which only a failure leaves time to print.
    process.removeAllListeners('warning');
    throw explainExecFailure(file, error);
  }
  throw new Error('execve returned');
}

const execFailures: Readonly<Record<string, readonly [reason: string, fix: string]>> = {
  ENOEXEC: [
    'is corrupt, or is not a binary for this machine (ENOEXEC)',
    'use a build for the architecture that uname -m prints',
  ],
  // `resolveCommand` has found the file itself, and a script's interpreter.
  ENOENT: [
    'needs a dynamic loader that is missing (ENOENT)',
    "use a build for this system's architecture and C library",
  ],
};

/** Converts the kernel's error for a resolved command to a problem. Any other error is returned unchanged. */
export function explainExecFailure(file: string, error: unknown): unknown {
  if (!(error instanceof Error && 'syscall' in error)) return error;
  const code = errorCode(error);
  const [reason, fix] = execFailures[code] ?? [
    `cannot be executed (${code})`,
    `correct the cause that man execve gives for ${code}`,
  ];
  return cannotExecute(file, reason, fix);
}

/** Node ignores these signals, and the command would inherit that. Adding and removing a listener restores the default. */
function restoreIgnoredSignals(): void {
  for (const signal of ['SIGPIPE', 'SIGXFSZ'] as const) {
    const listener = () => {};
    process.on(signal, listener).off(signal, listener);
  }
}

/**
 * Returns the environment for the user's command. bin/internal/launch.sh, which starts Node, moves NODE_OPTIONS to
 * COMMAND_NODE_OPTIONS so that it does not affect the toolkit. This function moves it back, and drops PROCESS_ONE_UID.
 */
export function commandEnvironment({
  PROCESS_ONE_UID: _uid,
  COMMAND_NODE_OPTIONS: nodeOptions,
  ...rest
}: NodeJS.ProcessEnv): NodeJS.ProcessEnv {
  return nodeOptions === undefined ? rest : { ...rest, NODE_OPTIONS: nodeOptions };
}

/**
 * Returns the file to execute, followed by its arguments.
 * @throws {OperationalError} if the command is not found or is not executable
 */
export function resolveCommand(
  [name, ...args]: readonly [string, ...string[]],
  environment: NodeJS.ProcessEnv,
): readonly [string, ...string[]] {
  const file = findExecutable(name, environment.PATH);
  if (file !== undefined) return buildArgv(file, args);
  const subject = name || '""';
  throw new OperationalError(exitCodes.notFound, {
    id: 'program-not-found',
    severity: 'error',
    subject,
    message: `${subject}: command not found on PATH`,
    fix: `use an absolute path, or a command on PATH (${environment.PATH || 'currently empty'})`,
  });
}

/**
 * Sends the command to bin/zk-entrypoint, which reads descriptor 3, and exits. The message is a list of NUL-terminated
 * fields: the number of fields that follow, the environment changes, an empty field as a separator, and the arguments.
 * The number lets the script detect a truncated message.
 */
function delegateToPid1(args: readonly string[], environment: NodeJS.ProcessEnv, pid1Uid: number): never {
  // Node inherited `process.env` from PID 1, so only the differences from `process.env` are sent.
  const names = new Set([...Object.keys(process.env), ...Object.keys(environment)]);
  // NAME=VALUE sets a variable, and a bare NAME unsets it.
  const environmentChanges = [...names]
    .filter((name) => environment[name] !== process.env[name])
    .map((name) => (environment[name] === undefined ? name : `${name}=${environment[name]}`));
  const fields = [...environmentChanges, '', ...switchUserArgs(pid1Uid), ...args];
  writeFileSync(3, [fields.length, ...fields].map((field) => `${field}\0`).join(''));
  exitProcess(exitCodes.done);
}

/** If this process has dropped its privileges, PID 1 is still root and must switch to the same user. */
function switchUserArgs(pid1Uid: number): readonly string[] {
  const uid = process.getuid?.();
  if (uid === pid1Uid) return [];
  const groups = process.getgroups?.().join(',');
  return ['setpriv', `--reuid=${uid}`, `--regid=${process.getgid?.()}`, `--groups=${groups}`, '--'];
}

/** Checks that the file is executable and returns its argv. A script without a shebang runs in sh, as in a shell. */
function buildArgv(file: string, args: readonly string[]): readonly [string, ...string[]] {
  const header = readHeader(file);
  if (!isExecutable(file)) {
    const fix = `chmod +x ${quoteForShell(file)}, or correct the path`;
    throw cannotExecute(file, `is not executable by user ${process.getuid?.()}`, fix);
  }
  // The kernel ends the interpreter's path only at a space, a tab or a line feed.
  const interpreter = /^#![ \t]*([^ \t\n]+)/.exec(Buffer.from(header, 'latin1').toString())?.[1];
  if (interpreter?.endsWith('\r'))
    throw cannotExecute(file, 'has Windows line endings (CRLF)', 'save it with Unix line endings (LF)');
  if (interpreter && !isExecutable(interpreter)) {
    const fix = "install the interpreter, or correct the script's first line";
    throw cannotExecute(
      file,
      `needs the interpreter ${interpreter}, which is missing or not executable`,
      fix,
    );
  }
  const isBinary = header.startsWith('\x7fELF') || /^[\xca-\xcf\xfe]/.test(header); // ELF or Mach-O
  return interpreter || isBinary ? [file, ...args] : ['/bin/sh', file, ...args];
}

/** Returns the first bytes of the file, which show whether it is a script or a binary. */
function readHeader(file: string): string {
  const bytes = Buffer.alloc(256);
  try {
    // Without O_NONBLOCK, opening a FIFO would block until it has a writer.
    const handle = openSync(file, constants.O_RDONLY | constants.O_NONBLOCK);
    const length = readSync(handle, bytes);
    closeSync(handle);
    return bytes.toString('latin1', 0, length);
  } catch (error) {
    const code = errorCode(error);
    if (code === 'ENOENT' || code === 'ENOTDIR') {
      throw new OperationalError(exitCodes.notFound, {
        id: 'program-not-found',
        severity: 'error',
        subject: file,
        message: `${file}: command not found`,
        fix: 'correct the path',
      });
    }
    // Only a binary can run without being readable, so return an ELF header in place of the unreadable one.
    if (code === 'EACCES' && isExecutable(file)) return '\x7fELF';
    throw cannotExecute(file, `cannot be read (${code})`, 'correct the path, or the permissions of the file');
  }
}

function cannotExecute(file: string, reason: string, fix: string): OperationalError {
  return new OperationalError(exitCodes.cannotExecute, {
    id: 'program-not-executable',
    severity: 'error',
    subject: file,
    message: `${file} ${reason}`,
    fix,
  });
}

export function isExecutable(file: string): boolean {
  try {
    accessSync(file, constants.X_OK);
    return statSync(file).isFile();
  } catch {
    return false;
  }
}

/** Returns the first executable with this name on PATH. A name that contains a slash is returned unchanged. */
export function findExecutable(name: string, path: string | undefined): string | undefined {
  if (name.includes('/')) return name;
  return (path ?? '')
    .split(':')
    .map((directory) => join(directory || '.', name))
    .find(isExecutable);
}
