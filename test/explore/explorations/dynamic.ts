// Explores scaling with retained PVCs, and changes of the membership mode.
import {
  anyOf,
  backUp,
  configure,
  confirmRename,
  dropIdentity,
  forget,
  hide,
  lose,
  recover,
  rename,
  resize,
  restore,
  scale,
  start,
  startAll,
  stop,
  stopAll,
  together,
} from '../model/actions.ts';
import { interruptedReconfigurations } from '../model/reconfiguration.ts';
import { timePasses } from '../model/requests.ts';
import type { Exploration } from '../search.ts';
import {
  crash,
  install,
  resyncIfRejected,
  resyncUnready,
  rollingRestart,
  scaled,
  serving,
  settled,
} from './setup.ts';

const grownFromOne = [...serving('dynamic', 1), ...scaled(3)];
const resyncRetained = anyOf(resyncIfRejected(2), resyncIfRejected(3));

export const dynamicExplorations: Readonly<Record<string, Exploration>> = {
  'one to three and back': {
    setup: [...serving('dynamic', 1), scale(3)],
    budgets: [
      [0, crash],
      [1, anyOf(lose(), interruptedReconfigurations)],
      [1, scale(1)],
    ],
    exceptions: ['unmounted data'],
  },
  'three to five and back': {
    setup: [...serving('dynamic', 3), scale(5)],
    budgets: [
      [0, anyOf(stop(), lose(), interruptedReconfigurations)],
      [1, scale(3)],
    ],
  },
  'interrupted scale-down': {
    setup: [...serving('dynamic', 3), stop(2), start(2), stop(3), start(3), stop(2), scale(1)],
    budgets: [
      [0, crash],
      [1, interruptedReconfigurations],
      [1, scale(3)],
      [1, forget()],
    ],
  },
  'grown from one, lost volumes': { setup: grownFromOne, budgets: [[2, anyOf(crash, lose())]] },
  'grown from one without an API server, lost volumes': {
    setup: [configure({ hasApiServer: false }), ...grownFromOne],
    budgets: [[2, anyOf(crash, lose())]],
    exceptions: ['unmounted data'],
  },
  'grown from one without an API server, ZK_RESTORE_FROM on a partitioned server': {
    setup: [
      ...[configure({ hasApiServer: false }), ...grownFromOne, backUp, configure({ restoresBackup: true })],
      together(lose(1), start(1)),
    ],
    budgets: [[1, hide([2, 3], { from: 1 })]],
  },
  'grown to five, recover on a lagging server': {
    setup: [...serving('dynamic', 3), ...scaled(5), stop(1), lose(2, 3, 4)],
    budgets: [
      [1, stop()],
      [1, together(recover()(1), stop(1))],
    ],
  },
  'recover on a removed member': {
    setup: [...serving('dynamic', 3), ...scaled(2), lose(1, 2), scale(3)],
    budgets: [[0, crash]],
    procedure: [together(recover()(3), stop(3))],
  },
  'a forgotten recovery without the other members': {
    setup: [
      ...serving('dynamic', 3),
      together(stop(2, 3), recover({ lost: [2, 3] })(1), stop(1)),
      // The members that were declared lost return, and serve without server 1.
      start(2, 3),
      settled,
      together(stopAll, timePasses),
    ],
    budgets: [[1, crash]],
    procedure: [],
  },
  'retained PVCs of an earlier ensemble': {
    setup: [...grownFromOne, ...scaled(1), lose(1), startAll, scale(3)],
    budgets: [[1, crash]],
    procedure: [],
    remedy: resyncRetained,
  },
  'retained PVCs without an identity': {
    setup: [...grownFromOne, dropIdentity(1, 2, 3), ...scaled(1), lose(1), startAll, scale(3)],
    budgets: [[1, crash]],
    procedure: [],
    remedy: resyncRetained,
  },
  'retained PVCs from before a restore': {
    setup: [
      ...serving('dynamic', 1),
      backUp,
      stopAll,
      ...scaled(3),
      ...scaled(1),
      restore()(1),
      startAll,
      scale(3),
    ],
    budgets: [[1, crash]],
    procedure: [],
    remedy: resyncRetained,
  },
  'a retained quorum from before a restore': {
    setup: [...grownFromOne, backUp, stopAll, scale(1), restore()(1), startAll, scale(3)],
    budgets: [[1, crash]],
    exceptions: ['stale quorum'],
  },
  // In the next two, server 1 has missed the change. Its vote is needed, but its own list has no quorum any more.
  'procedure: restart with a member list from before a scale-up': {
    setup: [...serving('dynamic', 3), stop(1), scale(5), start(4, 5), settled, together(stopAll, lose(2, 3))],
    budgets: [[0, crash]],
    procedure: [],
  },
  'procedure: restart with a member list from before a scale-down': {
    setup: [...serving('dynamic', 5), stop(1), scale(3), settled, together(stopAll, lose(3))],
    budgets: [[0, crash]],
    procedure: [],
  },
  'procedure: scale up, down and up': {
    setup: serving('dynamic', 1),
    budgets: [[0, crash]],
    procedure: [scale(3), scale(1), scale(3)],
  },
  'procedure: forget an interrupted scale-up': {
    setup: [...serving('dynamic', 1), scale(2)],
    budgets: [
      [0, crash],
      [1, together((state, product) => interruptedReconfigurations(state, product).slice(0, 2), lose(2))],
    ],
    procedure: [],
    remedy: forget(1),
  },
  'procedure: restore below the bootstrap size': {
    setup: [...serving('dynamic', 5), ...scaled(3), backUp, together(lose(1, 2, 3), restore()(1))],
    budgets: [[0, crash]],
    procedure: [],
  },
  'procedure: rename the domain after scaling': {
    setup: [...serving('dynamic', 3), ...scaled(4), stop(1), scale(3), confirmRename(1, 2, 3), rename],
    budgets: [[0, crash]],
    procedure: [stopAll],
  },
};

export const modeExplorations: Readonly<Record<string, Exploration>> = {
  'procedure: bootstrap and scale with auto': {
    setup: [install('auto', 3)],
    budgets: [[0, crash]],
    procedure: [scale(4), lose(1)],
  },
  'procedure: static to dynamic': {
    setup: [...serving('static', 3), configure({ membership: 'dynamic' })],
    budgets: [[0, crash]],
    procedure: [...rollingRestart(3), scale(4)],
  },
  'procedure: static to dynamic, rolled back halfway': {
    setup: [...serving('static', 3), configure({ membership: 'dynamic' })],
    budgets: [[0, crash]],
    procedure: [
      stop(3),
      stop(2),
      anyOf(configure({ membership: 'auto' }), configure({ membership: 'static' })),
      ...rollingRestart(3),
    ],
    remedy: resyncUnready,
  },
  'procedure: dynamic to static, then replace a volume': {
    setup: [...serving('dynamic', 3), configure({ membership: 'static' })],
    budgets: [[0, crash]],
    procedure: [...rollingRestart(3), lose()],
  },
  'procedure: dynamic to static, then recover from one of two survivors': {
    setup: [
      ...serving('dynamic', 5),
      together(configure({ membership: 'static' }), stopAll, lose(3, 4, 5), startAll),
      settled,
    ],
    budgets: [[0, crash]],
    procedure: [together(recover()(1), stop(1), start(1))],
  },
  'procedure: grow static volumes with auto': {
    setup: [...serving('static', 1), configure({ membership: 'auto' })],
    budgets: [[0, crash]],
    procedure: [together(stopAll, resize(3)), ...rollingRestart(3), lose()],
  },
  'any mode at any restart': {
    setup: [...serving('static', 3), settled],
    budgets: [
      [
        2,
        together(
          anyOf(
            configure({ membership: 'static' }),
            configure({ membership: 'dynamic' }),
            configure({ membership: 'auto' }),
          ),
          stop(),
        ),
      ],
    ],
  },
};
