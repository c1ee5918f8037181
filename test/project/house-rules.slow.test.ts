/** Structure rules (docs/design/architecture.md). Each rule is checked on src, and on violations that it must find. */
import { existsSync, readdirSync, readFileSync } from 'node:fs';
import { join, posix } from 'node:path';
import { fileURLToPath } from 'node:url';
import { describe, expect, test } from '@jest/globals';
import ts from 'typescript';
import { moduleOf } from '../../scripts/modules.ts';
import { BASICS_RULES, ownWaitsIn } from './basics-rules.ts';
import { noFile, noNode, type Check, type Rule } from './rules.ts';
import { at, isGlobal, isProperty, parse, type Import, type Source } from './sources.ts';

const root = fileURLToPath(new URL('../../src', import.meta.url));

/** The folders of the modules, from the top of the picture in the architecture's page to its bottom. */
const PICTURE = foldersInPicture(readFileSync(join(root, '../docs/design/architecture.md'), 'utf8'));

/** A line without a description groups the indented lines below it. */
function foldersInPicture(page: string): string[] {
  const picture = /^src\/\n(.*?)```/ms.exec(page)?.[1] ?? '';
  let group = '';
  return [...picture.matchAll(/^ {2}( {2})?(\S+\/)( .*)?$/gm)].flatMap(([, indent, name = '', description]) => {
    if (indent === undefined) group = name;
    return description === undefined ? [] : indent === undefined ? name : group + name;
  });
}

/** -1 for a file outside the picture. */
const lineOf = (path: string): number => PICTURE.findIndex((folder) => path.startsWith(folder));

/** Globals that only these modules may use. */
const GLOBALS: Readonly<Record<string, readonly string[]>> = {
  Date: ['base'],
  performance: ['base'],
  setTimeout: ['base'],
  setInterval: ['base'],
  setImmediate: ['base'],
};
const BUILTINS: Readonly<Record<string, readonly string[]>> = {
  'node:fs': ['base'],
  'node:fs/promises': ['base'],
  'node:timers': ['base'],
  'node:timers/promises': ['base'],
  'node:net': ['authentication', 'base', 'docker-api', 'http', 'hunt', 'managed-etcd', 'network', 'server'],
  'node:tls': ['authentication'],
  'node:http': ['base', 'docker-api', 'http', 'quorum-store'],
};

/** Functions of node:crypto, Web Crypto and node:process. They are found by name, however they are imported. */
const FUNCTIONS_OF_BASE = /^(random(Bytes|Int|UUID|Fill|FillSync)|getRandomValues|hrtime)$/;

const noImport =
  (isWrong: (each: Import, source: Source) => boolean): Check =>
  (sources) =>
    sources.flatMap((source) =>
      source.imports
        .filter((each) => isWrong(each, source))
        .map(({ node, target }) => `${at(source, node)} imports ${target}`),
    );

interface Edge {
  readonly from: string;
  readonly to: string;
}

const importsOf = (sources: readonly Source[]): Edge[] =>
  sources.flatMap(({ path, imports }) => imports.map(({ target }) => ({ from: path, to: target })));

function circlesIn(all: readonly Edge[]): string[] {
  let edges = all;
  for (let before = Infinity; edges.length < before;) {
    before = edges.length;
    const importers = new Set(edges.map(({ from }) => from));
    const imported = new Set(edges.map(({ to }) => to));
    edges = edges.filter(({ from, to }) => imported.has(from) && importers.has(to));
  }
  return edges.map(({ from, to }) => `${from} imports ${to}`);
}

/** The modules whose folders must not import each other. */
const LAYERED_INSIDE = [
  'contents',
  'observing',
  'test-kit',
  'hunt',
  'admin',
  'launch',
  'container',
  'compose',
  'docker-api',
  'cli',
];

/** The files beside a module's entry file count as one folder. */
const folderCircles = (sources: readonly Source[]): string[] =>
  circlesIn(
    importsOf(sources.filter(({ module }) => LAYERED_INSIDE.includes(module)))
      .map(({ from, to }) => ({ from: posix.dirname(from), to: posix.dirname(to) }))
      .filter(({ from, to }) => from !== to && moduleOf(`${from}/`) === moduleOf(`${to}/`)),
  );

function handlersWithoutRoute(sources: readonly Source[]): string[] {
  const routed = sources
    .filter(({ path }) => /^server\/(controller-)?routes\.ts$/.test(path))
    .flatMap(({ imports }) => imports.map(({ target }) => target));
  return noFile(({ path }) => path.startsWith('server/handlers/') && !routed.includes(path))(sources);
}

/** These modules and files write the data of brokers, which includes their remote storage. */
const WRITES_BROKER_DATA = [
  /^(base|storage|metadata|replication|broker|remote|adapters\/object-store|operations\/clone)\//,
  /^adapters\/managed-etcd\/member-folder\.ts$/,
  /^cli\/(cluster\/damage|recovery\/run-restore)\.ts$/,
  /^operations\/contents\/loading\/load-mark\.ts$/,
  /^(settings\/folders|project\/wipe|launch\/plan\/retention|containers\/image\/image-state)\.ts$/,
  /^test-kit\/nodes\/node-disk\.ts$/,
];

/** Other objects have methods called `remove`, `rename` and `open` too, so these count only on a file system. */
function changesFiles(node: ts.Node): boolean {
  if (!ts.isCallExpression(node) || !ts.isPropertyAccessExpression(node.expression)) return false;
  const method = node.expression.name.text;
  if (/^(replaceFile|removeTree|removeFileLater|removeLater|renameLater|makeDirectory(Later)?)$/.test(method))
    return true;
  const isOnFileSystem = /(\bfs|FileSystem)$/.test(node.expression.expression.getText());
  return (
    isOnFileSystem &&
    (/^(remove|rename)$/.test(method) || (/^open/.test(method) && !node.getText().includes('isReadOnly: true')))
  );
}

const RULES: readonly Rule[] = [
  ...BASICS_RULES,
  {
    name: 'every file is in a folder of the picture',
    check: noFile(({ path }) => lineOf(path) < 0),
    violations: [{ 'other/a.ts': '' }, { 'a.ts': '' }, { 'containers/index.ts': '' }, { 'remote/groups/a.ts': '' }],
  },
  {
    name: 'a file imports only from its own line of the picture and from lower lines',
    check: noImport(({ isOwn, target }, { path }) => isOwn && lineOf(target) < lineOf(path)),
    violations: [
      "import '../cli/index.ts'",
      "export * from '../share/index.ts'",
      "import('../cli/index.ts')",
      { 'containers/image/a.ts': "import '../compose/index.ts'" },
    ],
  },
  {
    name: 'no file imports itself through others',
    check: (sources) => circlesIn(importsOf(sources)),
    violations: [{ 'groups/a.ts': "import './b.ts'", 'groups/b.ts': "import './a.ts'" }],
  },
  {
    name: `no two folders import each other in ${LAYERED_INSIDE.join(', ')}`,
    check: folderCircles,
    violations: [
      { 'test-kit/a/one.ts': "import '../b/one.ts'", 'test-kit/b/two.ts': "import '../a/two.ts'" },
      { 'hunt/one.ts': "import './a/one.ts'", 'hunt/a/two.ts': "import '../two.ts'" },
    ],
  },
  {
    name: 'another module is imported only through its index.ts',
    check: noImport(
      ({ isOwn, target }, { module }) => isOwn && moduleOf(target) !== module && !target.endsWith('/index.ts'),
    ),
    violations: ["import '../base/clock.ts'"],
  },
  ...Object.entries(GLOBALS).map(([name, modules]) => ({
    name: `${name} is used in ${modules.join(', ')} only`,
    check: noNode((node, { module }) => isGlobal(node, name) && !modules.includes(module)),
    violations: [`${name}()`, `globalThis.${name}()`, `use({ value: ${name} })`],
  })),
  ...Object.entries(BUILTINS).map(([name, modules]) => ({
    name: `${name} is imported in ${modules.join(', ')} only`,
    check: noImport(({ target }, { module }) => [target, `node:${target}`].includes(name) && !modules.includes(module)),
    violations: [`import { a } from '${name}'`, `import('${name}')`, `import a from '${name.replace('node:', '')}'`],
  })),
  {
    name: 'random numbers and hrtime are read in base only',
    check: noNode(
      (node, { module }) =>
        module !== 'base' &&
        (isProperty(node, 'Math', 'random') || (ts.isIdentifier(node) && FUNCTIONS_OF_BASE.test(node.text))),
    ),
    violations: [
      'Math.random()',
      'const { random } = Math',
      "import { randomBytes as bytes } from 'node:crypto'",
      "import * as all from 'node:crypto'; all.randomInt(2)",
      'crypto.randomUUID()',
      'process.hrtime.bigint()',
    ],
  },
  {
    name: 'code is generated in wire/codec.ts only',
    check: noNode(
      (node, { path }) => path !== 'wire/codec.ts' && (isGlobal(node, 'Function') || isGlobal(node, 'eval')),
    ),
    violations: ["new Function('')", "Function('')", "eval('')"],
  },
  {
    name: "only base/own-files writes and deletes files outside a broker's data",
    check: noNode((node, { path }) => changesFiles(node) && !WRITES_BROKER_DATA.some((each) => each.test(path))),
    violations: [
      'diskFileSystem.remove(a)',
      'session.fs.rename(a, b)',
      'files.removeTree(a)',
      'fs.open(a, { create: true })',
      'disk.replaceFile(a, b)',
    ],
  },
  { name: 'every handler has a route', check: handlersWithoutRoute, violations: [{ 'server/handlers/a.ts': '' }] },
  {
    name: 'no file has a vague name',
    check: noFile(({ path }) => /\/(utils?|helpers?|common|types|misc|shared)\.ts$|[^a-z0-9./-]/.test(path)),
    violations: [{ 'groups/utils.ts': '' }, { 'groups/JoinGroup.ts': '' }],
  },
  {
    name: 'no file has more than 600 lines',
    check: noFile(({ tree }) => tree.getLineStarts().length > 600),
    violations: ['\n'.repeat(601)],
  },
  {
    name: 'no source contains TODO, FIXME or a disabled check',
    check: noFile(({ tree }) =>
      /\b(TODO|FIXME|XXX)\b|@ts-(ignore|nocheck|expect-error)|(es|ox)lint-disable/.test(tree.text),
    ),
    violations: ['// TODO', '// @ts-expect-error', '/* oxlint-disable */'],
  },
];

const paths = readdirSync(root, { recursive: true, encoding: 'utf8' });
const sources = paths
  .filter((path) => path.endsWith('.ts') && !path.endsWith('.test.ts') && !path.endsWith('-fixture.ts'))
  // The console's page runs in a browser.
  .filter((path) => !path.startsWith('front-ends/console/page/'))
  .map((path) => parse(path, readFileSync(join(root, path), 'utf8')));

test('the sources are found', () => {
  expect(sources.length).toBeGreaterThan(100);
});

test('each module of the picture has an entry file', () => {
  expect(PICTURE.filter((folder) => !existsSync(join(root, folder, 'index.ts')))).toEqual(['cli/']);
});

describe.each(RULES)('$name', ({ check, violations }) => {
  test('holds in src', () => {
    expect(check(sources)).toEqual([]);
  });

  test('finds each violation', () => {
    const missed = violations.filter((violation) => {
      const files = typeof violation === 'string' ? { 'groups/a.ts': violation } : violation;
      return check(Object.entries(files).map(([path, text]) => parse(path, text))).length === 0;
    });
    expect(missed).toEqual([]);
  });
});

describe('tests wait with test/support/until.ts', () => {
  test('holds in src and test', () => {
    const inTest = readdirSync(join(root, '../test'), { recursive: true, encoding: 'utf8' }).map(
      (path) => `../test/${path}`,
    );
    const tests = [
      ...paths.filter((path) => path.endsWith('.test.ts')),
      ...inTest.filter((path) => path.endsWith('.ts')),
    ];
    const copies = tests
      .filter((path) => !/test.(support.until\.ts|project.)/.test(path))
      .flatMap((path) => ownWaitsIn(readFileSync(join(root, path), 'utf8')).map((line) => `${path}: ${line}`));
    expect(copies).toEqual([]);
  });

  test.each([
    'async function until(holds) {',
    'while (!isDone()) await sleep(5);',
    'while (a)\n  await new Promise(b);',
  ])('finds %j', (text) => expect(ownWaitsIn(text)).toHaveLength(1));
});

describe('the files and folders that a page names exist', () => {
  const missingIn = (text: string): string[] =>
    [...text.matchAll(/`([a-z0-9./-]+(?:\.ts|\/))`/g)]
      .map(([, name = '']) => name)
      .filter((name) => !existsSync(join(root, '..', name)))
      .filter((name) => !paths.some((path) => `/${path}`.endsWith(`/${name.replace(/\/$/, '')}`)));

  test.each(['CONTRIBUTING.md', 'docs/design/architecture.md', 'docs/design/kafka-classes.md'])('in %s', (page) => {
    expect(missingIn(readFileSync(join(root, '..', page), 'utf8'))).toEqual([]);
  });

  test('finds each violation', () => {
    expect(missingIn('`groups/`, `gone/` and `groups/gone.ts`')).toEqual(['gone/', 'groups/gone.ts']);
  });
});
