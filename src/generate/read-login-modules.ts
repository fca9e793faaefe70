// Looks up the login modules of a user-supplied JAAS file in the installed jars.
import { kafkaLoginModules, type LoginModule } from '../config/login-modules.ts';
import { type MachineFacts, situationOf } from '../config/situation.ts';
import { hasClass } from '../zookeeper/installation.ts';
import { readIfThere } from './named-files.ts';

/** Empty if the operator extends the class path, which may then contain the modules. */
export function missingLoginModules(
  facts: MachineFacts,
  environment: NodeJS.ProcessEnv,
): readonly LoginModule[] {
  const scripts = [facts.environmentScript, facts.ownFiles?.javaEnv];
  if (scripts.some((script) => script?.text.includes('CLASSPATH'))) return [];
  return kafkaLoginModules(situationOf(facts), (path) => readIfThere(path)?.text).filter(
    ({ className }) => hasClass(facts.installation, className, environment) === false,
  );
}
