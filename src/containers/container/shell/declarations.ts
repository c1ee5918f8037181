/**
 * Rewrites `local`, `declare` and `readonly`. just-bash parses their expanded values again: `(a|b)` becomes an array, and
 * elements lose their backslashes. Plain assignments keep both.
 */
import {
  group,
  isDeclaration,
  literal,
  nameOf,
  nodesOf,
  NOTHING,
  simple,
  statement,
  textOf,
  type Script,
  type Simple,
  type Word,
} from './syntax.ts';

interface Variable {
  readonly name: string;
  /** A list holds the elements of an array. */
  readonly value: Word | Word[];
}

const quotedExpansion = (parameter: string): Word => ({
  type: 'Word',
  parts: [{ type: 'DoubleQuoted', parts: [{ type: 'ParameterExpansion', parameter, operation: null }] }],
});

/** The command `a=1 b=(2 3)`. */
const assignmentsOf = (variables: readonly Variable[]): Simple => ({
  ...NOTHING,
  name: null,
  assignments: variables.map(({ name, value }) => ({
    type: 'Assignment',
    name,
    append: false,
    ...(Array.isArray(value) ? { value: null, array: value } : { value, array: null }),
  })),
});

/** Splits what follows the `(` of an array. The parser has joined its elements with single spaces. */
function elementsOf(parts: Word['parts']): Word[] {
  const tokens = parts.flatMap((part) =>
    part.type === 'Literal' ? (part.value.match(/ |[^ )]+/g) ?? []).flatMap((text) => literal(text).parts) : part,
  );
  const elements: Word[] = [{ type: 'Word', parts: [] }];
  for (const token of tokens)
    if (token.type === 'Literal' && token.value === ' ') elements.push({ type: 'Word', parts: [] });
    else elements.at(-1)?.parts.push(token);
  return elements.filter((each) => each.parts.length > 0);
}

/** Undefined unless the argument is `name=value`. */
function variableOf({ parts: [first, ...rest] }: Word): Variable | undefined {
  const [, name, bracket, start = ''] = (first?.type === 'Literal' && /^(\w+)=(\()?(.*)/s.exec(first.value)) || [];
  if (name === undefined) return undefined;
  const parts = [...literal(start).parts, ...rest];
  return { name, value: bracket === undefined ? { type: 'Word', parts } : elementsOf(parts) };
}

const isFlag = (word: Word): boolean => textOf(word).startsWith('-');

/** Expands the values into temporary variables, declares the names, and then assigns the values. Bash has the same order. */
export function correctDeclarations(script: Script): void {
  for (const node of nodesOf(script).filter(isDeclaration)) {
    const { args, redirections } = node as Simple;
    const flags = args.filter(isFlag).map(textOf).join();
    const operands = args.filter((word) => !isFlag(word)).map((word) => ({ word, variable: variableOf(word) }));
    const variables = operands.flatMap(({ variable }) => variable ?? []);
    // With these flags, bash also parses a value as an array.
    const isParsed =
      flags.includes('A') || (flags.includes('a') && variables.some(({ value }) => !Array.isArray(value)));
    if (variables.length === 0 || isParsed) continue;
    const names = operands.map(({ word, variable }) => (variable ? literal(variable.name) : word));
    const temporaries = variables.map(({ value }, at) => ({ name: `__value${at}`, value }));
    const copies = variables.map(({ name, value }, at) => ({
      name,
      value: Array.isArray(value) ? [quotedExpansion(`__value${at}[@]`)] : quotedExpansion(`__value${at}`),
    }));
    const command = nameOf(node);
    const body = [
      // A declaration hides the status of its substitutions from `set -e`.
      statement(assignmentsOf(temporaries), NOTHING),
      ...(command === 'readonly' ? [] : [statement(simple(command, ...names))]),
      statement(assignmentsOf(copies)),
      statement(command === 'readonly' || flags.includes('r') ? simple(command, literal('-r'), ...names) : NOTHING),
    ];
    Object.assign(node, group(...body), { redirections });
  }
}
