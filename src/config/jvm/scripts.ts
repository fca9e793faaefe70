// Reads the user's zookeeper-env.sh and java.env without running them, to find the JVM flags and variables that they set.
// The result is an approximation that serves validation. The server gets its flags from the scripts themselves.

import { type ConfFiles, scriptNames } from '../conf-files.ts';
import { type JvmFlag, splitFlags } from './flags.ts';

export interface Script {
  readonly path: string;
  readonly text: string;
}

/**
 * Returns the existing scripts that the server will source, in order. A "stock" java.env is an unedited one from ZooKeeper or
 * another image. Startup normally overwrites it, but leaves it in use next to a user-supplied zoo.cfg.
 */
export function findUserScripts(confFiles: ConfFiles, hasCustomZooCfg: boolean): readonly Script[] {
  return scriptNames
    .flatMap((name) => confFiles[name] ?? [])
    .filter(({ author }) => author === 'user' || (author === 'stock' && hasCustomZooCfg));
}

/** Matches the value in a shell assignment, with or without quotes. */
const assignedValue = String.raw`(?:"[^"]*"|'[^']*'|[^\s;"'])*`;
const clientAssignment = new RegExp(String.raw`\bCLIENT_JVMFLAGS\+?=${assignedValue}`, 'g');
const serverAssignment = new RegExp(String.raw`\b(?:SERVER_)?JVMFLAGS\+?=${assignedValue}`, 'g');
const branching = /\b(?:if|case|for|while|function|return)\b|&&|\|\||\(\)/;

/** Returns every flag that the script may pass to the server, including those that it first stores in another variable. */
export function possibleFlags(script: Script): readonly JvmFlag[] {
  const code = readCode(script).replace(clientAssignment, '');
  return extractFlags(script.path, `${convertServerHeap(code)} ${code}`);
}

/** Returns the flags that the script passes to the server on every run. For a script with branches, returns none. */
export function certainFlags(script: Script): readonly JvmFlag[] {
  const code = readCode(script);
  if (branching.test(code)) return [];
  return extractFlags(
    script.path,
    [convertServerHeap(code), ...(code.match(serverAssignment) ?? [])].join(' '),
  );
}

/** zkEnv.sh turns ZK_SERVER_HEAP, a number of MiB, into an -Xmx flag that precedes all other flags. */
function convertServerHeap(code: string): string {
  return [...code.matchAll(/\bZK_SERVER_HEAP=["']?(\d+)\b/g)].map(([, size]) => `-Xmx${size}m`).join(' ');
}

/** True if a script may skip the flag, or computes its value. An extracted flag ends at its first quote. */
export function isDecidedByScript(scripts: readonly Script[], { flag, from }: JvmFlag): boolean {
  const script = scripts.find(({ path }) => path === from);
  if (!script) return false;
  const isCertain = certainFlags(script).some((certain) => certain.flag === flag);
  return !isCertain || /=$|[$`}\\]/.test(flag) || script.text.includes(`${flag}"$`);
}

/** Returns the path of the first script whose code, without comments, matches the pattern. */
export function findScript(scripts: readonly Script[], pattern: RegExp): string | undefined {
  return scripts.find((script) => pattern.test(readCode(script)))?.path;
}

/** Returns the path of a script that mentions a heap size. */
export function findHeapScript(scripts: readonly Script[]): string | undefined {
  return findScript(scripts, /-Xm[sx]|-XX:(?:Max|Initial)HeapSize|\bZK_SERVER_HEAP\b/);
}

/** True if a script mentions a heap size, or runs code that is not in its text. */
export function maySetHeap(scripts: readonly Script[]): boolean {
  const runsOtherCode = /(?:^|[;&|{()]|\b(?:then|else|do))\s*(?:\.|source|eval)\s/m;
  return (findHeapScript(scripts) ?? findScript(scripts, runsOtherCode)) !== undefined;
}

/** Returns the path of a script that sets JAVA_HOME, which can make zkServer.sh select a different Java runtime. */
export function findJavaHomeScript(scripts: readonly Script[]): string | undefined {
  return findScript(scripts, /\bJAVA_HOME=/);
}

/** Returns the path of a script that enables JMX. */
export function findJmxScript(scripts: readonly Script[]): string | undefined {
  return findScript(scripts, /\bJMXPORT=|\bJMXDISABLE=\W?false/);
}

/** Returns the path of a script that assigns a variable without including its previous value. */
export function findOverwritingScript(scripts: readonly Script[], name: string): string | undefined {
  const assignments = new RegExp(String.raw`\b${name}=${assignedValue}`, 'g');
  const reference = new RegExp(String.raw`\$\{?${name}\b`);
  const overwrites = (script: Script) =>
    readCode(script)
      .match(assignments)
      ?.some((assignment) => !reference.test(assignment));
  return scripts.find(overwrites)?.path;
}

/** Like `findOverwritingScript`, but only if the value is certainly lost: the script has no branches, and no script reads it. */
export function findDiscardingScript(scripts: readonly Script[], name: string): string | undefined {
  if (readsVariable(scripts, name)) return undefined;
  return findOverwritingScript(
    scripts.filter((script) => !branching.test(readCode(script))),
    name,
  );
}

export function readsVariable(scripts: readonly Script[], name: string): boolean {
  return findScript(scripts, new RegExp(String.raw`\$\{?${name}\b`)) !== undefined;
}

/**
 * True if Windows line endings break a flag in a script or a variable. The shell keeps a carriage return in the last word of a
 * line. After a keyword, that is a syntax error, at which the script ends.
 */
export function isBrokenByCarriageReturn(text: string, flag: string): boolean {
  const code = readCode({ path: '', text });
  const [before = '', after = ''] = [code.slice(0, code.lastIndexOf(flag)), code.split(flag).at(-1)];
  return code.includes(flag) && (/^["']*\r/.test(after) || /\b(?:then|do|in)\r/.test(before));
}

/** Removes the script's comments, joins its continued lines, and expands $ZOOCFGDIR and $ZOO_CONF_DIR. */
function readCode({ path, text }: Script): string {
  const confDir = path.slice(0, path.lastIndexOf('/'));
  return text
    .replace(/(?<=^|\s)#.*$/gm, '')
    .replaceAll('\\\n', '')
    .replace(/\$\{(?:ZOOCFGDIR|ZOO_CONF_DIR)\}|\$(?:ZOOCFGDIR|ZOO_CONF_DIR)\b/g, confDir);
}

function extractFlags(path: string, code: string): readonly JvmFlag[] {
  // The shell syntax that can adjoin a flag: the `=` in JVMFLAGS=-Xmx1g, a quote or semicolon, and ${NAME:+ $NAME}.
  const shellSyntax = /=(?=-[A-Za-z-])|["';]|\$\{(\w+):\+ \$\1\}/g;
  const words = code.replace(shellSyntax, ' ');
  return splitFlags(path, words).filter(({ flag }) => flag.startsWith('-') && !isComputedHeapFlag(flag));
}

/**
 * True if the size is known only when the script runs: -Xmx${HEAP}m, "-Xmx512"$UNIT, or the end of ${FLAGS:-... -Xmx1g} or
 * an array.
 */
function isComputedHeapFlag(flag: string): boolean {
  return /^-(?:Xm[sx]|XX:(?:Max|Initial)HeapSize=)(?:$|[1-9]\d{0,5}$|.*[$`})])/.test(flag);
}
