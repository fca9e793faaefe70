// Lists the inputs that startup recognizes but the server would not apply, each with its content as the operator meant it.
// lost-requirements.ts compares them with the effective configuration.

import { quote } from '../base/problem.ts';
import type { DroppedVariable } from '../compat/images/dropped-variables.ts';
import { asReadByJvm, findProperty, type JvmFlag, splitFlags } from '../config/jvm/flags.ts';
import { findDiscardingScript, isBrokenByCarriageReturn, readsVariable } from '../config/jvm/scripts.ts';
import { authenticationKeys, isMeantAsTrue, requirementsInFlags } from '../config/requirements.ts';
import { displayName, nativeName } from '../settings/resolve.ts';
import type { ConfigEntry } from '../zookeeper/zoo-cfg.ts';
import type { DroppedFile } from './read-dropped-files.ts';
import type { Plan } from './render.ts';
import type { Server } from './server.ts';

export interface DroppedInput extends Pick<DroppedFile, 'entries' | 'volumeDirs'> {
  readonly memberCount?: number | 'unknown';
  /** The path of a file, or the name of a variable. */
  readonly subject: string;
  /** Why the input has no effect. Completes "but". */
  readonly reason: string;
  readonly form: 'zoo.cfg' | 'lines' | 'flags';
  /** How to make the input take effect. Without that, its content has to move to the settings. */
  readonly correction?: string;
  /** How to start without the input. The default is to remove the file or to unset the variable. */
  readonly removal?: string;
}

/** The variables in which zkServer.sh takes flags. It splits them at spaces, but not at carriage returns. */
const flagVariables = ['SERVER_JVMFLAGS', 'JVMFLAGS'] as const;

/** @param lines the entries of the zoo.cfg that the server will read */
export function listDroppedInputs(
  server: Server,
  plan: Plan,
  lines: readonly ConfigEntry[],
): readonly DroppedInput[] {
  const { droppedFiles = [], droppedVariables = [], userScripts } = server;
  const isOverwritten = ({ path }: DroppedFile) => plan.files.some((file) => file.path === path);
  return [
    ...droppedFiles.filter((file) => file.kind !== 'script' || isOverwritten(file)).map(describeFile),
    ...droppedVariables
      // A script can pass the flags on.
      .filter(({ kind, name }) => kind !== 'jvm flags' || !readsVariable(userScripts, name))
      .map((variable) => describeVariable(variable, server)),
    ...flagVariables.flatMap((name) => findDiscardedVariable(server, name) ?? []),
    ...authenticationKeys.flatMap((key) => findMisreadValue(server, lines, key) ?? []),
  ];
}

/** Returns the user's flags as the JVM receives them, so that the last flag wins. */
export function listReceivedFlags({ jvmFlags, jvmEnvironment, userScripts }: Server): readonly JvmFlag[] {
  const discarded: readonly string[] = flagVariables.filter((name) =>
    findDiscardingScript(userScripts, name),
  );
  const texts = new Map([
    ...flagVariables.map((name) => [name, jvmEnvironment[name] ?? ''] as const),
    ...userScripts.map(({ path, text }) => [path, text] as const),
  ]);
  const received = jvmFlags
    .filter(({ from }) => !discarded.includes(from))
    .map(({ flag, from }) => ({
      flag: isBrokenByCarriageReturn(texts.get(from) ?? '', flag) ? `${flag}\r` : flag,
      from,
    }));
  return asReadByJvm(received, jvmEnvironment);
}

function describeFile({ path, kind, ...content }: DroppedFile): DroppedInput {
  return {
    ...content,
    subject: path,
    reason:
      kind === 'template' ? 'startup does not render the template' : 'startup would overwrite this edit',
    form: ({ 'zoo.cfg': 'zoo.cfg', script: 'flags', template: 'lines' } as const)[kind],
  };
}

function describeVariable(variable: DroppedVariable, { settings }: Server): DroppedInput {
  const subject = variable.name;
  const reason = 'it belongs to another image and has no effect';
  switch (variable.kind) {
    case 'zoo.cfg lines':
      return { subject, reason, form: 'lines', entries: variable.entries };
    case 'jvm flags':
      return {
        subject,
        reason,
        form: 'flags',
        entries: requirementsInFlags(splitFlags(subject, variable.text)),
      };
    case 'misspelled ZK_REQUIRE_AUTH':
      return {
        subject,
        reason: 'it is not a setting',
        form: 'lines',
        entries: [['enforce.auth.enabled', 'true']],
        correction: `rename it to ${nativeName(settings, 'requireAuth')}`,
      };
    case 'unreadable member list':
      return {
        subject,
        reason: 'its file cannot be read',
        form: 'lines',
        entries: [],
        memberCount: 'unknown',
        correction: 'mount the file so that this user can read it',
      };
  }
}

function findDiscardedVariable(
  { jvmEnvironment, userScripts }: Server,
  subject: (typeof flagVariables)[number],
): DroppedInput | undefined {
  const path = findDiscardingScript(userScripts, subject);
  if (path === undefined) return undefined;
  return {
    subject,
    reason: `${path} overwrites that variable`,
    form: 'flags',
    entries: requirementsInFlags(splitFlags(subject, jvmEnvironment[subject])),
    correction: `write ${subject}="$${subject} ..." in ${path}`,
  };
}

/** Returns the line or flag that decides on the key, if it is meant as true. That is a loss unless ZooKeeper reads it so too. */
function findMisreadValue(
  server: Server,
  lines: readonly ConfigEntry[],
  key: string,
): DroppedInput | undefined {
  const line = new Map(lines).get(key);
  const jvmFlag = findProperty(listReceivedFlags(server), `zookeeper.${key}`);
  const [subject, value] =
    line === undefined
      ? [jvmFlag?.from, jvmFlag?.flag.slice(jvmFlag.flag.indexOf('=') + 1)]
      : [server.customConfig?.path ?? displayName(server.settings, 'extraConfig'), line];
  if (subject === undefined || value === undefined || !isMeantAsTrue([key, value])) return undefined;
  const hasCarriageReturn = value.endsWith('\r');
  return {
    subject,
    reason: hasCarriageReturn
      ? `Windows line endings break its flag for ${key}`
      : `ZooKeeper reads its value ${quote(value)} for ${key} as false`,
    form: 'lines',
    entries: [[key, 'true']],
    correction: hasCarriageReturn ? 'remove its carriage returns' : 'write true, without quotes or a comment',
    removal: 'change the value to false',
  };
}
