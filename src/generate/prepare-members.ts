// Makes the volume ready for its server where ZooKeeper keeps the members: asks the other servers for them when the volume
// has none, and writes the members and zoo.cfg on the volume, and the password with which zk-member changes them.
import { readlinkSync, renameSync, rmSync, symlinkSync } from 'node:fs';
import { join } from 'node:path';
import { secured } from '../bootstrap/secure.ts';
import { systemEffects } from '../bootstrap/wait.ts';
import { readNames } from '../ensemble/identity.ts';
import { learnMembers } from '../membership/learn.ts';
import { ownServer } from '../membership/own-server.ts';
import { writeSecrets } from '../membership/reconfig/secrets.ts';
import { zooCfgPath } from '../membership/stored/conf-folder.ts';
import type { LearntMembers } from '../membership/stored/start.ts';
import { errorCode, OperationalError } from '../problem.ts';
import { stateOf } from '../volume/state.ts';
import type { Facts } from './facts.ts';
import { refresh } from './gather.ts';
import { securePorts } from './peers.ts';
import { makePlan, planVolume } from './plan.ts';
import { changedVolume } from './prepare-volume.ts';
import { errorsOf, refusalStatus } from './refuse.ts';
import type { Plan } from './render.ts';
import { writeFiles } from './write.ts';

/**
 * Whether it is done; false when the ensemble turned out to be a static one, which ZK_MEMBERSHIP=auto then follows.
 * @throws {OperationalError} when the volume is refused now
 */
export async function prepareMembers(program: string, plan: Plan, facts: Facts): Promise<boolean> {
  const peers = plan.volumeStep === 'ask' ? await askOthers(program, plan, facts) : undefined;
  if (peers?.kind === 'told' && peers.configuration.version === 0n) return false;
  const now = refresh(facts);
  const { volumeFiles, removedFiles } = planAgain(peers ? { ...now, peers } : now);
  const { dataDir, confDir } = facts.settings.values;
  writeFiles(program, volumeFiles);
  for (const path of removedFiles) rmSync(path, { force: true });
  linkTo(zooCfgPath(dataDir), join(confDir, 'zoo.cfg'));
  writeSecrets(facts.settings, facts.superUser);
  return true;
}

/** The warnings were printed with the first plan. */
function planAgain(now: Facts): Plan {
  const result = makePlan(now);
  const errors = errorsOf(result);
  if (errors.length > 0 || !result.plan) throw new OperationalError(refusalStatus(errors), errors);
  return result.plan;
}

async function askOthers(program: string, plan: Plan, facts: Facts): Promise<LearntMembers> {
  const { settings, host } = facts;
  const { ensemble } = plan;
  const state = stateOf(facts.volume, ensemble);
  const pod = { host, names: readNames(host, settings), settings, environment: process.env };
  const { clientPort, ensembleState } = settings.values;
  const effects = secured(systemEffects, securePorts(plan, facts));
  return learnMembers({
    own: ownServer(program, pod, ensemble, effects.network.ask),
    ensemble,
    mayBootstrap: state.content !== 'data' || state.isChosen,
    takesStatic: settings.origins.membership?.text === 'auto',
    effects,
    start: {
      clientPort,
      address: undefined,
      content: state.content === 'empty' && ensembleState === 'existing' ? 'lost' : state.content,
      isChosen: state.isChosen,
      last: state.last?.members,
      seen: state.seen,
      // The members of a volume with data are those that ZooKeeper keeps on it.
      leaveBehind: () => changedVolume(facts),
      mark: (seen) =>
        writeFiles(program, planVolume(refresh(facts), ensemble, { kind: 'marked', seen }).volumeFiles),
      verify: () => {
        const now = refresh(facts);
        const errors = errorsOf(planVolume(now, ensemble));
        if (errors.length > 0) throw new OperationalError(refusalStatus(errors), errors);
        if (stateOf(now.volume, ensemble).content !== state.content) throw changedVolume(facts);
      },
    },
  });
}

/** So that zkCli.sh and people find zoo.cfg in the conf folder; the server writes that on the volume. */
function linkTo(target: string, path: string): void {
  try {
    if (readlinkSync(path) === target) return;
  } catch (error) {
    if (!['ENOENT', 'EINVAL'].includes(errorCode(error))) throw error;
  }
  const sibling = `${path}.new`;
  rmSync(sibling, { force: true });
  symlinkSync(target, sibling);
  renameSync(sibling, path);
}
