// Recognizes a generated zoo.cfg that ZooKeeper has rewritten. With the user's own reconfigEnabled=true, ZooKeeper copies the
// file to zoo.cfg.bak, removes its header, and replaces its members with a reference to the first leader's list.

import { ignoreErrors, readText } from '../base/files.ts';
import { hasWildcardHost, type MemberList, parseMemberList } from '../zookeeper/member-list.ts';
import { isGenerated, parseProperties } from '../zookeeper/zoo-cfg.ts';
import type { Server } from './server.ts';
import { hasConfigurationErrors } from './validate.ts';

const read = (path: string): string => ignoreErrors(() => readText(path)) ?? '';

/** A rewritten file that works stays in use, because a member that restarts with it still applies later reconfigurations. */
export function mustRegenerate(server: Server): boolean {
  const list = server.customConfig && readUnchangedList(server.customConfig.path);
  if (!list) return false;
  // The leader must regenerate its file too, or only its followers would apply a changed list. A single server keeps its file,
  // because it would stop serving if its list has grown.
  const servers = [...list.servers.values()];
  return (servers.length > 1 && servers.some(hasWildcardHost)) || hasConfigurationErrors(server);
}

/** Returns the leader's list, only if zoo.cfg is unedited and the members were never reconfigured. */
function readUnchangedList(path: string): MemberList | undefined {
  const [text, original] = [read(path), read(`${path}.bak`)];
  // The suffix is the list's version. The first leader assigns a zxid with the counter 0, which no transaction has.
  const [reference, listPath, version] =
    /^dynamicConfigFile=(.+\.dynamic\.([0-9a-f]+0{8}))$/m.exec(text) ?? [];
  if (listPath === undefined || !isGenerated(original)) return undefined;
  const lines = parseProperties(original).map((entry) => entry.join('='));
  const isUnedited = text.split('\n').every((line) => ['', reference, ...lines].includes(line));
  const list = parseMemberList(read(listPath).split('\n'), BigInt(`0x${version}`));
  // Addresses are not compared, because each member can have its own names for the others.
  const formatIds = ({ servers }: MemberList): string => [...servers.keys()].sort().join();
  return isUnedited && formatIds(list) === formatIds(parseMemberList(lines)) ? list : undefined;
}

/**
 * Returns the version that a regenerated file must keep, at this and every later restart, if the leader listed itself as 0.0.0.0.
 * With a lower version, the server would adopt a peer's list during the election, and connect to itself instead of that peer.
 */
export function readRetainedVersion(path: string): string | undefined {
  const text = read(path);
  if (isGenerated(text)) return /^version=([0-9a-f]+)$/m.exec(text)?.[1];
  const list = readUnchangedList(path);
  return list && [...list.servers.values()].some(hasWildcardHost) ? list.version.toString(16) : undefined;
}
