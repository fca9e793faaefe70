// Generates docs/zk-ok-watch.svg, which shows `zk-ok --all --watch` while the leader is killed and restarted.
// Requires util-linux's `script` command. The default ports must be free.
import { type ChildProcessWithoutNullStreams, execFileSync, spawn } from 'node:child_process';
import { once } from 'node:events';
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { renderWindow } from './picture.ts';

const picture = 'docs/zk-ok-watch.svg';
const columns = 140;
const timeoutMs = 60_000;

/** Splits the output of `zk-ok --watch` into frames, one per redraw. */
export function splitFrames(output: string): readonly (readonly string[])[] {
  return output
    .split(/(?:\x1b\[\d+A)?\r\x1b\[J/)
    .slice(1)
    .map((frame) => frame.trimEnd().split(/\r?\n/));
}

/** Waits for the first frame after the given output offset whose last line matches the pattern. */
async function waitForFrame(
  terminal: { readonly output: () => string },
  offset: number,
  pattern: RegExp,
): Promise<readonly string[]> {
  const deadline = Date.now() + timeoutMs;
  while (Date.now() < deadline) {
    const frame = splitFrames(terminal.output().slice(offset)).find((lines) =>
      pattern.test(lines.at(-1) ?? ''),
    );
    if (frame) return frame;
    await new Promise((resolve) => setTimeout(resolve, 100));
  }
  throw new Error(`expected ${pattern} within ${timeoutMs} ms`);
}

function openTerminal(command: string, environment: NodeJS.ProcessEnv) {
  const args = ['-qec', `stty cols ${columns} rows 30; exec ${command}`, '/dev/null'];
  const child: ChildProcessWithoutNullStreams = spawn('/usr/bin/script', args, {
    env: { ...process.env, ...environment },
  });
  let output = '';
  child.stdout.on('data', (chunk) => {
    output += chunk;
  });
  return { child, output: () => output };
}

async function record(): Promise<readonly string[]> {
  const zkLocal = (...args: readonly string[]) =>
    execFileSync(join('bin', 'zk-local'), args, { encoding: 'utf8' });
  const { folder, servers } = JSON.parse(zkLocal('--detach', '--json', '--client-port', '2181')) as {
    readonly folder: string;
    readonly servers: readonly { readonly name: string; readonly id: number; readonly address: string }[];
  };
  const confDir = mkdtempSync(join(tmpdir(), 'zk-ok-'));
  const lines = servers.map(
    ({ id, address }) => `server.${id}=127.0.0.1:1:2;${address.replace(/.*:/, '')}\n`,
  );
  writeFileSync(join(confDir, 'zoo.cfg'), lines.join(''));
  const terminal = openTerminal('bin/zk-ok --all --watch', { ZK_CONF_DIR: confDir });
  try {
    const position = () => terminal.output().length;
    // The first frame has no rates.
    await waitForFrame(terminal, 0, /^ok: /);
    const healthy = await waitForFrame(terminal, position(), /^ok: /);
    const port = /:(\d+) leads/.exec(healthy.at(-1) ?? '')?.[1];
    const leader = servers.find(({ address }) => address.endsWith(`:${port}`))?.name ?? 'leader';
    let offset = position();
    zkLocal('kill', 'leader', '--dir', folder);
    await waitForFrame(terminal, offset, /^degraded: /);
    const frames = splitFrames(terminal.output().slice(offset));
    // If the election finishes between two polls, no frame shows the ensemble as down.
    const down = frames.filter((lines) => lines.at(-1)?.startsWith('down: ')).slice(0, 1);
    const elected = frames.filter((lines) => lines.at(-1)?.startsWith('degraded: ')).slice(0, 1);
    offset = position();
    zkLocal('start', leader, '--dir', folder);
    const restored = await waitForFrame(terminal, offset, /^ok: /);
    return [
      ...['$ zk-ok --all --watch', ...healthy, ''],
      ...['$ zk-local kill leader', ...[...down, ...elected].flatMap((lines) => [...lines, ''])],
      ...[`$ zk-local start ${leader}`, ...restored],
    ];
  } finally {
    terminal.child.kill();
    await once(terminal.child, 'exit');
    zkLocal('stop', folder);
    rmSync(confDir, { recursive: true });
  }
}

if (import.meta.main) {
  const label = 'A terminal in which zk-ok shows an ensemble while its leader is killed and started again';
  writeFileSync(picture, renderWindow(await record(), label));
}
