/** just-bash calculates with doubles, and with 32 bits in bit operations. Bash has 64 bits, so a larger value stops the script. */
import {
  encoded,
  literal,
  nameOf,
  nodesOf,
  outputOf,
  simple,
  textOf,
  type Part,
  type Script,
  type Simple,
  type Word,
} from './syntax.ts';

type Whole = Extract<Part, { type: 'ArithmeticExpansion' }>['expression'];
type Term = Whole['expression'];
type Operator = Extract<Term, { type: 'ArithBinary' }>['operator'];
type Comparison = { readonly type: 'CondBinary'; readonly operator: string; readonly left: Word; readonly right: Word };

/** just-bash reads each larger literal as the next number. */
const MAX_VALUE = Number.MAX_SAFE_INTEGER - 1;
const MAX_IN_BITS = 2 ** 31 - 1;
const COMPARES = /^-(eq|ne|[lg][te])$/;
const VALUE: Term = { type: 'ArithVariable', name: '__value' };

const number = (value: number): Term => ({ type: 'ArithNumber', value });
/** The text for `eval` and `source` must have neither `((` nor `))`, which the parser counts. */
const padded = (left: Term): Term => ({
  type: 'ArithBinary',
  left: number(0),
  operator: ',',
  right: { type: 'ArithBinary', left, operator: '+', right: number(0) },
});
const grouped = (term: Term): Term => ({ type: 'ArithGroup', expression: padded(term) });
const binary = (left: Term, operator: Operator, right: Term): Term =>
  grouped({ type: 'ArithBinary', left, operator, right });

const stopAt = (text: string): Term => ({ type: 'ArithCommandSubst', command: `/bin/__too_large ${encoded(text)}` });

function within(max: number, value: Term, stop: Term): Term {
  const condition = binary(binary(VALUE, '>', number(max)), '||', binary(VALUE, '<', number(-max)));
  return binary(
    grouped({ type: 'ArithAssignment', operator: '=', variable: '__value', value: grouped(value) }),
    ',',
    grouped({ type: 'ArithTernary', condition, consequent: stop, alternate: VALUE }),
  );
}

function withGuards(term: Term, stop: Term, limit = MAX_VALUE): Term {
  const guarded = (inner: Term, max?: number): Term => withGuards(inner, stop, max);
  const rebuilt = (): Term => {
    if (term.type === 'ArithGroup' || term.type === 'ArithNested') return guarded(term.expression);
    if (term.type === 'ArithTernary') {
      const { condition, consequent, alternate } = term;
      return { ...term, condition: guarded(condition), consequent: guarded(consequent), alternate: guarded(alternate) };
    }
    if (term.type === 'ArithUnary' && term.operator.length === 1)
      return { ...term, operand: guarded(term.operand, term.operator === '~' ? MAX_IN_BITS : MAX_VALUE) };
    if (term.type === 'ArithAssignment')
      return /^[<>&|^]/.test(term.operator) ? stop : { ...term, value: guarded(term.value) };
    if (term.type === 'ArithNumber' && Number.isNaN(term.value)) return stop;
    if (term.type !== 'ArithBinary') return term;
    const { left, operator, right } = term;
    if (operator === '<<') return guarded(binary(left, '*', binary(number(2), '**', right)));
    // A power that exceeds 64 bits can wrap to a small number.
    if (operator === '**') return binary(guarded(left, 1024), operator, guarded(right, 53));
    const ofOperands = /^(>>|[&|^])$/.test(operator) ? MAX_IN_BITS : MAX_VALUE;
    return binary(guarded(left, ofOperands), operator, guarded(right, operator === '>>' ? 31 : ofOperands));
  };
  // The last digits of a time in nanoseconds do not matter.
  const isTime = term.type === 'ArithCommandSubst' && /^date [^|;]*$/.test(term.command);
  return isTime || (term.type === 'ArithNumber' && term.value <= limit) ? term : within(limit, rebuilt(), stop);
}

function sourceOf(term: Term): string {
  if (term.type === 'ArithBracedExpansion') return `\${${term.content}}`;
  if (term.type === 'ArithCommandSubst') return `$(${term.command})`;
  if (term.type === 'ArithNumber') return `${term.value}`;
  return 'name' in term ? `\${${term.name}}` : '';
}

/** just-bash reads `10#${x}` and `${x##*:}` as 0, so `eval` expands them first. */
function expandOperands({ expression, originalText = '' }: Whole): void {
  const expand = (term: Term, text: string): Term =>
    Object.assign(term, { type: 'ArithCommandSubst', command: `eval "echo \\$(""(${text})"")"`, parts: [] });
  const bases = originalText.match(/\b\d+#(?=\$)/g) ?? [];
  for (const each of nodesOf<Extract<Term, { type: 'ArithConcat' }>>(expression, 'ArithConcat')) {
    const [first = '', ...rest] = each.parts.map(sourceOf);
    if (first === 'NaN') expand(each, [bases.shift(), ...rest].join(''));
  }
  for (const each of nodesOf<Extract<Term, { type: 'ArithBracedExpansion' }>>(expression, 'ArithBracedExpansion'))
    if (!/^#?\w+(\[@\]|:?-\d*|:?=.*)?$/.test(each.content)) expand(each, sourceOf(each));
}

/** A comparison in `[[ … ]]` is wrong only if both sides are too large, so one side that calls no program is checked. */
function guardComparison({ left, operator, right }: Comparison): void {
  const isSmall = (word: Word): boolean =>
    /^(-?\d{1,15}|\$[?#])$/.test(textOf(word)) || nodesOf(word, 'ArithmeticExpansion').length > 0;
  if (!COMPARES.test(operator) || [left, right].some(isSmall)) return;
  const side = [right, left].find((word) => nodesOf(word, 'CommandSubstitution').length === 0);
  const line = literal(encoded(`[[ ${textOf(left)} ${operator} ${textOf(right)} ]]`));
  if (side !== undefined) right.parts.push(...outputOf(simple('/bin/__operand', line, structuredClone(side))).parts);
}

/** Arguments with which `test` ends as in bash. just-bash can take what is no number for 0. Undefined if it would compare rounded numbers. */
export function testArguments(args: readonly string[]): readonly string[] | undefined {
  const pairs = args
    .flatMap((word, at) => (at > 0 && COMPARES.test(word) ? [[args[at - 1], args[at + 1]]] : []))
    .filter((pair) => !pair.some((word) => /^([=!]?=|!)$/.test(word ?? '')));
  if (pairs.flat().some((word) => !/^\s*[-+]?\d+\s*$/.test(word ?? ''))) return ['none', '-eq', '0'];
  return pairs.some((pair) => pair.every(isTooLarge)) ? undefined : args;
}

export const isTooLarge = (text: string | undefined): boolean => Math.abs(Number(text)) > MAX_VALUE;

/** Changes the script. */
export function guardArithmetic(script: Script, text: string): void {
  for (const each of nodesOf<Whole>(script, 'ArithmeticExpression')) {
    expandOperands(each);
    // `a$x`, and `$x * 3` after `x=1+2`, have a meaning only as text.
    if (/[\w}]\$|\D#\$/.test(each.originalText ?? '')) continue;
    const names = each.originalText?.match(/(?<=\$)[a-z_]\w*/gi) ?? [];
    if (names.some((name) => new RegExp(`\\b${name}=["']?[\\w ]+[-+*/]`).test(text))) continue;
    each.expression = padded(withGuards(each.expression, stopAt(`((${each.originalText ?? '…'}))`)));
    delete each.originalText;
  }
  nodesOf<Comparison>(script, 'CondBinary').forEach(guardComparison);
  for (const command of nodesOf<Simple>(script, 'SimpleCommand')) {
    if (nameOf(command) === 'let') command.name = literal('__let');
    const isTest = nameOf(command) === 'test' || (nameOf(command) === '[' && command.args.map(textOf).at(-1) === ']');
    if (isTest && command.args.some((word) => COMPARES.test(textOf(word)))) {
      const args = nameOf(command) === '[' ? command.args.slice(0, -1) : command.args;
      Object.assign(command, { name: literal('__test'), args });
    }
    // The arithmetic of these commands is text.
    const words = [command.name ?? [], command.args].flat().map(textOf).join(' ');
    if (/^(declare|local|typeset) -\w*i\w* .*(\*\*|<<|>>|\d{16})/.test(words))
      command.args.push({ type: 'Word', parts: [{ type: 'ArithmeticExpansion', expression: whole(stopAt(words)) }] });
  }
}

const whole = (expression: Term): Whole => ({ type: 'ArithmeticExpression', expression });

/** Whether a text has a number as JavaScript prints one that it has rounded. */
export const hasRoundedNumber = (text: string): boolean =>
  (text.match(/\b\d{17,21}\b/g) ?? []).some(
    (each) => `${Number(each)}` === each && BigInt(Number(each)) !== BigInt(each),
  );
