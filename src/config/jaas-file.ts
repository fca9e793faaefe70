// Renders jaas.conf, which holds the SASL passwords. Its sections are QuorumServer (the logins that this server accepts
// from its peers), QuorumLearner (the login that it sends to them) and Server (the logins that it accepts from clients).

import type { Login } from '../base/parsers.ts';
import type { SettingValues } from '../settings/table.ts';
import { type ConfFiles, generatedHeader, generatedPath } from './conf-files.ts';
import { jaasProperty } from './jaas.ts';

export interface JaasFile {
  readonly text: string;
  /** The text with its passwords hidden, for display. */
  readonly redactedText: string;
}

export function hasPasswordSettings({ quorumPassword, saslUsers }: SettingValues): boolean {
  return quorumPassword !== undefined || saslUsers !== undefined;
}

/** Returns the JVM flag that points to jaas.conf, because zoo.cfg has no key for that. */
export function jaasFlags(values: SettingValues, confFiles: ConfFiles): readonly string[] {
  if (!hasPasswordSettings(values)) return [];
  return [`-D${jaasProperty}=${generatedPath(values.confDir, confFiles, 'jaas.conf')}`];
}

export function renderJaasFile(values: SettingValues): JaasFile | undefined {
  if (!hasPasswordSettings(values)) return undefined;
  return { text: renderText(values, quoteJaasString), redactedText: renderText(values, () => '[hidden]') };
}

function renderText(values: SettingValues, formatSecret: (secret: string) => string): string {
  const { quorumUser, quorumPassword, quorumOtherUsers = [], saslUsers } = values;
  // The option's name is quoted, because a username may contain `@` or a slash.
  const userOption = ({ name, password }: Login) =>
    `${quoteJaasString(`user_${name}`)}=${formatSecret(password)}`;
  let text = `// ${generatedHeader}\n`;
  if (quorumPassword !== undefined) {
    const quorumUsers = [{ name: quorumUser, password: quorumPassword }, ...quorumOtherUsers];
    text += renderSection('QuorumServer', quorumUsers.map(userOption));
    text += renderSection('QuorumLearner', [
      `username=${formatSecret(quorumUser)}`,
      `password=${formatSecret(quorumPassword)}`,
    ]);
  }
  if (saslUsers) text += renderSection('Server', saslUsers.map(userOption));
  return text;
}

function renderSection(name: string, options: readonly string[]): string {
  return `${name} {
  org.apache.zookeeper.server.auth.DigestLoginModule required
${options.map((option) => `  ${option}`).join('\n')};
};
`;
}

/** Line breaks and `${` cannot be escaped, so the settings parsers reject them. */
function quoteJaasString(text: string): string {
  return `"${text.replace(/[\\"]/g, '\\$&')}"`;
}
