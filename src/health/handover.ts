// Takes over the query that bin/zk-ok sent before it started Node. A second query would have only the rest of the timeout, so a
// slow server would fail although it answers in time.

import { fstatSync } from 'node:fs';
import { dirname } from 'node:path';
import { ignoreErrors } from '../base/files.ts';
import type { CommandRequest, SentCommand } from '../zookeeper/four-letter.ts';
import { findZooCfg } from './server-config.ts';
import { findStartRecord } from './startup-grace.ts';

const descriptor = 3;

/**
 * Returns the script's connection if it carries this request, and at most once. The script sets ZK_OK_QUERY to the host, the
 * port, the command and the time in the start record, and ZK_OK_REPLY to the text that it has already read.
 */
export function takeHandover(
  { host, port, word, tls }: Omit<CommandRequest, 'timeoutMs'>,
  environment: NodeJS.ProcessEnv,
): SentCommand | undefined {
  const { ZK_OK_QUERY: query, ZK_OK_REPLY: received = '' } = environment;
  const request = `${host} ${port} ${word} `;
  if (tls || !query?.startsWith(request)) return undefined;
  delete environment.ZK_OK_QUERY;
  // A reply from before the JVM's launch must not end its grace period.
  const record = findStartRecord(dirname(findZooCfg(environment)));
  const isCurrent = record === undefined || query === `${request}${record.startedAt}`;
  // The environment preserves only text.
  const isIntact = /^[\t\n\x20-\x7e]*$/.test(received);
  // A version manager's `node` wrapper may have closed the descriptor.
  const isOpen = ignoreErrors(() => fstatSync(descriptor).isSocket());
  return isCurrent && isIntact && isOpen ? { descriptor, received } : undefined;
}
