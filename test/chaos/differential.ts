// Compares the toolkit with plain ZooKeeper over generated fault histories. README.md describes the method.
import { existsSync, mkdirSync, readFileSync } from 'node:fs';
import { join, resolve } from 'node:path';
import { parseArgs } from 'node:util';
import { execa } from 'execa';
import { writeFile } from '../../src/base/files.ts';
import { temporaryDirectory } from '../support/process/run.ts';
import { setup as installServerTools } from '../support/server/server-tools.ts';
import { StatefulSet } from '../support/server/stateful-set.ts';
import { current } from '../support/server/zookeeper-jars.ts';
import { acceptedRefusals } from './differential/accepted.ts';
import { Disk } from './differential/disk.ts';
import { fixedHistories } from './differential/fixed-histories.ts';
import { generateHistory } from './differential/generate.ts';
import { describeHistory, type History } from './differential/history.ts';
import { install } from './differential/installation.ts';
import { failingOutcomes, passingOutcomes, type Result, runHistory } from './differential/run.ts';

const usage = `Usage: node test/chaos/differential.ts [OPTION...] HISTORY...

A HISTORY is a seed, a range such as 1-200, or a name.
Twins: ${Object.keys(acceptedRefusals).join(', ')}
Fixed histories: ${Object.keys(fixedHistories).join(', ')}

  --output DIRECTORY    Record the results and keep the volumes of refusals. Skips the histories that it already has
  --checkout DIRECTORY  Test another built checkout
  --release VERSION     The ZooKeeper release (default: ${current})
  --list                Print the histories without running them

Needs root and loop devices. Exits with code 1 if a history fails.`;

const { values, positionals } = parseArgs({
  allowPositionals: true,
  options: {
    output: { type: 'string' },
    checkout: { type: 'string', default: resolve(import.meta.dirname, '../..') },
    release: { type: 'string', default: current },
    list: { type: 'boolean' },
    help: { type: 'boolean' },
    isolated: { type: 'boolean' },
  },
});

function failUsage(message: string): never {
  console.error(`${message}\n\n${usage}`);
  process.exit(64);
}

function parseHistories(argument: string): readonly (readonly [string, History])[] {
  const named = fixedHistories[argument] ?? acceptedRefusals[argument]?.twin;
  if (named) return [[argument, named]];
  const [, from, to = from] = /^(\d+)(?:-(\d+))?$/.exec(argument) ?? [];
  const length = Number(to) - Number(from) + 1;
  if (!(length > 0)) failUsage(`"${argument}" is not a seed, a range or the name of a history`);
  const seeds = Array.from({ length }, (_, index) => Number(from) + index);
  return seeds.map((seed) => [String(seed), generateHistory(seed)]);
}

/** Reruns this script in new namespaces, so that no server, mount or address outlives it, even if it is killed. */
async function runIsolated(): Promise<void> {
  if (process.getuid?.() !== 0) failUsage('Run this test as root');
  if (!existsSync(join(values.checkout, 'dist')))
    failUsage(`${values.checkout} is not built: run npm run setup there`);
  await installServerTools();
  await install(values.release);
  using mountPoint = temporaryDirectory();
  // The shell stays as PID 1 to reap orphans.
  const script = `set -e; mkdir -p /run/netns; mount -t tmpfs none /run/netns
    mount -t tmpfs none "$1"; export TMPDIR=$1; shift; ip link set lo up; "$@"; exit`;
  const unshare = ['unshare', '--mount-proc', '--net', '--pid', '--kill-child', 'sh', '-c', script, 'sh'];
  const command = ['--pdeathsig', 'KILL', ...unshare, mountPoint.path, ...process.argv, '--isolated'];
  process.exitCode = (await execa('setpriv', command, { stdio: 'inherit', reject: false })).exitCode ?? 1;
}

async function runAll(histories: ReadonlyMap<string, History>): Promise<void> {
  const { output, release, checkout } = values;
  const set = await StatefulSet.create({ release, maxReplicas: 3, replicas: 3 });
  const testbed = {
    set,
    disks: new Map(set.pods.map((server) => [server, new Disk(server.directory)])),
    installation: await install(release),
    entrypoint: resolve(checkout, 'bin', 'zk-entrypoint'),
  };
  if (output) mkdirSync(output, { recursive: true });
  const outcomes: Result['outcome'][] = [];
  for (const [name, history] of histories) {
    const file = output && join(output, `${name}.json`);
    const startMs = performance.now();
    const result: Result =
      file && existsSync(file)
        ? JSON.parse(readFileSync(file, 'utf8'))
        : await runHistory(testbed, history, output && join(output, name));
    if (file) writeFile(file, `${JSON.stringify(result)}\n`);
    outcomes.push(result.outcome);
    console.log(`${name}: ${result.outcome} (${Math.round((performance.now() - startMs) / 1000)} s)`);
    if (result.detail) console.log(`  ${describeHistory(history)}\n  ${result.detail}`);
    if (result.control) console.log(`  plain ZooKeeper: ${Object.values(result.control).join(': ')}`);
  }
  const count = (outcome: string): number => outcomes.filter((other) => other === outcome).length;
  console.log(
    [...passingOutcomes, ...failingOutcomes].map((outcome) => `${outcome}: ${count(outcome)}`).join(', '),
  );
  // The end of the namespaces releases the testbed.
  process.exit(failingOutcomes.some(count) ? 1 : 0);
}

const histories = new Map(positionals.flatMap(parseHistories));
if (values.help) console.log(usage);
else if (histories.size === 0) failUsage('Specify the histories to run');
else if (values.list)
  for (const [name, history] of histories) console.log(`${name}: ${describeHistory(history)}`);
else if (values.isolated) await runAll(histories);
else await runIsolated();
