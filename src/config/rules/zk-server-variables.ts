// Reports quotes and stray arguments in the variables of zkServer.sh, which passes them on unchanged, wherever they keep Java
// from starting.
import { findLastFlagName, quote } from '../../base/problem.ts';
import type { ConfigContext } from '../context.ts';
import { jmxVariable } from '../jvm/flags.ts';
import type { Finding } from './rule.ts';

const asWarning = { severity: 'warning', isExemptFromStrict: true } as const;

export function checkZkServerVariables(context: ConfigContext): readonly Finding[] {
  const { jvmEnvironment: variables, userScripts, startsServer, isPreview } = context;
  // A sourced script, or a script that runs after zk-gen-config, can change the variable.
  const certainty = (startsServer || isPreview) && userScripts.length === 0 ? {} : asWarning;
  const portName = variables.KAFKA_JMX_PORT?.trim() === variables.JMXPORT ? 'KAFKA_JMX_PORT' : 'JMXPORT';
  return [
    ...checkFlags('SERVER_JVMFLAGS', variables.SERVER_JVMFLAGS),
    ...checkFlags('JVMFLAGS', variables.JVMFLAGS),
    ...checkNumber(portName, jmxVariable(variables) && variables.JMXPORT),
  ].map((finding) => ({ ...finding, ...certainty }));
}

function checkNumber(subject: string, text = ''): readonly Finding[] {
  if (!/["']/.test(text)) return [];
  const message = `${subject} has literal quotes, so Java would fail to start: ${quote(text)}`;
  return [{ subject, message, fix: `remove the quotes from the value of ${subject}` }];
}

function checkFlags(subject: string, flags = ''): readonly Finding[] {
  const words = flags.match(/\S+/g) ?? [];
  const index = findMainClassIndex(words);
  const word = words[index];
  // A qualified class name may be a deliberate launcher.
  if (word === undefined || /^[a-z_]\w*(?:\.[a-z_][\w$]*)+$/i.test(word)) return [];
  const previous = findLastFlagName(words.slice(0, index));
  const position = previous === undefined ? 'at its start' : `after ${previous}`;
  // Unlike the JVM's own variables, such as JAVA_TOOL_OPTIONS, an argument file is not logged.
  const useFile =
    'write any flag that contains a space to a file, in quotes, and replace the flag with @FILE (Java 9 or newer)';
  if (/["']/.test(word)) {
    const message = `${subject} has literal quotes ${position}, so Java would fail to start`;
    return [{ subject, message, fix: `remove the quotes from the value of ${subject}; ${useFile}` }];
  }
  const message = `${subject} has an argument that is not a flag ${position}, so Java would treat it as the main class`;
  const fix = `keep only flags in ${subject}, without comments or $VARIABLE references; ${useFile}`;
  return [{ subject, message, fix, ...asWarning }];
}

/** Java takes the first word that is neither an option, an option's argument nor an argument file. */
function findMainClassIndex(words: readonly string[]): number {
  const mayTakeArgument = /^(?:--[\w-]+|-cp|-classpath|-p|@.*)$/;
  return words.findIndex(
    (word, index) => !/^[-@]/.test(word) && !mayTakeArgument.test(words[index - 1] ?? ''),
  );
}
