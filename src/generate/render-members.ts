// The part of a plan that is about the members, where ZooKeeper keeps them: the configuration that the server starts
// with, its zoo.cfg on the volume, marker and history. Pure.
import { versionOf } from '../config/situation.ts';
import type { Ensemble } from '../ensemble/ensemble.ts';
import type { Line } from '../ensemble/server-lines.ts';
import { lineOf, type Servers } from '../membership/configuration.ts';
import {
  noConfFolder,
  proposalCopyPath,
  proposalPath,
  startFiles,
} from '../membership/stored/conf-folder.ts';
import { chooseStart } from '../membership/stored/start.ts';
import { type Member, parseMemberList } from '../settings/member-list.ts';
import type { Settings } from '../settings/resolve.ts';
import { markerPath } from '../volume/contents.ts';
import { volumeFiles as filesOnVolume, type PlannedFile, type VolumeStep } from '../volume/start.ts';
import { stateOf } from '../volume/state.ts';
import type { Facts } from './facts.ts';

export interface MembersPlan {
  readonly volumeStep: VolumeStep;
  readonly volumeFiles: readonly PlannedFile[];
  /** Files on the volume that the start removes, when it has written the others. */
  readonly removedFiles: readonly string[];
}

/** @param lines of zoo.cfg, without the members */
export function renderMembers(facts: Facts, ensemble: Ensemble, lines: readonly Line[]): MembersPlan {
  const { settings, volume, toolkit, time, newVolumeId, peers } = facts;
  const { history, content, isChosen } = stateOf(volume);
  const isDynamic = history?.membership === 'dynamic';
  const { dataDir } = settings.values;
  // The members that an earlier time with dynamic membership has left are outdated.
  const isOutdated = content === 'data' && !isDynamic;
  const confFolder = isOutdated ? noConfFolder : facts.confFolder;
  const start = chooseStart({
    myId: ensemble.myId,
    myLine: ownLine(ensemble, settings),
    hasData: content === 'data',
    isDynamic,
    isChosen,
    committed: confFolder.committed,
    bootstrap: bootstrapServers(ensemble, settings),
    peers,
  });
  if (start.kind === 'ask') return { volumeStep: 'ask', volumeFiles: [], removedFiles: [] };
  const isFirstStart = start.as === 'bootstrapped';
  const run = {
    zookeeper: versionOf(facts) ?? null,
    toolkit,
    time,
    newVolumeId,
    membership: 'dynamic' as const,
  };
  const { written, removed } = startFiles(start, confFolder, dataDir, lines);
  const members = membersIn(start.configuration.servers);
  const onVolume = filesOnVolume(
    isFirstStart ? 'ask' : 'none',
    { kind: isFirstStart ? 'bootstrapped' : 'joined' },
    volume,
    { ...ensemble, members },
    settings,
    run,
  );
  const leftovers = [
    ...(isOutdated ? [...facts.confFolder.files, proposalPath(dataDir), proposalCopyPath(dataDir)] : []),
    // Of a first start that was decided and did not take place: this server votes when it has copied the data.
    ...(isFirstStart || content === 'data' ? [] : [markerPath(settings.values.dataLogDir)]),
  ];
  const volumeFiles = [...written, ...onVolume];
  const isWritten = (path: string) => volumeFiles.some((file) => file.path === path);
  const removedFiles = [...removed, ...leftovers].filter((path) => !isWritten(path));
  return { volumeStep: 'none', volumeFiles, removedFiles };
}

/** The members of the settings, with which an ensemble is bootstrapped. */
function bootstrapServers({ members, myId, isJoining }: Ensemble, { values }: Settings): Servers {
  const all = isJoining ? members.filter(({ id }) => id !== myId) : members;
  return new Map(all.map((member) => [member.id, lineOf(member, values)]));
}

/** In the role that this server is to have in the end. */
function ownLine({ members, myId, isJoining }: Ensemble, { values }: Settings): string {
  const own = members.find(({ id }) => id === myId);
  return own === undefined ? '' : lineOf(isJoining ? { ...own, role: 'participant' } : own, values);
}

function membersIn(servers: Servers): readonly Member[] {
  const text = [...servers].map(([id, line]) => `server.${id}=${line}`).join(' ');
  const parsed = parseMemberList(text);
  return parsed.ok ? parsed.value : [];
}
