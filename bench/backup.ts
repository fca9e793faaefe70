// Measures zk-backup beside `tar | sha256sum` of the same folder, in turns, with little data and with much; writes
// BACKUP.md. Needs a C compiler.
//
//   ROUNDS=10
import { execFileSync } from 'node:child_process';
import { closeSync, mkdirSync, mkdtempSync, openSync, rmSync, writeFileSync, writeSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { adler32 } from '../src/zookeeper/data/adler32.ts';
import { describeMachine, noteIfBusy } from './machine.ts';
import { median } from './median.ts';
import { inTurns, ratioOf, ratioText } from './pairs.ts';

const rounds = Number(process.env.ROUNDS ?? 10);
const sizesMib = [64, 2048];
const ways = ['tar | sha256sum', 'zk-backup'] as const;
type Way = (typeof ways)[number];

const folder = mkdtempSync(join(tmpdir(), 'zk-bootstrap-bench-'));
const measure = join(folder, 'measure');
const here = (path: string) => fileURLToPath(new URL(path, import.meta.url));

/** A snapshot that the reader accepts: a head, bytes of any kind, and the seal. */
function writeSnapshot(dataDir: string, mebibytes: number): void {
  mkdirSync(join(dataDir, 'version-2'), { recursive: true });
  const file = openSync(join(dataDir, 'version-2', 'snapshot.100000001'), 'w');
  const piece = Buffer.alloc(1024 ** 2, 'ZKSN\0\0\0\x02 a node and another one');
  let checksum = 1;
  for (let written = 0; written < mebibytes; written += 1) {
    writeSync(file, piece);
    checksum = adler32(piece, checksum);
  }
  const seal = Buffer.from([0, 0, 0, 0, 0, 0, 0, 0, 0, 0, 0, 1, 0x2f]);
  seal.writeUInt32BE(checksum, 4);
  writeSync(file, seal);
  closeSync(file);
}

interface Cost {
  readonly seconds: number;
  readonly cpuSeconds: number;
  readonly mebibytes: number;
}

function run(way: Way, dataDir: string): Cost {
  const command =
    way === 'zk-backup' ? `'${here('../bin/zk-backup')}' | cat` : `tar -C '${dataDir}' -c . | sha256sum`;
  const environment = { PATH: process.env.PATH, ZK_DATA_DIR: dataDir, ZK_DATA_LOG_DIR: dataDir };
  const words = ['', '/bin/bash', '-c', `set -o pipefail; ${command}`];
  const printed = execFileSync(measure, words, { env: environment, encoding: 'utf8' });
  const [wall = 0, cpu = 0, memory = 0, status] = printed.split(' ').map(Number);
  if (status !== 0) throw new Error(`${way} ended with ${status}`);
  return { seconds: wall / 1e6, cpuSeconds: cpu / 1e6, mebibytes: memory / 1024 };
}

try {
  execFileSync('cc', ['-O2', '-o', measure, here('measure.c')]);
  const rows: string[] = [];
  for (const size of sizesMib) {
    const dataDir = join(folder, String(size));
    writeSnapshot(dataDir, size);
    const costs = await inTurns(ways, rounds, async (way) => run(way, dataDir));
    const speeds = (way: Way) => (costs.get(way) ?? []).map(({ seconds }) => size / seconds);
    for (const way of ways) {
      const all = costs.get(way) ?? [];
      const cells = [
        `${size} MiB`,
        `\`${way.replace('|', '\\|')}\``,
        median(speeds(way)).toFixed(0),
        ratioText(ratioOf(speeds(way), speeds('tar | sha256sum'))),
        median(all.map(({ cpuSeconds }) => cpuSeconds)).toFixed(2),
        Math.max(...all.map(({ mebibytes }) => mebibytes)).toFixed(0),
      ];
      rows.push(`| ${cells.join(' | ')} |`);
    }
    rmSync(dataDir, { recursive: true });
  }
  const report = `# Backups

Written by \`node bench/backup.ts\`: \`zk-backup\` into a pipe beside \`tar | sha256sum\` of the same folder, ${rounds} rounds in
turns, with the page cache warm. \`zk-backup\` reads the data twice: it verifies the snapshot before it writes the first
byte. Medians; of the ratios the quartiles too; of the memory the most that a process took.

${describeMachine()}.${noteIfBusy()}

| data | command | MiB/s | throughput, of \`tar\` | CPU seconds | MiB of memory |
| ---- | ------- | ----- | -------------------- | ----------- | ------------- |
${rows.join('\n')}
`;
  writeFileSync(here('BACKUP.md'), report);
  process.stdout.write(report);
} finally {
  rmSync(folder, { recursive: true, force: true });
}
