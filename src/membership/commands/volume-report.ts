// The part of zk-member status that is not about the member list: the ensemble identity, requests and set-aside data.
import { currentIdentities, distinctIds, type Lineage, noIdentity } from '../../ensemble/lineage.ts';
import { startedInEnvironment } from '../../ensemble/started-as.ts';
import { readVolume } from '../../volume/read.ts';
import { readResyncRequest, setAsideCopies } from '../../volume/set-aside.ts';
import { stateOf } from '../../volume/state.ts';
import type { WantedMember } from '../configuration.ts';
import type { OwnServer } from '../own-server.ts';
import { askMember, type Serving } from '../reconfig/serving.ts';

export interface VolumeReport {
  /** The ensemble ID of this server's data; null if it has none. */
  readonly ensemble: string | null;
  /** The IDs of other ensembles that serving members belong to. */
  readonly otherEnsembles: readonly string[];
  /** What the next startup is asked to do. */
  readonly request: 'recover' | 'restore' | 'resync' | null;
  /** Directories with data that a resync or a restore has set aside. */
  readonly setAside: readonly string[];
}

/** @param modes of the members, in the same order */
export async function reportVolume(
  own: OwnServer,
  members: readonly WantedMember[],
  modes: readonly (Serving | undefined)[],
): Promise<VolumeReport> {
  const { values } = own.pod.settings;
  const { volume } = readVolume(values.dataDir, values.dataLogDir);
  const { identity, isChosen } = stateOf(volume);
  const epoch = Math.max(0, ...modes.map((serving) => serving?.epoch ?? 0));
  const peers = await Promise.all(
    members
      .filter(({ id }, index) => id !== own.myId && modes[index] !== undefined)
      .map(async (member): Promise<Lineage> => {
        const reply = await askMember(own, member, 'envi');
        return {
          epoch,
          identity: reply?.kind === 'answer' ? startedInEnvironment(reply.text)?.identity : undefined,
        };
      }),
  );
  const [ensemble = null, ...otherEnsembles] = distinctIds(
    currentIdentities([{ identity, epoch: volume.evidence.epoch?.value }, ...peers]),
  );
  const request = volume.awaitsRestore
    ? 'restore'
    : readResyncRequest(values)
      ? 'resync'
      : isChosen
        ? 'recover'
        : null;
  return { ensemble, otherEnsembles, request, setAside: setAsideCopies(values) };
}

export function volumeText({ ensemble, otherEnsembles, request, setAside }: VolumeReport): string {
  const mismatch =
    otherEnsembles.length > 0 ? `; MISMATCH: other members serve ${otherEnsembles.join(' and ')}` : '';
  return [
    `ensemble ID: ${ensemble ?? noIdentity}${mismatch}\n`,
    request === null ? '' : `pending request: ${request}\n`,
    setAside.length === 0 ? '' : `this server was resynced; its previous data is in ${setAside.join(', ')}\n`,
  ].join('');
}
