// The product's own pure functions, from any checkout, on the disks of the exploration. What they answer is kept, because
// the same question comes from very many states.
import { join, resolve as resolvePath } from 'node:path';
import type { Decision } from '../../src/bootstrap/decision.ts';
import type { Candidate, PeerStates } from '../../src/bootstrap/states.ts';
import type { Ensemble } from '../../src/ensemble/ensemble.ts';
import type { StartedAs } from '../../src/ensemble/started-as.ts';
import type { Settings } from '../../src/settings/resolve.ts';
import type { VolumeStep, WaitProgress } from '../../src/volume/start.ts';
import { type Disk, evidenceOf, volumeOf } from './disk.ts';
import { type List, nameOf, settingsFor } from './lists.ts';

type Modules = typeof import('../../src/bootstrap/rules/fixed-list.ts') &
  typeof import('../../src/bootstrap/wait.ts') &
  typeof import('../../src/ensemble/ensemble.ts') &
  typeof import('../../src/ensemble/roles.ts') &
  typeof import('../../src/ensemble/server-lines.ts') &
  typeof import('../../src/settings/resolve.ts') &
  typeof import('../../src/volume/contents.ts') &
  typeof import('../../src/volume/history.ts') &
  typeof import('../../src/volume/rules/index.ts') &
  typeof import('../../src/volume/start.ts') &
  typeof import('../../src/volume/state.ts');

const files = [
  'bootstrap/rules/fixed-list',
  'bootstrap/wait',
  'ensemble/ensemble',
  'ensemble/roles',
  'ensemble/server-lines',
  'settings/resolve',
  'volume/contents',
  'volume/history',
  'volume/rules/index',
  'volume/start',
  'volume/state',
];

const version = '3.9.4';
const run = { zookeeper: version, toolkit: 'explored', time: 'now', newVolumeId: 'id' };

export class Product {
  readonly #modules: Modules;
  readonly #answers = new Map<string, unknown>();
  /** Of volume histories, by the numbers that stand for them in a disk. */
  readonly #texts: string[] = [];

  readonly #adapt: (decision: Decision) => Decision;

  private constructor(modules: Modules, adapt = (decision: Decision) => decision) {
    this.#modules = modules;
    this.#adapt = adapt;
  }

  /** The same product with other decisions, to see that what they lose is found. */
  with(adapt: (decision: Decision) => Decision): Product {
    return new Product(this.#modules, adapt);
  }

  /** @param checkout a folder with `src` */
  static async from(checkout: string): Promise<Product> {
    const modules = await Promise.all(
      files.map((file) => import(join(resolvePath(checkout), 'src', `${file}.ts`))),
    );
    return new Product(Object.assign({}, ...modules));
  }

  /** An answer that comes later than this counts as none, for a volume that would start at once. */
  get firstLookMs(): number {
    return this.#modules.systemEffects.firstLookMs;
  }

  decide(self: Candidate, peers: PeerStates): Decision {
    return this.#adapt(this.#modules.decideFromList(self, peers));
  }

  /** The id of the error that refuses a start; undefined when there is none. */
  refusal(disk: Disk, id: number, list: List): string | undefined {
    return this.#answer('refusal', disk, id, list, (volume, ensemble, settings) => {
      const { problems } = this.#modules.checkVolume(volume, ensemble, settings, version);
      return problems.find(({ severity }) => severity === 'error')?.id;
    });
  }

  step(disk: Disk, id: number, list: List): VolumeStep {
    return this.#answer('step', disk, id, list, (volume, ensemble) =>
      this.#modules.chooseStep(volume, ensemble, version),
    );
  }

  /** What this server is to the others while it waits. */
  candidate(disk: Disk, id: number, list: List): Candidate {
    return this.#answer('candidate', disk, id, list, (volume, ensemble) => {
      const { stateOf, rolesInLines, memberTexts } = this.#modules;
      const { content, isChosen, last, seen, leftBy } = stateOf(volume, ensemble);
      return {
        id,
        content,
        stage: seen === undefined ? 'waiting' : 'decided',
        isChosen,
        roles: rolesInLines(memberTexts(ensemble), id),
        last: last && rolesInLines(last.members, id),
        seen: seen ?? [],
        leftBy,
      };
    });
  }

  /** What the server tells while it runs and does not serve; undefined where the product has no such word. */
  startedAs(disk: Disk, id: number, list: List): StartedAs | undefined {
    return this.#answer('started', disk, id, list, (volume, ensemble) => {
      const { stateOf, startedAs } = this.#modules;
      return startedAs?.(stateOf(volume, ensemble), list.voters);
    });
  }

  /** The disk with the files that are written when a wait has come so far, or without one. */
  write(disk: Disk, id: number, list: List, ending?: WaitProgress): Disk {
    return { ...disk, ...this.#written(disk, id, list, ending) };
  }

  #written(disk: Disk, id: number, list: List, ending?: WaitProgress): Partial<Disk> {
    const kind = `write ${JSON.stringify(ending)}`;
    return this.#answer(kind, disk, id, list, (volume, ensemble, settings) => {
      const { chooseStep, volumeFiles, markerPath, historyPath } = this.#modules;
      const { dataDir, dataLogDir } = settings.values;
      const step = chooseStep(volume, ensemble, version);
      let written: Partial<Disk> = {};
      for (const { path, text, isRemoved } of volumeFiles(step, ending, volume, ensemble, settings, run)) {
        if (path === markerPath(dataLogDir)) written = { ...written, marker: isRemoved ? undefined : text };
        if (path === historyPath(dataDir)) written = { ...written, history: this.#numberOf(text) };
      }
      return written;
    });
  }

  /** The history as it stands when the server has served since its start: its last list counts from then on. */
  served(disk: Disk): Disk {
    const { parseHistory, lastServed, renderHistory } = this.#modules;
    const history = parseHistory(this.#textOf(disk));
    if (!history) return disk;
    const { before: _, ...first } = history.started;
    const served = lastServed(history, evidenceOf(disk, true));
    const started = { ...history.started, before: evidenceOf(disk) };
    return { ...disk, history: this.#numberOf(renderHistory({ ...history, first, served, started })) };
  }

  #numberOf(text: string): number {
    const known = this.#texts.indexOf(text);
    return known < 0 ? this.#texts.push(text) - 1 : known;
  }

  #textOf({ history }: Disk): string | undefined {
    return history === undefined ? undefined : this.#texts[history];
  }

  #answer<T>(
    kind: string,
    disk: Disk,
    id: number,
    list: List,
    find: (volume: ReturnType<typeof volumeOf>, ensemble: Ensemble, settings: Settings) => T,
  ): T {
    const { data, marker, history, listed, hasEpoch } = disk;
    const key = [kind, id, data, String(marker), history, listed?.join(), hasEpoch, nameOf(list)].join('|');
    const known = this.#answers.get(key);
    if (known !== undefined) return (known as { readonly answer: T }).answer;
    const { resolve, findEnsemble, emptyVolume } = this.#modules;
    const settings = resolve({ flags: new Map(), environment: settingsFor(list, id), files: new Map() });
    const ensemble = findEnsemble({ name: `zk-${id}`, isPod: false }, settings);
    if (!('members' in ensemble)) throw new Error(JSON.stringify(ensemble));
    const answer = find(volumeOf(emptyVolume, disk, id, this.#textOf(disk)), ensemble, settings);
    this.#answers.set(key, { answer });
    return answer;
  }
}
