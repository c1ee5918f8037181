/** The forms that many init scripts have and just-bash gets wrong. Any other such form is refused instead. */
import { alone, group, literal, nameOf, nodesOf, NOTHING, simple } from './syntax.ts';
import { statement, STATUS, subshell, textOf, variable } from './syntax.ts';
import type { Pipeline, Script, Simple, Statement, Word } from './syntax.ts';

type Assignment = Simple['assignments'][number];

/** Gives words another spelling. @param file the value of BASH_SOURCE, which just-bash lacks */
export function correctWords(script: Script, file: string): void {
  for (const node of nodesOf(script)) {
    if (/^BASH_SOURCE(\[0\])?$/.test(node.parameter ?? ''))
      Object.assign(node, node.operation ? { parameter: '0' } : { type: 'SingleQuoted', value: file });
    if (node.parameter === '!') Object.assign(node, { parameter: '__job' });
    if (node.type === 'Glob' && 'pattern' in node) node.pattern = String(node.pattern).replace(/(?<!\\)\[!/g, '[^');
    // `${a[@]+"${a[@]}"}` is `"${a[@]}"` for old releases of bash.
    const text = node.type === 'Word' && 'parts' in node ? textOf(node as Word) : '';
    const [operation, inner] = /^\$\w+\[@\]$/.test(text)
      ? nodesOf(node)
          .filter(({ type }) => /^(Use|Word)/.test(type))
          .slice(1)
      : [];
    if (operation?.type === 'UseAlternative' && textOf(inner as Word) === text) Object.assign(node, inner);
  }
}

const assignment = (name: string, value: Word | Word[]): Assignment => ({
  ...{ type: 'Assignment', name, append: false },
  ...(Array.isArray(value) ? { value: null, array: value } : { value, array: null }),
});
const assigning = (assignments: Assignment[]): Simple => ({ ...NOTHING, name: null, assignments });

/** The name and the value or elements of an argument of `local`. The parser has joined elements with single spaces. */
function declaredBy({ parts: [first, ...rest] }: Word): readonly [name: string, value: Word | Word[]] | undefined {
  const [, name, start = ''] = (first?.type === 'Literal' && /^(\w+)=(.*)/s.exec(first.value)) || [];
  if (name === undefined) return undefined;
  if (!start.startsWith('(')) return [name, { type: 'Word', parts: [...literal(start).parts, ...rest] }];
  const elements: Word[] = [{ type: 'Word', parts: [] }];
  for (const part of [...literal(start.slice(1)).parts, ...rest]) {
    if (part.type !== 'Literal') elements.at(-1)?.parts.push(part);
    else
      for (const [text] of part.value.matchAll(/ |[^ )]+/g))
        if (text === ' ') elements.push({ type: 'Word', parts: [] });
        else elements.at(-1)?.parts.push(...literal(text).parts);
  }
  return [name, elements.filter(({ parts }) => parts.length > 0)];
}

/**
 * just-bash parses the expanded values of a declaration again: `(a|b)` becomes an array, and elements lose their backslashes.
 * Assignments keep them, so the values are expanded first, as in bash, and assigned after the declaration.
 */
export function correctDeclarations(script: Script): void {
  for (const node of nodesOf(script).filter((each) => /^(local|declare|readonly)$/.test(nameOf(each)))) {
    const { args, redirections } = node as Simple;
    const flags = args.map(textOf).filter((text) => text.startsWith('-'));
    const declared = args.map(declaredBy);
    const values = declared.filter((each) => each !== undefined);
    // With these flags, bash parses a value too.
    const isParsed = /A/.test(flags.join()) || (/a/.test(flags.join()) && values.some(([, each]) => 'type' in each));
    if (values.length === 0 || isParsed) continue;
    const names = args.flatMap((word, at) => (textOf(word).startsWith('-') ? [] : (declared[at]?.[0] ?? word)));
    const words = names.map((each) => (typeof each === 'string' ? literal(each) : each));
    const copies = values.map(([name, value], at) =>
      assignment(name, 'type' in value ? variable(`__value${at}`) : [variable(`__value${at}[@]`)]),
    );
    const isReadonly = nameOf(node) === 'readonly';
    const body = [
      // A declaration hides the status of its substitutions from `set -e`.
      statement(assigning(values.map(([, value], at) => assignment(`__value${at}`, value))), NOTHING),
      ...(isReadonly ? [] : [statement(simple(nameOf(node), ...words))]),
      statement(assigning(copies)),
      statement(isReadonly || /r/.test(flags.join()) ? simple(nameOf(node), literal('-r'), ...words) : NOTHING),
    ];
    Object.assign(node, group(...body), { redirections });
  }
}

/** Bash ignores `set -e` within all that `!`, `&&` or `||` tests, but just-bash only within the condition of `if`. */
function withoutErrexit(pipeline: Pipeline): Pipeline {
  const clauses = [{ condition: [statement(pipeline)], body: [statement(NOTHING)] }];
  return alone({ type: 'If', clauses, elseBody: [statement(simple('__return', STATUS), NOTHING)], redirections: [] });
}

/** A job runs at once. Its failure does not end the script, and `wait` gets its status. */
const asJob = (job: Statement): Statement =>
  statement(
    group(
      statement(simple('__begin_job')),
      statement(subshell(statement(simple('__restore_errexit')), job)),
      statement(simple('__end_job')),
    ),
  );

/** Gives `set -e` and subshells the extent that they have in bash. */
export function correctStatements(script: Script): void {
  for (const node of nodesOf(script)) {
    const body = node.body as Script;
    // Bash turns `set -e` off in a substitution. `$(<file)` must stay as it is.
    if (node.type === 'CommandSubstitution' && nodesOf(body).some((each) => nameOf(each) !== ''))
      body.statements = [statement(subshell(statement(simple('__without_errexit')), ...body.statements))];
    if (node.type !== 'Statement') continue;
    const { pipelines, operators, background } = node as Statement;
    const [first, ...others] = pipelines.flatMap(({ commands }) => commands);
    for (const [at, pipeline] of pipelines.entries()) {
      if (pipeline.commands.length > 1)
        pipeline.commands = pipeline.commands.map((each) =>
          each.type === 'SimpleCommand' ? each : subshell(statement(each)),
        );
      if (pipeline.negated || at < operators.length) pipelines[at] = withoutErrexit(pipeline);
      else if (at > 0) pipelines[at] = alone(group(statement(pipeline)));
    }
    // A loop whose last test has failed does not end a script with `set -e`.
    if (others.length === 0 && (first?.type === 'While' || first?.type === 'Until'))
      Object.assign(node, statement(...pipelines, NOTHING));
    if (background) Object.assign(node, asJob({ ...(node as Statement), background: false }));
  }
}
