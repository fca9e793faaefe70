// Chooses how JMX is served if the Confluent image's variables open its port. That image's flags can require a password or
// TLS, but zkServer.sh appends its own flags, which turn both off unless JMXAUTH and JMXSSL are true. JMX must never be less
// protected than the user's flags request, and enabling a protection must not keep the server from starting.

import type { Problem } from '../../base/problem.ts';
import type { Settings } from '../../settings/resolve.ts';
import { parseProperties } from '../../zookeeper/zoo-cfg.ts';
import {
  asReadByJvm,
  findProperty,
  findPropertyValue,
  type JvmEnvironment,
  type JvmFlag,
  splitFlags,
} from './flags.ts';
import { findScript, isDecidedByScript, type Script } from './scripts.ts';

export interface JmxChoice {
  readonly authenticates: boolean;
  readonly usesTls: boolean;
  /** True if Java cannot read a TLS file, so TLS must be off even if JMXSSL requests it. */
  readonly isTlsUnusable: boolean;
  /** The JVM flags that override the user's flags. */
  readonly overrides: readonly string[];
  readonly problems: readonly Problem[];
}

interface JmxInputs {
  readonly settings: Settings;
  readonly jvmEnvironment: JvmEnvironment;
  readonly jvmFlags: readonly JvmFlag[];
  readonly userScripts: readonly Script[];
}

/** Returns no text if the server's user cannot read the file. A private file has no permissions for other users. */
export type ReadJmxFile = (path: string) => {
  readonly text?: string;
  readonly isPrivate?: boolean;
  readonly isAbsent?: boolean;
};

/** Looks up a property by the part of its name that follows `prefix`. */
type Properties = (name: string) => string | undefined;

/** A reason why JMX cannot admit a client. */
interface Obstacle {
  readonly reason: string;
  readonly fix: string;
}

const prefix = 'com.sun.management.jmxremote.';
const keyStoreProperty = 'javax.net.ssl.keyStore';
/** With one of these options, Java opens the stores at startup, and exits if it cannot. */
const eagerTlsOptions = ['ssl.config.file', 'ssl.enabled.protocols', 'ssl.enabled.cipher.suites'];
const tlsOptions = [...eagerTlsOptions, 'ssl.need.client.auth'];

/** With a login configuration, Java opens no password file. An empty access file then admits no user. */
const rejectAllFlags = [`-D${prefix}login.config=none`, `-D${prefix}access.file=/dev/null`];

/** Java opens the TLS files only with TLS. Binding to loopback keeps remote clients from sending a password in plaintext. */
const withoutTlsFlags = [`-D${prefix}registry.ssl=false`, `-D${prefix}host=127.0.0.1`];

/** Returns undefined if the Confluent image's variables are not read, or if no JMX port opens. */
export function chooseJmx(inputs: JmxInputs, readFile: ReadJmxFile): JmxChoice | undefined {
  const { settings, jvmEnvironment } = inputs;
  const { JMXPORT, JMXDISABLE, JMXAUTH, JMXSSL, KAFKA_JMX_OPTS } = jvmEnvironment;
  if (settings.values.dialect !== 'confluent' || !JMXPORT || (JMXDISABLE && JMXDISABLE !== 'false'))
    return undefined;
  const flags = asReadByJvm(inputs.jvmFlags, jvmEnvironment).flatMap((flag) =>
    expandFlagFile(flag, readFile),
  );
  const configPath = findPropertyValue(flags, 'com.sun.management.config.file');
  const fromFile = new Map(configPath ? parseProperties(readFile(configPath).text ?? '') : []);
  const get: Properties = (name) => findPropertyValue(flags, prefix + name) ?? fromFile.get(prefix + name);

  // Java enables both protections by default. The Confluent image turns them off only if KAFKA_JMX_OPTS is empty.
  const namesFile = Boolean(configPath) || ['password.file', 'access.file', 'login.config'].some(get);
  const hasKeyStore = Boolean(findProperty(flags, keyStoreProperty) ?? get('ssl.config.file'));
  const hasTlsOption = isTrue(get('registry.ssl')) || tlsOptions.some(get);
  // JMXAUTH with a password file works in zkServer.sh, and TLS without a key store would only lock its clients out.
  const expectsTls =
    hasTlsOption || (hasKeyStore ? namesFile || Boolean(KAFKA_JMX_OPTS) : namesFile && !isTrue(JMXAUTH));
  const authenticates = isTrue(JMXAUTH) || isTrue(get('authenticate') ?? String(namesFile));
  const requestsTls = isTrue(JMXSSL) || isTrue(get('ssl') ?? String(expectsTls));

  const tls = requestsTls || isTrue(get('registry.ssl')) ? inspectTlsFiles(inputs, flags, get, readFile) : {};
  const loginObstacle = authenticates ? checkLoginFiles(get, readFile, isTrue(JMXAUTH)) : undefined;
  const rejectsAll = Boolean(tls.obstacle ?? loginObstacle);
  const usesTls = requestsTls && !tls.obstacle;
  return {
    authenticates: authenticates || rejectsAll,
    usesTls,
    isTlsUnusable: tls.obstacle !== undefined,
    overrides: [
      ...choosePortFlags(inputs, flags, get, usesTls),
      ...(tls.obstacle ? withoutTlsFlags : []),
      ...(rejectsAll ? rejectAllFlags : []),
    ],
    problems: [tls.obstacle, loginObstacle, tls.warning].flatMap((obstacle) =>
      obstacle ? rejectsClients(JMXPORT, obstacle) : [],
    ),
  };
}

/** Replaces a flag that names a file of flags with those flags. */
function expandFlagFile(jvmFlag: JvmFlag, readFile: ReadJmxFile): readonly JvmFlag[] {
  const path = /^(?:@|-XX:VMOptionsFile=)(.+)/.exec(jvmFlag.flag)?.[1];
  return path === undefined
    ? [jvmFlag]
    : splitFlags(path, readFile(path).text?.replace(/(?<!\S)#.*|["']/g, ''));
}

function isTrue(text: string | undefined): boolean {
  return text?.toLowerCase() === 'true';
}

/**
 * Puts the JMX connector on KAFKA_JMX_PORT, where the RMI registry listens, so that publishing that port is enough. The JVM
 * exits if only one of the two uses TLS, so the connector then needs its own port.
 */
function choosePortFlags(
  { jvmEnvironment, userScripts }: JmxInputs,
  flags: readonly JvmFlag[],
  get: Properties,
  usesTls: boolean,
): readonly string[] {
  const { JMXPORT, JMXSSL, KAFKA_JMX_PORT, KAFKA_JMX_OPTS = '' } = jvmEnvironment;
  // As in the Confluent image, the port overrides KAFKA_JMX_OPTS, but no other variable.
  const portFlag = findProperty(flags, `${prefix}rmi.port`)?.flag;
  const hasOwnPort = portFlag !== undefined && !KAFKA_JMX_OPTS.split(/\s+/).includes(portFlag);
  const isAlreadyShared = get('rmi.port') === JMXPORT;
  if (!isAlreadyShared && (hasOwnPort || KAFKA_JMX_PORT?.trim() !== JMXPORT)) return [];

  // JMXSSL leaves the registry in plaintext, and its existing clients rely on that.
  const hasTlsVariable = isTrue(JMXSSL) || findScript(userScripts, /\bJMXSSL=(?!\W?false)/) !== undefined;
  const registryUsesTls = isTrue(get('registry.ssl') ?? String(usesTls && !hasTlsVariable));
  const canShare = registryUsesTls === (usesTls || hasTlsVariable);
  if (!canShare) return isAlreadyShared ? [`-D${prefix}rmi.port=0`] : [];
  return [`-D${prefix}rmi.port=${JMXPORT}`, ...(registryUsesTls ? [`-D${prefix}registry.ssl=true`] : [])];
}

/** Has an `obstacle` if TLS must be turned off, and a `warning` if it stays on although every handshake may fail. */
type TlsFinding = Partial<Record<'obstacle' | 'warning', Obstacle | undefined>>;

function inspectTlsFiles(
  { jvmEnvironment, userScripts }: JmxInputs,
  flags: readonly JvmFlag[],
  get: Properties,
  readFile: ReadJmxFile,
): TlsFinding {
  // These two variables follow the flags that turn TLS off and reject the clients, and could undo them.
  const hasLaterFlags =
    jvmEnvironment._JAVA_OPTIONS?.includes(prefix) || findScript(userScripts, /\bJVMFLAGS\+?=.*jmxremote/s);
  const result = hasLaterFlags ? 'warning' : 'obstacle';
  const checkStore = (title: string, path = ''): TlsFinding | undefined => {
    const obstacle = checkFile(title, path, readFile, 'readable');
    if (!obstacle || mayCreateStore(userScripts, path)) return undefined;
    const [script] = userScripts;
    if (!script || !readFile(path).isAbsent) return { [result]: obstacle };
    // Any script may call a helper that creates the store.
    const fix = `${obstacle.fix}; or, if a script creates it, name the file in ${script.path}, such as in a comment`;
    if (eagerTlsOptions.some((name) => get(name) !== undefined)) return { [result]: { ...obstacle, fix } };
    return { warning: { reason: `${obstacle.reason}, unless a script creates it`, fix } };
  };

  const configPath = get('ssl.config.file');
  if (configPath === undefined) {
    const [flag, path] = [findProperty(flags, keyStoreProperty), findPropertyValue(flags, keyStoreProperty)];
    if (path === 'NONE' || (flag && isDecidedByScript(userScripts, flag))) return {};
    return path ? (checkStore('key store', path) ?? {}) : { warning: noKeyStore };
  }

  // With this file, Java ignores the stores in the flags, and opens even NONE or an empty value as a path.
  const obstacle = checkFile('TLS configuration file', configPath, readFile, 'private');
  const text = readFile(configPath).text;
  if (obstacle || text === undefined) return { obstacle };
  const stores = new Map(parseProperties(text));
  const keyStore = stores.get(keyStoreProperty);
  const keyFinding = keyStore ? checkStore('key store', keyStore) : { [result]: noKeyStore };
  return keyFinding ?? checkStore('trust store', stores.get('javax.net.ssl.trustStore')) ?? {};
}

/** The scripts run after this check, so a script that names the file outside its flag may still create it. */
function mayCreateStore(scripts: readonly Script[], path: string): boolean {
  const name = path.slice(path.lastIndexOf('/') + 1);
  return scripts.some(({ text }) => text.replace(/-D\S+/g, '').includes(name));
}

/** Describes why the JVM would exit instead of enabling authentication. */
function checkLoginFiles(
  get: Properties,
  readFile: ReadJmxFile,
  mayUseDefaultFile: boolean,
): Obstacle | undefined {
  const accessObstacle = checkFile('access file', get('access.file'), readFile, 'readable');
  if (accessObstacle !== undefined || get('login.config')) return accessObstacle;
  if (!get('password.file') && !mayUseDefaultFile) return noPasswordFile;
  return checkFile('password file', get('password.file'), readFile, 'private');
}

function checkFile(
  title: string,
  path: string | undefined,
  readFile: ReadJmxFile,
  requirement: 'readable' | 'private',
): Obstacle | undefined {
  // A path that a script computes is unknown until the script runs.
  if (!path || /[$`]/.test(path)) return undefined;
  const file = readFile(path);
  const fix = `mount the ${title} at ${path} ${asPrivateFile}`;
  if (file.text === undefined) return { reason: `the server's user cannot read ${path}`, fix };
  return requirement === 'private' && !file.isPrivate
    ? { reason: `other users can access ${path}`, fix }
    : undefined;
}

const flagVariable = 'KAFKA_JMX_OPTS (or ZK_JVM_FLAGS, if that is set)';
const asPrivateFile = "with mode 0400 and the server's user as its owner";
const noPasswordFile: Obstacle = {
  reason: 'authentication is on, but no password file is set',
  fix: `mount a password file ${asPrivateFile}, and name it in ${flagVariable} with the property ${prefix}password.file`,
};
/** The AdminServer would show a password in a flag. */
const noKeyStore: Obstacle = {
  reason: 'TLS is on, but no key store is set',
  fix: `set ${keyStoreProperty} and ${keyStoreProperty}Password in a properties file ${asPrivateFile}, and add -D${prefix}ssl.config.file=FILE to ${flagVariable}; or, to send JMX traffic in plaintext, set -D${prefix}ssl=false there, and remove any JMXSSL or registry.ssl`,
};

function rejectsClients(port: string, { reason, fix }: Obstacle): Problem {
  const message = `JMX on port ${port} rejects every client, because ${reason}`;
  return {
    id: 'jmx-rejects-clients',
    severity: 'warning',
    isExemptFromStrict: true,
    subject: 'JMX',
    message,
    fix,
  };
}
