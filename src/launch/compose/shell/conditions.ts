/** `test`, `[` and `[[`. */
import type { TestExpression } from 'unbash';
import { escaped, operate, patternOf, regExpOf, textOf, withClasses } from './expansion.ts';
import { known, notUnderstood, type Running, type State } from './state.ts';

const COMPARISONS = new Map(
  Object.entries({ '-eq': '==', '-ne': '!=', '-lt': '<', '-le': '<=', '-gt': '>', '-ge': '>=' }),
);

function unary(operator: string, operand: string, shell: State): boolean {
  if (operator === '-z' || operator === '-n') return (operand === '') === (operator === '-z');
  // A service has no terminal.
  if (operator === '-t') return false;
  if (!/^-[efrsx]$/.test(operator)) notUnderstood();
  const text = shell.read(operand);
  if (text !== undefined) return operator !== '-s' || text !== '';
  // The image may have files in these folders. Elsewhere, a new container has none.
  return (
    /(^|\/)(kafka-[a-z-]+(\.sh)?|rpk)$/.test(operand) || (/^\/(opt|usr|bin|etc)\//.test(operand) && notUnderstood())
  );
}

function binary(left: string, operator: string, right: string): boolean {
  if (/^(==?|!=)$/.test(operator)) return (left === right) === (operator !== '!=');
  const comparison = COMPARISONS.get(operator) ?? notUnderstood();
  return (
    [left, right].every((each) => /^\s*-?\d+\s*$/.test(each)) && operate(comparison, Number(left), Number(right)) === 1
  );
}

export function holds(words: readonly string[], shell: State): boolean {
  const [first = '', second = '', third = ''] = words.map(known);
  for (const joint of words.length > 3 ? ['-o', '-a'] : []) {
    const at = words.indexOf(joint);
    if (at < 1) continue;
    const sides = [words.slice(0, at), words.slice(at + 1)].map((side) => holds(side, shell));
    return joint === '-o' ? sides.includes(true) : !sides.includes(false);
  }
  if (words.length < 2) return first !== '';
  if (first === '!') return !holds(words.slice(1), shell);
  if (words.length > 3) notUnderstood();
  return words.length === 2 ? unary(first, second, shell) : binary(first, second, third);
}

export function* expressionHolds(node: TestExpression, shell: State): Running<boolean> {
  switch (node.type) {
    case 'TestGroup':
      return yield* expressionHolds(node.expression, shell);
    case 'TestNot':
      return (yield* expressionHolds(node.operand, shell)) === (node.negations.length % 2 === 0);
    case 'TestLogical': {
      const isAny = node.operator === '||';
      for (const operand of node.operands) if ((yield* expressionHolds(operand, shell)) === isAny) return isAny;
      return !isAny;
    }
    case 'TestUnary':
      return unary(node.operator, known(yield* textOf(node.operand, shell)), shell);
    case 'TestBinary': {
      const left = known(yield* textOf(node.left, shell));
      if (/^(==?|!=)$/.test(node.operator))
        return regExpOf(`^${yield* patternOf(node.right, shell)}$`).test(left) === (node.operator !== '!=');
      const right = known(yield* textOf(node.right, shell));
      if (node.operator !== '=~') return binary(left || '0', node.operator, right || '0');
      const match = regExpOf(/^["']/.test(node.right.text) ? escaped(right) : withClasses(right)).exec(left);
      shell.scope.variables.set('BASH_REMATCH', new Map(match?.map((text = '', at) => [`${at}`, text])));
      return match !== null;
    }
  }
}
