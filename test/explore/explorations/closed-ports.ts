// Explores peers that close every query without a reply: stopped pods behind a proxy, and servers at `maxClientCnxns`.
import {
  anyOf,
  backUp,
  configure,
  hide,
  lose,
  reachConnectionLimit,
  recover,
  restore,
  start,
  stop,
  stopAll,
  together,
} from '../model/actions.ts';
import type { Exploration } from '../search.ts';
import { commonExplorations } from './both-modes.ts';
import { crash, scaled, serving, settled } from './setup.ts';

const repeatedBehindProxies = [
  'a volume of an earlier installation in a simultaneous restart',
  'procedure: recover',
  'procedure: restore',
];

export function closedPortExplorations(
  membership: 'static' | 'dynamic',
): Readonly<Record<string, Exploration>> {
  const three = serving(membership, 3);
  const behindProxies = Object.entries(commonExplorations(membership))
    .filter(([name]) => repeatedBehindProxies.includes(name))
    .map(([name, exploration]) => [
      `${name}, behind proxies`,
      { ...exploration, setup: [configure({ hasProxies: true }), ...exploration.setup] },
    ]);
  return {
    ...Object.fromEntries(behindProxies),
    'procedure: restart while the peers are at their connection limit': {
      setup: [...three, reachConnectionLimit(2, 3)],
      budgets: [[0, crash]],
      procedure: [stop(1)],
    },
    'recover while the lost members serve at their connection limit': {
      setup: [
        ...[
          ...three,
          stopAll,
          start(1),
          together(recover({ lost: [2, 3] })(1), stop(1)),
          start(2, 3),
          settled,
        ],
        together(reachConnectionLimit(2, 3), start(1)),
      ],
      budgets: [[1, hide([3], { from: 1 })]],
    },
  };
}

/** Without an API server, server 1 knows servers 2 and 3 only by guessing their names. */
export const addedServersAtConnectionLimit: Exploration = {
  setup: [
    ...[configure({ hasApiServer: false }), ...serving('dynamic', 1), ...scaled(3), backUp],
    together(reachConnectionLimit(2, 3), stop(1)),
  ],
  budgets: [[1, anyOf(lose(1), restore()(1))]],
};
