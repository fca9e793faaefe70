// Tests which of the user's start scripts the images run, what they report about the others, and how they protect served data.
import { describe, expect, it } from 'vitest';
import {
  bitnami,
  confluent,
  ImageRoot,
  imageEntrypoint as image,
  official,
} from '../support/process/image-root.ts';
import { printedIds } from '../support/process/run.ts';

interface Case {
  readonly scripts: Readonly<Record<string, string>>;
  readonly command?: readonly string[];
  readonly env?: Readonly<Record<string, string>>;
  readonly mode?: number;
  readonly output: readonly string[];
  readonly skipped?: readonly string[];
}

const [entrypoint, run, setup, launch] = [
  `${bitnami}/entrypoint.sh`,
  `${bitnami}/run.sh`,
  `${bitnami}/setup.sh`,
  `${confluent}/launch`,
];
const [guarded, plain] = ['guarded server', 'plain server'];
const start = 'zkServer.sh start-foreground';
const passOn = 'exec "$@"';
const wrap = 'exec "$0.orig" "$@"';
const wrapped: Case = { scripts: { [official]: wrap }, output: [`${official} ${start}`, guarded] };
const bypassed: Case = { ...wrapped, output: [guarded], skipped: [official] };
const named: Case = { ...wrapped, output: [official, guarded] };

const cases: Readonly<Record<string, Case>> = {
  'starts an unmodified image with zk-entrypoint': { scripts: {}, output: [guarded] },
  "passes the official image's default command": {
    scripts: { [official]: passOn },
    output: [`${official} ${start}`, plain],
  },
  'passes a custom command': {
    ...wrapped,
    command: [...image, 'echo', 'a  b'],
    output: [`${official} echo a  b`, 'a  b'],
  },
  "passes Bitnami's default command": {
    scripts: { [entrypoint]: passOn },
    output: [`${entrypoint} ${run}`, guarded],
  },
  'runs a wrapper of the original once': wrapped,
  'runs a wrapper once if it clears the environment': {
    ...wrapped,
    scripts: { [official]: 'exec env -i PATH="$PATH" "$0.orig" "$@"' },
  },
  'runs a script once if it calls an alias': {
    ...wrapped,
    scripts: { [official]: 'exec @/opt/docker-entrypoint.sh "$@"' },
  },
  'runs a script once as the entrypoint': { ...named, command: [official] },
  'runs a script once as the command': { ...named, command: [...image, official] },
  'runs a script once in a shell command': {
    ...named,
    command: [...image, 'sh', '-c', `true;"${official}"`],
  },
  'runs an entrypoint once if it calls a link to itself': {
    scripts: { [entrypoint]: 'exec @/entrypoint.sh @/run.sh' },
    command: [entrypoint],
    output: [entrypoint, guarded],
    skipped: [entrypoint],
  },
  'runs an entrypoint once if it calls a link by a relative path': {
    scripts: { [run]: 'cd @/; exec ./run.sh' },
    command: [run],
    output: [run, guarded],
    skipped: [run],
  },
  'runs an entrypoint once if it calls a renamed alias': {
    scripts: { [run]: 'cp @/run.s? @/run.sh.orig; exec @/run.sh.orig' },
    command: [run],
    output: [run, guarded],
    skipped: [run],
  },
  'runs an entrypoint once if the alias is the default of a variable': {
    scripts: { [run]: `exec \${NEXT-@/run.sh}` },
    command: [run],
    output: [run, guarded],
    skipped: [run],
  },
  'runs a script whose paths only contain the path of the calling alias': {
    scripts: { [run]: `: @/run.sh.orig @/run.sh-old "$HOME"@/run.sh $(pwd)@/run.sh; ${wrap}` },
    command: ['sh', '-c', 'exec @/entrypoint.sh @/run.sh'],
    output: [run, guarded],
  },
  'warns about a script that is skipped because it names the calling alias': {
    scripts: { [run]: `: "@/run.sh"; ${wrap}` },
    command: ['sh', '-c', 'exec @/entrypoint.sh @/run.sh'],
    output: [guarded],
    skipped: [run],
  },
  'warns about a setup script if only its original is named': {
    scripts: { [run]: `: ${setup}.orig; ${wrap}`, [setup]: '' },
    output: [run, guarded],
    skipped: [setup],
  },
  "chains Bitnami's scripts": {
    scripts: { [entrypoint]: `${setup}; ${wrap}`, [setup]: '', [run]: wrap },
    output: [`${entrypoint} ${run}`, setup, run, guarded],
  },
  "follows the links that Bitnami's chart calls": {
    scripts: { [entrypoint]: passOn, [run]: wrap },
    command: ['sh', '-c', 'exec @/entrypoint.sh @/run.sh'],
    output: [`${entrypoint} @/run.sh`, run, guarded],
  },
  'runs a script that the command makes executable': {
    scripts: { [launch]: wrap },
    mode: 0o644,
    command: [...image, 'sh', '-c', `chmod +x ${launch} && ${confluent}/run`],
    output: [launch, guarded],
  },
  "chains Confluent's scripts": {
    scripts: { [`${confluent}/run`]: wrap, [launch]: wrap },
    output: [`${confluent}/run`, launch, guarded],
  },
  "runs /run.sh with Bitnami's variables": {
    scripts: { '@/run.sh': wrap },
    env: { ALLOW_ANONYMOUS_LOGIN: 'yes' },
    output: ['@/run.sh', guarded],
  },
  "skips /run.sh without a sign of Bitnami's image": {
    scripts: { '@/run.sh': wrap },
    output: [guarded],
    skipped: ['@/run.sh'],
  },
  'generates the zoo.cfg that a script expects': {
    scripts: { [launch]: start },
    output: ['zk-gen-config --wait', launch, plain],
  },
  'generates nothing for a script that writes zoo.cfg': {
    scripts: { [run]: `echo >@/conf/zoo.cfg; ${start}` },
    output: [run, plain],
  },
  'runs a script that may read ZK_REPLICAS': { ...wrapped, env: { ZK_REPLICAS: '3' } },
  "skips a script with the chart's variables": {
    ...bypassed,
    env: { ZK_REPLICAS: '3', ZK_AUTO_RESYNC: 'false', ZK_HOLD_ON_VOLUME_ERROR: 'true' },
  },
  "skips a script with the Compose file's variables": {
    ...bypassed,
    env: { ZK_REPLICAS: '3', ZK_AUTO_RESYNC: 'true', ZK_MEMBERSHIP: 'static' },
  },
  'still runs a script after the hold is set': {
    ...wrapped,
    env: { ZK_REPLICAS: '3', ZK_HOLD_ON_VOLUME_ERROR: 'true' },
  },
  'skips a script for a flag': { ...bypassed, command: [...image, '--data-dir=/a/b'] },
  'skips a script for a flag after zkServer.sh': {
    ...bypassed,
    command: [...image, ...start.split(' '), '--strict'],
  },
  'skips a script for the command zk-entrypoint': { ...bypassed, command: [...image, 'zk-entrypoint'] },
  'skips a script for the entrypoint zk-entrypoint': { ...bypassed, command: ['zk-entrypoint'] },
  'skips a script without a warning for another tool': {
    ...wrapped,
    command: [...image, 'zk-backup'],
    output: ['zk-backup'],
  },
  'skips a script that is not executable': { ...bypassed, mode: 0o644 },
  'lets a shell run a script that is not executable': {
    ...named,
    mode: 0o644,
    command: [...image, 'sh', official],
  },
  "skips a second image's script": {
    ...wrapped,
    scripts: { [official]: wrap, [launch]: wrap },
    skipped: [launch],
  },
  'skips a setup script that only a comment names': {
    scripts: { [run]: `# ${setup}\n${wrap}`, [setup]: '' },
    output: [run, guarded],
    skipped: [setup],
  },
};

it.each(Object.entries(cases))(
  '%s',
  async (_, { scripts, command = image, env, mode, output, skipped = [] }) => {
    using root = new ImageRoot();
    for (const [path, code] of Object.entries(scripts)) root.replace(path, code, mode);
    const { status, stdout, stderr } = await root.run(command, env);
    expect(stdout.split('\n')).toEqual(output);
    expect(stderr.match(/(?<=\[start-script-skipped\]: )\S+/g) ?? []).toEqual(skipped);
    expect(status).toBe(0);
  },
);

it('names a script that a custom entrypoint may have skipped', async () => {
  using root = new ImageRoot();
  root.replace(official, wrap);
  expect((await root.run(['sh', '-c', 'exec zk-entrypoint'])).stderr).toContain(official);
});

it.each([
  [
    'warns if a script calls the entrypoint without arguments',
    `${official}; true`,
    ['entrypoint-does-not-return'],
  ],
  ['accepts a call of the entrypoint with arguments', `${official} ${start}; true`, []],
  ['accepts an init process as the caller', `printf docker-init >/proc/$$/comm; ${official}; true`, []],
])('%s', async (_, script, ids) => {
  using root = new ImageRoot();
  expect(printedIds((await root.run(['sh', '-c', script])).stderr)).toEqual(ids);
});

describe('a volume that the toolkit has served', () => {
  const sameDirs = 'dataDir=@/data/ "dataLogDir = @/datalog"';
  const ensemble = `${sameDirs} server.1=a server.2=b server.3=c`;
  const writeConfig = (lines: string): string => `printf '%s\\r\\n' ${lines} >@/conf/zoo.cfg; ${passOn}`;

  it.each([
    ['another data directory', 0, 'dataDir=@/other dataLogDir=@/datalog'],
    ['another log directory', 0, 'dataDir=@/data'],
    ['a later duplicate key', 0, `${sameDirs} dataDir=@/other`],
    ['an ensemble of single servers', 1, ensemble],
    ['a member as a single server', 3, `${sameDirs} server.1=a`],
  ])('rejects %s, unless the script is named', async (_, size, lines) => {
    using root = new ImageRoot();
    root.addServedData(size);
    root.replace(official, writeConfig(lines));
    const { status, stderr } = await root.run(image);
    expect([status, printedIds(stderr)]).toEqual([78, ['start-script-changes-data']]);
    expect((await root.run([...image, official, ...start.split(' ')])).stdout).toContain(plain);
  });

  it.each([
    [0, sameDirs],
    [3, ensemble],
  ])('starts with the same directories and %i members', async (size, lines) => {
    using root = new ImageRoot();
    root.addServedData(size);
    root.replace(official, writeConfig(lines));
    expect((await root.run(image)).stdout).toContain(plain);
  });

  it('starts a member whose script adds its peers to the generated zoo.cfg', async () => {
    using root = new ImageRoot();
    root.addServedData(0);
    await root.run(['touch', '@/data/version-2/currentEpoch']);
    root.replace(official, writeConfig(`'# Written by zk-gen-config' ${ensemble}`));
    expect((await root.run(image)).stdout).toContain(plain);
  });

  it('finds the directory in a variable that the script changes', async () => {
    using root = new ImageRoot();
    root.addServedData(0, '@/custom', '@/custom');
    root.replace(official, `ZOO_DATA_DIR=@/data; ${writeConfig(sameDirs)}`);
    expect((await root.run(image, { ZOO_DATA_DIR: '@/custom' })).status).toBe(78);
  });
});
