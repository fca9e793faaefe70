// Describes the Jinja template from which Confluent's image renders its configuration. zk-bootstrap's images do not ship or
// render that file, so if it exists, the user has supplied it.

import type { Problem } from '../../base/problem.ts';
import { type ConfigEntry, parseProperties } from '../../zookeeper/zoo-cfg.ts';

export const confluentTemplatePath = '/etc/confluent/docker/zookeeper.properties.template';

/** @param destination the setting or file that takes additional zoo.cfg lines */
export function checkConfluentTemplate(
  fileExists: (path: string) => boolean,
  destination: string,
): readonly Problem[] {
  const subject = confluentTemplatePath;
  if (!fileExists(subject)) return [];
  const message = `${subject} has no effect; the server starts without its settings, including any for authentication`;
  const fix = `move your own lines from the template to ${destination}, and remove the template`;
  return [{ id: 'template-ignored', severity: 'warning', isExemptFromStrict: true, subject, message, fix }];
}

/** Captures a statement, an expression or a comment, each of which can span several lines. */
const jinjaTag = /(\{%.*?%\}|\{\{.*?\}\}|\{#.*?#\})/s;
/** `set` opens a block only without a value. The content of `raw` and `block` is always rendered. */
const blockStart = /^\{%[-+]?\s*(?:if|for|macro|call|filter|set(?!.*=))\b/s;
const blockEnd = /^\{%[-+]?\s*end(?:if|for|macro|call|filter|set)\b/;
/** Stands for text that is unknown until the template is rendered. */
const unknownText = '\0';

/**
 * Returns the entries that the template renders with any variables. Confluent's own template mentions every key for TLS and
 * authentication, but only in statements, expressions and conditional blocks.
 */
export function readLiteralEntries(template: string): readonly ConfigEntry[] {
  let depth = 0;
  let text = '';
  for (const part of template.split(jinjaTag)) {
    if (blockStart.test(part)) depth += 1;
    else if (blockEnd.test(part)) depth -= 1;
    if (!jinjaTag.test(part)) text += depth > 0 ? part.replace(/.+/g, unknownText) : part;
    else if (part.startsWith('{{')) text += unknownText;
  }
  return parseProperties(text).filter((entry) => !entry.join().includes(unknownText));
}
