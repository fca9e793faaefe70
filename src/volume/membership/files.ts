// Reads and writes the member lists that ZooKeeper stores on the volume (see `DynamicConfigState`).

import { chownSync, readdirSync, readlinkSync, statSync } from 'node:fs';
import { basename } from 'node:path';
import { readText, readTextIfExists, removeFile, writeFile } from '../../base/files.ts';
import type { Servers } from '../../zookeeper/member-list.ts';
import { parseProperties } from '../../zookeeper/zoo-cfg.ts';
import {
  dynamicConfigDir,
  dynamicConfigDirName,
  pendingListCopyPath,
  pendingListPath,
  zooCfgPath,
} from '../paths.ts';
import { type DynamicConfigState, noDynamicConfig } from './directory.ts';
import { dynamicFileName, parseDynamicConfig, parseFileVersion, renderServers } from './format.ts';

/** @throws a system error if a file exists but cannot be read */
export function readDynamicConfig(dataDir: string): DynamicConfigState {
  const directory = dynamicConfigDir(dataDir);
  const zooCfg = readTextIfExists(zooCfgPath(dataDir));
  if (zooCfg === undefined) return noDynamicConfig;
  // Use only the file name, because the volume may now be mounted at a different path.
  const name = basename(new Map(parseProperties(zooCfg)).get('dynamicConfigFile')?.trim() ?? '');
  const version = parseFileVersion(name);
  const text = version === undefined ? undefined : readTextIfExists(`${directory}/${name}`);
  const storedList = text === undefined ? undefined : parseDynamicConfig(text, version);
  return {
    storedList: storedList?.servers.size ? storedList : undefined,
    pendingList: readTextIfExists(pendingListPath(dataDir)),
    pendingListCopy: readTextIfExists(pendingListCopyPath(dataDir)),
    isPendingListDiscarded: false,
    listPaths: readdirSync(directory)
      .filter((file) => parseFileVersion(file) !== undefined)
      .map((file) => `${directory}/${file}`),
  };
}

/** True if the path is the link to the volume's zoo.cfg that startup creates in the configuration directory. */
export function isLinkToVolume(path: string): boolean {
  try {
    return readlinkSync(path).endsWith(`/${dynamicConfigDirName}/zoo.cfg`);
  } catch {
    return false;
  }
}

/**
 * Replaces the member list of a server that is not serving, and abandons any pending list. The server then ignores all
 * lists up to this version, whether they come from its log or from a peer.
 * @param version at least the version of every reconfiguration on the volume, including those in the transaction log
 */
export function writeMembers(version: bigint, servers: Servers, dataDir: string): void {
  const path = `${dynamicConfigDir(dataDir)}/${dynamicFileName(version)}`;
  writeFile(path, renderServers(servers));
  const zooCfg = zooCfgPath(dataDir);
  const text = readText(zooCfg).replace(/^dynamicConfigFile=.*$/m, () => `dynamicConfigFile=${path}`);
  // zoo.cfg contains a secret, so only its owner can read it. The server may run as a different user than this command.
  const { uid, gid } = statSync(zooCfg);
  writeFile(zooCfg, text);
  if (statSync(zooCfg).uid !== uid) chownSync(zooCfg, uid, gid);
  for (const pending of [pendingListPath(dataDir), pendingListCopyPath(dataDir)]) removeFile(pending);
}
