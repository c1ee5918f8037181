/**
 * Generates docs/reference/test-kit.md from the declarations and comments that editors show too.
 *   node scripts/test-kit-reference.ts
 */
import { readdirSync, readFileSync, writeFileSync } from 'node:fs';
import { fileURLToPath } from 'node:url';
import ts from 'typescript';

const kit = fileURLToPath(new URL('../src/test-kit/', import.meta.url));

/** The interfaces with the methods that a test calls, under their headings. All other types follow by name. */
const SECTIONS: Readonly<Record<string, readonly string[]>> = {
  'A broker': ['TestBroker'],
  Records: ['RecordMethods'],
  Waits: ['WaitMethods'],
  Matchers: ['BrokerMatchers'],
  Time: ['BrokerClock'],
  Faults: ['Fault'],
  Findings: ['FindingMethods'],
  Turbulence: ['TurbulenceMethods'],
  'A cluster': ['TestCluster', 'ClusterBroker', 'ClusterController'],
  'A broker in another process': ['AttachedBroker', 'AttachedFault'],
};

/** What stands before the name of a method in its heading. */
const RECEIVERS: Readonly<Record<string, string>> = {
  BrokerMatchers: 'expect(broker)',
  BrokerClock: 'broker.clock',
  Fault: 'fault',
  TestCluster: 'cluster',
  ClusterBroker: 'clusterBroker',
  ClusterController: 'controller',
  AttachedBroker: 'attached',
  AttachedFault: 'attachedFault',
};

type Declaration = ts.InterfaceDeclaration | ts.TypeAliasDeclaration | ts.FunctionDeclaration;
type Callable = ts.MethodSignature | ts.FunctionDeclaration;

const isPublic = (node: ts.Node): node is Declaration =>
  (ts.isInterfaceDeclaration(node) || ts.isTypeAliasDeclaration(node) || ts.isFunctionDeclaration(node)) &&
  (ts.getCombinedModifierFlags(node) & ts.ModifierFlags.Export) !== 0;

const declarations = [
  'index.ts',
  'records/matchers.ts',
  ...['api', '../contents-format', '../observing/api'].flatMap((folder) =>
    readdirSync(kit + folder)
      .sort()
      .map((name) => `${folder}/${name}`),
  ),
]
  .map((path) => ts.createSourceFile(path, readFileSync(kit + path, 'utf8'), ts.ScriptTarget.Latest, true))
  .flatMap(({ statements }) => statements.filter(isPublic));

const nameOf = (node: Declaration | ts.TypeElement): string => node.name?.getText() ?? '';
const oneLine = (text: string): string =>
  text
    .replace(/\/\*\*.*?\*\//gs, '')
    .replace(/\breadonly /g, '')
    .replace(/\s+/g, ' ');
const fence = (code: string): string => `\`\`\`ts\n${code}\n\`\`\``;

function commentOf(node: ts.Node): string {
  const comment = ts.getJSDocCommentsAndTags(node).findLast(ts.isJSDoc)?.comment;
  return (ts.getTextOfJSDocComment(comment) ?? '')
    .replace(/\s+/g, ' ')
    .replace(/docs\/([\w/-]+\/([\w-]+)\.md)/g, '[$2](../$1)');
}

const exampleOf = (node: ts.Node): string | undefined =>
  ts.getTextOfJSDocComment(ts.getJSDocTags(node).find(({ tagName }) => tagName.text === 'example')?.comment);

const methodsOf = ({ members }: ts.InterfaceDeclaration): ts.MethodSignature[] =>
  members.filter(ts.isMethodSignature).filter(({ name }) => ts.isIdentifier(name));

function callable(node: Callable, receiver?: string): string {
  const signature = oneLine(
    `${nameOf(node)}(${node.parameters.map((each) => each.getText()).join(', ')}): ${node.type?.getText()}`,
  );
  const example = exampleOf(node);
  const heading = `### ${[receiver ?? [], nameOf(node)].flat().join('.')}`;
  return [heading, `\`${signature}\``, commentOf(node), example === undefined ? [] : fence(example)]
    .flat()
    .join('\n\n');
}

/** The table of the members that are not in `described`. */
function table({ members }: ts.InterfaceDeclaration, described: readonly ts.Node[]): string[] {
  const cell = (text: string): string => text.replaceAll('|', '\\|');
  const rows = members
    .filter((each) => !described.includes(each))
    .map((each) => {
      const type = ts.isPropertySignature(each) ? each.type?.getText() : each.getText().slice(nameOf(each).length, -1);
      const name = nameOf(each) + (each.questionToken === undefined ? '' : '?');
      return `| \`${name}\` | \`${cell(oneLine(type ?? '').trim()).replaceAll('`', "'")}\` | ${cell(commentOf(each))} |`;
    });
  return rows.length === 0 ? [] : [['| property | type | meaning |', '| --- | --- | --- |', ...rows].join('\n')];
}

function introduction(node: Declaration): string[] {
  const parents = ts.isInterfaceDeclaration(node) ? (node.heritageClauses?.[0]?.types ?? []) : [];
  const inherited = parents.map((each) => `\`${oneLine(each.getText())}\``).join(', ');
  return [commentOf(node), inherited && `\`${nameOf(node)}\` also has the members of ${inherited}.`].filter(
    (text) => text !== '',
  );
}

const interfaceNamed = (name: string): ts.InterfaceDeclaration =>
  declarations.find((each) => nameOf(each) === name) as ts.InterfaceDeclaration;

const functions = declarations
  .filter(ts.isFunctionDeclaration)
  .sort((one, other) => Number(!nameOf(one).startsWith('start')) - Number(!nameOf(other).startsWith('start')));
const withMethods = Object.values(SECTIONS).flat();

/** Each function, method and matcher with its example, which is undefined if its comment has none. */
export const EXAMPLES = [...functions, ...withMethods.map(interfaceNamed).flatMap(methodsOf)].map((node) => ({
  name: nameOf(node),
  code: exampleOf(node),
}));

export function testKitPage(): string {
  const types = declarations
    .filter((each) => !ts.isFunctionDeclaration(each) && !withMethods.includes(nameOf(each)))
    .sort((one, other) => nameOf(one).localeCompare(nameOf(other)));
  const parts = [
    '# The test kit',
    'This page lists everything that `ottla/testing` exports for JavaScript and TypeScript. [Ottla in tests](../testing/testing.md) shows how to begin.\n' +
      '`npm run docs` generates the page from the comments that your editor shows too.',
    '## Functions',
    ...functions.map((each) => callable(each)),
    ...Object.entries(SECTIONS).flatMap(([heading, names]) => [
      `## ${heading}`,
      ...names
        .map(interfaceNamed)
        .flatMap((node, at) => [
          ...(at === 0 ? [] : [`### ${nameOf(node)}`]),
          ...introduction(node),
          ...table(node, methodsOf(node)),
          ...methodsOf(node).map((each) => callable(each, RECEIVERS[nameOf(node)] ?? 'broker')),
        ]),
    ]),
    '## Options and other types',
    ...types.flatMap((node) => [
      `### ${nameOf(node)}`,
      ...introduction(node),
      ...(ts.isInterfaceDeclaration(node) ? table(node, []) : [fence(node.getText().replace(/^export /, ''))]),
    ]),
  ];
  return `${parts.join('\n\n')}\n`;
}

if (process.argv[1] === fileURLToPath(import.meta.url))
  writeFileSync(new URL('../docs/reference/test-kit.md', import.meta.url), testKitPage());
