/** The reference of the test kit, and the examples in its comments. */
import { readFileSync } from 'node:fs';
import { fileURLToPath } from 'node:url';
import { expect, test } from '@jest/globals';
import ts from 'typescript';
import { EXAMPLES, testKitPage } from '../../scripts/test-kit-reference.ts';

const root = fileURLToPath(new URL('../..', import.meta.url));

/** What the examples take for granted. */
const SURROUNDINGS = `
import { attachBroker, replay, startBroker, startCluster } from '../src/test-kit/index.ts';
import type { AttachedBroker, BrokerMatchers, TestBroker, TestCluster } from '../src/test-kit/index.ts';
declare const broker: TestBroker, cluster: TestCluster, attached: AttachedBroker;
declare const expect: (subject: TestBroker) => BrokerMatchers & { not: BrokerMatchers };
type Hook = (run: () => unknown) => void;
declare const beforeEach: Hook, afterEach: Hook, afterAll: Hook;
`;

/** Returns the lines of the examples that have a type error. */
function wrongLinesOf(examples: readonly string[]): string[] {
  const path = `${root}test/examples.ts`.replaceAll('\\', '/');
  const text = SURROUNDINGS + examples.map((code) => `void (async () => {\n${code}\n});\n`).join('');
  const options = {
    strict: true,
    noEmit: true,
    allowImportingTsExtensions: true,
    module: ts.ModuleKind.NodeNext,
    types: ['node'],
  };
  const host = ts.createCompilerHost(options);
  host.readFile = (name) => (name === path ? text : ts.sys.readFile(name));
  const program = ts.createProgram([path], options, host);
  const file = program.getSourceFile(path)!;
  return [...program.getSyntacticDiagnostics(file), ...program.getSemanticDiagnostics(file)].map(
    ({ start = 0 }) => text.split('\n')[file.getLineAndCharacterOfPosition(start).line]!,
  );
}

test('the page is up to date; `npm run docs` writes it', () => {
  expect(readFileSync(`${root}docs/reference/test-kit.md`, 'utf8')).toBe(testKitPage());
});

test('each function and matcher has an example that calls it', () => {
  expect(EXAMPLES.length).toBeGreaterThan(50);
  expect(EXAMPLES.filter(({ name, code }) => code?.includes(`${name}(`) !== true)).toEqual([]);
});

test('the examples have no type error', () => {
  const wrong = "await broker.waitForGroup('kitchen', { member: 2 });";
  expect(wrongLinesOf([...EXAMPLES.map(({ code = '' }) => code), wrong])).toEqual([wrong]);
}, 300_000);
