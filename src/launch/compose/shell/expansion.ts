/** The expansion of words and of arithmetic (bash's manual, "Shell Expansions"). */
import type { ArithmeticExpression, ParameterExpansionPart, Word, WordPart } from 'unbash';
import { bounded, Jump, known, MAX_WORDS, notUnderstood, UNKNOWN, type Running, type State } from './state.ts';

const OF_CONTAINER = /^(RANDOM|HOSTNAME|HOME|PATH|UID|\$|!)$/;
/** The Kafka images set these. */
const OF_IMAGES: Readonly<Record<string, string>> = { KAFKA_HOME: '/opt/kafka', SECONDS: '0' };

/** `break` separates the elements of an array. */
type Piece = { readonly text: string; readonly kind: 'quoted' | 'literal' | 'expanded' | 'break' };
type Parts = Pick<Word, 'parts' | 'value'>;

export const escaped = (text: string): string => text.replace(/[\\^$.*+?()[\]{}|-]/g, '\\$&');

export function range(first: number, last: number, step = first <= last ? 1 : -1): number[] {
  const length = Math.floor((last - first) / step) + 1;
  if (!(length <= MAX_WORDS)) notUnderstood();
  return Array.from({ length }, (_, at) => first + at * step);
}

/** Splits at the characters of IFS. The last of `limit` fields gets the rest. */
export function splitFields(text: string, shell: State, limit = Infinity): string[] {
  const separators = shell.get('IFS') ?? ' \t\n';
  const blank = `[${separators.replace(/\S/g, '')}]`;
  const separator = new RegExp(`${blank}*[${escaped(separators.replace(/\s/g, ''))}]${blank}*|${blank}+`, 'g');
  const trimmed = text.replace(new RegExp(`^${blank}+|(?<!${blank})${blank}+$`, 'g'), '');
  const fields: string[] = [];
  let at = 0;
  for (const match of trimmed.matchAll(separator)) {
    if (fields.length + 1 >= limit) break;
    fields.push(trimmed.slice(at, match.index));
    at = match.index + match[0].length;
  }
  return at < trimmed.length ? [...fields, trimmed.slice(at)] : fields;
}

/** The arguments that words become. */
export function* fieldsOf(words: readonly Word[], shell: State): Running<string[]> {
  const fields: string[] = [];
  for (const word of words)
    for (const variant of withoutBraces(word)) {
      let open: string | undefined;
      const close = (): void => {
        if (open !== undefined && fields.push(bounded(open)) > MAX_WORDS) throw new Jump('limit');
        open = undefined;
      };
      const isSeparator = (sign = UNKNOWN): boolean => (shell.get('IFS') ?? ' \t\n').includes(sign);
      for (const { text, kind } of yield* piecesOf(variant, shell)) {
        if (kind === 'break') close();
        else if (kind !== 'expanded') open = (open ?? '') + text;
        else {
          if (isSeparator(text[0])) close();
          for (const [at, field] of splitFields(text, shell).entries()) {
            if (at > 0) close();
            open = (open ?? '') + field;
          }
          if (isSeparator(text.at(-1))) close();
        }
      }
      // The names of files are not expanded.
      if (word.parts?.some(({ type }) => type === 'Glob') === true && /^[./]/.test(open ?? '')) open = UNKNOWN;
      close();
    }
  return fields;
}

function withoutBraces(word: Parts): Parts[] {
  const { parts = [] } = word;
  const at = parts.findIndex(({ type }) => type === 'BraceExpansion');
  const part = parts[at];
  if (part === undefined) return [word];
  if (/.[{$"'].*./.test(part.text)) notUnderstood();
  const [, first, last] = /^\{(\d+)\.\.(\d+)\}$/.exec(part.text) ?? [];
  const width = first?.startsWith('0') === true ? first.length : 0;
  if (first === undefined && !part.text.includes(',')) notUnderstood();
  const values =
    first === undefined
      ? part.text.slice(1, -1).split(',')
      : range(Number(first), Number(last)).map((each) => `${each}`.padStart(width, '0'));
  const rests = withoutBraces({ value: '', parts: parts.slice(at + 1) });
  if (values.length * rests.length > MAX_WORDS) throw new Jump('limit');
  return values.flatMap((value) =>
    rests.map((rest) => ({
      value,
      parts: [...parts.slice(0, at), { ...part, type: 'Literal' as const, value }, ...(rest.parts ?? [])],
    })),
  );
}

/** A word that is not split, such as the value of an assignment. */
export function* textOf(word: Parts | undefined, shell: State): Running<string> {
  const pieces = word === undefined ? [] : yield* piecesOf(word, shell);
  return bounded(pieces.map(({ text }) => text).join(''));
}

/** The source of a regular expression for a pattern such as `orders-*`. */
export function* patternOf(word: Parts, shell: State): Running<string> {
  const ofGlob = (text: string): string =>
    text.replace(/\[!?(?:\[:\w+:\]|[^\]])+\]|[^]/g, (sign) => {
      if (sign.length > 1) return withClasses(sign.replace('[!', '[^'));
      return sign === '*' ? '[^]*' : sign === '?' ? '[^]' : escaped(sign);
    });
  const pieces = yield* piecesOf(word, shell);
  return known(pieces.map(({ text, kind }) => (kind === 'quoted' ? escaped(text) : ofGlob(text))).join(''));
}

const CLASSES: Readonly<Record<string, string>> = {
  space: '\\s',
  blank: ' \\t',
  digit: '0-9',
  alpha: 'A-Za-z',
  alnum: 'A-Za-z0-9',
};

/** Replaces the character classes of POSIX. */
export const withClasses = (pattern: string): string =>
  pattern.replace(/\[:(\w+):\]/g, (_, name: string) => CLASSES[name] ?? notUnderstood());

export function regExpOf(source: string, flags = ''): RegExp {
  try {
    return new RegExp(source, flags);
  } catch {
    return notUnderstood();
  }
}

function* piecesOf({ parts, value }: Parts, shell: State, isQuoted = false): Running<Piece[]> {
  if (parts === undefined) return [{ text: value, kind: isQuoted ? 'quoted' : 'literal' }];
  const pieces: Piece[] = [];
  for (const part of parts) pieces.push(...(yield* piecesOfPart(part, shell, isQuoted)));
  return pieces;
}

function* piecesOfPart(part: WordPart, shell: State, isQuoted: boolean): Running<Piece[]> {
  const kind = isQuoted ? 'quoted' : 'expanded';
  switch (part.type) {
    case 'Literal':
    case 'Glob':
      return [{ text: part.value, kind: isQuoted ? 'quoted' : 'literal' }];
    case 'BraceExpansion':
      return [{ text: part.text, kind: 'quoted' }];
    case 'SingleQuoted':
    case 'AnsiCQuoted':
      return [{ text: part.value, kind: 'quoted' }];
    case 'DoubleQuoted':
    case 'LocaleString':
      return yield* piecesOf({ parts: part.parts, value: '' }, shell, true);
    case 'SimpleExpansion':
      return yield* parameter({ parameter: part.text.slice(1) }, shell, kind);
    case 'ParameterExpansion':
      return yield* parameter(part, shell, kind);
    case 'CommandExpansion':
      return [{ text: yield* shell.outputOf(part.script?.commands ?? []), kind }];
    case 'ArithmeticExpansion':
      return [{ text: `${yield* calculate(part.expression, shell)}`, kind }];
    case 'ProcessSubstitution': {
      const path = `/dev/fd/${part.pos}`;
      shell.written.set(path, `${yield* shell.outputOf(part.script?.commands ?? [])}\n`);
      return [{ text: path, kind: 'quoted' }];
    }
    case 'ExtendedGlob':
      return notUnderstood();
  }
}

/** The key of an element. A name that is a variable with a number is an index, as in `${topics[i]}`. */
export function* keyOf(index: Parts | undefined, shell: State): Running<string> {
  const key = index === undefined ? '0' : known(yield* textOf(index, shell));
  const value = index?.parts === undefined ? shell.get(key) : undefined;
  return value !== undefined && /^\d+$/.test(value) ? value : key;
}

function valuesOf(name: string, key: string, shell: State): string[] {
  const { variables, args } = shell.scope;
  if (name === '@' || name === '*') return args.slice(1);
  if (name === '#' || name === '?') return [`${name === '#' ? args.length - 1 : shell.status}`];
  if (/^\d+$/.test(name) || name === 'BASH_SOURCE') return args.slice(Number(name) || 0, (Number(name) || 0) + 1);
  const elements = variables.get(name);
  if (key === '@' || key === '*') return [...(elements?.values() ?? [])];
  const value = elements?.get(key) ?? (OF_CONTAINER.test(name) ? UNKNOWN : OF_IMAGES[name]);
  return typeof value === 'string' ? [value] : [];
}

function* parameter(
  { parameter: name, prefix, index, operation }: Partial<ParameterExpansionPart> & { readonly parameter: string },
  shell: State,
  kind: 'quoted' | 'expanded',
): Running<Piece[]> {
  const key = yield* keyOf(index, shell);
  const isAll = [name, key].some((each) => each === '@' || each === '*');
  let values = valuesOf(name, key, shell);
  if (prefix === '#') values = [`${isAll ? values.length : known(values[0] ?? '').length}`];
  if (prefix === '!')
    values = isAll
      ? [...(shell.scope.variables.get(name)?.keys() ?? [])]
      : valuesOf(known(values[0] ?? ''), '0', shell);
  if (operation?.type === 'Default') {
    const { operator, operand } = operation;
    const isSet = operator.startsWith(':') ? values.join('') !== '' : values.length > 0;
    if (isSet === operator.endsWith('+')) {
      if (operator.endsWith('?')) throw new Jump('exit', 1);
      if (operator.endsWith('=')) shell.set(name, yield* textOf(operand, shell));
      const pieces = yield* piecesOf(operand, shell, kind === 'quoted');
      return pieces.map((piece) => (piece.kind === 'literal' ? { ...piece, kind } : piece));
    }
  } else if (operation?.type === 'Slice') {
    const from = numberIn(yield* textOf(operation.offset, shell), shell);
    const length = operation.length && numberIn(yield* textOf(operation.length, shell), shell);
    const all = name === '@' ? shell.scope.args : values;
    values = isAll ? all.slice(from).slice(0, length) : values.map((each) => known(each).slice(from).slice(0, length));
  } else if (operation !== undefined) values = values.map(known).map(yield* changeOf(operation, shell));
  else if (values.length === 0 && !isAll && shell.scope.options.includes('u')) throw new Jump('exit', 1);
  if (name !== '@' && key !== '@') return [{ text: values.join(shell.get('IFS')?.slice(0, 1) ?? ' '), kind }];
  return values.flatMap((text, at): Piece[] => [
    ...(at > 0 ? [{ text: ' ', kind: 'break' } as const] : []),
    { text, kind },
  ]);
}

function* changeOf(
  operation: NonNullable<ParameterExpansionPart['operation']>,
  shell: State,
): Running<(text: string) => string> {
  if (operation.type === 'CaseModification' && operation.operator.length === 2)
    return (text) => (operation.operator === '^^' ? text.toUpperCase() : text.toLowerCase());
  if (operation.type === 'Replace') {
    const { operator } = operation;
    const source = `${operator === '/#' ? '^' : ''}${yield* patternOf(operation.pattern, shell)}${operator === '/%' ? '$' : ''}`;
    const replacement = yield* textOf(operation.replacement, shell);
    return (text) => {
      let length = 0;
      return text.replace(regExpOf(source, operator === '//' ? 'g' : ''), () => {
        if ((length += replacement.length) > MAX_WORDS * 100) throw new Jump('limit');
        return replacement;
      });
    };
  }
  if (operation.type !== 'Remove') return notUnderstood();
  const pattern = yield* patternOf(operation.operand, shell);
  const sources = {
    '#': `^(?:${pattern.replaceAll('[^]*', '[^]*?')})([^]*)`,
    '##': `^(?:${pattern})([^]*)`,
    '%': `^([^]*)(?:${pattern})$`,
    '%%': `^([^]*?)(?:${pattern})$`,
  };
  return (text) => regExpOf(sources[operation.operator]).exec(text)?.[1] ?? text;
}

function numberIn(text: string, shell: State): number {
  const value = /^\s*[A-Za-z_]\w*\s*$/.test(text) ? (shell.get(text.trim()) ?? '') : text;
  return /^\s*(-?\d+)?\s*$/.test(value) ? Number(value) : notUnderstood();
}

const OPERATORS: Readonly<Record<string, (left: number, right: number) => number | boolean>> = {
  '+': (left, right) => left + right,
  '-': (left, right) => left - right,
  '*': (left, right) => left * right,
  '**': (left, right) => left ** right,
  '/': (left, right) => Math.trunc(left / right),
  '%': (left, right) => left % right,
  '<': (left, right) => left < right,
  '<=': (left, right) => left <= right,
  '>': (left, right) => left > right,
  '>=': (left, right) => left >= right,
  '==': (left, right) => left === right,
  '!=': (left, right) => left !== right,
  '&&': (left, right) => left !== 0 && right !== 0,
  '||': (left, right) => left !== 0 || right !== 0,
};

export function operate(operator: string, left: number, right: number): number {
  const result = Number(OPERATORS[operator]?.(left, right));
  return Number.isSafeInteger(result) ? result : notUnderstood();
}

export function* calculate(node: ArithmeticExpression | undefined, shell: State): Running {
  const assign = (target: ArithmeticExpression, value: number): number => {
    shell.set(target.type === 'ArithmeticWord' ? target.value : notUnderstood(), `${value}`);
    return value;
  };
  switch (node?.type) {
    case undefined:
      return 0;
    case 'ArithmeticWord':
      if (node.parts !== undefined) return numberIn(yield* textOf(node, shell), shell);
      return numberIn(
        node.value.startsWith('$') ? valuesOf(node.value.slice(1), '0', shell).join() : node.value,
        shell,
      );
    case 'ArithmeticGroup':
      return yield* calculate(node.expression, shell);
    case 'ArithmeticCommandExpansion':
      return numberIn(yield* shell.outputOf(node.script?.commands ?? []), shell);
    case 'ArithmeticTernary':
      return yield* calculate((yield* calculate(node.test, shell)) === 0 ? node.alternate : node.consequent, shell);
    case 'ArithmeticUnary': {
      const value = yield* calculate(node.operand, shell);
      if (node.operator.length === 1) return operate(node.operator === '!' ? '==' : node.operator, 0, value);
      const changed = assign(node.operand, operate(node.operator.slice(1), value, 1));
      return node.prefix ? changed : value;
    }
    case 'ArithmeticBinary': {
      const right = yield* calculate(node.right, shell);
      if (node.operator === '=') return assign(node.left, right);
      const left = yield* calculate(node.left, shell);
      if (node.operator in OPERATORS) return operate(node.operator, left, right);
      return node.operator.endsWith('=')
        ? assign(node.left, operate(node.operator.slice(0, -1), left, right))
        : notUnderstood();
    }
  }
}
