/** Makes each command of a script pass through one function, and notes what the script does with its result. */
import { guardArithmetic } from './arithmetic.ts';
import { programName, SHELL, WRAPPER } from '../file/calls.ts';
import {
  alone,
  encoded,
  group,
  listOf,
  literal,
  nameOf,
  outputOf,
  simple,
  statement,
  subshell,
  textOf,
  type Command,
  type Part,
  type Pipeline,
  type Script,
  type Simple,
  type Statement,
  type Word,
} from './syntax.ts';
import { associativeArraysOf, dependsOnOrder, listsOneOf } from './unordered.ts';

interface Use {
  /** `caller`: it is the status of the function or script. */
  readonly status: boolean | 'caller';
  readonly output: boolean;
  /** The sites of the function or script, in the order in which they would run. */
  readonly body: Site[];
  /** The index in `body` at which the outermost loop begins. */
  readonly loop?: number | undefined;
  /** Whether a loop around it may have no end. */
  readonly mayRepeat?: boolean;
  /** The innermost loop that sleeps. */
  readonly wait?: Wait | undefined;
  /** The nearest pipe or redirection that gives standard input. Undefined if that comes from the caller. */
  readonly input?: Input | undefined;
  /** Whether a later `read`, or the next round of a loop, has the same input. */
  sharesInput?: boolean;
  /** Whether it is in a loop over an associative array. */
  readonly isUnordered?: boolean;
  /** Whether it is in a substitution within arithmetic, which is a script of its own. What follows that is not known. */
  readonly isInArithmetic?: boolean;
  /** Whether `sort` reads its output. */
  readonly isSorted?: boolean;
}

export interface Input {
  /** The sites that have led to the program that has read it. */
  reader?: readonly Site[];
}

interface Wait {
  readonly id: number;
  readonly sites: Site[];
  /** Whether the loop ends when it meets an unknown result. */
  canSkip: boolean;
  isOver: boolean;
}

export interface Site extends Use {
  readonly line: string;
  /** Undefined if it comes from a variable. */
  readonly name: string | undefined;
  /** The words without those of variables. */
  readonly text: string;
}

/** These run in the interpreter as they are written, because a function around them would change their meaning. */
export const BUILT_IN = new Set(
  `: true false [ test echo printf cd export unset local declare typeset readonly set shift read mapfile readarray exit return
  break continue let getopts shopt wait pushd popd dirs`.split(/\s+/),
);
const RUNS_OTHERS = /^(xargs|find|eval|source|\.|exec)$/;
const OF_KAFKA = /^(kafka-(?!server-|storage|broker-api|cluster|metadata-)|rpk$)/;
const READING = /\s--(list|describe)\b|\b(cluster (info|health)|topic (list|ls|describe))\b/;
const OF_REGISTRY = /subjects|\/config|schema|registry/i;

const STATUS: Word = { type: 'Word', parts: [{ type: 'ParameterExpansion', parameter: '?', operation: null }] };

/** In just-bash, `read` leaves UTF-8 undecoded, and a compound command in a pipe is no subshell, and may get no input. */
function corrected(command: Command, _: number, all: readonly Command[]): Command {
  if (command.type !== 'SimpleCommand') return all.length > 1 ? subshell(statement(command)) : command;
  if (nameOf(command) !== 'read') return command;
  return group(
    statement(command, simple(':')),
    statement(simple('/bin/__decode', STATUS, literal('REPLY'), ...command.args)),
  );
}

/** Bash ignores `set -e` within all that `!`, `&&` or `||` tests, but just-bash only within the condition of `if`. */
function withoutErrexit(pipeline: Pipeline): Pipeline {
  const clauses = [{ condition: [listOf(pipeline)], body: [statement(simple(':'))] }];
  return alone({
    type: 'If',
    clauses,
    elseBody: [statement(simple('__return', STATUS), simple(':'))],
    redirections: [],
  });
}

const byOrder = (line: string): Word => outputOf(simple('/bin/__by_order', literal(encoded(line))));

const withOwnInput = (use: Use): Use => ({ ...use, input: {}, sharesInput: false });

/** The sites of all scripts of one container. */
export class CallSites {
  readonly all: Site[] = [];
  readonly waits: Wait[] = [];
  readonly functions = new Map<string, Site[]>();
  readonly #exported: string[] = [];
  readonly #definitions = new Map<string, Statement>();
  readonly #arrays = new Set<string>();
  #script: Script = { type: 'Script', statements: [] };
  #lines: readonly string[] = [];
  #line = 1;
  #file = '';

  /** The definitions that `export -f` gives to new shells. */
  get exported(): Statement[] {
    return this.#exported.flatMap((name) => this.#definitions.get(name) ?? []);
  }

  /** Changes the script. @param file the value of BASH_SOURCE */
  rewrite(script: Script, text: string, file: string, isInArithmetic = false): Site[] {
    const body: Site[] = [];
    this.#lines = text.split('\n');
    this.#file = file;
    this.#script = structuredClone(script);
    for (const name of associativeArraysOf(script)) this.#arrays.add(name);
    this.#list(script.statements, { status: 'caller', output: isInArithmetic, isInArithmetic, body });
    guardArithmetic(script, text);
    return body;
  }

  /** Whether the command can lead to a change of a cluster or of its registry. */
  mayChange({ name, text }: Site, callers: readonly string[] = []): boolean {
    const body = this.functions.get(name ?? '');
    if (name !== undefined && body !== undefined)
      return !callers.includes(name) && body.some((each) => this.mayChange(each, [...callers, name]));
    const program = programName(name ?? '');
    if (program === 'curl') return OF_REGISTRY.test(text) && /\s(-\w*[XdT]|--(request|data|json))/.test(text);
    if (READING.test(text) && !SHELL.test(program)) return false;
    const isScript = name === undefined || name.endsWith('.sh') || name.startsWith('.');
    const isOfKafka = program.startsWith('kafka-') || program === 'rpk';
    return isOfKafka
      ? OF_KAFKA.test(program)
      : isScript || [SHELL, WRAPPER, RUNS_OTHERS].some((each) => each.test(program));
  }

  #list(statements: readonly Statement[], use: Use): void {
    for (const [at, { pipelines, operators }] of statements.entries()) {
      const next = statements[at + 1];
      const ofLast = next === undefined ? use.status : /"parameter":"(\?|PIPESTATUS)/.test(JSON.stringify(next));
      for (const [index, pipeline] of pipelines.entries()) {
        const { commands } = pipeline;
        const status = index < operators.length && !isHarmless(pipelines.slice(index + 1)) ? true : ofLast;
        for (const [place, each] of commands.entries()) {
          const reader = commands[place + 1];
          const own = { ...use, status, output: use.output || reader !== undefined };
          this.#command(each, {
            ...(place === 0 ? own : withOwnInput(own)),
            ...(reader !== undefined && { isSorted: nameOf(reader) === 'sort' }),
          });
        }
        pipeline.commands = commands.map(corrected);
        if (pipeline.negated || index < operators.length) pipelines[index] = withoutErrexit(pipeline);
        else if (index > 0) pipelines[index] = alone(group(listOf(pipeline)));
      }
      // A loop whose last test has failed does not end a script with `set -e`.
      const [only, ...others] = pipelines.flatMap(({ commands }) => commands);
      if (others.length === 0 && (only?.type === 'While' || only?.type === 'Until') && endsInTest(only.body)) {
        pipelines.push(alone(simple(':')));
        operators.push('&&');
      }
    }
  }

  #command(command: Command, outer: Use): void {
    this.#line = command.line ?? this.#line;
    const targets = command.redirections
      .filter(({ fd, operator }) => (fd ?? 1) === 1 && operator.includes('>'))
      .map(({ target }) => (target.type === 'Word' ? textOf(target) : ''));
    const hasInput = command.redirections.some(({ fd, operator }) => (fd ?? 0) === 0 && operator.startsWith('<'));
    const output = targets.length === 0 ? outer.output : !/^(\/dev\/\w+|2)$/.test(targets[0] ?? '');
    const use = { ...(hasInput ? withOwnInput(outer) : outer), output };
    const asCondition = { ...use, status: true };
    this.#substitutions(command.redirections, { ...outer, output: true });
    if (command.type === 'SimpleCommand') this.#simple(command, use);
    else if (command.type === 'FunctionDef') {
      const body: Site[] = [];
      this.functions.set(command.name, body);
      this.#definitions.set(command.name, statement(command));
      this.#command(command.body, { status: 'caller', output: false, body });
    } else if (command.type === 'If') {
      for (const { condition, body } of command.clauses) {
        this.#list(condition, asCondition);
        this.#list(body, use);
      }
      this.#list(command.elseBody ?? [], use);
    } else if (command.type === 'Subshell' || command.type === 'Group') this.#list(command.body, use);
    else if (command.type === 'Case') {
      this.#substitutions([command.word, command.items.map(({ patterns }) => patterns)], { ...use, output: true });
      for (const { body } of command.items) this.#list(body, use);
    } else if ('body' in command) this.#loop(command, use);
    else this.#substitutions(command.expression, { ...use, output: true });
  }

  #loop(loop: Extract<Command, { type: 'For' | 'CStyleFor' | 'While' | 'Until' }>, outer: Use): void {
    if (loop.type === 'For') this.#substitutions(loop.words, { ...outer, output: true });
    const start = outer.body.length;
    const isUnordered = loop.type === 'For' && listsOneOf(this.#arrays, loop.words);
    const isPassedOn = outer.output && outer.isSorted !== true;
    if (isUnordered && (isPassedOn || dependsOnOrder(loop, this.#script)))
      loop.words?.push(byOrder(this.#lineAt(this.#line)));
    const condition = 'condition' in loop && Array.isArray(loop.condition) ? loop.condition : [];
    const sleeps = JSON.stringify(loop.body).includes('"value":"sleep"');
    // A value that the loop assigns, other than a count, may be used after it.
    const canSkip = condition.length > 0 && !/"(CommandSubstitution|read)"/.test(assignmentsIn(loop));
    const wait: Wait = { id: this.waits.length, sites: [], canSkip, isOver: false };
    this.waits.push(wait);
    const mayRepeat = outer.mayRepeat === true || (loop.type !== 'For' && !assignmentsIn(condition).includes('"read"'));
    const use = {
      ...outer,
      mayRepeat,
      loop: outer.loop ?? start,
      wait: sleeps ? wait : outer.wait,
      sharesInput: true,
      ...(isUnordered && { isUnordered }),
    };
    this.#list(condition, { ...use, status: true });
    this.#list(loop.body, { ...use, wait: sleeps ? { ...wait, canSkip: false } : outer.wait });
    wait.sites.push(...outer.body.slice(start));
    if (sleeps && canSkip)
      loop.body.unshift(statement(simple('/bin/__has_waited', literal(`${wait.id}`)), simple('break')));
  }

  #simple(command: Simple, use: Use): void {
    const line = this.#lineAt(this.#line);
    const first = nameOf(command);
    this.#substitutions(command.assignments, { ...use, output: true });
    const onlyPrints = /^(echo|printf)$/.test(first) && !command.args.some((word) => textOf(word) === '-v');
    this.#substitutions([command.name, command.args], { ...use, status: false, output: use.output || !onlyPrints });
    if (first === 'export' && command.args.map(textOf)[0] === '-f') {
      this.#exported.push(...command.args.map(textOf));
      command.name = literal(':');
    }
    const runFirst = (value: Word): unknown =>
      command.assignments.unshift({ type: 'Assignment', name: '_', value, append: false, array: null });
    if (/^(read|mapfile|readarray)$/.test(first) && !command.args.some((word) => /^-\w*u/.test(textOf(word)))) {
      for (const each of use.body) if (each.input === use.input) each.sharesInput = true;
      if (use.input === undefined) runFirst(outputOf(simple('/bin/__reads')));
    }
    const isOrderHidden = onlyPrints && (!use.output || use.isSorted === true);
    if (!isOrderHidden && listsOneOf(this.#arrays, [command.assignments, command.args])) runFirst(byOrder(line));
    if (command.name === null || BUILT_IN.has(first) || (first === 'exec' && command.args.length === 0)) return;
    const words = [command.name, ...command.args];
    const site = { ...use, line, name: first.includes('$') ? undefined : first, text: words.map(textOf).join(' ') };
    use.body.push(site);
    const id = literal(`${this.all.push(site) - 1}`);
    if (first === 'eval') command.args = [outputOf(simple('/bin/__eval', id, ...command.args))];
    else if (first === 'source' || first === '.')
      command.args.splice(0, 1, outputOf(simple('/bin/__source', id, ...command.args.slice(0, 1))));
    else if (first === 'exec') Object.assign(command, { name: literal('__exec'), args: [id, ...command.args] });
    else Object.assign(command, { name: literal('__call'), args: [id, ...words] });
  }

  #substitutions(node: unknown, use: Use): void {
    if (typeof node !== 'object' || node === null) return;
    const part = node as Part;
    if (part.type === 'CommandSubstitution' || part.type === 'ProcessSubstitution') {
      // The lines of a substitution are counted from its own start.
      const [lines, line] = [this.#lines, this.#line];
      this.#lines = [this.#lineAt(line)];
      this.#list(part.body.statements, { ...use, isSorted: false });
      [this.#lines, this.#line] = [lines, line];
      // Bash turns `set -e` off in there. `$(<file)` must stay as it is.
      if (part.type === 'CommandSubstitution' && JSON.stringify(part.body).includes('"name":{'))
        part.body.statements = [statement(subshell(statement(simple('__without_errexit')), ...part.body.statements))];
      return;
    }
    // just-bash has no BASH_SOURCE.
    if (part.type === 'ParameterExpansion' && /^BASH_SOURCE(\[0\])?$/.test(part.parameter))
      Object.assign(part, part.operation === null ? { type: 'SingleQuoted', value: this.#file } : { parameter: '0' });
    for (const each of Object.values(node)) this.#substitutions(each, use);
  }

  /** With the lines that continue it. */
  #lineAt(number: number): string {
    const from = Math.min(number, this.#lines.length) - 1;
    let to = from;
    while (this.#lines[to]?.endsWith('\\') === true) to++;
    return this.#lines.slice(from, to + 1).join('\n');
  }
}

function endsInTest(body: readonly Statement[]): boolean {
  const { pipelines = [] } = body.at(-1) ?? {};
  return pipelines.length > 1 || pipelines.some(({ commands: [first] }) => first?.type !== 'SimpleCommand');
}

/** As in `program || true`. */
const isHarmless = (pipelines: Statement['pipelines']): boolean =>
  pipelines
    .flatMap(({ commands }) => commands)
    .every((each) => each.redirections.length === 0 && /^(true|:)$/.test(nameOf(each)));

function assignmentsIn(node: object): string {
  const found: unknown[] = [];
  JSON.stringify(node, (key, value: unknown) =>
    key === 'assignments' || key === 'name' ? void found.push(value) : value,
  );
  return JSON.stringify(found);
}
