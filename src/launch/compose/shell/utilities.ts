/** The small programs that init scripts use around Kafka's, in their usual forms. Any other form is not understood. */
import { posix } from 'node:path';
import { holds } from './conditions.ts';
import { escaped, range, regExpOf, splitFields, withClasses } from './expansion.ts';
import { bounded, Jump, known, notUnderstood, UNKNOWN, type Result, type State } from './state.ts';

/** Returns its output, whether it succeeds, or both. */
type Utility = (args: readonly string[], shell: State) => string | boolean | Result;

const ESCAPES: Readonly<Record<string, string>> = { n: '\n', r: '\r', t: '\t', '\\': '\\' };
const unescaped = (text: string): string => text.replace(/\\(.)/g, (whole, sign: string) => ESCAPES[sign] ?? whole);
const joined = (lines: readonly string[]): string => lines.map((line) => `${line}\n`).join('');

/** Reads short flags such as `-qx` and `-d:`. A letter with a colon after it takes a value. */
function flagsOf(args: readonly string[], letters: string): { flags: Map<string, string>; rest: string[] } {
  const flags = new Map<string, string>();
  const rest = [...args];
  while (/^-./.test(rest[0] ?? '')) {
    const word = rest.shift() ?? '';
    if (word === '--') break;
    for (let at = 1; at < word.length; at++) {
      const letter = word.charAt(at);
      if (!letters.includes(letter)) notUnderstood();
      const hasValue = letters.includes(`${letter}:`);
      flags.set(letter, hasValue ? word.slice(at + 1) || (rest.shift() ?? '') : '');
      if (hasValue) break;
    }
  }
  return { flags, rest };
}

export function inputOf(files: readonly string[], shell: State): string {
  if (files.length > 0) return files.map((path) => shell.read(path) ?? notUnderstood()).join('');
  const [input] = shell.streams;
  const { text } = input;
  input.text = '';
  return text;
}

const linesOf = (files: readonly string[], shell: State): string[] =>
  known(inputOf(files, shell))
    .match(/[^\n]*\n|[^\n]+/g)
    ?.map((line) => line.replace('\n', '')) ?? [];

/** In a basic regular expression, these signs are special only after a backslash. */
const ofBasic = (pattern: string): string =>
  pattern.replace(/\\?[(){}|+?]|\\./g, (sign) =>
    sign.length === 1 ? `\\${sign}` : sign.replace(/\\(?=[(){}|+?])/, ''),
  );

const grep: Utility = (args, shell) => {
  // What a loop waits for has happened.
  if (shell.isWaiting && shell.streams[0].text.includes(UNKNOWN)) return inputOf([], shell);
  const { flags, rest } = flagsOf(args, 'qwxFEvcise:');
  const given = known(flags.get('e') ?? rest.shift() ?? '');
  const source = flags.has('F') ? escaped(given) : withClasses(flags.has('E') ? given : ofBasic(given));
  const [before, after] = flags.has('x') ? ['^', '$'] : flags.has('w') ? ['(?<!\\w)', '(?!\\w)'] : ['', ''];
  const pattern = regExpOf(`${before}(?:${source})${after}`, flags.has('i') ? 'i' : '');
  const found = linesOf(rest, shell).filter((line) => pattern.test(line) !== flags.has('v'));
  const output = flags.has('q') ? '' : joined(flags.has('c') ? [`${found.length}`] : found);
  return { status: Number(found.length === 0), output };
};

const read: Utility = (args, shell) => {
  const { flags, rest: names } = flagsOf(args, 'ra:');
  const [input] = shell.streams;
  const end = input.text.indexOf('\n');
  const line = known(end < 0 ? input.text : input.text.slice(0, end));
  input.text = end < 0 ? '' : input.text.slice(end + 1);
  if (end >= 0) shell.changes++;
  const array = flags.get('a');
  const fields = splitFields(line, shell, array === undefined ? names.length : Infinity);
  if (array !== undefined) shell.scope.variables.set(array, new Map(fields.map((text, at) => [`${at}`, text])));
  for (const [at, name] of names.entries()) shell.set(name, fields[at] ?? '');
  return end >= 0;
};

const printf: Utility = ([format = '', ...args]) => {
  let output = '';
  if (format === '-v') notUnderstood();
  do {
    const { length } = args;
    output += unescaped(format).replace(/%(%|[-\d.]*[a-z])/g, (_, form: string) => {
      if (form === '%') return '%';
      const value = args.shift() ?? '';
      if (/^0\d\d?d$/.test(form)) return value.padStart(Number.parseInt(form, 10), '0');
      return form === 'b' ? unescaped(value) : /^[sd]$/.test(form) ? value : UNKNOWN;
    });
    if (args.length === length) break;
  } while (args.length > 0);
  return output;
};

const tr: Utility = (args, shell) => {
  const { flags, rest } = flagsOf(args, 'd');
  const [from = '', to = ''] = rest.map((set) => unescaped(set).replace(/^\[:space:\]$/, ' \t\r\n'));
  if (rest.some((set) => /.-.|\[:(?!space)/.test(set))) notUnderstood();
  const replaced = (sign: string): string => (flags.has('d') ? '' : (to[from.indexOf(sign)] ?? to.slice(-1)));
  return inputOf([], shell).replace(/[^]/g, (sign) => (from.includes(sign) ? replaced(sign) : sign));
};

const cut: Utility = (args, shell) => {
  const { flags, rest } = flagsOf(args, 'd:f:');
  const separator = flags.get('d') ?? '\t';
  const [, first = notUnderstood(), dash] = /^(\d+)(-)?$/.exec(flags.get('f') ?? '') ?? [];
  const field = (line: string): string =>
    line
      .split(separator)
      .slice(Number(first) - 1, dash === undefined ? Number(first) : undefined)
      .join(separator);
  return joined(linesOf(rest, shell).map((line) => (line.includes(separator) ? field(line) : line)));
};

const sed: Utility = (args, shell) => {
  const { flags, rest } = flagsOf(args, 'Ee:');
  const script = flags.get('e') ?? rest.shift() ?? '';
  const [, , given = notUnderstood(), replacement = '', all] =
    /^s([/|#])((?:(?!\1).)*)\1((?:(?!\1)[^&\\])*)\1(g?)$/.exec(script) ?? [];
  const pattern = regExpOf(withClasses(flags.has('E') ? given : ofBasic(given)), all);
  return joined(linesOf(rest, shell).map((line) => line.replace(pattern, () => replacement)));
};

const awk: Utility = (args, shell) => {
  const { flags, rest } = flagsOf(args, 'F:');
  const [, hasTitle, field = notUnderstood()] = /^(NR ?> ?1)? ?\{ ?print \$([1-9]) ?\}$/.exec(rest.shift() ?? '') ?? [];
  const lines = linesOf(rest, shell).slice(hasTitle === undefined ? 0 : 1);
  return joined(lines.map((line) => line.trim().split(flags.get('F') ?? /\s+/)[Number(field) - 1] ?? ''));
};

const set: Utility = (args, { scope }) => {
  if (args[0] === '--') scope.args = [scope.args[0] ?? '', ...args.slice(1)];
  else
    for (const [at, word] of args.entries()) {
      const long = { errexit: 'e', nounset: 'u', pipefail: 'p', allexport: 'a' }[word];
      const letters = long ?? (/^[-+]/.test(word) ? word.replace(/[^eua]/g, '') : '');
      const isOff = args[long === undefined ? at : at - 1]?.startsWith('+') === true;
      for (const letter of letters) scope.options = scope.options.replace(letter, '') + (isOff ? '' : letter);
    }
  return true;
};

const jump =
  (kind: Jump['kind']): Utility =>
  ([value], shell) => {
    throw new Jump(kind, Number(value ?? (kind === 'exit' || kind === 'return' ? shell.status : 1)));
  };

/** A request that only reads is a way to wait. */
const probe: Utility = (args) =>
  args.some((word) => /^(-[a-zA-Z]*[XdTFO]|--(request|data|json|upload|form|post|method))/.test(word))
    ? notUnderstood()
    : UNKNOWN;

/** The container waits with these, or prepares what Ottla does not need. */
const WITHOUT_EFFECT = ': true sleep wait trap chmod chown mkdir rm ping cub ub dub shopt umask pg_isready'.split(' ');

export const UTILITIES = new Map<string, Utility>([
  ...WITHOUT_EFFECT.map((name): [string, Utility] => [name, () => true]),
  ...(['exit', 'return', 'break', 'continue'] as const).map((name): [string, Utility] => [name, jump(name)]),
  ...Object.entries<Utility>({
    ...{ grep, read, printf, tr, cut, sed, awk, set, curl: probe, wget: probe, test: holds },
    '[': (args, shell) => holds(args.slice(0, -1), shell),
    false: () => false,
    nc: () => UNKNOWN,
    date: () => UNKNOWN,
    hostname: () => UNKNOWN,
    mktemp: (_, { written }) => `/tmp/tmp.${written.size}`,
    pwd: (_, { scope }) => joined([scope.folder]),
    which: (args) => joined(args),
    type: (args) => joined(args.slice(-1)),
    cat: inputOf,
    sort: (args, shell) => joined(linesOf(args, shell).sort()),
    dirname: ([path = '']) => joined([posix.dirname(path)]),
    basename: ([path = '', ending]) => joined([posix.basename(path, ending)]),
    wc: ([flag, ...files], shell) => (flag === '-l' ? joined([`${linesOf(files, shell).length}`]) : notUnderstood()),
    echo(args) {
      const count = args.findIndex((word) => !/^-[neE]+$/.test(word));
      const flags = args.slice(0, count < 0 ? undefined : count).join('');
      const text = count < 0 ? '' : args.slice(count).join(' ');
      return (flags.includes('e') ? unescaped(text) : text) + (flags.includes('n') ? '' : '\n');
    },
    seq(args) {
      const [first = 1, step = 1] = args.slice(0, -1).map(Number);
      return joined(range(first, Number(args.at(-1)), step).map(String));
    },
    tail(args, shell) {
      // Keeps the container running.
      if (/^-[fF]/.test(args[0] ?? '')) throw new Jump('exit');
      const [, from = notUnderstood()] = /^-n ?\+(\d+)$/.exec(args.join(' ')) ?? [];
      return joined(linesOf([], shell).slice(Number(from) - 1));
    },
    head(args, shell) {
      const [, count = notUnderstood()] = /^-(?:n ?)?(\d+)$/.exec(args.join(' ')) ?? [];
      return joined(linesOf([], shell).slice(0, Number(count)));
    },
    tee(args, shell) {
      const { flags, rest } = flagsOf(args, 'a');
      const text = inputOf([], shell);
      for (const path of rest)
        shell.written.set(shell.pathOf(path), bounded(((flags.has('a') && shell.read(path)) || '') + text));
      return text;
    },
    touch(paths, shell) {
      for (const path of paths) shell.written.set(shell.pathOf(path), shell.read(path) ?? '');
      return true;
    },
    cd([path = '/'], shell) {
      shell.scope.folder = shell.pathOf(path);
      return true;
    },
    shift([count = '1'], { scope }) {
      const hasEnough = Number(count) < scope.args.length;
      if (hasEnough) scope.args = scope.args.toSpliced(1, Number(count));
      return hasEnough;
    },
    unset(names, { scope }) {
      for (const name of names) if (scope.variables.delete(name)) scope.exported.delete(name);
      return true;
    },
  }),
]);
