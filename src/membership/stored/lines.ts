// A stored member list in the forms that the rest of startup works with. Pure.
import { type Member, parseMemberList } from '../../settings/member-list.ts';
import type { Servers } from '../configuration.ts';

export function storedLines(servers: Servers): readonly string[] {
  return [...servers].map(([id, line]) => `server.${id}=${line}`);
}

export function storedMembers(lines: readonly string[]): readonly Member[] {
  const parsed = parseMemberList(lines.join(' '));
  return parsed.ok ? parsed.value : [];
}
