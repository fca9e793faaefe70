// Explores the failures and procedures that must be equally safe with static and dynamic membership.
import {
  anyOf,
  attachRetainedVolume,
  backUp,
  clone,
  configure,
  confirmRename,
  continueStartup,
  corrupt,
  delayQuery,
  dropIdentity,
  killStartup,
  lose,
  recover,
  rename,
  restore,
  resync,
  retainVolume,
  scale,
  slowDownJvms,
  start,
  startAll,
  stop,
  stopAll,
  stopClients,
  takeSnapshot,
  together,
  touchMarker,
} from '../model/actions.ts';
import { forceResync, stageRestore, timePasses } from '../model/requests.ts';
import type { Exploration } from '../search.ts';
import {
  crash,
  firstOf,
  install,
  restartUnready,
  resyncIfRejected,
  rollingRestart,
  serving,
  settled,
} from './setup.ts';

export function commonExplorations(membership: 'static' | 'dynamic'): Readonly<Record<string, Exploration>> {
  const three = serving(membership, 3);
  const firstLags = [...three, stop(1), settled];
  const withOldBackup = [...three, backUp, stopAll, startAll, settled];
  const fault = anyOf(crash, killStartup);
  const recoverFirst = together(recover()(1), stop(1));
  const recoveredWithoutPeers = [stopAll, start(1), recover({ lost: [2, 3] })(1), stop(1)];
  const firstDeclaredLost = [...firstLags, lose(2), start(2), recover({ lost: [1] })(3), stop(3)];
  // Of five servers, 1 and 2 keep their data and run without a quorum. Server 1 has missed a write.
  const twoSurvivors = [
    ...serving(membership, 5),
    stop(1),
    together(lose(3, 4, 5), start(1)),
    startAll,
    settled,
  ];
  const discardNewerOnFirst = [together(recover({ discardsNewer: true })(1), stop(1), start(1))];
  return {
    'lost volumes': { setup: three, budgets: [[2, anyOf(crash, lose())]] },
    'lost volumes during bootstrap': {
      setup: [install(membership, 3)],
      budgets: [[1, anyOf(fault, lose())]],
    },
    'recover while the peers are only down': {
      setup: [...firstLags, stopAll],
      budgets: [
        [1, crash],
        [1, anyOf(recover()(), recoverFirst)],
      ],
    },
    'recover, then the peers return before the restart': {
      setup: [...three, stop(2, 3), recover()(1), startAll, settled],
      budgets: [[2, crash]],
      procedure: [],
    },
    'recover on any server after lost volumes': {
      setup: [...firstLags, lose(3)],
      budgets: [
        [1, anyOf(stop(), lose())],
        [2, anyOf(...[1, 2].map((id) => together(recover()(id), stop(id))))],
      ],
    },
    'members that were declared lost return': {
      setup: [...firstLags, ...recoveredWithoutPeers],
      budgets: [[1, crash]],
      exceptions: ['stale quorum'],
    },
    'a member that was declared lost returns': {
      setup: [...firstLags, stopAll, lose(2), start(1, 2), recover({ lost: [3] })(1), stop(1)],
      budgets: [[1, fault]],
      procedure: [],
      // If it returns before the recovery is complete, the operator must fence it after all.
      remedy: firstOf(resyncIfRejected(3), lose(3), recoverFirst),
    },
    'a lagging member that was declared lost returns': {
      setup: firstDeclaredLost,
      budgets: [[0, anyOf(stop(1), stop(3))]],
    },
    'a lagging member that was declared lost returns, with crashes': {
      setup: firstDeclaredLost,
      budgets: [[1, crash]],
      exceptions: ['unfenced member'],
    },
    'recover with two survivors of five': {
      setup: [...serving(membership, 5), stop(1), lose(3, 4, 5), startAll, settled],
      budgets: [
        [0, stop()],
        [
          1,
          anyOf(
            ...[1, 2].map((id) =>
              together(anyOf(recover()(id), recover({ discardsNewer: true })(id)), stop(id)),
            ),
          ),
        ],
      ],
    },
    'recover on the older of two survivors while the newer keeps running': {
      setup: [...twoSurvivors, together(takeSnapshot(2), stopClients), ...discardNewerOnFirst],
      budgets: [[0, stop(1)]],
    },
    'procedure: replace a recovered ensemble in which a survivor kept running': {
      setup: [
        ...[...serving(membership, 5), backUp, lose(3, 4, 5), startAll, ...discardNewerOnFirst, settled],
        together(restore({ replacesEnsemble: true })(1), stopAll, startAll),
      ],
      budgets: [[0, crash]],
      procedure: [],
      remedy: firstOf(restartUnready, stop(2, 3, 4, 5)),
      maxRemedies: 0,
    },
    'procedure: recover while an empty server is running': {
      // Server 2 starts in order to sync, and the quorum is lost before it has.
      setup: [...three, together(lose(2), start(2), continueStartup(2), lose(3))],
      budgets: [[0, crash]],
      // The command fails, and advises a restart of server 2.
      procedure: [firstOf(recoverFirst, stop(2))],
      remedy: recoverFirst,
      maxRemedies: 1,
    },
    'two restores of one backup': {
      setup: [...withOldBackup, together(lose(1, 2, 3), restore()(1)), startAll, settled],
      budgets: [
        [1, crash],
        [1, anyOf(restore()(), restore({ replacesEnsemble: true })())],
      ],
    },
    'restore on any server': {
      setup: withOldBackup,
      budgets: [
        [1, anyOf(crash, lose())],
        [1, restore()()],
      ],
    },
    'standalone servers get one list': {
      setup: [
        configure({ size: 'standalone' }),
        scale(3),
        startAll,
        stopAll,
        configure({ membership, size: 3 }),
      ],
      budgets: [[2, crash]],
    },
    'a volume of an earlier installation in a simultaneous restart': {
      setup: [
        ...three,
        // The earlier installation holds a second election, so its volume has the higher epoch.
        ...[stopAll, startAll, settled],
        ...[together(retainVolume(3), lose(1, 2)), startAll, settled],
        together(stopAll, attachRetainedVolume(3), slowDownJvms),
      ],
      budgets: [
        [1, crash],
        [1, delayQuery],
      ],
      procedure: [],
      remedy: resyncIfRejected(3),
    },
    'procedure: restart all servers, with slow JVMs and outdated replies': {
      setup: [...firstLags, together(stopAll, slowDownJvms)],
      budgets: [
        [0, stop()],
        [1, delayQuery],
      ],
      procedure: [],
    },
    'cloned volumes': {
      setup: [...three, clone],
      budgets: [
        [0, crash],
        [3, confirmRename()],
      ],
    },
    'two corrupt volumes': {
      setup: firstLags,
      budgets: [
        [0, fault],
        [2, corrupt()],
      ],
    },
    'corrupt volume with a leftover marker': {
      setup: [...three, together(stop(1), touchMarker(1), corrupt(1))],
      budgets: [[1, anyOf(fault, lose())]],
    },
    'resync on any server': {
      setup: three,
      budgets: [
        [0, fault],
        [2, resync()()],
      ],
    },
    'ZK_RESTORE_FROM with any volumes lost': {
      setup: [...withOldBackup, together(stopAll, configure({ restoresBackup: true }))],
      budgets: [
        [0, crash],
        [3, lose()],
      ],
    },
    'procedure: reinstall with ZK_RESTORE_FROM, then lose a volume': {
      setup: [...withOldBackup, together(lose(1, 2, 3), configure({ restoresBackup: true }))],
      budgets: [[1, fault]],
      procedure: [lose(1)],
    },
    'a forgotten restore': {
      setup: [...withOldBackup, stageRestore(1)],
      budgets: [
        [2, crash],
        [1, timePasses],
      ],
    },
    'procedure: a restore expires at any point': {
      setup: [...withOldBackup, stageRestore(1), stop(1)],
      budgets: [
        [0, fault],
        [1, stop(2, 3)],
        [1, timePasses],
      ],
      procedure: [timePasses],
      remedy: restartUnready,
      maxRemedies: 0,
    },
    'procedure: the source of a restore fails after it has accepted': {
      setup: [
        ...withOldBackup,
        stageRestore(1),
        // Server 1 applies the restore, records the voters, and accepts.
        together(stopAll, startAll, continueStartup(1, 1, 1), stop(1)),
      ],
      budgets: [
        [1, anyOf(crash, stop(2, 3))],
        [1, timePasses],
      ],
      procedure: [],
      remedy: stop(2, 3),
    },
    'forgotten forced resyncs': {
      setup: [...three, forceResync(1), forceResync(2), forceResync(3), timePasses],
      budgets: [[1, crash]],
      procedure: [],
    },
    'procedure: bootstrap': { setup: [install(membership, 3)], budgets: [[1, fault]], procedure: [] },
    'procedure: replace a volume': { setup: three, budgets: [[1, fault]], procedure: [lose()] },
    'procedure: automatic resync': { setup: three, budgets: [[1, fault]], procedure: [corrupt()] },
    'procedure: recover': { setup: [...three, lose(2, 3)], budgets: [[1, fault]], procedure: [recoverFirst] },
    'procedure: recover with the marker': {
      setup: [...three, together(stopAll, lose(2, 3), touchMarker(1))],
      budgets: [[1, fault]],
      procedure: [],
    },
    'procedure: restore': {
      setup: [...withOldBackup, together(lose(1, 2, 3), restore()(1))],
      budgets: [[1, fault]],
      procedure: [],
    },
    'procedure: replace the ensemble with a backup': {
      setup: [...withOldBackup, restore({ replacesEnsemble: true })(1)],
      budgets: [[0, fault]],
      procedure: [],
      // A member that started while the restored server was down needs another restart.
      remedy: stop(2, 3),
    },
    'procedure: undo a restore on one lost volume': {
      setup: [...withOldBackup, lose(1), restore()(1)],
      budgets: [[1, crash]],
      procedure: [lose(1)],
    },
    'procedure: rename the domain': {
      setup: [...firstLags, confirmRename(1, 2, 3), rename],
      budgets: [[1, fault]],
      procedure: [],
      // After two interruptions, the others can form the ensemble while the lagging server is still unconfirmed.
      remedy: resyncIfRejected(1),
      maxRemedies: 0,
    },
    'procedure: restart volumes without an identity': {
      setup: [...three, dropIdentity(1, 2, 3)],
      budgets: [[0, crash]],
      procedure: [...rollingRestart(3), lose()],
    },
    'procedure: resync a volume without an identity after a recovery': {
      setup: [
        ...three,
        dropIdentity(1, 2, 3),
        stop(1),
        stopAll,
        lose(2),
        start(1, 2),
        recover({ lost: [3] })(1),
        stop(1),
        start(1),
        settled,
      ],
      budgets: [[0, crash]],
      procedure: [],
      remedy: resyncIfRejected(3),
    },
  };
}
