// Locates and reads the local server's zoo.cfg and myid. A probe must work without them, so read errors are ignored.

import { existsSync } from 'node:fs';
import { join } from 'node:path';
import { ignoreErrors, readBytes, readText } from '../base/files.ts';
import type { Environment } from '../settings/sources.ts';
import { isGenerated, parseZooCfg } from '../zookeeper/zoo-cfg.ts';
import { withDynamicEntries } from './client-port.ts';

/** The configuration directories of this image, the official image and the Bitnami image. */
const knownConfDirs = ['/opt/zookeeper/conf', '/conf', '/opt/bitnami/zookeeper/conf'];

/** Returns the path of zoo.cfg. Unless a directory is configured, searches the known ones and prefers a generated file. */
export function findZooCfg(environment: Environment): string {
  const configured = environment.ZK_CONF_DIR?.trim() || environment.ZOOCFGDIR?.trim();
  const directories = configured ? [configured] : [environment.ZOO_CONF_DIR?.trim() ?? '', ...knownConfDirs];
  const files = directories.map((directory) => `${directory}/zoo.cfg`);
  return files.find(isGeneratedFile) ?? files.find(existsSync) ?? `${configured || knownConfDirs[0]}/zoo.cfg`;
}

export function isGeneratedFile(file: string): boolean {
  return ignoreErrors(() => isGenerated(readBytes(file).toString('latin1'))) ?? false;
}

/** Reads zoo.cfg together with its dynamic configuration file. An unreadable file contributes no entries. */
export function readServerConfiguration(environment: Environment): ReadonlyMap<string, string> {
  const configuration = readEntries(findZooCfg(environment));
  const dynamic = configuration.get('dynamicConfigFile')?.trim();
  return dynamic ? withDynamicEntries(configuration, readEntries(dynamic)) : configuration;
}

/** Trims the values, as ZooKeeper does. */
function readEntries(path: string): ReadonlyMap<string, string> {
  const entries = ignoreErrors(() => [...parseZooCfg(readBytes(path))]) ?? [];
  return new Map(entries.map(([key, value]) => [key, value.trim()]));
}

/** Returns the host in this server's `server.N` line, which is the name in its certificate. */
export function readLocalHost(configuration: ReadonlyMap<string, string>): string | undefined {
  const line = configuration.get(`server.${readLocalId(configuration)}`) ?? '';
  const match = /^(?:\[(?<ipv6>[^\]]+)\]|(?<name>[^:]+)):/.exec(line);
  return match?.groups?.ipv6 ?? match?.groups?.name;
}

/** Reads `myid` from the data directory. Returns undefined if the file is unreadable. */
export function readLocalId(configuration: ReadonlyMap<string, string>): string | undefined {
  const dataDir = configuration.get('dataDir')?.trim() ?? '';
  return ignoreErrors(() => readText(join(dataDir, 'myid')).trim());
}
