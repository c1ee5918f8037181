/**
 * The filter of the console and of `ottla consume`, such as `timeout key:42` or `$.total > 100 and not $.status == paid`. It is no
 * CEL or JSONata, because bare words are text here, and numbers keep all their digits.
 */
import type { ShownRecord } from '../shown-record.ts';
import type { Test } from './conditions.ts';
import { FilterError, hasUnreadFields } from './field-path.ts';
import type { Probe } from './sieve.ts';
import { Tokenizer, type Token } from './tokens.ts';

const MAX_LENGTH = 1_000;
const MAX_CONDITIONS = 20;

export interface Filter {
  /** Throws FilterError if a regular expression takes too long. */
  readonly passes: Test;
  /** Whether the result depends on a field of a key or value that cannot be read or compared. */
  readonly isUndecided: Test;
  /** Says which condition cannot compare a value of an undecided record. Undefined if the reason is a field that cannot be read. */
  readonly misfitOf: (record: ShownRecord) => string | undefined;
  /** Set if only records with one of these keys can pass. */
  readonly keys: readonly string[] | undefined;
  /** Set if the bytes of a record can show that it does not pass. */
  readonly probe?: Probe | undefined;
  /** Whether it has `is:aborted`. */
  readonly asksForAborted: boolean;
  /** Sentences about words that are searched as text, but look like something else. */
  readonly hints: readonly string[];
}

type Node = Pick<Filter, 'passes' | 'isUndecided' | 'keys' | 'probe'>;

/** @param decisive the result of one condition that decides all: true for `or`, false for `and` */
const undecidedOf =
  (nodes: readonly Node[], decisive: boolean): Test =>
  (record) =>
    nodes.some((node) => node.isUndecided(record)) &&
    !nodes.some((node) => !node.isUndecided(record) && node.passes(record) === decisive);

const isLogic = ({ kind }: Token): boolean => kind === 'and' || kind === 'or' || kind === 'not';
const LOGIC_WORD = /^(and|or|not)$/i;

/** Throws FilterError. */
export function parseFilter(search: string): Filter {
  if (search.length > MAX_LENGTH) throw new FilterError(`a search has at most ${MAX_LENGTH} characters`);
  const tokens = tokensOf(search);
  if (tokens.filter((token) => 'test' in token).length > MAX_CONDITIONS)
    throw new FilterError(`a search has at most ${MAX_CONDITIONS} words`);
  const node =
    tokens.length === 0
      ? { passes: () => true, isUndecided: () => false, keys: undefined }
      : new Parser(tokens).whole();
  const asksForAborted = tokens.some(({ text }) => text.toLowerCase() === 'is:aborted');
  return {
    ...node,
    asksForAborted,
    misfitOf(record) {
      const token = tokens.filter((each) => 'test' in each).find(({ test }) => test.misfit?.(record) !== undefined);
      return token && `${token.text} cannot be compared with the value ${token.test.misfit?.(record)}`;
    },
    hints: [...new Set(tokens.flatMap((token) => (token.kind === 'word' ? hintsFor(token.text) : [])))],
  };
}

/** Parentheses are text in a search without operators and comparisons, such as `(timeout)`. */
function tokensOf(search: string): Token[] {
  const grouped = withLogic(new Tokenizer(search, true).all());
  const needsGroups =
    grouped.some(isLogic) ||
    /(^|\s)\(+\s*(\$(key)?[.[]|(key|value)\s*[=!][=~]|(key|value|header|is|has):\S.*\))/i.test(search);
  return needsGroups ? grouped : withLogic(new Tokenizer(search, false).all());
}

/** `and`, `or` and `not` are operators only beside a condition or a group, so that `not found` stays text. */
function withLogic(given: readonly Token[]): Token[] {
  const tokens = [...given];
  for (let at = tokens.length - 1; at >= 0; at--) {
    const { kind, text } = tokens[at] as Token;
    if (kind !== 'word' || !LOGIC_WORD.test(text)) continue;
    const name = text.toLowerCase() as 'and' | 'or' | 'not';
    const before = tokens[at - 1]?.kind;
    const after = tokens[at + 1]?.kind;
    const precedes = after === 'condition' || after === '(' || after === 'not';
    const isInExpression = tokens.some(
      (each) => isLogic(each) || (each.kind === 'condition' && /^\$|[=!][=~]/.test(each.text)),
    );
    const follows = before === 'condition' || before === ')';
    const isLast = after === undefined;
    if (
      precedes ||
      (name === 'not'
        ? isInExpression && (isLast || /^(and|or|&&|\|\||\()$/i.test(tokens[at - 1]?.text ?? ''))
        : follows)
    )
      tokens[at] = { kind: name, text };
  }
  return tokens;
}

function hintsFor(word: string): string[] {
  if (LOGIC_WORD.test(word))
    return [
      `The word ${word} is searched as text. It is an operator beside a condition or text in quotes: "a" or not "b".`,
    ];
  if (!/^([\w.]*(==?|!=|[<>]=?)[^<>]*|\$\w.*[=<>].*)$/.test(word)) return [];
  return [`${word} is searched as text. Compare a field with $.total > 100, and the whole key with key == 42.`];
}

/** `not` binds more tightly than `and`, and `and` more tightly than `or`. Conditions without an operator between them must all match. */
class Parser {
  readonly #tokens: readonly Token[];
  #at = 0;

  constructor(tokens: readonly Token[]) {
    this.#tokens = tokens;
  }

  whole(): Node {
    const node = this.#any();
    if (this.#at < this.#tokens.length) throw new FilterError('a ) has no ( before it');
    return node;
  }

  #skips(kind: Token['kind']): boolean {
    const isNext = this.#tokens[this.#at]?.kind === kind;
    if (isNext) this.#at++;
    return isNext;
  }

  #any(): Node {
    const nodes = [this.#all()];
    while (this.#skips('or')) nodes.push(this.#all());
    if (nodes.length === 1) return nodes[0] as Node;
    const keys = nodes.every((node) => node.keys !== undefined) ? nodes.flatMap((node) => node.keys ?? []) : undefined;
    const probes = nodes.flatMap(({ probe }) => probe ?? []);
    const probe: Probe | undefined =
      probes.length < nodes.length ? undefined : (record) => probes.some((each) => each(record));
    return {
      passes: (record) => nodes.some(({ passes }) => passes(record)),
      isUndecided: undecidedOf(nodes, true),
      keys,
      probe,
    };
  }

  #all(): Node {
    const nodes = [this.#one()];
    while (this.#skips('and') || !['or', ')', undefined].includes(this.#tokens[this.#at]?.kind))
      nodes.push(this.#one());
    if (nodes.length === 1) return nodes[0] as Node;
    const keys = nodes.find((node) => node.keys !== undefined)?.keys;
    const probes = nodes.flatMap(({ probe }) => probe ?? []);
    const probe: Probe | undefined = probes.length === 0 ? undefined : (record) => probes.every((each) => each(record));
    return {
      passes: (record) => nodes.every(({ passes }) => passes(record)),
      isUndecided: undecidedOf(nodes, false),
      keys,
      probe,
    };
  }

  #one(): Node {
    if (this.#skips('not')) {
      const { passes, isUndecided } = this.#one();
      return { passes: (record) => !passes(record), isUndecided, keys: undefined };
    }
    if (this.#skips('(')) {
      const node = this.#any();
      if (!this.#skips(')')) throw new FilterError('a ( is not closed');
      return node;
    }
    const token = this.#tokens[this.#at++];
    if (token !== undefined && 'test' in token)
      return {
        passes: token.test,
        isUndecided: (record) =>
          token.part !== undefined &&
          (hasUnreadFields(record, token.part) || token.test.misfit?.(record) !== undefined),
        probe: token.test.probe,
        keys: token.exactKey === undefined ? undefined : [token.exactKey],
      };
    const place = token === undefined ? `after ${this.#tokens.at(-1)?.text}` : `before ${token.text}`;
    throw new FilterError(`a condition is missing ${place}`);
  }
}
