/** Checks that just-bash will calculate a statement exactly. */
import { nodesOf, type Node, type Statement } from './syntax.ts';

/** just-bash calculates with doubles, which hold 15 digits, and reads a leading zero in its own way. */
export const NUMBER = /^\s*-?(0|[1-9]\d{0,14})\s*$/;
/** These stand for `$(date +%s)` and `${#x}`, whose values the check does not have. */
const MAX_EPOCH_SECONDS = 2 ** 32;
const USUAL_LENGTH = 2 ** 16;
export const COMPARISON = /^-(eq|ne|[lg][te])$/;

/** A divisor of 0 counts as 1, because a condition can keep the division from running. */
const OPERATORS: Readonly<Record<string, (left: number, right: number) => number>> = {
  '+': (left, right) => left + right,
  '-': (left, right) => left - right,
  '*': (left, right) => left * right,
  '**': (left, right) => left ** right,
  '/': (left, right) => Math.trunc(left / (right || 1)),
  '%': (left, right) => left % (right || 1),
};

/** What a statement calculates with. */
export interface Arithmetic {
  readonly variables: readonly string[];
  readonly terms: readonly Node[];
}

type Variables = ReadonlyMap<string, string>;

/** Undefined if the statement needs no check. */
export function arithmeticOf(statement: Statement): Arithmetic | undefined {
  const nodes = nodesOf(statement.pipelines, 'Statement');
  const variables = variablesOf(nodes);
  const terms = nodes.filter(({ type }) => type === 'ArithmeticExpression');
  return variables.length + terms.length > 0 ? { variables, terms } : undefined;
}

/** @param values the variables of the shell before the statement runs */
export const isExact = ({ variables, terms }: Arithmetic, values: Variables): boolean =>
  variables.every((name) => NUMBER.test(values.get(name) || '0')) &&
  terms.every((term) => !Number.isNaN(estimateOf(term, values)));

/** The variables that a statement calculates with. Their values are checked when it runs. */
function variablesOf(nodes: readonly Node[]): string[] {
  const compared = nodesOf(
    nodes.filter(({ operator = '' }) => COMPARISON.test(operator)),
    'Statement',
  );
  const terms = nodes
    .filter(({ type }) => type.startsWith('Arith'))
    .map(({ name, content }) => name ?? content?.split(':')[0]);
  const names = compared.map(
    ({ operation, parameter, value }) => operation ?? parameter ?? /^[a-z_]\w*$/i.exec(String(value))?.[0],
  );
  return [...terms, ...names].filter((each) => typeof each === 'string');
}

const isNode = (each: unknown): each is Node => typeof each === 'object' && each !== null && 'type' in each;

/** The value of a term, or NaN if a step leaves the exact range. Other operators, such as `?:`, count as their largest operand. */
function estimateOf(term: Node, values: Variables): number {
  const { type, operator = '', name, value, content = '' } = term;
  const numberIn = (variable: unknown): number => Number(values.get(String(variable))) || 0;
  if (type === 'ArithNumber') return Number(value);
  if (type === 'ArithCommandSubst') return MAX_EPOCH_SECONDS;
  if (content.startsWith('#')) return USUAL_LENGTH;
  if (content !== '') {
    const [variable, fallback] = content.split(':-');
    return numberIn(variable) || Number(fallback) || 0;
  }
  if (name !== undefined) return numberIn(name);
  const operands = Object.values<unknown>(term).flatMap((each) => (isNode(each) ? estimateOf(each, values) : []));
  if (operands.some(Number.isNaN)) return NaN;
  // `-x` is `0 - x`.
  const [left = 0, right = 0] = type === 'ArithUnary' ? [0, ...operands] : operands;
  const result = OPERATORS[operator]?.(left, right) ?? operands.sort((a, b) => Math.abs(b) - Math.abs(a))[0] ?? 0;
  return Math.abs(result) <= Number.MAX_SAFE_INTEGER ? result : NaN;
}
