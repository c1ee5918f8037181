/** Regular expressions over topic names, in RE2 syntax (KIP-848). RE2 matches in linear time for every expression. */
import { createRequire } from 'node:module';

type Re2 = typeof import('re2js');

/** Loaded when the first group subscribes by regular expression: loading would dominate the broker's start time. */
let loaded: Re2 | undefined;

function re2(): Re2 {
  loaded ??= createRequire(import.meta.url)('re2js') as Re2;
  return loaded;
}

/** The library's error message for an invalid expression; undefined if the expression is valid. */
export function syntaxErrorOf(regex: string): string | undefined {
  try {
    re2().RE2JS.compile(regex);
    return undefined;
  } catch (error) {
    if (!(error instanceof re2().RE2JSSyntaxException)) throw error;
    return error.getDescription();
  }
}

/** The names that each expression matches completely. Invalid expressions match nothing. */
export function matching(regexes: readonly string[], names: Iterable<string>): Map<string, string[]> {
  const patterns = regexes.map((regex) => ({
    matched: [] as string[],
    pattern: syntaxErrorOf(regex) === undefined ? re2().RE2JS.compile(regex) : undefined,
  }));
  for (const name of names) {
    for (const { pattern, matched } of patterns) if (pattern?.testExact(name) === true) matched.push(name);
  }
  return new Map(regexes.map((regex, i) => [regex, patterns[i]?.matched.sort() ?? []]));
}
