/** Tells a misspelt topic or group from one that the application never needed to create. */

/** Shorter words differ in one letter on purpose: `dlq` and `dlt`, `sold` and `hold`. */
const MIN_LETTERS = 5;

/** Usual words with exchanged neighbours, without a final s. */
const WORD_PAIRS = [
  ['form', 'from'],
  ['trail', 'trial'],
];

/**
 * Whether an application can have both names: `never` as with `Orders` or `odrers`, `rarely` with an added letter inside a word, as
 * with `ordrs` but also `traders` beside `trades`, and `often` as with `order` beside `orders`, or `prices` beside `prizes`.
 */
type Meant = 'never' | 'rarely' | 'often';
const MEANT: readonly Meant[] = ['never', 'rarely', 'often'];

/** A reason to doubt that the test means a missing topic or group. */
export interface NameDoubt {
  readonly text: string;
  readonly meant: Meant;
  /** The existing name. */
  readonly similar?: string;
}

/** @param others the existing names, which do not include `name` */
export function nameDoubt(kind: 'topic' | 'group', name: string, others: readonly string[]): NameDoubt | undefined {
  const doubts = others
    .filter((similar) => isMisspelt(name, similar))
    .map((similar) => ({
      text: `The ${kind} ${name} does not exist, but ${similar} does. Correct the name, or create ${name} first`,
      meant: meantBeside(name, similar),
      similar,
    }));
  return doubts.sort((one, other) => MEANT.indexOf(one.meant) - MEANT.indexOf(other.meant))[0];
}

/** For names that pass `isMisspelt`. */
function meantBeside(one: string, other: string): Meant {
  if (one.toLowerCase() === other.toLowerCase()) return 'never';
  const words = wordsOf(one);
  const others = wordsOf(other);
  if (words.join('') === others.join('')) return 'often';
  const at = words.findIndex((word, i) => word !== others[i]);
  const [shorter = '', longer = ''] = [words[at] ?? '', others[at] ?? ''].sort((a, b) => a.length - b.length);
  if (shorter.length < longer.length)
    return longer.startsWith(shorter) || longer.endsWith(shorter) ? 'often' : 'rarely';
  const stems = [shorter, longer].map((word) => word.replace(/s$/, ''));
  if (WORD_PAIRS.some((pair) => pair.every((word) => stems.includes(word)))) return 'often';
  return Array.from(shorter).filter((letter, i) => letter !== longer[i]).length === 2 ? 'never' : 'often';
}

const wordsOf = (name: string): string[] =>
  (name.match(/[A-Z]+(?![a-z])|[A-Z]?[a-z]+|\d+/g) ?? []).map((word) => word.toLowerCase());

/** Whether two names differ only in case, separators and one slip. `retry-1` and `retry-2`, or `topicA` and `topicB`, do not. */
export function isMisspelt(one: string, other: string): boolean {
  const words = wordsOf(one);
  const others = wordsOf(other);
  if (words.join('') === others.join('')) return true;
  if (words.length !== others.length) return false;
  const differing = words.flatMap((word, i) => (word === others[i] ? [] : [isSlip(word, others[i] ?? '')]));
  return differing.length === 1 && differing[0] === true;
}

/** Two names that pass `isMisspelt` share one of these keys: all their letters, or all their words but one. */
function keysOf(name: string): string[] {
  const words = wordsOf(name);
  return [words.join(''), ...words.flatMap((word, at) => (/\d/.test(word) ? [] : words.with(at, '*').join(' ')))];
}

/** Returns a function that gives the indexes of the names that pass `isMisspelt` with its argument, without comparing all of them. */
export function misspellingsIn(names: readonly string[]): (name: string) => number[] {
  const indexes = new Map<string, number[]>();
  for (const [at, name] of names.entries()) for (const key of keysOf(name)) indexes.getOrInsert(key, []).push(at);
  return (name) =>
    [...new Set(keysOf(name).flatMap((key) => indexes.get(key) ?? []))]
      .filter((at) => isMisspelt(name, names[at] ?? ''))
      .sort((one, other) => one - other);
}

/** Whether two different words differ by exchanged neighbours, or by one added or replaced letter. */
function isSlip(one: string, other: string): boolean {
  if (one.length < other.length) return isSlip(other, one);
  if (/\d/.test(one + other)) return false;
  let at = 0;
  while (one[at] === other[at]) at++;
  if (one.length > other.length) return one.length >= MIN_LETTERS && one.slice(at + 1) === other.slice(at);
  if (one.slice(at + 1) === other.slice(at + 1)) return one.length >= MIN_LETTERS && at < one.length - 1;
  const isExchanged = one[at] === other[at + 1] && one[at + 1] === other[at];
  return one.length > 2 && isExchanged && one.slice(at + 2) === other.slice(at + 2);
}
