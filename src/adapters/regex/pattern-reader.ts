/** Reads the characters, escapes and character classes of a Java pattern. */
import {
  codePointsOf,
  complement,
  inAnyCase,
  intersection,
  MAX_CODE_POINT,
  single,
  union,
  type CodePoints,
} from './code-points.ts';
import { namedClass } from './named-classes.ts';

export class PatternSyntaxError extends Error {
  override name = 'PatternSyntaxError';
}

const CONTROLS: Readonly<Record<string, number>> = { a: 7, t: 9, n: 10, f: 12, r: 13, e: 27 };
const NAMED: Readonly<Record<string, string>> = { d: 'Digit', s: 'Space', w: 'Word' };
const SPACES: Readonly<Record<string, string>> = { h: '\\t\\p{Zs}\\u180e', v: '\\n-\\r\\x85\\u2028\\u2029' };
const LAST_SPACE = 0x3000;
const MAX_DEPTH = 200;

/** Replaces `\Q…\E` by escapes of single characters. */
const withoutQuotations = (text: string): string =>
  text.replace(/\\Q(.*?)(?:\\E|$)|\\./gs, (escape, quoted?: string) =>
    quoted === undefined ? escape : quoted.replace(/./gsu, (each) => `\\x{${codeOf(each).toString(16)}}`),
  );

const codeOf = (character: string): number => character.codePointAt(0) ?? 0;

/** Its methods throw PatternSyntaxError. */
export class PatternReader {
  /** The inline flags that apply at the position. */
  flags: ReadonlySet<string> = new Set();
  readonly #text: string;
  #at = 0;
  #depth = 0;

  constructor(text: string) {
    this.#text = withoutQuotations(text);
  }

  /** Reads the match of a sticky pattern, if there is one. With the flag `x`, skips white space and comments first. */
  take(pattern: RegExp): RegExpExecArray | null {
    if (this.flags.has('x')) this.#match(/(?:[ \t-\r]|#.*)*/y);
    return this.#match(pattern);
  }

  /** Reads the content of a group or class. */
  nested<T>(read: () => T): T {
    if (++this.#depth > MAX_DEPTH) throw new PatternSyntaxError(`it is nested more than ${MAX_DEPTH} levels deep`);
    const content = read();
    this.#depth--;
    return content;
  }

  /** Reads a literal character or a class. */
  characters(): CodePoints {
    return this.#class() ?? this.#cased(single(this.#character()));
  }

  #class(): CodePoints | undefined {
    if (this.take(/\[/y)) return this.nested(() => this.#bracketed());
    const match = this.take(/\\(?:([dswhv])|(p)(?:\{([^}]*)\}|(.)))/iy);
    if (match === null) return undefined;
    const letter = match[1] ?? match[2] ?? '';
    const lower = letter.toLowerCase();
    const name = NAMED[lower] ?? match[3] ?? match[4];
    const set = name === undefined ? codePointsOf(SPACES[lower] ?? '', LAST_SPACE) : this.#named(name);
    return letter === lower ? set : complement(set);
  }

  #named(name: string): CodePoints {
    const set = namedClass(name, this.flags.has('U'));
    if (set === undefined) throw new PatternSyntaxError(`the class \\p{${name}} is unknown`);
    if (!this.flags.has('i') || !/lower|upper|title|(^|^is|=)l[lut]$/i.test(name)) return set;
    return this.#named(name === 'Lower' || name === 'Upper' ? 'Alpha' : 'LC');
  }

  /** A `]` at the beginning stands for itself. */
  #bracketed(): CodePoints {
    const isNegated = this.#match(/\^/y) !== null;
    const operands: CodePoints[][] = [[]];
    do {
      if (this.take(/$/y)) throw new PatternSyntaxError('a character class is not closed');
      if (this.take(/&&/y)) operands.push([]);
      else operands.at(-1)?.push(this.#class() ?? this.#range());
    } while (!this.take(/\]/y));
    const set = intersection(operands.filter((members) => members.length > 0).map(union));
    return isNegated ? complement(set) : set;
  }

  #range(): CodePoints {
    const first = this.#character();
    const last = this.take(/-(?=[^[\]])/y) ? this.#character() : first;
    if (last < first) throw new PatternSyntaxError('a character range ends before it begins');
    return this.#cased([[first, last]]);
  }

  #cased(set: CodePoints): CodePoints {
    return this.flags.has('i') ? inAnyCase(set, this.flags.has('u') || this.flags.has('U')) : set;
  }

  #character(): number {
    const literal = this.take(/([^\\])|\\([^A-Za-z0-9])/uy);
    if (literal !== null) return codeOf(literal[1] ?? literal[2] ?? '');
    const code = this.#escapedCode();
    if (code <= MAX_CODE_POINT) return code;
    throw new PatternSyntaxError('a code point is too large');
  }

  #escapedCode(): number {
    const pair = this.#match(/\\u([dD][89abAB]\p{AHex}{2})\\u([dD][c-fC-F]\p{AHex}{2})/uy);
    if (pair !== null) return codeOf(String.fromCharCode(...pair.slice(1).map((hex) => parseInt(hex, 16))));
    const hex = this.#match(/\\x(\p{AHex}{2})|\\x\{(\p{AHex}+)\}|\\u(\p{AHex}{4})/uy);
    if (hex !== null) return parseInt(hex[1] ?? hex[2] ?? hex[3] ?? '', 16);
    const [escape, octal, control, letter = ''] = this.#match(/\\(?:0([0-3][0-7]{2}|[0-7]{1,2})|c(.)|(.?))/y) ?? [''];
    if (octal !== undefined) return parseInt(octal, 8);
    const code = control === undefined ? CONTROLS[letter] : codeOf(control) ^ 0x40;
    if (code === undefined) throw new PatternSyntaxError(`the escape ${escape} is not supported here`);
    return code;
  }

  #match(pattern: RegExp): RegExpExecArray | null {
    pattern.lastIndex = this.#at;
    const match = pattern.exec(this.#text);
    if (match !== null) this.#at = pattern.lastIndex;
    return match;
  }
}
