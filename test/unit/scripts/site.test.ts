// Tests how the site maps the manual's links, and its check for broken ones. Building the site needs its own packages.
import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, it } from 'vitest';
import { findBrokenLinks } from '../../../site/links.ts';
import { readHomePage, readSidebar, resolveLink } from '../../../site/pages.ts';
import { temporaryDirectory } from '../../support/process/run.ts';

it.each([
  ['README.md', 'docs/backup.md#restore', '/backup.md#restore'],
  ['docs/backup.md', 'README.md', '/index.md'],
  ['docs/README.md', '../README.md', '/overview.md'],
  ['docs/decisions/README.md', '../../deploy/monitoring/README.md', '/monitoring.md'],
  ['docs/backup.md', '#restore', '#restore'],
])('maps a link in %s to %s', (file, link, address) => {
  expect(resolveLink(file, link)).toBe(address);
});

it('rejects a link to a source file that does not exist', () => {
  expect(() => resolveLink('docs/architecture.md', '../src/gone.ts')).toThrow('does not exist');
});

it('lists the pages of the table of contents in the sidebar', () => {
  expect(readSidebar()[0]?.items).toContainEqual({ text: 'Quickstart', link: '/quickstart.md' });
});

it("omits the sidebar's sections from the home page", () => {
  expect(readHomePage().match(/^#+ .*/gm)).toEqual(['# zk-bootstrap manual', '## Names in the examples']);
});

// The search ranks headings first. Common words in a section's text alone do not bring it into the results.
it.each(['docs/troubleshooting.md', 'docs/recovery.md'])(
  'has headings in %s for the usual search terms',
  (page) => {
    const text = readFileSync(page, 'utf8');
    expect(text).toMatch(/^## .*CrashLoopBackOff/m);
    expect(text).toMatch(/^## .*lost quorum/im);
  },
);

it("removes the page's side padding without matching the outline's content element", () => {
  const selectors = readFileSync('site/.vitepress/theme/style.css', 'utf8').match(/^.*\.content(?= \{)/gm);
  expect(selectors).toEqual([expect.stringMatching(/\.VPDoc > \.container > \.content$/)]);
});

it('reports missing pages and anchors, and links outside the base path', () => {
  using site = temporaryDirectory();
  const working = ['/zk/', '/zk/#top', 'index.html#top', 'https://example.com/gone'];
  const broken = ['/zk/gone.html', '/zk/#gone', '#gone', '/index.html'];
  const links = [...working, ...broken].map((link) => `<a href="${link}">`);
  writeFileSync(join(site.path, 'index.html'), `<h1 id="top">${links.join('')}`);
  expect(findBrokenLinks(site.path, '/zk/')).toEqual(broken.map((link) => `index.html: ${link}`));
});
