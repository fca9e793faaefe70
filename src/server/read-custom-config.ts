// Reads the zoo.cfg in the configuration directory, if the user supplied it.

import { realpathSync } from 'node:fs';
import { join } from 'node:path';
import { byteOrderMark, readBytes } from '../base/files.ts';
import { readMounts } from '../base/host.ts';
import { findMount } from '../base/mounts.ts';
import type { CustomConfig, ParsedZooCfg } from '../compat/custom-config/index.ts';
import type { ImageVariables } from '../compat/images/index.ts';
import { unknownMachine } from '../compat/machine.ts';
import { translate } from '../compat/translate.ts';
import { hasChecksum, isEdited } from '../config/conf-files.ts';
import { isLinkToVolume } from '../volume/membership/files.ts';
import {
  type ConfigEntry,
  hasK8szkHeader,
  isEditedK8szkFile,
  isReplaceable,
  parseProperties,
} from '../zookeeper/zoo-cfg.ts';
import { isMountPoint } from './read-conf-files.ts';
import { tryReadText } from './read-setting-files.ts';

/** A user-supplied zoo.cfg: its text (`CustomConfig`), and its parsed entries (`ParsedZooCfg`). */
export type CustomConfigFile = CustomConfig & ParsedZooCfg;

/** Returns undefined if startup is to generate zoo.cfg, because there is none or the user did not write it. */
export function readCustomConfig(confDir: string, image: ImageVariables): CustomConfigFile | undefined {
  const file = tryReadText(join(confDir, 'zoo.cfg'));
  // With dynamic membership, the generated zoo.cfg is on the volume, and startup creates a link to it here.
  if (!('text' in file) || isLinkToVolume(file.path)) return undefined;
  if (belongsToToolkit(file.path, file.text)) return undefined;
  const entries = parseEntries(file.text);
  const zooCfg = {
    ...file,
    entries,
    hasByteOrderMark: hasHarmfulByteOrderMark(file.path, file.text),
    dynamic: readDynamicConfigFile(entries),
  };
  // Two kinds of file have no header although the user did not write them: ZooKeeper's sample, and a generated file that
  // ZooKeeper has rewritten. Such a file is used as long as it agrees with the settings, and is replaced otherwise.
  const isOutdated = isReplaceable(file.text, entries) && conflictsWithSettings(zooCfg, image);
  return isOutdated ? undefined : zooCfg;
}

/**
 * A generated file is recognized by the checksum in its header. It becomes the user's once it is both edited and mounted. An edit
 * alone is not enough, because a startup script may apply the same edit each time the file is regenerated.
 */
function belongsToToolkit(path: string, text: string): boolean {
  if (hasK8szkHeader(text)) return !isMountedK8szkCopy(path, text);
  const isTakenOverByUser = isEdited(text) && isMountPoint(path);
  return hasChecksum(text) && !isTakenOverByUser;
}

/** k8szk itself may have generated a file in a writable mounted directory, so such a file also needs an edit to be the user's. */
function isMountedK8szkCopy(path: string, text: string): boolean {
  const realPath = realpathSync(path);
  const mount = findMount(realPath, readMounts());
  const isReadOnly = mount.kind === 'none';
  return mount.path !== '/' && (mount.path === realPath || isReadOnly || isEditedK8szkFile(text));
}

function conflictsWithSettings(zooCfg: ParsedZooCfg, image: ImageVariables): boolean {
  // The machine cannot be inspected yet, because this file may be what sets the data directory.
  const { problems } = translate(image, zooCfg, unknownMachine);
  const conflictProblemId = 'existing-zoo-cfg';
  return problems.some(({ id }) => id === conflictProblemId);
}

function hasHarmfulByteOrderMark(path: string, text: string): boolean {
  const mark = byteOrderMark(readBytes(path));
  // The UTF-8 mark corrupts only the first line, which is harmless if that line is blank or a comment.
  const isHarmless = mark === 'efbbbf' && /^\s*(?:[#!\r\n]|$)/.test(text);
  return mark !== undefined && !isHarmless;
}

/** Reads the file that the dynamicConfigFile key names, which then holds the members. */
function readDynamicConfigFile(zooCfgEntries: readonly ConfigEntry[]): ParsedZooCfg['dynamic'] {
  const path = new Map(zooCfgEntries).get('dynamicConfigFile')?.trim();
  if (!path) return undefined;
  const file = tryReadText(path);
  return 'text' in file ? { path, entries: parseEntries(file.text) } : file;
}

/** Parses the text as java.util.Properties does, which decodes the bytes as Latin-1. */
function parseEntries(text: string): readonly ConfigEntry[] {
  return parseProperties(Buffer.from(text).toString('latin1'));
}
