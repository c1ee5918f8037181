/** Links in the pages, and the pages that code and messages name, must lead somewhere. */
import { existsSync, readdirSync, readFileSync } from 'node:fs';
import { join, posix } from 'node:path';
import { fileURLToPath } from 'node:url';
import { expect, test } from '@jest/globals';

const root = fileURLToPath(new URL('../..', import.meta.url));
const read = (path: string): string => readFileSync(join(root, path), 'utf8');

/** Folders that builds and test runs create. */
const GENERATED = /^(node_modules|dist|target|coverage|data|build|\.(?!ci$|github$).*)$/;
const TEXT_FILE = /^[^.]+$|\.(md|[cm]?[jt]sx?|py|go|java|xml|toml|ya?ml|sh|html)$/;

function textFilesIn(folder: string): string[] {
  return readdirSync(join(root, folder), { withFileTypes: true }).flatMap((entry) => {
    const path = posix.join(folder, entry.name);
    if (entry.isDirectory()) return GENERATED.test(entry.name) || path === 'artifacts' ? [] : textFilesIn(path);
    return entry.isFile() && TEXT_FILE.test(entry.name) ? [path] : [];
  });
}

const withoutCodeBlocks = (page: string): string => page.replace(/^ *```[^]*?^ *```/gm, '');

/** The anchors that GitHub gives to the headings of a page. */
function anchorsOf(page: string): string[] {
  return [...withoutCodeBlocks(page).matchAll(/^#+ (.*)$/gm)].map(([, heading = '']) =>
    heading
      .toLowerCase()
      .replace(/[^\p{L}\p{N} _-]/gu, '')
      .replaceAll(' ', '-'),
  );
}

/** `target` is relative to the repository, and can end with an anchor. */
function exists(target: string): boolean {
  const [path = '', anchor] = target.split('#');
  return existsSync(join(root, path)) && (anchor === undefined || anchorsOf(read(path)).includes(anchor));
}

/** Returns the targets of the links and pictures of a page, relative to the repository. */
function linksOf(path: string, page: string): string[] {
  const prose = withoutCodeBlocks(page).replace(/`[^`\n]*`/g, '');
  return [...prose.matchAll(/(?:\]\(|src=")(?!\w+:)([^)"\s]+)/g)].map(([, link = '']) =>
    link.startsWith('#') ? path + link : posix.join(posix.dirname(path), link),
  );
}

/** Returns the paths below `docs` that a text names, but not the parts of URLs. */
function docsPathsIn(text: string): string[] {
  return text.match(/(?<![\w-]|\w\/)docs\/[\w./-]*\w(#[\w-]+)?/g) ?? [];
}

const files = textFilesIn('');
const pages = files.filter((path) => path.endsWith('.md'));

test('every link of a page leads to a file, and its anchor to a heading', () => {
  const links = pages.flatMap((page) => linksOf(page, read(page)).map((target) => ({ page, target })));

  expect(links.length).toBeGreaterThan(pages.length);
  expect(links.filter(({ target }) => !exists(target))).toEqual([]);
});

test('every path of the manual that code, a message or a page names exists', () => {
  const named = files
    .filter((file) => file !== 'test/project/links.test.ts')
    .flatMap((file) => docsPathsIn(read(file)).map((target) => ({ file, target })));

  expect(named.map(({ file }) => file)).toContain('Dockerfile');
  expect(named.filter(({ target }) => !exists(target))).toEqual([]);
});

test('the index links to every page of the manual', () => {
  const linked = linksOf('docs/README.md', read('docs/README.md'));

  expect(pages.filter((page) => page.startsWith('docs/') && !linked.includes(page))).toEqual(['docs/README.md']);
});

test('finds a missing page, picture and heading', () => {
  const page = '[a](gone.md) <img src="gone.png"> [b](#gone) [c](CONTRIBUTING.md#tests) [d](https://example.org/x)';

  expect(linksOf('README.md', page).filter((target) => !exists(target))).toEqual([
    'gone.md',
    'gone.png',
    'README.md#gone',
  ]);
  expect(docsPathsIn("see docs/gone.md. '../docs/a/b.md#c' https://example.org/docs/x")).toEqual([
    'docs/gone.md',
    'docs/a/b.md#c',
  ]);
});
