// Finds the server that an undelete writes to, its ensemble, and the credentials for it.

import { existsSync, readFileSync } from 'node:fs';
import { ignoreErrors } from '../../../base/files.ts';
import type { Login } from '../../../base/parsers.ts';
import { exitCodes, OperationalError } from '../../../base/problem.ts';
import { evaluateReply } from '../../../health/check.ts';
import { now } from '../../../health/clock.ts';
import { queryTarget } from '../../../health/query.ts';
import { readTargets } from '../../../health/targets.ts';
import { readSettingFiles } from '../../../server/read-setting-files.ts';
import { passwordPath } from '../../../server/runtime-files.ts';
import type { LocalTarget } from '../../../server/target/directories.ts';
import { resolveSettings, type Settings } from '../../../settings/resolve.ts';
import type { SettingName } from '../../../settings/table.ts';
import { historyPath } from '../../../volume/paths.ts';
import { addressText } from '../../../zookeeper/address.ts';
import type { SessionServer } from '../../../zookeeper/client.ts';
import type { Credentials } from '../../../zookeeper/connection.ts';
import { sendCommand } from '../../../zookeeper/four-letter.ts';
import { parsePublishedState } from '../../../zookeeper/published-state.ts';
import { parseProvenance } from '../archive/provenance.ts';
import { requireDirs } from '../directories.ts';
import { invalidFlag } from '../options.ts';
import { attemptRead } from '../problems.ts';
import type { UndeleteOptions } from './options.ts';
import { credentialsInvalid, serverNotReady } from './problems.ts';
import {
  checkProvenance,
  type EnsembleProvenance,
  type ProvenanceCheck,
  unknownProvenance,
} from './provenance.ts';

const standardInput = 0;

/**
 * Finds the server in --host, or else the local server, and checks that it is ready. It reuses the code of the
 * zk-ok health check, so that both commands choose the same address, port and TLS files.
 * @throws {OperationalError} unless the server is serving
 */
export async function findServer(options: UndeleteOptions, settings: Settings): Promise<SessionServer> {
  const { origins, values } = settings;
  // Pass the port only if it came from --client-port. Otherwise `readTargets` finds it in the environment or in zoo.cfg.
  const portFlag = origins.clientPort?.source === 'flag' ? String(values.clientPort) : undefined;
  if (portFlag !== undefined) assertValid(settings, 'clientPort');
  const [target, ...others] = readTargets(options.host, portFlag, options.tls, process.env);
  if (!target || others.length > 0)
    throw invalidFlag('--host', 'one server', options.host ?? '', 'zk-0:2181');
  // `queryTarget` infers TLS from a flag such as --cert only if `tls` is undefined, so an absent --tls must not be false.
  // It takes the timeout separately, as a deadline.
  const flags = { ...options, tls: options.tls || undefined, timeout: undefined };
  const context = { flags, environment: process.env };
  const { host, port, tls, reply } = await queryTarget(context, target, 'srvr', now() + options.timeout);
  const { reason, address, text } = evaluateReply(
    { host, port, level: 'ready', allowReadOnly: false },
    reply,
  );
  if (reason === 'ok') return { host, port, tls };
  // The text for a read-only server suggests a flag that only zk-ok has.
  const cause = reason === 'read-only' ? `${address} serves only reads because it has no quorum` : text;
  throw new OperationalError(exitCodes.unavailable, serverNotReady(cause));
}

/**
 * @param source the files that were read. Without a provenance, they are assumed to be from the local volume
 * @throws {OperationalError} if the files are from an unrelated ensemble that --from-ensemble does not name
 */
export async function checkServerEnsemble(
  source: { readonly name: string; readonly provenance: EnsembleProvenance | undefined },
  server: SessionServer,
  options: UndeleteOptions,
  target: LocalTarget,
): Promise<ProvenanceCheck> {
  return checkProvenance(
    { name: source.name, provenance: source.provenance ?? readLocalProvenance(target) },
    { name: addressText(server), provenance: await findServerProvenance(server, options, target) },
    options['from-ensemble'],
  );
}

/** Takes the ensemble from the server's `envi` reply. Falls back to the volume history, if the server is local. */
async function findServerProvenance(
  server: SessionServer,
  options: UndeleteOptions,
  target: LocalTarget,
): Promise<EnsembleProvenance> {
  const reply = await sendCommand({ ...server, word: 'envi', timeoutMs: options.timeout });
  const identity = reply.kind === 'answer' ? parsePublishedState(reply.text)?.identity : undefined;
  const local = options.host === undefined ? readLocalProvenance(target) : unknownProvenance;
  if (!identity) return local;
  // If both name the same ensemble, prefer the volume history, because it also has the volume ID.
  if (identity.id === local.ensemble) return local;
  const { id, ancestors, restoredFrom = [] } = identity;
  return { ensemble: id, volume: undefined, ancestors: [...ancestors, ...restoredFrom] };
}

function readLocalProvenance(target: LocalTarget): EnsembleProvenance {
  return parseProvenance(ignoreErrors(() => readFileSync(historyPath(requireDirs(target).dataDir), 'utf8')));
}

export function readCredentials(options: UndeleteOptions, settings: Settings): Credentials {
  // A server with dynamic membership keeps its own password for the digest user `super` in a local file. That password
  // must not be sent to another server, so it is not used with --host.
  const superUser = options.host === undefined ? readDigestSuperUser(settings) : [];
  const digestFile = options['digest-file'];
  return {
    digests: [...superUser, ...(digestFile === undefined ? [] : readDigests(digestFile))],
    sasl: findSaslUser(options, settings),
  };
}

function readDigestSuperUser(settings: Settings): readonly Login[] {
  const path = passwordPath(settings);
  return existsSync(path) ? [{ name: 'super', password: readSecret(path).trim() }] : [];
}

/** Unlike SASL credentials, these never go into a JAAS file, so its restrictions do not apply. A name can have several passwords. */
function readDigests(path: string): readonly Login[] {
  const logins = readSecret(path)
    .replace(/^\ufeff/, '')
    .split(/[\r\n]/)
    .filter((line) => line.trim() !== '')
    .map((line) => {
      const [, name, password] = /^(?!\s)([^:\p{Cc}]+):(.+)$/su.exec(line) ?? [];
      return name && password ? { name, password } : undefined;
    });
  if (logins.length > 0 && logins.every((login) => login !== undefined)) return logins;
  throw new OperationalError(
    exitCodes.usage,
    credentialsInvalid(`--digest-file=${path}`, 'lines of NAME:PASSWORD'),
  );
}

/** Returns the login for --sasl-user. Without that flag or --host, defaults to ZK_SUPER_USER if it is a SASL user. */
function findSaslUser(options: UndeleteOptions, settings: Settings): Login | undefined {
  const { superUser } = settings.values;
  // A user-supplied zoo.cfg excludes ZK_SASL_USERS from the server's settings, but this command still needs the password.
  const source = settings.origins.saslUsers
    ? settings
    : resolveSettings({ flags: new Map(), environment: process.env, files: readSettingFiles(process.env) });
  const requested = options['sasl-user'];
  const localSuperUser =
    options.host === undefined && superUser?.scheme === 'sasl' ? superUser.name : undefined;
  const login = source.values.saslUsers?.find(({ name }) => name === (requested ?? localSuperUser));
  if (login || requested === undefined) return login;
  for (const candidate of [settings, source]) assertValid(candidate, 'saslUsers');
  throw new OperationalError(
    exitCodes.usage,
    credentialsInvalid(`--sasl-user=${requested}`, 'a user in ZK_SASL_USERS'),
  );
}

/** An invalid setting has its default value, which would hide the mistake. */
function assertValid({ invalid, problems }: Settings, name: SettingName): void {
  if (!invalid.has(name)) return;
  const errors = problems.filter(({ severity }) => severity === 'error');
  throw new OperationalError(exitCodes.usage, errors);
}

function readSecret(path: string): string {
  return attemptRead(path, () => readFileSync(path === '-' ? standardInput : path, 'utf8'));
}
