// zk-member recover: chooses the volume of this server as the one from which the ensemble continues, after a look at what
// the other members have.
import { lookup } from '../../bootstrap/lookup.ts';
import { askPeer } from '../../bootstrap/peer.ts';
import type { PeerState } from '../../bootstrap/states.ts';
import { formatColumns } from '../../columns.ts';
import { type Ensemble, findEnsemble } from '../../ensemble/ensemble.ts';
import { memberTexts } from '../../ensemble/server-lines.ts';
import { OperationalError, status } from '../../problem.ts';
import { writeFile } from '../../system/files.ts';
import { logInfo } from '../../system/log.ts';
import { writeStdout } from '../../system/streams.ts';
import { markerPath } from '../../volume/contents.ts';
import { readLastWrite } from '../../volume/last-write.ts';
import { renderChoice } from '../../volume/marker.ts';
import { readVolume } from '../../volume/read.ts';
import { stateOf } from '../../volume/state.ts';
import { isNewer, type LastWrite } from '../../zookeeper/last-write.ts';
import { parseConfiguration } from '../configuration.ts';
import type { OwnServer } from '../own-server.ts';
import { volumeNotChosen } from '../problems.ts';
import { readConfFolder, withLog } from '../stored/read.ts';
import { writeMembers } from '../stored/write-members.ts';
import type { Subcommand } from './subcommand.ts';

export const recover: Subcommand = {
  about: 'Continue from the volume of this server, when a majority of the volumes is lost',
  details:
    'Shows what each member has, and chooses the volume of this server: with its next start the ensemble continues from it, and the others copy the data. It is refused without data, while a member serves, and when another member has newer data.',
  options: {
    'discard-newer': { about: 'Choose this volume although another has newer data, which is lost then' },
  },
  async run(own, options) {
    const { myId, pod } = own;
    const { dataDir, dataLogDir } = pod.settings.values;
    const ensemble = findEnsemble(pod.host, pod.settings);
    if (!('members' in ensemble)) throw new OperationalError(status.configuration, ensemble);
    const { volume } = readVolume(dataDir, dataLogDir);
    const { content, history, last } = stateOf(volume, ensemble);
    if (content !== 'data')
      throw refusal(dataDir, 'has no data', 'run it in the server whose volume has the newest data');
    const lastWrite = readLastWrite(dataLogDir, volume.evidence.newestSnapshot);
    const others = await askOthers(own, ensemble, last?.members);
    const rows = others.map(({ id, state }) => [String(id), ...shown(state)]);
    writeStdout(
      formatColumns([
        ['id', 'last write', 'state'],
        [String(myId), textOf(lastWrite), 'this volume'],
        ...rows,
      ]),
    );
    const serving = others.filter(
      ({ state }) => state.kind === 'serves' || state.kind === 'serves-standalone',
    );
    if (serving.length > 0 || (await isServing(own)))
      throw refusal(
        dataDir,
        `is not chosen, because server ${serving[0]?.id ?? myId} serves`,
        'start the other servers; without data they copy it',
      );
    const isDynamic = history?.membership === 'dynamic';
    const mayDiscard = options.has('discard-newer');
    const newer = others.find(({ state }) => hasNewer(state, lastWrite, isDynamic));
    if (newer?.state.kind === 'runs' && !mayDiscard)
      throw refusal(
        dataDir,
        `may have older data than server ${newer.id}, which runs and does not tell its last write`,
        `run zk-member recover there too, which shows it; then zk-member recover --discard-newer in the one with the newer data`,
      );
    if (newer && !mayDiscard)
      throw refusal(
        dataDir,
        `has older data than server ${newer.id}`,
        `run zk-member recover there; or give up what only server ${newer.id} has: zk-member recover --discard-newer`,
      );
    if (isDynamic) makeOnlyMember(own);
    else {
      const voters = ensemble.members.filter(({ role }) => role === 'participant').map(({ id }) => id);
      writeFile(markerPath(dataLogDir), renderChoice(voters, mayDiscard));
    }
    logInfo(own.program, `the ensemble continues from this volume when server ${myId} is started again`);
    return status.done;
  },
};

interface Other {
  readonly id: number;
  readonly state: PeerState;
}

function askOthers(
  { ask, pod }: OwnServer,
  ensemble: Ensemble,
  last: readonly string[] = [],
): Promise<readonly Other[]> {
  const { myId, members } = ensemble;
  const hello = { id: myId, volume: 'data', stage: 'waiting', members: memberTexts(ensemble), last } as const;
  const { clientPort } = pod.settings.values;
  return Promise.all(
    members
      .filter(({ id }) => id !== myId)
      .map(async ({ id, host, clientPort: port = clientPort }) => ({
        id,
        state: await askPeer({ id, host, port }, hello, { lookup, ask }),
      })),
  );
}

async function isServing({ host, port, ask }: OwnServer): Promise<boolean> {
  const reply = await ask({ host, port, word: 'srvr', timeoutMs: 2_000 });
  return reply.kind === 'answer' && /^Mode: /m.test(reply.text);
}

/** The last write and the state, as they are shown. */
function shown(state: PeerState): readonly [string, string] {
  switch (state.kind) {
    case 'serves':
    case 'serves-standalone':
      return ['-', 'serves'];
    case 'runs':
      return state.startedAs === 'new'
        ? ['-', 'runs, and was started without data']
        : ['not known', 'runs, and does not serve'];
    case 'absent':
      return ['not known', state.reason];
    case 'waits':
      return state.peer.content === 'data'
        ? [textOf(state.peer.lastWrite), 'waits with data']
        : ['-', 'waits without data'];
  }
}

function textOf(write: LastWrite | undefined): string {
  return write ? `${write.time ?? 'not known'} (zxid 0x${write.zxid})` : 'not known';
}

/** With a static list the servers that run elect the one with the newest data; a dynamic member would go on without them. */
function hasNewer(state: PeerState, own: LastWrite | undefined, isDynamic: boolean): boolean {
  if (state.kind === 'runs') return isDynamic && state.startedAs !== 'new';
  return state.kind === 'waits' && isNewer(state.peer.lastWrite, own);
}

/** The members as they would be after all others had left; newer than every change that is known here. */
function makeOnlyMember({ myId, pod }: OwnServer): void {
  const { dataDir, dataLogDir } = pod.settings.values;
  const { committed, proposal, copy } = withLog(readConfFolder(dataDir), dataLogDir, myId);
  const line = committed?.servers.get(myId);
  if (committed === undefined || line === undefined)
    throw refusal(dataDir, 'is not of a member', 'run it in a server that was one');
  const known = [proposal, copy].map((text) => parseConfiguration(text ?? '').version);
  const [newest = 0n] = [committed.version, ...known].sort((one, other) => (one > other ? -1 : 1));
  writeMembers(newest + 1n, new Map([[myId, line]]), dataDir);
}

function refusal(dataDir: string, why: string, fix: string): OperationalError {
  return new OperationalError(status.configuration, volumeNotChosen(dataDir, why, fix));
}
