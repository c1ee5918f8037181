/** The order of an associative array differs between the releases of bash, so a script must not depend on it. */
import { nameOf, nodesOf, textOf, type Command, type Part, type Script, type Simple } from './syntax.ts';

type Expansion = Extract<Part, { type: 'ParameterExpansion' }>;
type Loop = Extract<Command, { type: 'For' }>;

export const BY_ORDER = 'depends on the order of an associative array, which differs between releases of bash';

export const associativeArraysOf = (script: Script): string[] =>
  nodesOf<Simple>(script, 'SimpleCommand')
    .filter((each) => /^(declare|local|typeset|readonly)$/.test(nameOf(each)))
    .map(({ args }) => args.map(textOf))
    .flatMap((words) =>
      words.some((word) => /^-\w*A/.test(word)) ? words.flatMap((word) => /^\w+/.exec(word) ?? []) : [],
    );

/** Whether the words list the keys or values of one of these arrays. The commands of a substitution have words of their own. */
export function listsOneOf(arrays: ReadonlySet<string>, words: unknown): boolean {
  const inner = nodesOf<Expansion>(nodesOf(words, 'Script'), 'ParameterExpansion');
  return nodesOf<Expansion>(words, 'ParameterExpansion').some((each) => {
    const { parameter, operation } = each;
    const name = operation?.type === 'ArrayKeys' ? operation.array : /^\w+(?=\[[@*]\]$)/.exec(parameter)?.[0];
    return arrays.has(name ?? '') && operation?.type !== 'Length' && !inner.includes(each);
  });
}

/** Whether a round of the loop can end it, or changes a variable from which a command of the script gets an argument. */
export function dependsOnOrder({ body }: Loop, script: Script): boolean {
  const commands = nodesOf<Simple>(body, 'SimpleCommand');
  const mentions = (tree: unknown, name: string): boolean =>
    new RegExp(`"(parameter|name|array)":"${name}\\b`).test(JSON.stringify(tree));
  const ofArithmetic = JSON.stringify(body).match(/(?<="(variable|operand":\{"type":"ArithVariable","name)":")\w+/g);
  const carried = commands
    .flatMap(({ assignments }) => assignments)
    .flatMap(({ name, append, value, array }) => (append || mentions([value, array], name) ? name : []))
    .concat(ofArithmetic ?? []);
  const others = nodesOf<Simple>(script, 'SimpleCommand').filter(
    (each) => !/^(echo|printf|\[|exit|)$/.test(nameOf(each)),
  );
  return (
    commands.some((each) => nameOf(each) === 'break') ||
    carried.some((name) => others.some(({ args }) => mentions(args, name)))
  );
}
