// The part of a plan that is about the members, where ZooKeeper keeps them: the configuration that the server starts
// with, its zoo.cfg on the volume, marker and history. Pure.
import { versionOf } from '../config/situation.ts';
import type { Ensemble } from '../ensemble/ensemble.ts';
import { type Line, memberTexts } from '../ensemble/server-lines.ts';
import type { StartOutcome } from '../ensemble/start-outcome.ts';
import { clientHints, zooCfgLinesFor } from '../membership/client-addresses.ts';
import { lineOf, type Servers, withoutClientAddress } from '../membership/configuration.ts';
import {
  noConfFolder,
  proposalCopyPath,
  proposalPath,
  startFiles,
} from '../membership/stored/conf-folder.ts';
import { storedLines, storedMembers } from '../membership/stored/lines.ts';
import { chooseStart } from '../membership/stored/start.ts';
import type { Settings } from '../settings/resolve.ts';
import { volumeFiles as filesOnVolume, type PlannedFile, type VolumeStep } from '../volume/start.ts';
import { stateOf } from '../volume/state.ts';
import type { Facts } from './facts.ts';

export interface MembersPlan {
  readonly volumeStep: VolumeStep;
  readonly volumeFiles: readonly PlannedFile[];
  /** Files on the volume that the start removes, when it has written the others. */
  readonly removedFiles: readonly string[];
}

/**
 * @param lines of zoo.cfg, without the members
 * @param decided undefined before the peers are surveyed; a volume that has what it needs is then planned as a restart
 */
export function renderMembers(
  facts: Facts,
  ensemble: Ensemble,
  lines: readonly Line[],
  decided: StartOutcome | undefined,
): MembersPlan {
  const { settings, volume, toolkit, time, newVolumeId } = facts;
  const { dataDir } = settings.values;
  const state = stateOf(volume, ensemble);
  const isRestart = state.hasStoredList
    ? facts.confFolder.committed !== undefined
    : state.content === 'data' && !state.isChosen;
  const outcome: StartOutcome | undefined = decided ?? (isRestart ? { kind: 'joined' } : undefined);
  if (outcome === undefined || (outcome.kind === 'bootstrapped' && ensemble.isJoining))
    return { volumeStep: 'ask', volumeFiles: [], removedFiles: [] };
  const isOutdated =
    !state.hasStoredList ||
    outcome.kind === 'recovered' ||
    (state.isBlank && outcome.configuration !== undefined);
  const confFolder = isOutdated ? noConfFolder : facts.confFolder;
  const start = chooseStart({
    myId: ensemble.myId,
    myLine: ownLine(ensemble, settings),
    committed: (outcome.kind === 'recovered' ? facts.confFolder : confFolder).committed,
    bootstrap: bootstrapServers(ensemble, settings),
    outcome,
  });
  const { written, removed } = startFiles(start, confFolder, dataDir, [
    ...zooCfgLinesFor(start.configuration.servers.get(ensemble.myId) ?? '', lines),
    ...clientHints(ensemble.members, settings.values),
  ]);
  const history = filesOnVolume('ask', outcome, volume, ensemble, settings, {
    zookeeper: versionOf(facts) ?? null,
    toolkit,
    time,
    newVolumeId,
    membership: 'dynamic',
    members: memberTexts({ ...ensemble, members: storedMembers(storedLines(start.configuration.servers)) }),
  });
  // After a crash in between, a recovered server must not be the sole member under its old identity.
  const volumeFiles = outcome.kind === 'recovered' ? [...history, ...written] : [...written, ...history];
  const leftovers = isOutdated
    ? [...facts.confFolder.files, proposalPath(dataDir), proposalCopyPath(dataDir)]
    : [];
  const removedFiles = [...removed, ...leftovers].filter(
    (path) => !written.some((file) => file.path === path),
  );
  return { volumeStep: 'none', volumeFiles, removedFiles };
}

/** The members of the settings, with which an ensemble is bootstrapped. */
function bootstrapServers({ members, myId, isJoining }: Ensemble, { values }: Settings): Servers {
  const all = isJoining ? members.filter(({ id }) => id !== myId) : members;
  const format = (line: string) => (values.publishClientAddresses ? line : withoutClientAddress(line));
  return new Map(all.map((member) => [member.id, format(lineOf(member, values))]));
}

/** In the role that this server is to have in the end. */
function ownLine({ members, myId, isJoining }: Ensemble, { values }: Settings): string {
  const own = members.find(({ id }) => id === myId);
  return own === undefined ? '' : lineOf(isJoining ? { ...own, role: 'participant' } : own, values);
}
