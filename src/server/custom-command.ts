// Warns if a custom container command will run zkServer.sh without a zoo.cfg. That works in the official image, which
// generates zoo.cfg before any command. zk-entrypoint generates it only when it starts the server itself, because only then
// can it check the volume and the peers.

import { existsSync, statSync } from 'node:fs';
import { basename } from 'node:path';
import { findExecutable } from '../base/exec.ts';
import { ignoreErrors, readText } from '../base/files.ts';
import { readHost } from '../base/host.ts';
import type { Problem } from '../base/problem.ts';
import { readSettings } from './load-settings.ts';

const serverStart = /\bzkServer\.sh["']?\s+(?:--config\s+(\S+)\s+)?start(?:-foreground)?\b/;
const kafkaStart =
  /([\w./-]*\bzookeeper-server-start(?:\.sh)?)(?![\w.-])(?: +-daemon)?(?: +["']?([^\s;&|"']+))?/;
/** Matches a command that generates a configuration, writes one, or selects another one. */
const providesConfiguration =
  /zk-entrypoint|zk-gen-config|zkGenConfig|entrypoint\.sh|setup\.sh|docker\/configure|\.cfg\b|ZOOCFG/;
const maxScriptBytes = 64 * 1024;

/** The check only searches the command's text, so it can be wrong, and the command runs regardless. */
export function checkCustomCommand(
  command: readonly [string, ...string[]],
  environment: NodeJS.ProcessEnv,
): Problem | undefined {
  const code = `${command.join(' ')}\n${readScript(command, environment)}`;
  const kafkaProblem = checkKafkaStart(code, environment);
  if (kafkaProblem) return kafkaProblem;
  const [startCommand, configArgument] = serverStart.exec(code) ?? [];
  if (startCommand === undefined || providesConfiguration.test(code)) return undefined;
  // Remove the shell's quotes, and expand $NAME and ${NAME}.
  const confDir = configArgument
    ?.replace(/["']/g, '')
    .replace(/\$\{?(\w+)\}?/g, (text, name) => environment[name] ?? text);
  // A relative path or an unknown variable cannot be resolved here, because the command may change or define it.
  if (confDir !== undefined && !/^\/[^$`]*$/.test(confDir)) return undefined;
  const { settings } = readSettings(new Map(), environment, readHost(environment));
  const zooCfg = `${confDir || environment.ZOOCFGDIR || settings.values.confDir}/${environment.ZOOCFG || 'zoo.cfg'}`;
  if (existsSync(zooCfg)) return undefined;
  return {
    id: 'command-lacks-configuration',
    severity: 'warning',
    subject: startCommand,
    message: `the command runs ${startCommand}, but ${zooCfg} does not exist; a custom command runs unchanged, without a generated configuration`,
    fix: `replace ${startCommand}, including its directory, with: exec zk-entrypoint`,
  };
}

/** Reports Kafka's script for starting ZooKeeper, which Confluent's image has, if it is not installed. */
function checkKafkaStart(code: string, environment: NodeJS.ProcessEnv): Problem | undefined {
  const [, subject, file] = kafkaStart.exec(code) ?? [];
  if (subject === undefined || existsSync(findExecutable(subject, environment.PATH) ?? '')) return undefined;
  const { confDir } = readSettings(new Map(), environment, readHost(environment)).settings.values;
  const keepFile = `; to keep the settings in ${file}, mount it at ${confDir}/zoo.cfg and unset the ZOOKEEPER_ variables`;
  return {
    id: 'kafka-start-script-missing',
    severity: 'warning',
    subject,
    message: `the command runs ${subject}, a Kafka script that this image does not have`,
    fix: `remove the command, or replace ${subject} and its arguments with: exec zk-entrypoint${file ? keepFile : ''}`,
  };
}

/** Returns the code of the script that the command runs, directly or as a shell's argument. Returns '' if there is none. */
function readScript([name, ...args]: readonly [string, ...string[]], { PATH }: NodeJS.ProcessEnv): string {
  const isShell = /^(?:ba|da)?sh$/.test(basename(name));
  // A shell's operand is a script, as in `sh SCRIPT`, or a command line, as in `sh -c 'exec SCRIPT ARGS'`.
  const operand = isShell ? args.find((arg) => !arg.startsWith('-'))?.replace(/^exec /, '') : name;
  const script = operand?.split(' ')[0];
  // Skip zkServer.sh itself. Its text mentions zoo.cfg, so it would seem to provide a configuration.
  if (!script || basename(script) === 'zkServer.sh') return '';
  const path = findExecutable(script, PATH) ?? script;
  const stats = ignoreErrors(() => statSync(path));
  const text = stats?.isFile() && stats.size <= maxScriptBytes ? ignoreErrors(() => readText(path)) : '';
  return text?.replace(/^\s*#.*$/gm, '') ?? '';
}
