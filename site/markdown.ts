// Makes VitePress render Markdown that was written for GitHub: its links, heading anchors, diagrams and literal braces.
import GithubSlugger from 'github-slugger';
import type { MarkdownOptions, MarkdownRenderer } from 'vitepress';
import { publishedFiles, resolveLink } from './pages.ts';

const sourceFiles = new Map([...publishedFiles].map(([source, published]) => [published, source]));

export const markdown: MarkdownOptions = {
  anchor: { slugify: (heading) => new GithubSlugger().slug(heading) },
  attrs: { disable: true },
  config(renderer) {
    renderer.use(rewriteLinks).use(renderDiagrams).use(disableInterpolation);
  },
};

function rewriteLinks(renderer: MarkdownRenderer): void {
  renderer.core.ruler.push('repository-links', ({ tokens, env }) => {
    const file = sourceFiles.get(env.relativePath);
    if (file === undefined) return;
    const inlineTokens = tokens.flatMap(({ children }) => children ?? []);
    for (const [index, token] of inlineTokens.entries()) {
      if (token.type !== 'link_open' && token.type !== 'image') continue;
      const attribute = token.type === 'image' ? 'src' : 'href';
      const address = resolveLink(file, token.attrGet(attribute) ?? '');
      if (address) {
        token.attrSet(attribute, address);
        continue;
      }
      const closing = inlineTokens.slice(index).find(({ type }) => type === 'link_close');
      if (token.type === 'image' || !closing)
        throw new Error(`${file} shows an image that site/pages.ts omits`);
      for (const tag of [token, closing]) Object.assign(tag, { type: 'text', content: '' });
    }
  });
}

function renderDiagrams(renderer: MarkdownRenderer): void {
  const renderCode = renderer.renderer.rules.fence;
  renderer.renderer.rules.fence = (tokens, index, ...rest) => {
    const token = tokens[index];
    if (token?.info === 'mermaid') return `<Diagram source="${encodeURIComponent(token.content)}" />`;
    return renderCode?.(tokens, index, ...rest) ?? '';
  };
}

/** Vue would evaluate `{{ ... }}` in inline code, which the manual uses for Go templates. */
function disableInterpolation(renderer: MarkdownRenderer): void {
  renderer.core.ruler.push('literal-code', ({ tokens }) => {
    for (const token of tokens.flatMap(({ children }) => children ?? []))
      if (token.type === 'code_inline') token.attrSet('v-pre', '');
  });
}
