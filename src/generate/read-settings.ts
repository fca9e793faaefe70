// From flags, variables and files to the settings. The variables of another image, and a zoo.cfg that this toolkit has not
// written, are translated first, in steps, because each needs a setting: the zoo.cfg is in the conf folder, and the id of
// the server may be on the volume.
import { join } from 'node:path';
import type { Machine } from '../dialects/identify.ts';
import { noStorage, type Storage } from '../dialects/layout.ts';
import { checkLayout } from '../dialects/layout-problems.ts';
import type { OwnFiles } from '../dialects/own-files.ts';
import type { OwnZooCfg } from '../dialects/own-zoo-cfg.ts';
import { type Draft, type Translation, translate, untranslated } from '../dialects/translate.ts';
import { readVariables, type Variables } from '../dialects/variables.ts';
import { isGenerated, isReplaceable } from '../dialects/zoo-cfg-author.ts';
import { fullNameOf, readNames } from '../ensemble/identity.ts';
import { withSingleServer } from '../ensemble/single-server.ts';
import { isLinkToVolume } from '../membership/stored/read.ts';
import type { Given } from '../settings/given.ts';
import { resolve, type Settings } from '../settings/resolve.ts';
import { byteOrderMark, readBytes } from '../system/files.ts';
import type { Host } from '../system/host.ts';
import { hasData, type Volume } from '../volume/contents.ts';
import { parseHistory } from '../volume/history.ts';
import { readVolume } from '../volume/read.ts';
import { readProperties } from '../zookeeper/properties.ts';
import { readIfThere, readNamedFile, readNamedFiles } from './named-files.ts';
import { readStorage } from './read-storage.ts';

export interface ReadSettings {
  readonly settings: Settings;
  /** What the settings would be without another image and its files. */
  readonly ownSettings: Settings;
  readonly translation: Translation;
  readonly ownFiles: OwnFiles | undefined;
}

export function readSettings(
  flags: ReadonlyMap<string, readonly string[]>,
  environment: NodeJS.ProcessEnv,
  host: Host,
): ReadSettings {
  const given = { flags, environment, files: readNamedFiles(environment) };
  const storage = readStorage();
  const { variables, draft, ownFiles } = detectImage(given, host, storage);
  const translation = draft
    ? draft.complete(lookAround(host, resolve({ ...given, translated: draft.translated }), storage))
    : untranslated(variables);
  const settings = withSingleServer(resolve({ ...given, translated: translation }), host);
  const isDefault = !ownFiles && !variables.problem && settings.origins.dataDir?.source === 'default';
  const layoutProblems = isDefault ? checkLayout(settings.values, variables, storage) : [];
  return {
    settings: { ...settings, problems: [...settings.problems, ...layoutProblems] },
    ownSettings: resolve(given),
    translation,
    ownFiles,
  };
}

/** A user-supplied zoo.cfg names its own directories, so data and mounts must not select a dialect that overlooks it. */
function detectImage(given: Given, host: Host, storage: Storage) {
  const withFiles = (variables: Variables) => {
    const { confDir } = resolve({ ...given, translated: variables.translated }).values;
    return { variables, ...translateBeside(readOwnFiles(confDir), variables) };
  };
  const detected = withFiles(readVariables(given, host, storage));
  if (detected.ownFiles || !detected.variables.isInferred) return detected;
  const byVariables = withFiles(readVariables(given, host, noStorage));
  return byVariables.ownFiles ? byVariables : detected;
}

/** What is in the conf folder, unless this toolkit has written it. */
function readOwnFiles(confDir: string): OwnFiles | undefined {
  const path = join(confDir, 'zoo.cfg');
  const file = readIfThere(path);
  if (file === undefined || isGenerated(file.text) || isLinkToVolume(path)) return undefined;
  const mark = byteOrderMark(readBytes(file.path));
  // In UTF-8 the mark costs the first line alone, which may be a comment.
  const hasByteOrderMark = mark !== undefined && !(mark === 'efbbbf' && /^\s*(?:[#!]|$)/.test(file.text));
  return { ...file, hasByteOrderMark, javaEnv: readIfThere(join(confDir, 'java.env')) };
}

/** ZooKeeper's sample, or a file of this toolkit that ZooKeeper has written again, gives way to settings that contradict it. */
function translateBeside(
  found: OwnFiles | undefined,
  variables: Variables,
): { readonly draft: Draft | undefined; readonly ownFiles: OwnFiles | undefined } {
  const draft = translate(variables, found && readOwnZooCfg(found));
  const isReplaced =
    found !== undefined &&
    isReplaceable(found.text, entriesOf(found.text)) &&
    draft?.complete(nowhere).problems.some(({ id }) => id === 'existing-zoo-cfg');
  return isReplaced
    ? { draft: translate(variables, undefined), ownFiles: undefined }
    : { draft, ownFiles: found };
}

function readOwnZooCfg({ path, text }: OwnFiles): OwnZooCfg {
  const entries = entriesOf(text);
  const dynamic = entries.findLast(([key]) => key === 'dynamicConfigFile')?.[1].trim();
  if (!dynamic) return { path, entries };
  const file = readNamedFile(dynamic);
  return { path, entries, dynamic: 'text' in file ? { path: dynamic, entries: entriesOf(file.text) } : file };
}

/** As java.util.Properties reads a file: its bytes are Latin-1. */
function entriesOf(text: string) {
  return readProperties(Buffer.from(text).toString('latin1'));
}

/** Before it is known which host and volume this is. */
const nowhere = { hostName: undefined, volume: undefined };

/** The host and the volume, where the settings have them. */
function lookAround(host: Host, settings: Settings, storage: Storage): Machine {
  const { dataDir, dataLogDir } = settings.values;
  const names = readNames(host, settings);
  const { volume } = readVolume(dataDir, dataLogDir, 'names');
  const logs = storage(dataLogDir);
  // Transaction logs outside the only mounted volume would be lost with the container.
  const hasOneVolume = storage(dataDir).mount.kind === 'explicit' && logs.mount.kind !== 'explicit';
  const sharesVolume = hasOneVolume && !logs.isManaged && !mayHaveSeparateLogs(volume);
  return {
    hostName: fullNameOf(names),
    volume: {
      path: dataDir,
      myId: volume.myId,
      keepsLogsWithSnapshots: !logs.hasData && (volume.misplaced === 'transaction logs' || sharesVolume),
    },
  };
}

/** False for an empty volume, and if the history shows that the last start had no separate log directory. */
function mayHaveSeparateLogs(volume: Volume): boolean {
  const history = parseHistory(volume.history);
  return hasData(volume) && !(history?.volumeId && history.started.before.logFolderMs === null);
}
