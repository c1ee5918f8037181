/** Makes each command of a script pass through one function, and notes what the script does with its result. */
import { programName, SHELL, WRAPPER } from '../model/calls.ts';
import { arithmeticOf, type Arithmetic } from './arithmetic.ts';
import { correctStatements, correctWords } from './corrections.ts';
import { correctDeclarations } from './declarations.ts';
import { BUILT_IN, formsOf, refusalOf } from './forms.ts';
import { redirectSockets } from './sockets.ts';
import {
  group,
  literal,
  nameOf,
  nodesOf,
  NOTHING,
  simple,
  statement,
  STATUS,
  textOf,
  type Command,
  type Group,
  type Node,
  type Pipeline,
  type Script,
  type Simple,
  type Statement,
  type Word,
} from './syntax.ts';

interface Use {
  readonly line: string;
  /** `caller`: it is the status of the function or script. */
  readonly status: boolean | 'caller';
  readonly output: boolean;
  /** Whether it is an argument that is only printed to the log. */
  readonly isLogged?: boolean;
  /** The sites of the function or script, in the order in which they would run. */
  readonly body: Site[];
  /** The `source` or `eval` that has loaded that script. */
  readonly loader?: Site | undefined;
  /** The index in `body` at which the outermost loop begins. */
  readonly loop?: number;
  /** Whether a loop around it may have no end. */
  readonly mayRepeat?: boolean;
  /** The innermost loop that sleeps. */
  readonly wait?: Wait | undefined;
  /** Whether that loop ends when this command has an unknown result. */
  readonly endsWait?: boolean;
}

interface Wait {
  readonly sites: Site[];
  isOver: boolean;
}

export interface Site extends Use {
  /** Undefined if it comes from a variable. */
  readonly name: string | undefined;
  /** The words without those of variables. */
  readonly text: string;
  /** Whether a pipe or redirection of its own gives its standard input. */
  readonly hasInput?: boolean;
  /** Of `source` and `eval`: the command that gets the statements. */
  readonly loaded?: Group;
  /** Of the check before a statement: why that cannot run, and what it calculates. */
  readonly refusal?: string | undefined;
  readonly arithmetic?: Arithmetic | undefined;
}

const RUNS_OTHERS = /^(xargs|eval|source|\.|exec)$/;
const OF_KAFKA = /^(kafka-(?!server-|storage|broker-api|cluster|metadata-)|rpk$)/;
const READING = /\s--(list|describe)\b|\b(cluster (info|health)|topic (list|ls|describe))\b/;
const OF_REGISTRY = /subjects|\/config|schema|registry/i;
/** What makes the rounds of a loop depend on each other. */
const CARRIES = /\bbreak\b|produce|\+[+=]|(?<![\w.])(\w+)=\S*(\$\{?|\(\( ?)\1\b/;

/** The sites of all scripts of one container. */
export class CallSites {
  readonly all: Site[] = [];
  readonly waits: Wait[] = [];
  readonly functions = new Map<string, Site[]>();
  readonly #associative = new Set<unknown>();
  readonly #readingInParts = new WeakSet<Statement>();
  readonly #hasLog: boolean;

  /** @param hasLog whether output that is not used goes to a log at once */
  constructor(hasLog: boolean) {
    this.#hasLog = hasLog;
  }

  /** Changes the script. @param file the value of BASH_SOURCE */
  rewrite(script: Script, file: string, loader?: Site): Site[] {
    const body: Site[] = [];
    correctWords(script, file);
    for (const each of redirectSockets(script)) this.#readingInParts.add(each);
    this.#list(script.statements, { line: '', status: 'caller', output: false, body, loader });
    correctStatements(script);
    correctDeclarations(script);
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
    if (program.startsWith('kafka-') || program === 'rpk') return OF_KAFKA.test(program);
    const isScript = name === undefined || /^\.|\.sh$/.test(name);
    return isScript || [SHELL, WRAPPER, RUNS_OTHERS].some((each) => each.test(program));
  }

  /** Returns the id of the site. */
  #add(site: Site): Word {
    site.body.push(site);
    return literal(this.all.push(site) - 1);
  }

  #list(statements: Statement[], outer: Use): void {
    const all = statements.splice(0);
    for (const [at, current] of all.entries()) {
      const { pipelines, operators, sourceText = '' } = current;
      const [first, ...others] = pipelines.flatMap(({ commands }) => commands);
      // Each with the lines that continue it.
      const lines = sourceText.split(/(?<!\\)\n/).flatMap((line) => line.split('\n').map(() => line));
      const use = { ...outer, line: lines[0] ?? '' };
      const ofSocket = this.#readingInParts.has(current) ? ['a second read from /dev/tcp'] : [];
      const refusal =
        refusalOf([...formsOf(current), ...ofSocket]) ?? this.#refusalOfOrder(current, others.length > 0 || use.output);
      const arithmetic = arithmeticOf(current);
      if (refusal !== undefined || arithmetic !== undefined) {
        const id = this.#add({ ...use, name: '', text: '', hasInput: true, refusal, arithmetic });
        statements.push(statement(simple('/bin/__check', id, STATUS), NOTHING));
      }
      statements.push(current);
      const next = all[at + 1];
      const ofLast = next === undefined ? use.status : nodesOf(next).some(({ parameter }) => parameter === '?');
      for (const [index, { commands }] of pipelines.entries()) {
        const status = index < operators.length && !pipelines.slice(index + 1).every(isHarmless) ? true : ofLast;
        for (const [place, each] of commands.entries()) {
          const line = lines[(each.line ?? 0) - (first?.line ?? 0)] ?? use.line;
          this.#command(each, { ...use, line, status, output: use.output || place < commands.length - 1 }, place > 0);
        }
      }
    }
  }

  /** The order of an associative array differs between the releases of bash, so only a log or independent rounds may list it. */
  #refusalOfOrder({ pipelines, sourceText = '' }: Statement, isOutputUsed: boolean): string | undefined {
    const declared = /^declare .*?-\w*A\w* (?:-\w+ )*([\w ]+)/.exec(sourceText)?.[1] ?? '';
    for (const name of declared.match(/\w+/g) ?? []) this.#associative.add(name);
    const isListed = nodesOf(pipelines, 'Statement')
      .map(({ array, parameter = '', operation }) => operation ?? array ?? /^\w+(?=\[[@*])/.exec(parameter)?.[0])
      .some((name) => this.#associative.has(name));
    const isFree = !isOutputUsed && /^(for|echo [^>]*$)/.test(sourceText) && !CARRIES.test(sourceText);
    return isListed && !isFree ? 'depends on the order of an associative array' : undefined;
  }

  #command(command: Command, outer: Use, isPiped = false): void {
    const { redirections, ...parts } = command;
    const [target] = redirections
      .filter(({ fd, operator }) => (fd ?? 1) === 1 && operator.includes('>'))
      .map((each) => (each.target.type === 'Word' ? textOf(each.target) : ''));
    const unused = this.#hasLog ? /^(\/dev\/std\w+|2)$/ : /^(\/dev\/\w+|2)$/;
    const use = { ...outer, output: target === undefined ? outer.output : !unused.test(target) };
    this.#visit(redirections, outer);
    if (command.type === 'SimpleCommand') this.#simple(command, use, isPiped);
    else if (command.type === 'FunctionDef') {
      const body: Site[] = [];
      this.functions.set(command.name, body);
      this.#command(command.body, { line: use.line, status: 'caller', output: false, body });
    } else if (command.type === 'For' || 'condition' in command) this.#loop(command, use);
    else this.#visit(parts, use);
  }

  /** Finds the lists of statements in a part of a command. */
  #visit(tree: unknown, use: Use): void {
    if (typeof tree !== 'object' || tree === null) return;
    const { type, body } = tree as Node;
    if (type === 'CommandSubstitution' || type === 'ProcessSubstitution')
      this.#list((body as Script).statements, { ...use, output: use.isLogged !== true, isLogged: false });
    else if ((tree as Node[])[0]?.type === 'Statement') this.#list(tree as Statement[], use);
    else
      for (const [key, each] of Object.entries(tree))
        this.#visit(each, key === 'condition' ? { ...use, status: true } : use);
  }

  #loop(loop: Extract<Command, { type: 'For' | 'CStyleFor' | 'While' | 'Until' }>, outer: Use): void {
    if (loop.type === 'For') this.#visit(loop.words, outer);
    const start = outer.body.length;
    const condition = 'condition' in loop && Array.isArray(loop.condition) ? loop.condition : [];
    const has = (tree: unknown, name: string): boolean => nodesOf(tree).some((each) => nameOf(each) === name);
    // A value that the loop reads or gets from a program may be used after it.
    const assigned = nodesOf(nodesOf(loop).filter(({ type }) => type === 'Assignment'));
    const canSkip = !has(loop, 'read') && !assigned.some(({ type }) => type === 'CommandSubstitution');
    const wait = has(loop.body, 'sleep') ? { sites: [] as Site[], isOver: false } : undefined;
    const mayRepeat = outer.mayRepeat === true || (loop.type !== 'For' && !has(condition, 'read'));
    const use = { ...outer, mayRepeat, loop: outer.loop ?? start, ...(wait && { wait, endsWait: false }) };
    this.#list(condition, { ...use, status: true, ...(wait && { endsWait: canSkip }) });
    this.#list(loop.body, use);
    wait?.sites.push(...outer.body.slice(start));
    if (wait !== undefined && canSkip && condition.length > 0)
      loop.body.unshift(statement(simple('/bin/__has_waited', literal(this.waits.push(wait) - 1)), simple('break')));
  }

  #simple(command: Simple, use: Use, isPiped: boolean): void {
    const { name, args, assignments, redirections } = command;
    const first = nameOf(command);
    this.#visit(assignments, use);
    this.#visit([name, args], { ...use, status: false, isLogged: !use.output && /^(echo|printf)$/.test(first) });
    const reads = /^(read|mapfile|readarray)$/.test(first);
    const text = [name ?? [], args].flat().map(textOf).join(' ');
    // The form of these depends on the values of their arguments.
    const hasNumbers = /^((\[|test) .* -(eq|ne|[lg][te]) |printf .*%\d*d)/.test(text);
    const leavesFile = first === 'return' && use.loader !== undefined;
    const logs = this.#hasLog && /^(echo|printf)$/.test(first);
    const isPlain = (BUILT_IN.has(first) && !reads && !hasNumbers && !leavesFile && !logs) || text === 'exec';
    if (name === null || isPlain) return;
    const hasInput = isPiped || redirections.some(({ fd, operator }) => (fd ?? 0) === 0 && operator.startsWith('<'));
    const loaded = group();
    const loads = /^(eval|source|\.)$/.test(first);
    const isOdd = leavesFile || (loads && (assignments.length > 0 || (first !== 'eval' && args.length !== 1)));
    const refusal = isOdd ? refusalOf([`this use of ${first}`]) : undefined;
    const id = this.#add({ ...use, name: first.includes('$') ? undefined : first, text, hasInput, loaded, refusal });
    const load = statement(simple('/bin/__load', id, STATUS, ...args), NOTHING);
    if (isOdd) Object.assign(command, simple('/bin/__check', id, literal(0)));
    else if (loads) Object.assign(command, group(load, statement(loaded)), { redirections });
    else if (first === 'exec') Object.assign(command, { name: literal('__exec'), args: [id, ...args] });
    else if (!reads) Object.assign(command, { name: literal('__call'), args: [id, name, ...args] });
  }
}

/** As in `program || true`. */
const isHarmless = ({ commands }: Pipeline): boolean =>
  commands.every((each) => each.redirections.length === 0 && /^(true|:)$/.test(nameOf(each)));
