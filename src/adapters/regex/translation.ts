/** Translates the syntax of java.util.regex.Pattern to JavaScript's, and finds out whether RE2 can run the result. */
import type { CodePoints } from './code-points.ts';
import { WORD } from './named-classes.ts';
import { PatternReader, PatternSyntaxError } from './pattern-reader.ts';

export interface Translation {
  /** For a RegExp with the flag `u`. Java's group N has the name `gN`. */
  readonly javaScript: string;
  /** Undefined if RE2 cannot express the pattern. */
  readonly re2: string | undefined;
  /** Estimated number of instructions of RE2, which writes out repetitions. */
  readonly size: number;
  /** Whether `re2` is only right for a text without line terminators: Java's `$` also matches before a final one. */
  readonly hasLineAnchors: boolean;
  /** The name of each group, beginning with group 1. */
  readonly groups: readonly (string | undefined)[];
}

type Part = Pick<Translation, 'javaScript' | 're2' | 'size'>;

/** Limit of the ranges in all classes of a pattern; `\p{L}` has about 700. */
const MAX_RANGES = 100_000;
const TERMINATORS = '\\n\\r\\x85\\u2028\\u2029';
const NOT_WITHIN_CRLF = '(?!(?<=\\r)\\n)';

/** Returns the reason if the text is not a pattern. */
export function translate(text: string): Translation | string {
  try {
    return new Translator(text).pattern();
  } catch (error) {
    if (error instanceof PatternSyntaxError) return error.message;
    throw error;
  }
}

/** The reason why `compileJavaPattern` refuses a text; undefined for a valid pattern. */
export function javaPatternProblem(text: string): string | undefined {
  const translation = translate(text);
  return typeof translation === 'string' ? translation : undefined;
}

class Translator {
  readonly #reader: PatternReader;
  readonly #groups: (string | undefined)[] = [];
  #hasLineAnchors = false;
  #atomicGroups = 0;
  #ranges = 0;

  constructor(text: string) {
    this.#reader = new PatternReader(text);
  }

  pattern(): Translation {
    const part = this.#alternatives();
    if (!this.#reader.take(/$/y)) throw new PatternSyntaxError("a ')' has no '('");
    return { ...part, hasLineAnchors: this.#hasLineAnchors, groups: this.#groups };
  }

  #alternatives(): Part {
    const alternatives: Part[] = [];
    do {
      const sequence: Part[] = [];
      while (!this.#reader.take(/(?=[|)]|$)/y))
        if (!this.#flags(/\(\?([idmsuxU]*)(?:-([idmsuxU]*))?\)/y)) sequence.push(this.#repeated(this.#atom()));
      alternatives.push(joined(sequence, ''));
    } while (this.#reader.take(/\|/y));
    return joined(alternatives, '|');
  }

  /** Reads flags to set and flags to clear. Returns whether there were any. */
  #flags(syntax: RegExp): boolean {
    const [all, set = '', cleared = ''] = this.#reader.take(syntax) ?? [];
    if (all === undefined) return false;
    this.#reader.flags = new Set([...this.#reader.flags, ...set.split('')].filter((flag) => !cleared.includes(flag)));
    return true;
  }

  #repeated(atom: Part): Part {
    const [all, min = '1', max = ''] = this.#reader.take(/[*+?]|\{(\d{1,10})(?:,(\d{0,10}))?\}/y) ?? [];
    if (all === undefined) return atom;
    if (max !== '' && Number(max) < Number(min)) throw new PatternSyntaxError(`the repetition ${all} is empty`);
    // RE2 takes a number with leading zeros for text.
    const quantifier = all.replace(/\b0+\B/g, '');
    const mode = this.#reader.take(/[?+]/y)?.[0];
    const size = atom.size * Math.max(Number(min), Number(max)) + 1;
    const part = { ...wrapped('(?:', atom, `)${quantifier}${mode === '?' ? '?' : ''}`), size };
    return mode === '+' ? this.#atomic(part) : part;
  }

  #atom(): Part {
    const reader = this.#reader;
    if (reader.take(/(?=\()/y)) return reader.nested(() => this.#group());
    // Java accepts a counted repetition of nothing.
    if (reader.take(/(?=\{\d{1,10}(,\d{0,10})?\})/y)) return both('');
    const dangling = reader.take(/[*+?{]/y);
    if (dangling !== null) throw new PatternSyntaxError(`'${dangling[0]}' is not part of a repetition`);
    const anchor = reader.take(/[$^]|\\[AzZbB]/y);
    if (anchor !== null) return this.#anchor(anchor[0]);
    const reference = reader.take(/\\([1-9])|\\k<(\w+)>/y);
    if (reference !== null) return this.#backReference(reference[1], reference[2]);
    if (reader.take(/\\R/y)) return new Translator('(?:\\r\\n|\\v)').pattern();
    if (!reader.take(/\./y)) return this.#set(reader.characters());
    return this.#set(new PatternReader(reader.flags.has('s') ? '[\\s\\S]' : `[^${this.#terminators}]`).characters());
  }

  get #terminators(): string {
    return this.#reader.flags.has('d') ? '\\n' : TERMINATORS;
  }

  #group(): Part {
    const reader = this.#reader;
    const { flags } = reader;
    const finish = this.#groupStart();
    const content = this.#alternatives();
    if (!reader.take(/\)/y)) throw new PatternSyntaxError('a group is not closed');
    reader.flags = flags;
    return finish(content);
  }

  /** Returns the function that makes the group from its content. */
  #groupStart(): (content: Part) => Part {
    const reader = this.#reader;
    if (this.#flags(/\(\?([idmsuxU]*)(?:-([idmsuxU]*))?:/y)) return (content) => wrapped('(?:', content, ')');
    if (reader.take(/\(\?>/y)) return (content) => this.#atomic(content);
    const lookaround = reader.take(/\(\?<?[=!]/y);
    if (lookaround !== null) return (content) => backtracking(`${lookaround[0]}${content.javaScript})`);
    const [start, name] = reader.take(/\((?:\?<([A-Za-z]\w*)>|(?!\?))/y) ?? [];
    if (start === undefined) throw new PatternSyntaxError('a group has an unknown type or flag');
    if (name !== undefined && this.#groups.includes(name))
      throw new PatternSyntaxError(`two groups have the name ${name}`);
    const number = this.#groups.push(name);
    return (content) => wrapped(`(?<g${number}>`, content, ')');
  }

  /** JavaScript does not backtrack into a lookahead. */
  #atomic({ javaScript }: Part): Part {
    const name = `a${this.#atomicGroups++}`;
    return backtracking(`(?=(?<${name}>${javaScript}))\\k<${name}>`);
  }

  #backReference(digit: string | undefined, name: string | undefined): Part {
    let number = digit === undefined ? this.#groups.indexOf(name) + 1 : Number(digit);
    // Further digits belong to the number as long as that group exists.
    while (digit !== undefined && number * 10 + Number(this.#reader.take(/(?=(\d))/y)?.[1]) <= this.#groups.length)
      number = number * 10 + Number(this.#reader.take(/\d/y)?.[0]);
    if (number === 0 || number > this.#groups.length)
      throw new PatternSyntaxError(`no group ${digit ?? name} comes before the reference to it`);
    if (this.#reader.flags.has('i')) throw new PatternSyntaxError('a back reference with the flag i is not supported');
    return backtracking(`\\k<g${number}>`);
  }

  #anchor(anchor: string): Part {
    const { flags } = this.#reader;
    if (anchor === '\\b' || anchor === '\\B') return flags.has('U') ? this.#unicodeBoundary(anchor) : both(anchor);
    if (anchor === '\\z') return both('$');
    if (anchor === '\\A' || (anchor === '^' && !flags.has('m'))) return both('^');
    this.#hasLineAnchors = true;
    const terminator = `[${this.#terminators}]`;
    const [outsideCrLf, orCrLf] = flags.has('d') ? ['', ''] : [NOT_WITHIN_CRLF, '|\\r\\n'];
    if (anchor === '^') return { ...both('^'), javaScript: `(?<=^|${terminator})${outsideCrLf}(?!$)` };
    const rest = anchor === '$' && flags.has('m') ? `${terminator}|$` : `(?:${terminator}${orCrLf})?$`;
    return { ...both('$'), javaScript: `${outsideCrLf}(?=${rest})` };
  }

  #unicodeBoundary(anchor: '\\b' | '\\B'): Part {
    const boundary = `(?<=[${WORD}])(?![${WORD}])|(?<![${WORD}])(?=[${WORD}])`;
    return backtracking(`(?${anchor === '\\b' ? ':' : '!'}${boundary})`);
  }

  #set(set: CodePoints): Part {
    this.#ranges += set.length;
    if (this.#ranges > MAX_RANGES) throw new PatternSyntaxError('it is too large');
    if (set.length === 0) return both('[^\\s\\S]');
    const escaped = (codePoint: number): string => `\\u{${codePoint.toString(16)}}`;
    const ranges = set.map(([first, last]) => (first === last ? escaped(first) : `${escaped(first)}-${escaped(last)}`));
    const javaScript = `[${ranges.join('')}]`;
    return { javaScript, re2: javaScript.replaceAll('u', 'x'), size: 1 };
  }
}

const both = (source: string): Part => ({ javaScript: source, re2: source, size: 1 });

const backtracking = (javaScript: string): Part => ({ javaScript, re2: undefined, size: 1 });

const wrapped = (before: string, { javaScript, re2, size }: Part, after: string): Part => ({
  javaScript: before + javaScript + after,
  re2: re2 === undefined ? undefined : before + re2 + after,
  size: size + 1,
});

const joined = (parts: readonly Part[], separator: string): Part => ({
  javaScript: parts.map(({ javaScript }) => javaScript).join(separator),
  re2: parts.some(({ re2 }) => re2 === undefined) ? undefined : parts.map(({ re2 }) => re2).join(separator),
  size: parts.reduce((sum, { size }) => sum + size, 0),
});
