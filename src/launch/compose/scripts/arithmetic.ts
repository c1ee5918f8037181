/** just-bash calculates with doubles, and with 32 bits in bit operations. Bash has 64 bits, so a larger value stops the script. */
import { encoded, nodesOf, textOf, type Part, type Script, type Simple } from './syntax.ts';

type Whole = Extract<Part, { type: 'ArithmeticExpansion' }>['expression'];
type Term = Whole['expression'];
type Operator = Extract<Term, { type: 'ArithBinary' }>['operator'];

/** just-bash reads each larger literal as the next number. */
const MAX_VALUE = Number.MAX_SAFE_INTEGER - 1;
const MAX_IN_BITS = 2 ** 31 - 1;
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

/** Changes the script. */
export function guardArithmetic(script: Script, text: string): void {
  for (const each of nodesOf<Whole>(script, 'ArithmeticExpression')) {
    // `10#$x`, `a$x`, and `$x * 3` after `x=1+2`, have a meaning only as text.
    if (/[\w#}]\$/.test(each.originalText ?? '')) continue;
    const names = each.originalText?.match(/(?<=\$)[a-z_]\w*/gi) ?? [];
    if (names.some((name) => new RegExp(`\\b${name}=["']?[\\w ]+[-+*/]`).test(text))) continue;
    each.expression = padded(withGuards(each.expression, stopAt(`((${each.originalText ?? '…'}))`)));
    delete each.originalText;
  }
  // The arithmetic of these commands is text.
  for (const command of nodesOf<Simple>(script, 'SimpleCommand')) {
    const words = [command.name ?? [], command.args].flat().map(textOf).join(' ');
    if (/^(let|(declare|local|typeset) -\w*i\w*) .*(\*\*|<<|>>|\d{16})/.test(words))
      command.args.push({ type: 'Word', parts: [{ type: 'ArithmeticExpansion', expression: whole(stopAt(words)) }] });
  }
}

const whole = (expression: Term): Whole => ({ type: 'ArithmeticExpression', expression });

/** Whether a text has a number as JavaScript prints one that it has rounded. */
export const hasRoundedNumber = (text: string): boolean =>
  (text.match(/\b\d{17,21}\b/g) ?? []).some(
    (each) => `${Number(each)}` === each && BigInt(Number(each)) !== BigInt(each),
  );
