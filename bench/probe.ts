// Measures the cost of probes, as whole processes, against one real server. Also draws probe-cpu.svg.
import { spawnSync } from 'node:child_process';
import { existsSync, mkdirSync, mkdtempSync, rmdirSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { execa } from 'execa';
import { findExecutable } from '../src/base/exec.ts';
import { closedPort } from '../test/support/fakes/fake-server.ts';
import { renderChart } from './chart.ts';
import { measureDeadlines } from './deadlines.ts';
import { median } from './median.ts';
import { writeSection } from './readme.ts';

interface Contender {
  readonly name: string;
  readonly command: readonly string[];
  /** The expected exit code. Runs with any other code are counted as wrong. */
  readonly expectedExitCode: number;
  readonly runs: number;
  /** True for a toolkit command. */
  readonly isToolkit?: boolean;
}

interface Run {
  readonly wallMs: number;
  readonly cpuMs: number;
  readonly peakMiB: number;
  readonly status: number;
}

interface Result {
  readonly contender: Contender;
  readonly runs: readonly Run[];
}

const benchDir = fileURLToPath(new URL('./', import.meta.url));
const binDir = join(benchDir, '..', 'bin');
const rounds = Number(process.env.ROUNDS ?? 200);
const baselineName = 'bash + nc';
const skipped: string[] = [];

const workDir = mkdtempSync(join(tmpdir(), 'zk-bench-'));
const zkLocal = execa(
  join(binDir, 'zk-local'),
  ['--servers', '1', '--client-port', '0', '--data-dir', join(workDir, 'zk')],
  {
    reject: false,
    all: true,
  },
);
try {
  const port = await waitForServerPort();
  const tools = buildTools();
  const contenders = await listContenders(port, tools.minimalProbe);
  const unthrottled = measureInterleaved(contenders, tools.measure, '', 1);
  writeResults('probes', rounds, unthrottled);
  writeFileSync(join(benchDir, 'probe-cpu.svg'), renderCpuChart(unthrottled));
  const throttled = withCpuQuota((cgroup) => measureInterleaved(contenders, tools.measure, cgroup, 0.1));
  if (throttled) writeResults('throttled-probes', Math.ceil(rounds / 10), throttled);
  await measureDeadlines(Math.ceil(rounds / 20));
  for (const reason of skipped) console.error(`not measured: ${reason}`);
} finally {
  zkLocal.kill('SIGINT');
  await zkLocal;
  rmSync(workDir, { recursive: true, force: true });
}

function waitForServerPort(): Promise<string> {
  return new Promise((resolve, reject) => {
    let output = '';
    zkLocal.all.on('data', (chunk) => {
      output += chunk;
      const port = /^connect string: \S+:(\d+)/m.exec(output)?.[1];
      if (port) resolve(port);
    });
    zkLocal.all.on('end', () => reject(new Error(`zk-local did not start a server:\n${output}`)));
  });
}

function buildTools(): { readonly measure: string; readonly minimalProbe: string | undefined } {
  const compiler = ['cc', 'gcc', 'clang'].find((name) => findExecutable(name, process.env.PATH));
  if (!compiler)
    throw new Error('no C compiler on PATH for bench/measure.c\n  fix: apt-get install gcc libc6-dev');
  const build = (name: string, ...flags: string[]) => {
    const file = join(workDir, name);
    const { status } = spawnSync(compiler, ['-O2', ...flags, '-o', file, join(benchDir, `${name}.c`)]);
    return status === 0 ? file : undefined;
  };
  const measure = build('measure', '-static') ?? build('measure');
  if (!measure) throw new Error(`${compiler} failed to build bench/measure.c`);
  const minimalProbe = build('ask', '-static');
  if (!minimalProbe) skipped.push('the static C client: no static libc');
  return { measure, minimalProbe };
}

async function listContenders(port: string, minimalProbe: string | undefined): Promise<readonly Contender[]> {
  const closed = String(await closedPort());
  const zkOk = join(binDir, 'zk-ok');
  const healthy = { expectedExitCode: 0, runs: rounds };
  const slow = { runs: Math.ceil(rounds / 5) };
  const contenders: Contender[] = [
    { name: 'zk-ok', command: [zkOk, port], ...healthy, isToolkit: true },
    { name: 'zk-ok --ready', command: [zkOk, '--ready', port], ...healthy, isToolkit: true },
    { name: 'bash, /dev/tcp alone', command: [join(benchDir, 'bash-alone.sh'), port], ...healthy },
    { name: 'node -e 0', command: [process.execPath, '-e', '0'], expectedExitCode: 0, ...slow },
    { name: 'zk-ok --json', command: [zkOk, '--json', port], expectedExitCode: 0, ...slow, isToolkit: true },
    {
      name: 'zk-ok, connection refused',
      command: [zkOk, closed],
      expectedExitCode: 1,
      ...slow,
      isToolkit: true,
    },
  ];
  if (findExecutable('nc', process.env.PATH))
    contenders.unshift({ name: baselineName, command: [join(benchDir, 'old-probe.sh'), port], ...healthy });
  else skipped.push('`bash + nc` and the ratios to it: no nc (netcat-openbsd) on PATH');
  if (minimalProbe) contenders.push({ name: 'static C client', command: [minimalProbe, port], ...healthy });
  const server = join(workDir, 'zk', 'zookeeper', 'bin', 'zkServer.sh');
  const configuration = join(workDir, 'zk', 'zk-0', 'conf', 'zoo.cfg');
  if (existsSync(server))
    contenders.push({
      name: 'zkServer.sh status',
      command: [server, 'status', configuration],
      expectedExitCode: 0,
      runs: Math.ceil(rounds / 20),
    });
  else skipped.push('`zkServer.sh status`: only measured with the packaged ZooKeeper');
  return contenders;
}

/** Interleaves the contenders' runs, so that other load on the machine affects them equally. */
function measureInterleaved(
  contenders: readonly Contender[],
  measure: string,
  cgroup: string,
  roundFraction: number,
): readonly Result[] {
  const results = contenders.map((contender) => ({ contender, runs: [] as Run[] }));
  for (let round = 0; round < rounds * roundFraction; round += 1) {
    for (const { contender, runs } of results) {
      const interval = Math.round(rounds / contender.runs);
      if (round % interval !== 0) continue;
      const { stdout } = spawnSync(measure, [cgroup, ...contender.command], { encoding: 'utf8' });
      const [wall = 0, cpu = 0, peak = 0, status = 0] = stdout.split(' ').map(Number);
      runs.push({ wallMs: wall / 1000, cpuMs: cpu / 1000, peakMiB: peak / 1024, status });
    }
  }
  return results;
}

/** Runs the callback with a cgroup that is limited to 0.1 core. Returns undefined if no such cgroup can be created. */
function withCpuQuota<T>(run: (cgroup: string) => T): T | undefined {
  const name = `zk-bench-${process.pid}`;
  for (const [parent, files] of [
    ['/sys/fs/cgroup/cpu', { 'cpu.cfs_period_us': '100000', 'cpu.cfs_quota_us': '10000' }],
    ['/sys/fs/cgroup', { 'cpu.max': '10000 100000' }],
  ] as const) {
    const cgroup = join(parent, name);
    try {
      mkdirSync(cgroup);
    } catch {
      continue;
    }
    try {
      for (const [file, text] of Object.entries(files)) writeFileSync(join(cgroup, file), text);
      return run(join(cgroup, 'cgroup.procs'));
    } catch {
      // No CPU controller in this hierarchy.
    } finally {
      rmdirSync(cgroup);
    }
  }
  skipped.push('the runs under 0.1 core: no control group with a CPU quota could be made here');
  return undefined;
}

function summarize({ runs }: Result) {
  return {
    wallMs: median(runs.map((run) => run.wallMs)),
    cpuMs: median(runs.map((run) => run.cpuMs)),
    peakMiB: Math.max(...runs.map((run) => run.peakMiB)),
  };
}

function writeResults(section: string, count: number, results: readonly Result[]): void {
  const reference = results.find(({ contender }) => contender.name === baselineName);
  const baseline = reference && summarize(reference);
  const ratio = (value: number, baselineValue: number | undefined) =>
    baselineValue === undefined ? '-' : (value / baselineValue).toFixed(2);
  const rows = results.map((result) => {
    const { wallMs, cpuMs, peakMiB } = summarize(result);
    const wrong = result.runs.filter((run) => run.status !== result.contender.expectedExitCode).length;
    return [
      result.contender.name,
      wallMs.toFixed(1),
      cpuMs.toFixed(1),
      ratio(wallMs, baseline?.wallMs),
      ratio(cpuMs, baseline?.cpuMs),
      peakMiB.toFixed(1),
      `${wrong} of ${result.runs.length}`,
    ];
  });
  const headers = [
    'Probe',
    'Time, ms',
    'CPU, ms',
    'Time ratio',
    'CPU ratio',
    'Peak memory, MiB',
    'Wrong exit code',
  ];
  writeSection(section, count, headers, rows);
}

function renderCpuChart(results: readonly Result[]): string {
  const bars = results.map((result) => {
    const { cpuMs } = summarize(result);
    const { name, isToolkit = false } = result.contender;
    return { label: name, value: cpuMs, text: `${cpuMs.toFixed(1)} ms`, isToolkit };
  });
  return renderChart(
    'CPU time of one probe, process start included',
    bars.sort((a, b) => a.value - b.value),
  );
}
