// Measures a follower's restart against plain zkServer.sh on the same volume, and the CPU time that the toolkit uses.

import { formatComparison, formatRatio, runInterleaved } from './compare.ts';
import { Ensemble, type StartupCost } from './ensemble.ts';
import { withImage } from './image.ts';
import { median } from './median.ts';
import { writeSection } from './readme.ts';
import { formats, selectVolumes, startWithData, useSnapshot, type Volume, volumes } from './volumes.ts';

const rounds = Number(process.env.ROUNDS ?? 7);
const modes = (process.env.MODES ?? 'static dynamic').split(' ');
const follower = 2;

const restartRows: (readonly string[])[] = [];
const toolkitRows: (readonly string[])[] = [];

async function measure(image: string, volume: Volume): Promise<void> {
  await using stack = new AsyncDisposableStack();
  const variants = new Map<string, () => Promise<StartupCost>>();
  const compressed = volume === volumes.large ? formats.slice(1) : [];
  // All ensembles run concurrently, so that their restarts can be interleaved. Idle servers use almost no CPU.
  for (const mode of modes) {
    const ensemble = stack.use(await Ensemble.create(image, 3, { ZK_MEMBERSHIP: mode }));
    await startWithData(ensemble, 'toolkit', volume);
    const restart = async (launcher: 'plain' | 'toolkit', format: (typeof formats)[number] = 'checked') => {
      await ensemble.remove([follower]);
      if (compressed.length > 0) await useSnapshot(ensemble, follower, volume, format);
      return ensemble.start(launcher, [follower]);
    };
    variants.set(`${mode} plain`, () => restart('plain')).set(mode, () => restart('toolkit'));
    if (mode === modes[0])
      for (const format of compressed) variants.set(format, () => restart('toolkit', format));
  }
  const starts = await runInterleaved([...variants.keys()], rounds, async (name) => variants.get(name)?.());
  const samples = (name: string, field: keyof StartupCost) =>
    (starts.get(name) ?? []).map((start) => start?.[field] ?? Number.NaN);

  for (const mode of modes)
    restartRows.push([
      volume.name,
      mode,
      ...formatComparison(samples(mode, 'wallMs'), samples(`${mode} plain`, 'wallMs')),
      formatRatio(samples(mode, 'cpuMs'), samples(`${mode} plain`, 'cpuMs')),
    ]);
  const [firstMode = ''] = modes;
  for (const name of [...modes, ...compressed]) {
    const cpu = samples(name, 'entrypointCpuMs');
    toolkitRows.push([
      ...(modes.includes(name) ? [volume.name, name] : [`${volume.name}, ${name}`, firstMode]),
      median(cpu).toFixed(0),
      name === firstMode ? '' : formatRatio(cpu, samples(firstMode, 'entrypointCpuMs')),
    ]);
  }
}

await withImage(async (image) => {
  for (const volume of selectVolumes(Object.values(volumes))) {
    await measure(image, volume);
    const headers = ['Volume', 'Membership', 'Plain, ms', '`zk-entrypoint`, ms', 'Time ratio', 'CPU ratio'];
    writeSection('restart', rounds, headers, restartRows);
    writeSection('toolkit', rounds, ['Volume', 'Membership', 'CPU, ms', 'Ratio'], toolkitRows);
  }
});
