// Converts zoo.cfg lines to zk-bootstrap's settings. The lines come from another ZooKeeper image's variables, or from a
// user-supplied zoo.cfg. Most keys have a setting of their own, such as tickTime. The server.N lines are returned for
// members.ts to interpret, and lines without a setting become ZK_EXTRA_CONFIG (`extraConfig`).

import { isCustomProviderPort } from '../../settings/custom-provider.ts';
import { type SettingName, settingsTable } from '../../settings/table.ts';
import { derivedOrigin, type Origins } from '../origins.ts';
import { findSettingStoredIn } from '../setting-keys.ts';
import type { ConfigLine } from './line.ts';

export interface ConvertedLines {
  readonly settings: Origins;
  /** The server.N lines, sorted by ID. */
  readonly members: readonly ConfigLine[];
  /** The lines that configure a disabled feature, such as the port of a disabled AdminServer. */
  readonly unusedLines: readonly ConfigLine[];
}

/** A setting's text, and the lines that it was derived from. */
interface Assignment {
  readonly name: SettingName;
  readonly text: string;
  readonly lines: readonly ConfigLine[];
}

/** The lines that have not been converted yet, by key. Each `take` function removes the lines that it returns or converts. */
type RemainingLines = Map<string, ConfigLine>;

const prometheusProviderClass = settingsTable.metricsPort.writtenTo.entriesIfSet['metricsProvider.className'];
const metricsPortKey = settingsTable.metricsPort.writtenTo.key;
const nettyFactoryClass = settingsTable.secureClientPort.writtenTo.entriesIfSet.serverCnxnFactory;

/** @param imageTitle the image that would have written the lines, if any */
export function linesToSettings(lines: readonly ConfigLine[], imageTitle?: string): ConvertedLines {
  const remaining = indexByKey(lines);
  const adminServer = takeAdminServer(remaining);
  const prometheus = takePrometheus(remaining);
  dropImpliedNettyFactory(remaining);
  const members = takeNumbered(remaining, 'server');
  const assignments = [
    ...adminServer.assignments,
    ...prometheus.assignments,
    ...takeGroupsAndWeights(remaining),
    ...assignByKey([...remaining.values()]),
  ];
  const unusedLines = [...adminServer.unusedLines, ...prometheus.unusedLines];
  return {
    settings: new Map(
      assignments.map(({ name, text, lines }) => [name, derivedOrigin(name, text, lines, imageTitle)]),
    ),
    members,
    unusedLines,
  };
}

/** Keeps the last line of each key, in the position of that line. */
function indexByKey(lines: readonly ConfigLine[]): RemainingLines {
  const byKey: RemainingLines = new Map();
  for (const line of lines) {
    byKey.delete(line.key);
    byKey.set(line.key, line);
  }
  return byKey;
}

/** zk-bootstrap enables an optional feature by assigning its port. The lines of a disabled feature are unused. */
interface OptionalFeature {
  readonly assignments: readonly Assignment[];
  readonly unusedLines: readonly ConfigLine[];
}

/** Before 3.10, ZooKeeper enables the AdminServer by default, on port 8080. A generated zoo.cfg keeps that default. */
function takeAdminServer(remaining: RemainingLines): OptionalFeature {
  const toggle = take(remaining, 'admin.enableServer');
  const port = take(remaining, 'admin.serverPort');
  if (toggle?.value === 'false') return disabled(port, take(remaining, 'admin.serverAddress'));
  return enabled('adminPort', port?.value ?? '8080', port ?? toggle);
}

/** ZooKeeper enables Prometheus if a line names its class, by default on port 7000. */
function takePrometheus(remaining: RemainingLines): OptionalFeature {
  if (isCustomProviderPort(metricsPortKey, (key) => remaining.get(key)?.value)) return disabled();
  const port = take(remaining, metricsPortKey);
  if (remaining.get('metricsProvider.className')?.value !== prometheusProviderClass) return disabled(port);
  const provider = take(remaining, 'metricsProvider.className');
  return enabled('metricsPort', port?.value ?? '7000', port ?? provider);
}

function enabled(name: SettingName, port: string, source: ConfigLine | undefined): OptionalFeature {
  return { assignments: [{ name, text: port, lines: source ? [source] : [] }], unusedLines: [] };
}

function disabled(...lines: readonly (ConfigLine | undefined)[]): OptionalFeature {
  return { assignments: [], unusedLines: lines.filter((line) => line !== undefined) };
}

/** The secureClientPort setting writes the Netty factory itself, so the line would be a duplicate. */
function dropImpliedNettyFactory(remaining: RemainingLines): void {
  const usesNetty = remaining.get('serverCnxnFactory')?.value === nettyFactoryClass;
  if (usesNetty && remaining.has('secureClientPort')) remaining.delete('serverCnxnFactory');
}

function takeGroupsAndWeights(remaining: RemainingLines): readonly Assignment[] {
  const groups = takeNumbered(remaining, 'group');
  const weights = takeNumbered(remaining, 'weight');
  const assignments: readonly Assignment[] = [
    { name: 'groups', text: groups.map(({ value }) => value).join(' '), lines: groups },
    { name: 'weights', text: weights.map(formatWeight).join(' '), lines: weights },
  ];
  return assignments.filter(({ lines }) => lines.length > 0);
}

/** Assigns each line to the setting for its key, and the lines without such a setting to `extraConfig`. */
function assignByKey(lines: readonly ConfigLine[]): readonly Assignment[] {
  const assignments: Assignment[] = [];
  const extra: ConfigLine[] = [];
  for (const line of lines) {
    // `takePrometheus` leaves only the port of a custom provider.
    const name = line.key === metricsPortKey ? undefined : findSettingStoredIn(line.key);
    if (name === undefined) extra.push(line);
    else assignments.push({ name, text: line.value, lines: [line] });
  }
  if (extra.length === 0) return assignments;
  const extraText = extra.map(({ key, value }) => `${key}=${value}`).join('\n');
  return [...assignments, { name: 'extraConfig', text: extraText, lines: extra }];
}

function take(remaining: RemainingLines, key: string): ConfigLine | undefined {
  const line = remaining.get(key);
  remaining.delete(key);
  return line;
}

/** Takes the lines PREFIX.N, sorted by N. */
function takeNumbered(remaining: RemainingLines, prefix: string): readonly ConfigLine[] {
  const taken = [...remaining.values()].filter(({ key }) => new RegExp(`^${prefix}\\.\\d+$`).test(key));
  for (const { key } of taken) remaining.delete(key);
  return taken.toSorted((a, b) => keyNumber(a) - keyNumber(b));
}

/** Returns the N of a key such as server.N or group.N. */
export function keyNumber({ key }: ConfigLine): number {
  return Number(key.replace(/^\D*/, ''));
}

function formatWeight(line: ConfigLine): string {
  return `${keyNumber(line)}=${line.value}`;
}
