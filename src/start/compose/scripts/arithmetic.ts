/** Checks that just-bash will calculate a statement exactly. */
import { nodesOf, type Node, type Statement } from './syntax.ts';

/** just-bash calculates with doubles, which hold 15 digits, and reads a leading zero in its own way. */
export const NUMBER = /^\s*-?(0|[1-9]\d{0,14})\s*$/;
/** Bounds for `$(date +%s)`, and for `${#x}`, which is unknown before the statement runs. */
const MAX_EPOCH_SECONDS = 2 ** 32;
const USUAL_LENGTH = 2 ** 16;
export const COMPARISON = /^-(eq|ne|[lg][te])$/;

/** What a statement calculates with. */
export interface Arithmetic {
  readonly variables: readonly string[];
  readonly terms: readonly Node[];
}

type Variables = ReadonlyMap<string, string>;

/** Undefined if the statement needs no check. */
export function arithmeticOf(statement: Statement): Arithmetic | undefined {
  const [variables, terms] = [numbersOf(statement), productsOf(statement)];
  return variables.length + terms.length > 0 ? { variables, terms } : undefined;
}

/** @param values the variables of the shell before the statement runs */
export const isExact = ({ variables, terms }: Arithmetic, values: Variables): boolean =>
  variables.every((name) => NUMBER.test(values.get(name) || '0')) &&
  terms.every((term) => magnitudeOf(term, values) <= Number.MAX_SAFE_INTEGER);

/** The variables that a statement calculates with. Their values are checked when it runs. */
function numbersOf({ pipelines }: Statement): string[] {
  const nodes = nodesOf(pipelines, 'Statement');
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

/** The operations of a statement that contain a product or a power. Only these can leave the exact range with operands of 15 digits. */
const productsOf = ({ pipelines }: Statement): Node[] =>
  nodesOf(pipelines, 'Statement').filter(
    (node) => node.type === 'ArithBinary' && nodesOf(node).some(({ operator = '' }) => operator.startsWith('*')),
  );

/** An upper bound for the absolute value of a term. */
function magnitudeOf(term: Node, values: Variables): number {
  const { type, operator = '', name, value, content = '' } = term;
  const children = Object.values(term).flatMap((each) => nodesOf(each).slice(0, 1));
  const [left = 0, right = 0, ...others] = children.map((each) => magnitudeOf(each, values));
  const ofVariable = (each: unknown): number => Math.abs(Number(values.get(String(each)))) || 0;
  if (type === 'ArithNumber') return Number(value);
  if (type === 'ArithCommandSubst') return MAX_EPOCH_SECONDS;
  if (content.startsWith('#')) return USUAL_LENGTH;
  if (content !== '') return Math.max(...content.split(':-').map((each) => ofVariable(each) || Number(each) || 0));
  if (name !== undefined) return ofVariable(name);
  if (operator === '*') return left * right;
  if (operator === '**') return left ** right;
  if (operator === '%') return Math.min(left, right);
  return operator === '+' || operator === '-' ? left + right : Math.max(left, right, ...others);
}
