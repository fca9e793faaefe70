// Reports quotes and stray arguments in the variables of zkServer.sh, which passes them on unchanged, wherever they keep Java
// from starting.
import { quote, visiblePart } from '../../base/problem.ts';
import { isSecretName } from '../../settings/misplaced-secrets.ts';
import type { ConfigContext } from '../context.ts';
import { jmxVariable } from '../jvm/flags.ts';
import type { Finding } from './rule.ts';

export function checkZkServerVariables(context: ConfigContext): readonly Finding[] {
  const { jvmEnvironment: variables, settings, userScripts, startsServer, isPreview } = context;
  const portName = variables.KAFKA_JMX_PORT?.trim() === variables.JMXPORT ? 'KAFKA_JMX_PORT' : 'JMXPORT';
  return [
    ['SERVER_JVMFLAGS', findMainClass(variables.SERVER_JVMFLAGS)] as const,
    ['JVMFLAGS', findMainClass(variables.JVMFLAGS)] as const,
    [portName, jmxVariable(variables) && variables.JMXPORT] as const,
    ['ZK_SERVER_HEAP', settings.invalid.has('heapSize') ? undefined : variables.ZK_SERVER_HEAP] as const,
  ].flatMap(([subject, word = '']) => {
    if (!/["']/.test(word))
      return subject.endsWith('JVMFLAGS') ? checkMainClass(subject, word, variables[subject] ?? '') : [];
    const message = `${subject} has literal quotes, so Java would fail to start: ${quote(visiblePart(variables[subject] ?? '', word))}`;
    const fix = `remove the quotes from the value of ${subject}${subject.endsWith('JVMFLAGS') ? '; move any flag that contains a space to JAVA_TOOL_OPTIONS, with its quotes' : ''}`;
    // A sourced script, or a script that runs after zk-gen-config, can change the variable. Not every zkEnv.sh reads the heap.
    const isCertain = (startsServer || isPreview) && userScripts.length === 0 && subject !== 'ZK_SERVER_HEAP';
    return { subject, message, fix, ...(!isCertain && { severity: 'warning', isExemptFromStrict: true }) };
  });
}

/** A qualified class name may be a deliberate launcher. */
function checkMainClass(subject: string, word: string, flags: string): readonly Finding[] {
  if (word === '' || /^[a-z_]\w*(?:\.[a-z_][\w$]*)+$/i.test(word)) return [];
  // A space before or inside a password makes the rest of it an argument.
  const shown = flags.split(/[\s=]/).some(isSecretName) ? '[hidden]' : word;
  const message = `${subject} has an argument that is not a flag, so Java would treat it as the main class: ${quote(shown)}`;
  const fix = `keep only flags in ${subject}, without comments or $VARIABLE references; move any flag that contains a space to JAVA_TOOL_OPTIONS, in quotes`;
  return [{ subject, message, fix, severity: 'warning', isExemptFromStrict: true }];
}

/** Java takes the first word that is neither an option, an option's argument nor an argument file. */
function findMainClass(flags = ''): string | undefined {
  const words = flags.match(/\S+/g) ?? [];
  const mayTakeArgument = /^(?:--[\w-]+|-cp|-classpath|-p|@.*)$/;
  return words.find((word, index) => !/^[-@]/.test(word) && !mayTakeArgument.test(words[index - 1] ?? ''));
}
