// Translates EXTRA_ARGS and warns about JMX_PORT. Kafka's startup scripts read both in Confluent's image. Any application could
// use these names, so they are not in the table of Confluent's variables, and are read only once that image is detected.

import type { Problem } from '../../base/problem.ts';
import { quoteForShell } from '../../base/shell.ts';
import type { Environment } from '../../settings/sources.ts';
import type { Machine } from '../machine.ts';
import { type ConfiguredVariable, hasValue } from './variables.ts';

export interface KafkaLauncher {
  /** The JVM flags, which follow those of the other variables. */
  readonly variables: readonly ConfiguredVariable[];
  readonly problems: readonly Problem[];
}

export const noKafkaLauncher: KafkaLauncher = { variables: [], problems: [] };

/** kafka-run-class takes these arguments itself, and passes the rest to the JVM. */
const launcherArguments = /(?<!\S)-(?:name\s+\S+|loggc|daemon)(?!\S)/g;

export function readKafkaLauncher(environment: Environment, { fileExists }: Machine): KafkaLauncher {
  const name = 'EXTRA_ARGS';
  const flags = environment[name]?.replace(launcherArguments, '').match(/\S+/g) ?? [];
  // Confluent's image ships agents that this image lacks, and the JVM does not start without an agent's file.
  const missingAgents = flags.flatMap((flag) => {
    const path = /^-(?:javaagent|agentpath):([^=]+)/.exec(flag)?.[1];
    return path !== undefined && fileExists?.(path) === false ? [{ flag, path }] : [];
  });
  const kept = flags.filter((flag) => !missingAgents.some((agent) => agent.flag === flag)).join(' ');
  // The fix for a quoted value repeats its text, which must therefore be complete.
  const text = environment[name]?.trim().match(/^["'].*/s)?.[0] ?? kept;
  return {
    variables: text === '' ? [] : [{ name, displayName: name, text, definition: { treatedAs: 'jvm flags' } }],
    problems: [...missingAgents.map(({ path }) => agentMissing(name, path)), ...checkJmxPort(environment)],
  };
}

function agentMissing(subject: string, path: string): Problem {
  return {
    id: 'agent-missing',
    severity: 'warning',
    subject,
    message: `${subject} loads the agent ${path}, which does not exist; the server starts without it`,
    fix: 'mount the agent at that path, or remove its flag; for Prometheus, ZK_METRICS_PORT needs no agent',
  };
}

/**
 * Warns that JMX_PORT has no effect, unless another variable opens the JMX port. Translating JMX_PORT would open an
 * unauthenticated port on existing servers when zk-bootstrap is upgraded.
 */
function checkJmxPort({ JMX_PORT = '', KAFKA_JMX_PORT, JMXPORT }: Environment): readonly Problem[] {
  if (!hasValue(JMX_PORT) || KAFKA_JMX_PORT || JMXPORT) return [];
  return [
    {
      id: 'jmx-port-ignored',
      severity: 'warning',
      subject: 'JMX_PORT',
      message: 'JMX_PORT has no effect; a jmxremote.port flag, if you set one, still opens its port',
      fix: `unset JMX_PORT, or set KAFKA_JMX_PORT=${quoteForShell(JMX_PORT.trim())}, which opens JMX without authentication unless KAFKA_JMX_OPTS enables it`,
    },
  ];
}
