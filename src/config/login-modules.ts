// Finds Kafka's login modules in a JAAS file. The Confluent image has them on its class path; ZooKeeper releases do not.

import type { Settings } from '../settings/resolve.ts';
import { findProperty, type GivenFlag } from './jvm-flags.ts';

export const loginProperty = 'java.security.auth.login.config';

export interface LoginModule {
  readonly path: string;
  readonly section: string;
  readonly className: string;
}

const stringsAndComments = /"(?:\\.|[^"\\])*"|\/\/.*|\/\*[\s\S]*?\*\//g;
const requiredKafkaModule = /((?:org\.apache\.kafka|io\.confluent)\.[\w.]+)\s+(?:required|requisite)\b/gi;

/** The modules that the server would load. Other sections are ignored, because brokers often share the file. */
export function kafkaLoginModules(
  { settings, allJvmFlags }: { readonly settings: Settings; readonly allJvmFlags: readonly GivenFlag[] },
  read: (path: string) => string | undefined,
): readonly LoginModule[] {
  const property = (name: string) => findProperty(allJvmFlags, name)?.flag.replace(/^[^=]*=+/, '');
  const key = (name: string) => settings.values.extraConfig?.findLast(([other]) => other === name)?.[1];
  const path = property(loginProperty)?.replace(/^file:/, '');
  if (path === undefined) return [];
  const loaded = [key('sasl.serverconfig') ?? property('zookeeper.sasl.serverconfig') ?? 'Server'];
  if (key('quorum.auth.enableSasl') === 'true') {
    loaded.push(
      key('quorum.auth.server.saslLoginContext') ?? 'QuorumServer',
      key('quorum.auth.learner.saslLoginContext') ?? 'QuorumLearner',
    );
  }
  const text = (read(path) ?? '').replace(stringsAndComments, ' ');
  return [...text.matchAll(/([\w.-]+)\s*\{([^}]*)\}/g)].flatMap(([, section = '', body = '']) =>
    loaded.includes(section)
      ? [...body.matchAll(requiredKafkaModule)].map(([, className = '']) => ({ path, section, className }))
      : [],
  );
}
