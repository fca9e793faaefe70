// Finds broken links in a built site. VitePress checks only that pages exist, not their anchors.
import { existsSync, globSync, readFileSync } from 'node:fs';
import { join } from 'node:path';

/** Returns one line for each link or resource that points to a missing file or anchor. */
export function findBrokenLinks(directory: string, base: string): readonly string[] {
  const origin = 'http://site.invalid';
  const pages = new Map(
    globSync('**/*.html', { cwd: directory }).map((page) => [
      page,
      readFileSync(join(directory, page), 'utf8'),
    ]),
  );
  const exists = (url: URL): boolean => {
    if (url.origin !== origin) return true;
    if (!url.pathname.startsWith(base)) return false;
    const file = url.pathname.replace(/\/$/, '/index.html').slice(base.length);
    if (url.hash === '') return existsSync(join(directory, file));
    return pages.get(file)?.includes(` id="${decodeURIComponent(url.hash.slice(1))}"`) ?? false;
  };
  return [...pages].flatMap(([page, html]) =>
    [...html.matchAll(/<\w[^>]* (?:href|src)="([^"]*)"/g)]
      .map(([, link = '']) => link)
      .filter((link) => !exists(new URL(link, `${origin}${base}${page}`)))
      .map((link) => `${page}: ${link}`),
  );
}
