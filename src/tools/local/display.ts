// Formats what zk-local shows to a person: startup progress, connection instructions and the status table.
import { existsSync } from 'node:fs';
import { join } from 'node:path';
import { formatColumns } from '../../base/format.ts';
import { quoteForShell, shell } from '../../base/shell.ts';
import type { EnsembleDocument, ServerDocument } from './document.ts';
import type { Output } from './output.ts';

export interface TableRow {
  readonly server: string;
  readonly id: number;
  readonly address: string;
  readonly role: string;
  /** The time that the server took to become ready, such as `1.2 s`. Empty while it is starting. */
  readonly ready: string;
}

const headers = ['server', 'id', 'address', 'role', 'ready after'];

/** Renders the startup table, with a header line and one line per server. */
export function renderTable(tableRows: readonly TableRow[]): string {
  const cells = tableRows.map(({ server, id, address, role, ready }) => [
    server,
    String(id),
    address,
    role,
    ready,
  ]);
  return formatColumns([headers, ...cells], '  ');
}

/** Shows startup progress. */
export interface Display {
  show(rows: readonly TableRow[], changed?: TableRow): void;
}

/** Returns a display that redraws the table on a terminal, and otherwise writes one line per change. */
export function openDisplay(write: (text: string) => void, isTerminal: boolean): Display {
  if (!isTerminal) {
    return {
      show(_rows, changed) {
        if (changed)
          write(
            `${changed.server}  id ${changed.id}  ${changed.address}  ${changed.role}  ${changed.ready}\n`,
          );
      },
    };
  }
  let previousLineCount = 0;
  return {
    show(rows) {
      const text = renderTable(rows);
      // Move the cursor up to the first line of the previous table, and clear the screen from there.
      write(`${previousLineCount > 0 ? `\x1b[${previousLineCount}A\x1b[J` : ''}${text}`);
      previousLineCount = text.split('\n').length - 1;
    },
  };
}

/** Prints the connect string, the credentials, and a zkCli.sh command that is ready to copy. */
export function printHowToConnect(
  { connect, tls, sasl }: EnsembleDocument,
  home: string,
  { print }: Output,
): void {
  print(`connect string: ${connect}`);
  if (tls) print(`client certificates: ${tls.ca} ${tls.certificate} ${tls.key}`);
  if (sasl) print(`credentials: user ${sasl.user}, password in ${sasl.passwordFile}`);
  const zkCli = join(home, 'bin', 'zkCli.sh');
  // Since ZooKeeper 3.9.4, the client defaults to FIPS mode, which disables password authentication.
  const saslPrefix = sasl
    ? shell`CLIENT_JVMFLAGS=${`-Djava.security.auth.login.config=${sasl.jaas} -Dzookeeper.fips-mode=false`} `
    : '';
  const tlsFlag = tls ? shell` -client-configuration ${tls.properties}` : '';
  if (existsSync(zkCli))
    print(`shell: ${saslPrefix}${quoteForShell(zkCli)}${tlsFlag} -server ${quoteForShell(connect)}`);
}

/** Renders the output of `zk-local status`. */
export function renderStatus({ servers, connect, version }: EnsembleDocument): string {
  const headers = ['server', 'id', 'address', 'state', 'pid', 'log'];
  const rows = servers.map((server) => [
    server.name,
    String(server.id),
    server.address,
    formatState(server),
    String(server.pid ?? ''),
    server.log,
  ]);
  return `${formatColumns([headers, ...rows])}ZooKeeper ${version ?? 'of unknown version'}, connect string ${connect}\n`;
}

/** Returns the server's role if it is serving clients, and otherwise its process state. */
export function formatState({ state, role }: ServerDocument): string {
  return role ?? (state === 'running' ? 'not serving' : state);
}
