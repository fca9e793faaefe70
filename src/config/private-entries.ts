// Keeps the secrets in ZK_EXTRA_CONFIG off the data volume. Unless membership is static, zoo.cfg is on the volume, and
// ZooKeeper rewrites it as a world-readable file. ZooKeeper turns most keys into system properties, so JVM flags can replace
// those lines. The flags go in a private argument file (`java @FILE`), so that the process list shows only the file's path.

import { hasSecret } from '../base/problem.ts';
import type { ConfigEntry } from '../zookeeper/zoo-cfg.ts';
import { fallbackDirectory, generatedHeader } from './conf-files.ts';
import type { ConfigContext } from './context.ts';
import { findJavaHomeScript } from './jvm/scripts.ts';

export interface PrivateEntries {
  /** The entries that go in zoo.cfg. */
  readonly lines: readonly ConfigEntry[];
  readonly jvmFlags: readonly string[];
  readonly files: readonly PrivateFile[];
}

interface PrivateFile {
  readonly path: string;
  readonly text: string;
  readonly redactedText: string;
  readonly mode: number;
}

const keyStorePassword = 'ssl.keyStore.password';

/** The path of a password file is not a secret. */
export function isSecretEntry([key, value]: ConfigEntry): boolean {
  return !/(?:path|file|location)$/i.test(key) && hasSecret(`${key}=${value}`);
}

export function separateSecrets(context: ConfigContext, lines: readonly ConfigEntry[]): PrivateEntries {
  const canMove = context.mode !== 'static' && readsArgumentFiles(context);
  const moved = lines.filter((line) => canMove && isSecretEntry(line) && worksAsFlag(line, context, lines));
  if (moved.length === 0) return { lines, jvmFlags: [], files: [] };
  const directory = fallbackDirectory(context.settings.values.confDir);
  const argumentFile = {
    path: `${directory}/secret-flags`,
    text: renderArguments(moved, (value) => value.replace(/[\\"]/g, '\\$&')),
    redactedText: renderArguments(moved, () => '[hidden]'),
    mode: 0o600,
  };
  // zk-ok finds the key store's password through zoo.cfg, so a moved password also needs a file that zoo.cfg names.
  const passwordFiles = moved
    .filter(([key]) => key === keyStorePassword && !new Map(lines).has(`${key}Path`))
    .map(([key, text]) => ({ path: `${directory}/${key}`, text, redactedText: '[hidden]\n', mode: 0o600 }));
  return {
    lines: [
      ...lines.filter((line) => !moved.includes(line)),
      ...passwordFiles.map(({ path }): ConfigEntry => [`${keyStorePassword}Path`, path]),
    ],
    jvmFlags: [`@${argumentFile.path}`],
    files: [argumentFile, ...passwordFiles],
  };
}

/** Argument files need Java 9 or newer. A script that sets JAVA_HOME may select an older runtime. */
function readsArgumentFiles({ installation, userScripts }: ConfigContext): boolean {
  return (installation.java?.release ?? 0) >= 9 && findJavaHomeScript(userScripts) === undefined;
}

function worksAsFlag(
  [key, value]: ConfigEntry,
  { settings }: ConfigContext,
  lines: readonly ConfigEntry[],
): boolean {
  // A metrics provider gets its keys from zoo.cfg, not from system properties.
  const hasProvider =
    settings.values.metricsPort !== undefined || new Map(lines).has('metricsProvider.className');
  if (key.startsWith('metricsProvider.') && hasProvider) return false;
  // Only printable ASCII is safe, because java decodes its arguments by the locale, which in a container is often ASCII.
  return /^[ -~]*$/.test(value);
}

function renderArguments(entries: readonly ConfigEntry[], format: (value: string) => string): string {
  const flags = entries.map(([key, value]) => `"-Dzookeeper.${key}=${format(value)}"\n`);
  return `# ${generatedHeader}\n${flags.join('')}`;
}
