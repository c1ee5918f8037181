// The site shows the Markdown files of the repository under their own paths. They contain nothing that only VitePress understands.
import { cpSync, readFileSync, statSync } from 'node:fs';
import { createRequire } from 'node:module';
import { dirname, posix } from 'node:path';
import { fileURLToPath } from 'node:url';
import { defineConfig } from 'vitepress';
import { SEARCH_OPTIONS } from './search-options.mjs';

const root = fileURLToPath(new URL('../..', import.meta.url));
const read = (path) => readFileSync(root + path, 'utf8');
const urlOf = (path) => `/${path.replace(/README\.md$/, '').replace(/\.md$/, '')}`;

/** One group for each section of the manual's index, with the pages that it links to. */
const sidebar = read('docs/README.md')
  .split(/^## /m)
  .slice(1)
  .map((section) => ({
    text: section.split('\n')[0],
    collapsed: !section.startsWith('Guides'),
    items: [...section.matchAll(/\[([^\]]+)\]\(([^)#]+\.md)\)/g)].map(([, text, path]) => ({
      text: text.replaceAll('`', '').replace(/^(?!ottla|etcd)./, (letter) => letter.toUpperCase()),
      link: urlOf(posix.join('docs', path)),
    })),
  }));

/** Files that are not pages, such as the examples, are shown in the repository if its address is known. */
function withSourceLinks(text, page) {
  const { GITHUB_SERVER_URL: server, GITHUB_REPOSITORY: repository } = process.env;
  if (server === undefined || repository === undefined) return text;
  return text
    .replaceAll('URL-OF-THIS-REPOSITORY', `${server}/${repository}`)
    .replace(/\]\((?![a-z]+:|#)([^)#]+)\)/g, (link, path) =>
      /\.(md|png|svg)$/.test(path)
        ? link
        : `](${server}/${repository}/blob/main/${posix.join(posix.dirname(page), path)})`,
    );
}

// VitePress takes a link with an unknown extension for a page, and appends `.html`.
process.env.VITE_EXTRA_EXTENSIONS = 'go,gradle,java,py,rs';

/** Empty at the top of a domain, and `/REPOSITORY` on the default address of GitHub Pages. */
const base = `${process.env.SITE_BASE ?? ''}/`;

/** On a phone, a row of a table is shown as a block, in which each cell needs the name of its column. */
function labelCells({ tokens }) {
  let columns = [];
  let column = 0;
  for (const [index, token] of tokens.entries()) {
    if (token.type === 'table_open') columns = [];
    else if (token.type === 'tr_open') column = 0;
    else if (token.type === 'th_open') columns.push(tokens[index + 1].children.map(({ content }) => content).join(''));
    else if (token.type === 'td_open') token.attrSet('data-column', columns[column++]);
  }
}

export default defineConfig({
  title: 'Ottla',
  description: 'A Kafka broker for development and tests that needs no JVM or container',
  base,
  head: [['link', { rel: 'icon', type: 'image/svg+xml', href: `${base}icon.svg` }]],
  srcDir: '..',
  srcExclude: ['!(docs)/*.md', '!(docs)/*/**', '.*/**'],
  rewrites: (path) => path.replace(/README\.md$/, 'index.md'),
  outDir: 'dist',
  // check-links.mjs checks the built pages, because VitePress does not know the copied files.
  ignoreDeadLinks: true,
  markdown: {
    // Angle brackets are text, as in `<topic>`.
    html: false,
    // So are braces, as in `{name}`.
    attrs: { disable: true },
    // The same anchors as on GitHub, because links and messages name them.
    anchor: {
      slugify: (text) =>
        text
          .toLowerCase()
          .replace(/[^\p{L}\p{N} _-]/gu, '')
          .replaceAll(' ', '-'),
    },
    config(markdown) {
      markdown.core.ruler.before('normalize', 'repository', (state) => {
        const page = state.env.realPath?.slice(root.length) ?? '';
        state.src = withSourceLinks(state.src, page).replace(/README\.md(?=[)#])/g, 'index.md');
      });
      markdown.core.ruler.push('cells', labelCells);
      // Vue would evaluate `{{ }}` in code.
      const { code_inline: codeInline } = markdown.renderer.rules;
      markdown.renderer.rules.code_inline = (...args) => codeInline(...args).replace('<code', '<code v-pre');
    },
  },
  // The pages are outside of this folder, which has Vue.
  vite: { resolve: { alias: { vue: dirname(createRequire(import.meta.url).resolve('vue/package.json')) } } },
  transformPageData(page) {
    if (page.relativePath !== 'index.md') return;
    Object.assign(page.frontmatter, { pageClass: 'first', sidebar: false, aside: false, prev: false, next: false });
  },
  buildEnd({ outDir }) {
    const isServed = (path) => statSync(path).isDirectory() || !path.endsWith('.md');
    cpSync(`${root}docs`, `${outDir}/docs`, { recursive: true, filter: isServed });
    cpSync(`${root}src/front-ends/console/page/icon.svg`, `${outDir}/icon.svg`);
  },
  themeConfig: {
    logo: '/icon.svg',
    nav: [
      { text: 'Guides', items: sidebar[0].items },
      { text: 'Install', link: '/docs/starting/install' },
      { text: 'Recipes', link: '/docs/testing/recipes' },
      { text: 'All pages', link: '/docs/' },
    ],
    sidebar,
    outline: [2, 3],
    search: { provider: 'local', options: { miniSearch: { searchOptions: SEARCH_OPTIONS } } },
  },
});
