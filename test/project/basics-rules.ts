/** House rules that keep one copy of each basic of src/base, and `instanceof` away from errors. */
import ts from 'typescript';
import { noNode, type Check, type Rule } from './rules.ts';
import type { Source } from './sources.ts';

const BASICS =
  /^(sleep|Backoff|Rate|TokenBucket|Slots|decodeTextFile|parseAddress|addressText|isLoopback|similarNames|MAX_PORT|isError|isFileError|asError)$/;
const ERROR_NAME = /(Error|Exception|Failure)$/;
/** Errors of JavaScript, Node and libraries. */
const OTHER_ERRORS = /^((Syntax|Range|Type|Reference|Abort|Timeout|Assertion)?Error|RE2JSSyntaxException)$/;

const errorClassesIn = ({ nodes }: Source): ts.ClassDeclaration[] =>
  nodes.filter(ts.isClassDeclaration).filter(isErrorClass);

const isErrorClass = ({ heritageClauses }: ts.ClassDeclaration): boolean =>
  heritageClauses?.[0]?.token === ts.SyntaxKind.ExtendsKeyword && ERROR_NAME.test(heritageClauses[0].getText());

/** The value of the property `name` of a class. */
function nameIn({ members }: ts.ClassDeclaration): string | undefined {
  const value = members.filter(ts.isPropertyDeclaration).find(({ name }) => name.getText() === 'name')?.initializer;
  return value !== undefined && ts.isStringLiteral(value) ? value.text : undefined;
}

const instanceofErrors: Check = (sources) => {
  const classes = new Set(
    sources.flatMap((source) => errorClassesIn(source).map(({ name }) => `${source.module} ${name?.text}`)),
  );
  return noNode((node, { module }) => {
    if (!ts.isBinaryExpression(node) || node.operatorToken.kind !== ts.SyntaxKind.InstanceOfKeyword) return false;
    return ERROR_NAME.test(node.right.getText()) || classes.has(`${module} ${node.right.getText()}`);
  })(sources);
};

const unknownErrorNames: Check = (sources) => {
  const known = new Set(sources.flatMap(errorClassesIn).map(nameIn));
  const isUnknown = (name: ts.Node): boolean =>
    ts.isStringLiteral(name) && !known.has(name.text) && !OTHER_ERRORS.test(name.text);
  return noNode(
    (node) => ts.isCallExpression(node) && node.expression.getText() === 'isError' && node.arguments.some(isUnknown),
  )(sources);
};

/** Finds nodes outside base by their kind and their text without white space. */
const noTextOutsideBase = (isKind: (node: ts.Node) => boolean, pattern: RegExp): Check =>
  noNode((node, { module }) => module !== 'base' && isKind(node) && pattern.test(node.getText().replace(/\s/g, '')));

export const BASICS_RULES: readonly Rule[] = [
  {
    name: 'errors are recognized with isError, not with instanceof',
    check: instanceofErrors,
    violations: ['a instanceof Error', 'a instanceof b.WireError', 'class Late extends Error {}; a instanceof Late'],
  },
  {
    name: 'only isError compares the name of an error',
    check: noTextOutsideBase(ts.isBinaryExpression, /^[\w.?()]*name(Of\(\w+\))?[!=]=='\w+(Error|Exception)'$/),
    violations: ["error.name === 'FileError'", "(error as Error).name !== 'WireError'"],
  },
  {
    name: 'an error class has its own name in `name`',
    check: noNode((node) => ts.isClassDeclaration(node) && isErrorClass(node) && nameIn(node) !== node.name?.text),
    violations: ['class AError extends Error {}', "class BError extends AError { name = 'AError' }"],
  },
  {
    name: 'isError gets only names that an error has',
    check: unknownErrorNames,
    violations: ["isError(error, 'SyntaxError', 'WyreError')"],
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
    violations: ['class Slots {}', 'const sleep = () => {}', 'function isError() {}'],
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
