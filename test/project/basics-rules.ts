/** House rules that keep one copy of each basic of src/base. */
import ts from 'typescript';
import { noNode, type Check, type Rule } from './rules.ts';

const BASICS =
  /^(sleep|Backoff|Rate|TokenBucket|Slots|decodeTextFile|parseAddress|addressText|isLoopback|similarNames|MAX_PORT|isFileError|asError)$/;
const ERROR_NAME = /(Error|Exception|Failure)$/;

const isErrorClass = ({ heritageClauses }: ts.ClassDeclaration): boolean =>
  heritageClauses?.[0]?.token === ts.SyntaxKind.ExtendsKeyword && ERROR_NAME.test(heritageClauses[0].getText());

/** The value of the property `name` of a class. */
function nameIn({ members }: ts.ClassDeclaration): string | undefined {
  const value = members.filter(ts.isPropertyDeclaration).find(({ name }) => name.getText() === 'name')?.initializer;
  return value !== undefined && ts.isStringLiteral(value) ? value.text : undefined;
}

/** Finds nodes outside base by their kind and their text without white space. */
const noTextOutsideBase = (isKind: (node: ts.Node) => boolean, pattern: RegExp): Check =>
  noNode((node, { module }) => module !== 'base' && isKind(node) && pattern.test(node.getText().replace(/\s/g, '')));

export const BASICS_RULES: readonly Rule[] = [
  {
    name: 'an error class has its own name in `name`',
    check: noNode((node) => ts.isClassDeclaration(node) && isErrorClass(node) && nameIn(node) !== node.name?.text),
    violations: ['class AError extends Error {}', "class BError extends AError { name = 'AError' }"],
  },
  {
    name: 'no module has a function or class with the name of a basic',
    check: noNode(
      (node, { module, tree }) =>
        module !== 'base' &&
        (ts.isFunctionDeclaration(node) ||
          ts.isClassDeclaration(node) ||
          (ts.isVariableDeclaration(node) && node.parent.parent.parent === tree)) &&
        BASICS.test(node.name?.getText() ?? ''),
    ),
    violations: ['class Slots {}', 'const sleep = () => {}', 'function asError() {}'],
  },
  {
    name: 'a pause uses sleep, and a time limit uses within',
    check: noTextOutsideBase(ts.isNewExpression, /^newPromise(<.*?>)?\(\(\w+\)=>[\w.#]+\.after\(/),
    violations: ['new Promise<void>((done) => clock.after(1, done))', 'new Promise((a) => b.after(1, () => a(2)))'],
  },
  {
    name: 'pauses that double use Backoff',
    check: noTextOutsideBase(ts.isCallExpression, /^Math\.min\((?=.*(backoff|pause|failures|attempt)).*(\b2\*|\*2\b)/i),
    violations: ['Math.min(2 * pauseMs, 9)', 'Math.min(first * 2 ** failures++, 9)'],
  },
  {
    name: 'byte-order marks are read in base only',
    check: noTextOutsideBase(
      (node) => ts.isBinaryExpression(node) || ts.isArrayLiteralExpression(node) || ts.isRegularExpressionLiteral(node),
      /==0x(feff|fffe)$|^[^;]{0,40}0xef\b[^;]{0,30}0xbb\b|\\xff\\xfe/i,
    ),
    violations: ['mark === 0xfffe', '[0xef, 0xbb, 0xbf]', 'a[0] === 0xef && a[1] === 0xbb', '/^\\xff\\xfe/'],
  },
];

/** The places in a test that wait for a condition without a time limit or a description. */
export const ownWaitsIn = (text: string): string[] =>
  text.match(/function (until|eventually)\b|while \(.*\)\s+await (sleep|new Promise)\(/g) ?? [];
