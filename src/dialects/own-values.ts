// The values of a zoo.cfg that this toolkit has not written, as the settings of their keys take them. Each problem is of
// one line, with the line that would be right.
import type { Line } from '../ensemble/server-lines.ts';
import type { Problem } from '../problem.ts';
import { invalidValue, type Kind } from '../settings/kind.ts';
import { memberList } from '../settings/member-list.ts';
import { exampleOf, type Row } from '../settings/row.ts';
import { type SettingName, table } from '../settings/table.ts';
import { checkValue } from '../zookeeper/key-values.ts';
import { ownerOfKey } from './keys.ts';

/** What is wrong with the lines of settings, by the setting that is unknown then. */
export function wrongLines(
  entries: readonly Line[],
  path: string,
): readonly (readonly [SettingName, Problem])[] {
  // Of two lines with one key the last counts.
  return [...new Map(entries)].flatMap(([key, text]) => {
    const name = key.startsWith('server.') ? 'members' : ownerOfKey(key);
    const kind = name === 'members' ? member : name && (table[name].kind as Kind<unknown>);
    if (name === undefined || kind === undefined || isSwitch(key, name)) return [];
    if (!kind.parse(text).ok) return [[name, wrongLine(key, text, kind, name, path)] as const];
    // The server takes fewer words for yes and no than the settings here.
    const problem = checkValue(`${key} in ${path}`, [key, text], undefined);
    return problem?.severity === 'error' ? [[name, problem] as const] : [];
  });
}

/** Keys that are written with a setting have separate words, as admin.enableServer. */
function isSwitch(key: string, name: SettingName): boolean {
  const { writtenTo }: Row = table[name];
  return name !== 'members' && !(writtenTo && 'key' in writtenTo && writtenTo.key === key);
}

/** One server line, without its key. */
const member: Kind<unknown> = {
  expected:
    'HOST:SERVER_PORT:ELECTION_PORT, then :participant or :observer and ;CLIENT_PORT or ;CLIENT_PORT;SECURE_PORT if needed',
  parse(text) {
    const result = /[\s,]|::\d+$/.test(text) ? undefined : memberList.parse(text);
    return result?.ok && result.value.length === 1 ? result : { ok: false, expected: member.expected };
  },
};

function wrongLine(key: string, text: string, kind: Kind<unknown>, name: SettingName, path: string): Problem {
  const [value = '', comment] = text.split(/\s+(?=[#!;])/);
  const isCommented = comment !== undefined && kind.parse(value).ok;
  const example = name === 'members' ? 'zk1:2888:3888' : exampleOf(table[name]);
  const fix = isCommented
    ? `write ${key}=${value} in ${path}, and the comment on another line`
    : `write ${key}=${example} in ${path}, for example`;
  return invalidValue(`${key} in ${path}`, kind.expected, text, fix);
}
