// Tells a subcommand that runs alongside the server when to stop.

import { fstatSync } from 'node:fs';
import { hasForwardedFlags } from '../../settings/cli/used-settings.ts';

/** Returns a function that reports whether the server has exited. Stdin is a pipe that the server holds open until then. */
export function watchForStop(): () => boolean {
  let hasServerExited = false;
  const end = (): void => {
    hasServerExited = true;
  };
  // Unless zk-entrypoint started this command, the pipe belongs to another program, such as ssh.
  if (hasForwardedFlags(process.env) && fstatSync(0).isFIFO()) process.stdin.on('end', end).resume().unref();
  return () => hasServerExited;
}
