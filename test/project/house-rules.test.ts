/** Structure rules (docs/design/architecture.md), checked on every import and every use of a global in src. */
import { existsSync, readdirSync, readFileSync } from 'node:fs';
import { dirname, join, relative, resolve } from 'node:path';
import { fileURLToPath } from 'node:url';
import { describe, expect, test } from '@jest/globals';
import ts from 'typescript';

const root = fileURLToPath(new URL('../../src', import.meta.url));

/** Modules by layer. A module imports only from layers with a lower number. */
const LAYERS: Readonly<Record<string, number>> = {
  base: 0,
  wire: 1,
  http: 1,
  config: 2,
  storage: 2,
  network: 2,
  coordinator: 2,
  metadata: 3,
  authentication: 4,
  security: 4,
  replication: 4,
  groups: 5,
  transactions: 5,
  client: 5,
  registry: 6,
  serde: 7,
  server: 7,
  metrics: 7,
  broker: 8,
  testing: 9,
  commands: 9,
  'kafka-scripts': 10,
  cli: 11,
};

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
  'node:net': ['authentication', 'base', 'http', 'network', 'server'],
  'node:tls': ['authentication'],
  'node:http': ['http'],
};

interface Source {
  readonly path: string;
  readonly module: string;
  readonly tree: ts.SourceFile;
  /** All nodes of the syntax tree. */
  readonly nodes: readonly ts.Node[];
}

const sources: Source[] = readdirSync(root, { recursive: true, encoding: 'utf8' })
  .filter((path) => path.endsWith('.ts') && !path.endsWith('.test.ts') && !path.endsWith('.check.ts'))
  .map((path) => {
    const tree = ts.createSourceFile(path, readFileSync(join(root, path), 'utf8'), ts.ScriptTarget.ES2023, true);
    return { path, module: moduleOf(path), tree, nodes: nodes(tree) };
  });

function moduleOf(path: string): string {
  const [first = '', rest] = path.split('/', 2);
  return rest === undefined ? '' : first;
}

function at({ path, tree }: Source, node: ts.Node): string {
  return `src/${path}:${tree.getLineAndCharacterOfPosition(node.getStart()).line + 1}`;
}

function nodes(root: ts.Node): ts.Node[] {
  const found: ts.Node[] = [];
  const visit = (node: ts.Node): void => {
    found.push(node);
    ts.forEachChild(node, visit);
  };
  visit(root);
  return found;
}

interface Import {
  readonly from: Source;
  readonly where: string;
  readonly to: string;
}

const imports: Import[] = sources.flatMap((from) =>
  from.nodes.flatMap((node) => {
    const to =
      (ts.isImportDeclaration(node) || ts.isExportDeclaration(node)) && node.moduleSpecifier !== undefined
        ? node.moduleSpecifier
        : ts.isCallExpression(node) && node.expression.kind === ts.SyntaxKind.ImportKeyword
          ? node.arguments[0]
          : undefined;
    return to !== undefined && ts.isStringLiteral(to) ? [{ from, where: at(from, node), to: to.text }] : [];
  }),
);

const own = imports
  .filter(({ to }) => to.startsWith('.'))
  .map((each) => ({ ...each, target: relative(root, resolve(root, dirname(each.from.path), each.to)) }));

/** Finds identifiers that refer to a global, and not to a property, declaration or import with the same name. */
function globalUses(source: Source, name: string): ts.Node[] {
  return source.nodes.filter(
    (node) =>
      ts.isIdentifier(node) &&
      node.text === name &&
      !(ts.isPropertyAccessExpression(node.parent) && node.parent.name === node) &&
      !ts.isPropertyAssignment(node.parent) &&
      !ts.isTypeReferenceNode(node.parent),
  );
}

function propertyUses(source: Source, object: string, property: string): ts.Node[] {
  return source.nodes.filter(
    (node) =>
      ts.isPropertyAccessExpression(node) && node.expression.getText() === object && node.name.text === property,
  );
}

describe('modules', () => {
  test('the sources are found', () => {
    expect(sources.length).toBeGreaterThan(100);
    expect(own.length).toBeGreaterThan(300);
  });

  test('every folder is a module with a layer', () => {
    expect(sources.filter(({ module }) => LAYERS[module] === undefined).map(({ path }) => path)).toEqual([]);
  });

  test('a module imports only from lower layers', () => {
    const wrong = own.filter(({ from, target }) => {
      const to = moduleOf(target);
      return to !== from.module && (LAYERS[to] ?? Infinity) >= (LAYERS[from.module] ?? -1);
    });
    expect(wrong.map(({ where, to }) => `${where} imports ${to}`)).toEqual([]);
  });

  test('no file imports itself through others', () => {
    let edges = own.map(({ from, target }) => ({ from: from.path, to: target }));
    for (let before = Infinity; edges.length < before;) {
      before = edges.length;
      const [importers, imported] = [new Set(edges.map(({ from }) => from)), new Set(edges.map(({ to }) => to))];
      edges = edges.filter(({ from, to }) => imported.has(from) && importers.has(to));
    }
    expect(edges.map(({ from, to }) => `${from} imports ${to}`)).toEqual([]);
  });

  test('another module is imported only through its index.ts', () => {
    const wrong = own.filter(({ from, target }) => {
      const to = moduleOf(target);
      return to !== from.module && !target.endsWith('/index.ts');
    });
    expect(wrong.map(({ where, to }) => `${where} imports ${to}`)).toEqual([]);
  });
});

describe('access to time, disk and randomness', () => {
  test.each(Object.entries(GLOBALS))('%s is used in %j only', (name, modules) => {
    const wrong = sources
      .filter(({ module }) => !modules.includes(module))
      .flatMap((source) => globalUses(source, name).map((node) => at(source, node)));
    expect(wrong).toEqual([]);
  });

  test.each(Object.entries(BUILTINS))('%s is imported in %j only', (builtin, modules) => {
    const wrong = imports.filter(({ from, to }) => to === builtin && !modules.includes(from.module));
    expect(wrong.map(({ where }) => where)).toEqual([]);
  });

  test.each([
    ['Math', 'random'],
    ['process', 'hrtime'],
    ['crypto', 'randomBytes'],
  ])('%s.%s is used in base only', (object, property) => {
    const wrong = sources
      .filter(({ module }) => module !== 'base')
      .flatMap((source) => propertyUses(source, object, property).map((node) => at(source, node)));
    expect(wrong).toEqual([]);
  });

  test('code is generated in wire/codec.ts only', () => {
    const wrong = sources
      .filter(({ path }) => path !== 'wire/codec.ts')
      .flatMap((source) =>
        source.nodes
          .filter((node) => ts.isNewExpression(node) && node.expression.getText() === 'Function')
          .map((node) => at(source, node)),
      );
    expect(wrong).toEqual([]);
  });
});

describe('files', () => {
  test('every handler has a route', () => {
    const routed = ['routes', 'controller-routes']
      .map((name) => readFileSync(join(root, `server/${name}.ts`), 'utf8'))
      .join();
    const handlers = sources
      .filter(({ path }) => path.startsWith('server/handlers/'))
      .map(({ path }) => path.replace('server/', './'));
    expect(handlers.filter((handler) => !routed.includes(`'${handler}'`))).toEqual([]);
  });

  test.each(['CONTRIBUTING.md', 'docs/design/architecture.md', 'docs/design/kafka-classes.md'])(
    'the files and folders that %s names exist',
    (page) => {
      const repository = join(root, '..');
      const paths = readdirSync(root, { recursive: true, encoding: 'utf8' }).map((path) => `/${path}`);
      const text = readFileSync(join(repository, page), 'utf8');
      const names = [...text.matchAll(/`([a-z0-9./-]+(?:\.ts|\/))`/g)].map(([, name = '']) => name);
      const missing = names.filter(
        (name) =>
          !existsSync(join(repository, name)) && !paths.some((path) => path.endsWith(`/${name.replace(/\/$/, '')}`)),
      );
      expect(names.length).toBeGreaterThan(5);
      expect(missing).toEqual([]);
    },
  );

  test('no file has a vague name', () => {
    const vague = /(^|\/)(utils?|helpers?|common|types|misc|shared)\.ts$/;
    expect(sources.map(({ path }) => path).filter((path) => vague.test(path) || !/^[a-z0-9./-]+$/.test(path))).toEqual(
      [],
    );
  });

  test('no file has more than 600 lines', () => {
    const long = sources.filter(({ tree }) => tree.getLineStarts().length > 600).map(({ path }) => path);
    expect(long).toEqual([]);
  });

  test('no source contains TODO, FIXME or a disabled check', () => {
    const marks = /\b(TODO|FIXME|XXX)\b|@ts-ignore|@ts-nocheck|eslint-disable/;
    const wrong = sources.flatMap(({ path, tree }) =>
      tree.text.split('\n').flatMap((line, i) => (marks.test(line) ? [`src/${path}:${i + 1}`] : [])),
    );
    expect(wrong).toEqual([]);
  });
});
