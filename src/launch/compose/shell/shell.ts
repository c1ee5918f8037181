/** Follows the script of a container, as bash would, and hands the calls of Kafka's programs to the caller. */
import { posix } from 'node:path';
import {
  parse,
  type Assignment,
  type Command,
  type CompoundList,
  type Pipeline,
  type Redirection,
  type Statement,
  type Word,
} from 'unbash';
import { isError } from '../../../base/index.ts';
import { expressionHolds } from './conditions.ts';
import { calculate, fieldsOf, keyOf, patternOf, regExpOf, textOf } from './expansion.ts';
import { bounded, Jump, known, notUnderstood, State, UNKNOWN, type Result, type Running, type Scope } from './state.ts';
import { inputOf, UTILITIES } from './utilities.ts';

type Node = Statement['command'] | CompoundList;

const MAX_STEPS = 100_000;
const MAX_DEPTH = 100;
/** A loop with such a word does more than wait. */
const CHANGING = /create|alter|--add|POST|PUT/;
/** The variables that a statement may set. */
const ASSIGNED = /(?<=^|[\s;({])(?!IFS=)[A-Za-z_]\w*(?=\+?=)/g;
const SHELLS = /^(ba|a|da|z)?sh$/;
const DECLARATIONS = /^(export|local|declare|typeset|readonly)$/;
/** Programs that run the command after their own arguments. */
const WRAPPERS = /^(exec|command|env|nohup|sudo|timeout|tini|dumb-init|dockerize)$/;
const WRAPPER_ARGUMENT = /^(-|\d+(\.\d+)?[smh]?$|\w+:\/\/|\w+=)/;

export class Shell extends State {
  /** The commands that were not understood, as they are written. */
  readonly skipped = new Set<string>();
  /** The texts of all scripts that it has begun. */
  readonly scripts = new Set<string>();
  #source = '';
  #steps = 0;
  #depth = 0;
  /** The number of conditions around the running command. In them, a failure does not end the script. */
  #conditions = 0;
  /** What `local` has hidden in the running function. */
  #hidden = new Map<string, ReadonlyMap<string, string> | undefined>();

  /** Resolves to the exit code, or to undefined if the script does not end within the limits. */
  *start(words: readonly string[]): Running<number | undefined> {
    if (words.length === 0) return 0;
    try {
      return yield* this.#subshell(this.#program(words, words.join(' ')));
    } catch (error) {
      if (!isError<Jump>(error, 'Jump')) throw error;
      if (error.kind === 'limit') return undefined;
      this.skipped.add(words.join(' '));
      return 0;
    }
  }

  *outputOf(statements: readonly Statement[]): Running<string> {
    const { streams } = this;
    const output = { text: '' };
    this.streams = [streams[0], output, streams[2]];
    try {
      this.status = yield* this.#subshell(this.#list(statements), { options: this.scope.options.replace('e', '') });
    } finally {
      this.streams = streams;
    }
    return output.text.replace(/(?<!\n)\n+$/, '');
  }

  *#subshell(work: Running, changed: Partial<Scope> = {}): Running {
    const { scope } = this;
    const { variables, exported, functions } = scope;
    const copies = { variables: new Map(variables), exported: new Set(exported), functions: new Map(functions) };
    this.scope = { ...scope, ...copies, ...changed };
    try {
      return yield* work;
    } catch (error) {
      if (!isError<Jump>(error, 'Jump') || error.kind === 'unknown' || error.kind === 'limit') throw error;
      return error.kind === 'exit' || error.kind === 'return' ? error.value : 0;
    } finally {
      this.scope = scope;
    }
  }

  /** Runs a script or a function, whose positions refer to `source`. */
  *#within(source: string, work: Running): Running {
    const before = this.#source;
    if (this.#depth >= MAX_DEPTH) throw new Jump('limit');
    this.#source = source;
    this.#depth++;
    try {
      return yield* work;
    } catch (error) {
      if (isError<Jump>(error, 'Jump') && error.kind === 'return') return error.value;
      throw error;
    } finally {
      this.#source = before;
      this.#depth--;
    }
  }

  /** As in bash, the commands before a syntax error run. */
  *#script(text: string): Running {
    const { commands, errors: [error] = [] } = parse(known(text));
    this.scripts.add(text);
    const end = error === undefined ? Infinity : text.lastIndexOf('\n', error.pos - 1);
    const status = yield* this.#within(text, this.#list(commands.filter((each) => each.end <= end)));
    if (error === undefined) return status;
    this.skipped.add(
      `${text
        .slice(end + 1)
        .trim()
        .replace(/\n[^]*/, '')} (${error.message})`,
    );
    return 2;
  }

  *#list(statements: readonly Statement[]): Running {
    let status = 0;
    for (const { command, background, pos, end } of statements) {
      const text = this.#source.slice(pos, end);
      const wasWaiting = this.isWaiting;
      this.isWaiting ||= /^(while|until|for)\b.*\bsleep\b/s.test(text) && !CHANGING.test(text);
      try {
        const work = this.#run(command);
        status = background === true ? 0 * (yield* this.#subshell(work)) : yield* work;
      } catch (error) {
        // A condition that is not understood decides about the statement around it.
        if (!isError<Jump>(error, 'Jump') || error.kind !== 'unknown' || this.#conditions > 0) throw error;
        if (!this.isWaiting || command.type !== 'While') {
          this.skipped.add(text);
          for (const [name] of text.matchAll(ASSIGNED)) this.set(name, UNKNOWN);
        }
        status = 0;
      } finally {
        this.isWaiting = wasWaiting;
      }
      this.status = status;
    }
    return status;
  }

  *#condition(work: Running): Running {
    this.#conditions++;
    try {
      return (this.status = yield* work);
    } finally {
      this.#conditions--;
    }
  }

  /** Applies `set -e`. */
  #checked(status: number): number {
    if (status !== 0 && this.#conditions === 0 && this.scope.options.includes('e')) throw new Jump('exit', status);
    return status;
  }

  *#run(node: Node): Running {
    if (++this.#steps > MAX_STEPS) throw new Jump('limit');
    switch (node.type) {
      case 'Command':
        return this.#checked(yield* this.#redirected(node.redirects, this.#command(node)));
      case 'Redirected':
        return yield* this.#redirected(node.redirects, this.#run(node.command));
      case 'CompoundList':
        return yield* this.#list(node.commands);
      case 'BraceGroup':
        return yield* this.#run(node.body);
      case 'Subshell':
        return this.#checked(yield* this.#subshell(this.#run(node.body)));
      case 'Pipeline': {
        const status = yield* this.#condition(this.#pipeline(node));
        return node.prefixes.some(({ type }) => type === 'Negation') ? Number(status === 0) : this.#checked(status);
      }
      case 'AndOr': {
        let status = 0;
        for (const [at, each] of node.commands.entries())
          if (at === 0 || (status === 0) === (node.operators[at - 1] === '&&'))
            status = yield* at === node.operators.length ? this.#run(each) : this.#condition(this.#run(each));
        return status;
      }
      case 'If':
        for (const { clause, then } of [node, ...node.elif])
          if ((yield* this.#condition(this.#run(clause))) === 0) return yield* this.#run(then);
        return node.else === undefined ? 0 : yield* this.#run(node.else);
      case 'Case': {
        const word = known(yield* textOf(node.word, this));
        for (const { pattern, body } of node.items)
          for (const each of pattern)
            if (regExpOf(`^${yield* patternOf(each, this)}$`).test(word)) return yield* this.#run(body);
        return 0;
      }
      case 'For': {
        const words = node.wordlist === undefined ? this.scope.args.slice(1) : yield* fieldsOf(node.wordlist, this);
        for (const word of words.map(known)) {
          this.set(node.name.value, word);
          if (!(yield* this.#iteration(node.body))) break;
        }
        return 0;
      }
      case 'ArithmeticFor':
        yield* calculate(node.initialize, this);
        while (
          (node.test === undefined || (yield* calculate(node.test, this)) !== 0) &&
          (yield* this.#iteration(node.body))
        )
          yield* calculate(node.update, this);
        return 0;
      case 'While':
        return yield* this.#while(node);
      case 'Function':
        if (node.body.type === 'CompoundList') return notUnderstood();
        this.scope.functions.set(node.name.value, { body: node.body, source: this.#source });
        return 0;
      case 'TestCommand':
        return this.#checked(Number(!(yield* expressionHolds(node.expression, this))));
      case 'ArithmeticCommand':
        return this.#checked(Number((yield* calculate(node.expression, this)) === 0));
      case 'Select':
      case 'Coproc':
        return notUnderstood();
    }
  }

  /** Nothing else changes the cluster meanwhile, so a loop that repeats without a change would never end. */
  *#while({ kind, clause, body }: Extract<Node, { type: 'While' }>): Running {
    for (let idle = 0; idle < 3;) {
      const { changes } = this;
      if (((yield* this.#condition(this.#run(clause))) === 0) !== (kind === 'while')) return 0;
      if (!(yield* this.#iteration(body))) return 0;
      idle = this.changes === changes ? idle + 1 : 0;
    }
    const keepsContainerRunning = /^(true|:|sleep \w+)\W*$/.test(this.#source.slice(clause.pos, clause.end));
    throw new Jump(keepsContainerRunning ? 'exit' : 'limit');
  }

  /** Whether the loop goes on. */
  *#iteration(body: CompoundList): Running<boolean> {
    try {
      yield* this.#run(body);
      return true;
    } catch (error) {
      if (!isError<Jump>(error, 'Jump') || (error.kind !== 'break' && error.kind !== 'continue')) throw error;
      if (error.value > 1) throw new Jump(error.kind, error.value - 1);
      return error.kind === 'continue';
    }
  }

  *#pipeline({ commands }: Pipeline): Running {
    const { streams } = this;
    let status = 0;
    try {
      for (const [at, command] of commands.entries()) {
        const output = at === commands.length - 1 ? streams[1] : { text: '' };
        this.streams = [at === 0 ? streams[0] : this.streams[1], output, streams[2]];
        const own = yield* commands.length === 1 ? this.#run(command) : this.#subshell(this.#run(command));
        if (own !== 0 || !this.scope.options.includes('p')) status = own;
      }
    } finally {
      this.streams = streams;
    }
    return status;
  }

  *#redirected(redirects: readonly Redirection[], work: Running): Running {
    const before = this.streams;
    const streams: State['streams'] = [...before];
    const files = new Map<string, { text: string }>();
    for (const each of redirects) {
      if (each.type === 'HereDoc') {
        const text = yield* textOf({ parts: each.body.parts, value: each.body.text }, this);
        streams[0] = { text: each.operator === '<<-' ? text.replace(/^\t+/gm, '') : text };
        continue;
      }
      const target = yield* textOf(each.target, this);
      const number = each.descriptor?.type === 'FileDescriptor' ? each.descriptor.value : undefined;
      // Opening a connection is a way to wait.
      if (target.startsWith('/dev/tcp/')) continue;
      if (each.operator.startsWith('<')) {
        if (number !== undefined) notUnderstood();
        streams[0] = { text: each.operator === '<<<' ? `${target}\n` : inputOf([target], this) };
      } else if (each.operator === '>&') streams[number === 2 ? 2 : 1] = streams[Number(target)] ?? { text: '' };
      else {
        const file = { text: each.operator.endsWith('>>') ? (this.read(target) ?? '') : '' };
        files.set(this.pathOf(target), file);
        for (const at of each.operator.startsWith('&') ? [1, 2] : [number ?? 1]) if (at < 3) streams[at] = file;
      }
    }
    this.streams = streams;
    try {
      return yield* work;
    } finally {
      this.streams = before;
      for (const [path, { text }] of files) this.written.set(path, text);
    }
  }

  *#assign({ name, value, index, append }: Assignment): Running<void> {
    if (this.scope.options.includes('a')) this.scope.exported.add(name);
    if (value.type === 'Word') {
      const text = yield* textOf(value, this);
      return this.set(name, append === true ? (this.get(name) ?? '') + text : text, yield* keyOf(index, this));
    }
    const elements = new Map(append === true ? this.scope.variables.get(name) : []);
    for (const word of value.elements) {
      const [, key, text = ''] =
        (word.text.startsWith('[') && /^\[(.*?)\]=([^]*)/.exec(yield* textOf(word, this))) || [];
      if (key !== undefined) elements.set(key, text);
      else for (const field of yield* fieldsOf([word], this)) elements.set(`${elements.size}`, field);
    }
    this.setAll(name, elements);
  }

  *#command({ name, prefix, args, pos, end }: Command): Running {
    const assignments = prefix.filter((each) => each.type === 'Assignment');
    if (name === undefined) {
      const hasCommand = assignments.some(({ text }) => /\$\((?!\()|`/.test(text));
      for (const each of assignments) yield* this.#assign(each);
      return hasCommand ? this.status : 0;
    }
    if (DECLARATIONS.test(name.value)) {
      for (const each of args) {
        const variable = each.type === 'Word' ? each.value : each.name;
        if (name.value === 'export') this.scope.exported.add(variable);
        if (name.value === 'local' && !this.#hidden.has(variable))
          this.#hidden.set(variable, this.scope.variables.get(variable));
        if (each.type === 'Assignment') yield* this.#assign(each);
        else if (each.parts !== undefined) notUnderstood();
      }
      return 0;
    }
    const words = yield* fieldsOf([name, ...args.filter((each): each is Word => each.type === 'Word')], this);
    const before = new Map(assignments.map((each) => [each.name, this.scope.variables.get(each.name)]));
    const added = [...before.keys()].filter((each) => !this.scope.exported.has(each));
    const { changes } = this;
    for (const each of assignments) yield* this.#assign(each);
    this.changes = changes;
    for (const each of added) this.scope.exported.add(each);
    try {
      return words.length === 0 ? 0 : yield* this.#program(words, this.#source.slice(pos, end));
    } finally {
      this.#restore(before);
      for (const each of added) this.scope.exported.delete(each);
    }
  }

  #restore(values: ReadonlyMap<string, ReadonlyMap<string, string> | undefined>): void {
    for (const [name, value] of values)
      if (value === undefined) this.scope.variables.delete(name);
      else this.scope.variables.set(name, value);
  }

  /** @param line the command as it is written */
  *#program([path = '', ...args]: readonly string[], line: string): Running {
    const name = posix.basename(known(path)).replace(/\.sh$/, '');
    const { scope } = this;
    const defined = scope.functions.get(path);
    if (defined !== undefined) {
      const [outerArgs, outerHidden] = [scope.args, this.#hidden];
      scope.args = [outerArgs[0] ?? '', ...args];
      this.#hidden = new Map();
      try {
        return yield* this.#within(defined.source, this.#run(defined.body));
      } finally {
        this.#restore(this.#hidden);
        this.#hidden = outerHidden;
        scope.args = outerArgs;
      }
    }
    const wrapped = wrappedCommand(name, args, this);
    if (wrapped !== undefined) return wrapped.length === 0 ? 0 : yield* this.#program(wrapped, line);
    if (name === 'eval') return yield* this.#script(args.join(' '));
    if (name === 'source' || name === '.') return yield* this.#script(inputOf(args.slice(0, 1), this));
    if (name === 'xargs') return yield* this.#xargs(args, line);
    if (SHELLS.test(name)) return yield* this.#shell(args, line);
    const script = path.includes('/') ? this.read(path) : this.#onPath(path);
    if (script !== undefined && /^(?!#!)|^#!.*\b(ba|a|da|z)?sh\b/.test(script) && !script.includes('\0'))
      return yield* this.#child(script, [path, ...args], /^#!.* -\w*e/.test(script) ? 'e' : '');
    const utility = name === 'command' ? UTILITIES.get('type') : path.endsWith('.sh') ? undefined : UTILITIES.get(name);
    const result = utility === undefined ? yield { name, path, args, shell: this } : resultOf(utility(args, this));
    // Most programs of an init script succeed, and the lines after them do not depend on them.
    if (result === undefined) this.skipped.add(line);
    const { status, output = '', error = '' } = result ?? { status: 0, output: UNKNOWN };
    this.streams[1].text = bounded(this.streams[1].text + output);
    this.streams[2].text = bounded(this.streams[2].text + error);
    return status;
  }

  #onPath(name: string): string | undefined {
    const folders = ['/usr/local/bin', '/usr/bin', '/bin', '/opt/bitnami/kafka/bin'];
    return folders.map((folder) => this.read(`${folder}/${name}`)).find((text) => text !== undefined);
  }

  *#shell(args: readonly string[], line: string): Running {
    const count = args.findIndex((word) => !/^(-|pipefail$|errexit$)/.test(word));
    const flags = args
      .slice(0, count < 0 ? undefined : count)
      .filter((word) => /^-\w/.test(word))
      .join('');
    const options = flags.replace(/[^eu]/g, '');
    if (count < 0) return yield* this.#child(inputOf([], this), ['sh'], options);
    const [first = '', ...rest] = args.slice(count);
    if (flags.includes('c')) return yield* this.#child(first, rest.length === 0 ? ['sh'] : rest, options);
    const script = this.read(first);
    return yield* script === undefined
      ? this.#program([first, ...rest], line)
      : this.#child(script, [first, ...rest], options);
  }

  /** A new shell has only the exported variables, and its own conditions. */
  *#child(script: string, args: readonly string[], options: string): Running {
    const variables = new Map([...this.scope.variables].filter(([name]) => this.scope.exported.has(name)));
    const conditions = this.#conditions;
    this.#conditions = 0;
    try {
      return yield* this.#subshell(this.#script(script), { variables, functions: new Map(), args, options });
    } finally {
      this.#conditions = conditions;
    }
  }

  *#xargs(args: readonly string[], line: string): Running {
    const [, flags = '', mark] = /^((?:-r\0|-[nP]\0?\d+\0|-I\0?([^\0]+)\0)*)/.exec(`${args.join('\0')}\0`) ?? [];
    const given = args.slice(flags.split('\0').length - 1);
    if (given[0]?.startsWith('-') === true) notUnderstood();
    const command = given.length === 0 ? ['echo'] : given;
    const items = known(inputOf([], this)).match(mark === undefined ? /\S+/g : /\S.*/g) ?? [];
    const isEach = mark !== undefined || /-n\0?1\0/.test(flags);
    const withItem = (item: string): string[] =>
      mark === undefined ? [...command, item] : command.map((word) => word.split(mark).join(item));
    let status = 0;
    for (const words of isEach ? items.map(withItem) : [[...command, ...items]])
      status = (yield* this.#program(words, line)) || status;
    return status;
  }
}

const resultOf = (value: string | boolean | Result): Result =>
  typeof value === 'object'
    ? value
    : typeof value === 'string'
      ? { status: 0, output: value }
      : { status: Number(!value) };

/** The command that a program such as `timeout` or `wait-for-it.sh` runs; undefined for any other program. */
function wrappedCommand(name: string, args: readonly string[], shell: State): readonly string[] | undefined {
  if (/^wait[-_]for([-_]it)?$/.test(name)) return args.includes('--') ? args.slice(args.indexOf('--') + 1) : [];
  if (!WRAPPERS.test(name) || (name === 'command' && args[0] === '-v')) return undefined;
  const count = args.findIndex((word) => !WRAPPER_ARGUMENT.test(word));
  for (const word of name === 'env' && count > 0 ? args.slice(0, count) : []) {
    const [variable = '', value = ''] = word.split(/=(.*)/s);
    shell.set(variable, value);
    shell.scope.exported.add(variable);
  }
  return count < 0 ? [] : args.slice(count);
}
