// How far a program has come: on a terminal a line that is written over again, in a log of JSON an entry now and then.
import { logFormat, logInfo } from '../../system/log.ts';
import { sizeText } from '../../system/size.ts';
import { writeStderr } from '../../system/streams.ts';
import type { Write } from './write.ts';

const lineEveryMs = 200;
const entryEveryMs = 10_000;
/** Back to the beginning of the line, which is cleared. */
const clear = '\r\x1b[K';

/** Counts what is written, and shows it beside what there is to write. */
export function withProgress(program: string, total: number, write: Write): Write {
  const isLogged = logFormat() === 'json';
  if (!isLogged && !process.stderr.isTTY) return write;
  const everyMs = isLogged ? entryEveryMs : lineEveryMs;
  let done = 0;
  let shownMs = isLogged ? Date.now() : 0;
  return async (piece) => {
    await write(piece);
    done += piece.length;
    const isLast = done > total;
    if (!isLast && Date.now() - shownMs < everyMs) return;
    shownMs = Date.now();
    const text = `${sizeText(done)} of ${sizeText(total)}`;
    if (!isLogged) writeStderr(isLast ? clear : `${clear}${program}: ${text}`);
    else if (!isLast) logInfo(program, text, { bytes: done, total });
  };
}
