// Recognizes the port of a custom metrics provider. ZK_METRICS_PORT writes the same zoo.cfg key, but also selects Prometheus, so
// that port must stay an ordinary line.

import { settingsTable } from './table.ts';

const { key: portKey, entriesIfSet } = settingsTable.metricsPort.writtenTo;
const classKey = 'metricsProvider.className';

/** @param findValue looks up another key of the same configuration */
export function isCustomProviderPort(key: string, findValue: (key: string) => string | undefined): boolean {
  const className = key === portKey ? findValue(classKey) : undefined;
  return className !== undefined && className !== entriesIfSet[classKey];
}
