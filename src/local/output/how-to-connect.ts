// How people connect to the ensemble that runs, with a command to copy.
import { existsSync } from 'node:fs';
import { join } from 'node:path';
import type { EnsembleDocument } from '../document.ts';
import type { Output } from './streams.ts';

export function printHowToConnect(
  { connect, tls, sasl }: EnsembleDocument,
  home: string,
  { print }: Output,
): void {
  print(`connect string: ${connect}`);
  if (tls) print(`client certificates: ${tls.ca} ${tls.certificate} ${tls.key}`);
  if (sasl) print(`login: user ${sasl.user}, password in ${sasl.passwordFile}`);
  const shell = join(home, 'bin', 'zkCli.sh');
  // Since ZooKeeper 3.9.4 a client in FIPS mode, the default, cannot log in with a password.
  const login = sasl
    ? `CLIENT_JVMFLAGS='-Djava.security.auth.login.config=${sasl.jaas} -Dzookeeper.fips-mode=false' `
    : '';
  const secure = tls ? ` -client-configuration ${tls.properties}` : '';
  if (existsSync(shell)) print(`shell: ${login}${shell}${secure} -server ${connect}`);
}
