/** The forms that many init scripts have and just-bash gets wrong. Any other such form is refused instead. */
import {
  alone,
  group,
  nameOf,
  nodesOf,
  NOTHING,
  simple,
  statement,
  STATUS,
  subshell,
  textOf,
  type Pipeline,
  type Script,
  type Statement,
  type Word,
} from './syntax.ts';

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
