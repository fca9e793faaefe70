// Reads the variables of another image: whose they are, their texts, and the settings that they give by themselves. The
// lines that they make together are left to translate.ts.
import type { Problem } from '../problem.ts';
import type { Given, Origin, Translated } from '../settings/given.ts';
import { type SettingName, table } from '../settings/table.ts';
import type { Host } from '../system/host.ts';
import { type Choice, chooseDialect } from './choose.ts';
import { type Refusals, refused } from './collect.ts';
import type { Dialect } from './dialect.ts';
import { hasOfficialDirectories, withoutImageDirectories } from './image-environment.ts';
import type { Storage } from './layout.ts';
import { refusedVariables } from './reports.ts';
import { originOf } from './settle.ts';
import { type Text, textsOf } from './texts.ts';

export interface Variables extends Choice {
  readonly given: Given;
  readonly texts: readonly Text[];
  /** The settings that variables give by themselves, and what is so in the image. */
  readonly origins: ReadonlyMap<SettingName, Origin>;
  /** Enough to find the conf folder. */
  readonly translated: Translated;
  readonly refusals: Refusals;
  /** Variables that no image may have here. */
  readonly refusedOnes: readonly Problem[];
}

export function readVariables(raw: Given, host: Host, storage: Storage): Variables {
  const choice = chooseDialect(raw, host, storage);
  const { dialect } = choice;
  const given = { ...raw, environment: withoutImageDirectories(raw.environment, storage) };
  const texts = dialect ? textsOf(dialect, given) : [];
  const single = dialect ? readSingle(dialect, texts) : { origins: new Map(), refusals: new Map() };
  // A volume does not imply that this image has the other image's configuration and log directories.
  if (choice.isInferred && !hasOfficialDirectories(raw.environment)) {
    for (const name of ['confDir', 'logDir'] as const)
      if (single.origins.get(name)?.source === 'default') single.origins.delete(name);
  }
  return {
    ...choice,
    given,
    texts,
    ...single,
    translated: { settings: single.origins, variables: {} },
    refusedOnes: refusedVariables(given, dialect),
  };
}

function readSingle(
  dialect: Dialect,
  texts: readonly Text[],
): { readonly origins: Map<SettingName, Origin>; readonly refusals: Refusals } {
  const origins = new Map<SettingName, Origin>();
  const refusals = new Map<SettingName, Problem>();
  const assume = (setting: SettingName, text: string) =>
    origins.set(setting, originOf(table[setting].env, text, [], dialect.title));
  for (const variable of Object.values(dialect.variables)) {
    if (variable.becomes === 'setting' && variable.default !== undefined)
      assume(variable.setting, variable.default);
  }
  const { confDir, logDir, user } = dialect.constants;
  if (confDir !== undefined) assume('confDir', confDir);
  if (logDir !== undefined) assume('logDir', logDir);
  if (user !== undefined) assume('user', user);
  for (const given of texts) {
    const { variable, text, spelling } = given;
    if (variable.becomes !== 'setting') continue;
    const result = variable.convert?.(text) ?? { ok: true, value: text };
    if (!result.ok) refusals.set(variable.setting, refused(given, result));
    else origins.set(variable.setting, originOf('', result.value, [{ from: spelling }], dialect.title));
  }
  return { origins, refusals };
}
