// Describes the machine that a benchmark runs on.
import { cpus, release, totalmem } from 'node:os';

export function describeMachine(): string {
  const memory = Math.round(totalmem() / 1024 ** 3);
  return `${cpus().length} cores of ${cpus()[0]?.model}, ${memory} GiB, Linux ${release()}`;
}
