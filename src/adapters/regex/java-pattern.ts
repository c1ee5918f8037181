/**
 * Runs Java's regular expressions. RE2 needs time in proportion to the text. What it cannot express (lookaround, back references,
 * atomic groups) runs on JavaScript's backtracking engine, with a time limit.
 */
import { createRequire } from 'node:module';
import type { RE2JS } from 're2js';
import { withinCpuTime } from '../../base/index.ts';
import { translate, type Translation } from './translation.ts';

const TIME_LIMIT_MS = 50;
/** RE2 needs too long to compile a larger program. */
const MAX_RE2_SIZE = 10_000;
/** Limit of program size times text length, which is RE2's worst case. */
const MAX_RE2_STEPS = 1_000_000;

export class PatternTimeoutError extends Error {
  override name = 'PatternTimeoutError';
}

/** The result of `match`; undefined if it throws PatternTimeoutError. */
export function unlessTimeout<T>(match: () => T): T | undefined {
  try {
    return match();
  } catch (error) {
    if (error instanceof PatternTimeoutError) return undefined;
    throw error;
  }
}

/** Its methods throw PatternTimeoutError. */
export interface JavaPattern {
  /** Whether the whole text matches. */
  matches(text: string): boolean;
  /** Whether a part of the text matches. */
  find(text: string): boolean;
  /**
   * Replaces all matches. In the replacement `$1` and `${name}` stand for groups, and `\` quotes a character. A reference to an
   * unknown group stands for itself, as in Kafka's SslPrincipalMapper.
   */
  replaceAll(text: string, replacement: string): string;
}

/** Compiles a pattern of java.util.regex. Returns the reason if it is invalid or not supported. */
export function compileJavaPattern(text: string): JavaPattern | string {
  const translation = translate(text);
  return typeof translation === 'string' ? translation : new TranslatedPattern(text, translation);
}

/**
 * Compiles a pattern for a caller that limits the time itself and then repeats its work. JavaScript's engine is usually faster than RE2, so it
 * runs first, and each interrupted search changes the engine. Returns the reason if the pattern is invalid or not supported.
 */
export function interruptibleJavaPattern(text: string): Pick<JavaPattern, 'find'> | string {
  const translation = translate(text);
  if (typeof translation === 'string') return translation;
  const native = new RegExp(translation.javaScript, 'u');
  let re2: RE2JS | undefined;
  let isSearching = false;
  return {
    find(input) {
      if (isSearching) re2 = re2 === undefined ? compileRe2(translation) : undefined;
      isSearching = true;
      const isFound = re2 === undefined || differsInRe2(translation, input) ? native.test(input) : re2.test(input);
      isSearching = false;
      return isFound;
    },
  };
}

/** With the flag `m`, Java's `^` does not match in an empty text. */
const differsInRe2 = ({ hasLineAnchors }: Translation, text: string): boolean =>
  hasLineAnchors && /^$|[\n\r\x85\u2028\u2029]/.test(text);

type Groups = Readonly<Record<string, string | null | undefined>>;

class TranslatedPattern implements JavaPattern {
  readonly #text: string;
  readonly #translation: Translation;
  readonly #re2: RE2JS | undefined;

  constructor(text: string, translation: Translation) {
    this.#text = text;
    this.#translation = translation;
    this.#re2 = compileRe2(translation);
  }

  matches(text: string): boolean {
    return (
      this.#re2For(text)?.matches(text) ?? this.#backtrack((source) => new RegExp(`^(?:${source})$`, 'u').test(text))
    );
  }

  find(text: string): boolean {
    return this.#re2For(text)?.test(text) ?? this.#backtrack((source) => new RegExp(source, 'u').test(text));
  }

  replaceAll(text: string, replacement: string): string {
    const expand = (match: string, ...rest: unknown[]): string => {
      const groups = rest.at(-1);
      return this.#expand(replacement, { ...(typeof groups === 'object' && groups), g0: match });
    };
    return (
      this.#re2For(text)?.matcher(text).replaceAll(expand) ??
      this.#backtrack((source) => text.replace(new RegExp(source, 'gu'), expand))
    );
  }

  #re2For(text: string): RE2JS | undefined {
    const isTooLong = this.#translation.size * text.length > MAX_RE2_STEPS;
    return isTooLong || differsInRe2(this.#translation, text) ? undefined : this.#re2;
  }

  #backtrack<T>(run: (source: string) => T): T {
    try {
      const result = withinCpuTime(TIME_LIMIT_MS, () => run(this.#translation.javaScript));
      if (result !== undefined) return result.value;
    } catch (error) {
      // V8 throws these for a pattern or a backtracking stack that is too large.
      if (!(error instanceof SyntaxError || (Error.isError(error) && error.name === 'RangeError'))) throw error;
    }
    throw new PatternTimeoutError(`the pattern ${this.#text} cannot be matched within ${TIME_LIMIT_MS} ms`);
  }

  /** `$12` is group 12 if it exists, otherwise group 1 and the digit 2. */
  #expand(replacement: string, values: Groups): string {
    const { groups } = this.#translation;
    const group = (number: number): string => values[`g${number}`] ?? '';
    return replacement.replace(/\\(.)|\$\{(\w+)\}|\$\d+/gs, (text, quoted?: string, name?: string) => {
      if (quoted !== undefined) return quoted;
      if (name !== undefined) return groups.includes(name) ? group(groups.indexOf(name) + 1) : text;
      for (let end = text.length; end > 1; end--) {
        const number = Number(text.slice(1, end));
        if (number <= groups.length) return group(number) + text.slice(end);
      }
      return text;
    });
  }
}

/** Call it before `interruptibleJavaPattern` runs under a time limit: an interrupted `require` leaves its module empty for ever. */
export const loadRe2 = (): typeof import('re2js') => createRequire(import.meta.url)('re2js') as typeof import('re2js');

function compileRe2({ re2, size }: Translation): RE2JS | undefined {
  if (re2 === undefined || size > MAX_RE2_SIZE) return undefined;
  const { RE2JS } = loadRe2();
  try {
    return RE2JS.compile(re2);
  } catch (error) {
    // RE2 allows at most 1,000 repetitions.
    if (error instanceof loadRe2().RE2JSSyntaxException) return undefined;
    throw error;
  }
}
