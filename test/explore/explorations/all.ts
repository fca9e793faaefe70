// Every exploration, by name.
import type { Exploration } from '../search.ts';
import { explorationsIn } from './both-modes.ts';
import { dynamicExplorations, modeExplorations } from './dynamic.ts';
import { staticExplorations } from './static.ts';

const groups = {
  static: { ...explorationsIn('static'), ...staticExplorations },
  dynamic: { ...explorationsIn('dynamic'), ...dynamicExplorations },
  modes: modeExplorations,
};

export const explorations: ReadonlyMap<string, Exploration> = new Map(
  Object.entries(groups).flatMap(([group, members]) =>
    Object.entries(members).map(([name, exploration]) => [`${group}: ${name}`, exploration] as const),
  ),
);
