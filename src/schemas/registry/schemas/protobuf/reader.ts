/** Reads the words, strings and punctuation of a .proto file; comments and white space are skipped. */
import { unescaped } from './strings.ts';

export class ProtoSyntaxError extends Error {
  override name = 'ProtoSyntaxError';
}

const SPACE = /(?:[ \t\r\n\f\v]+|\/\/[^\n]*|\/\*[^]*?\*\/|#[^\n]*)*/y;
/** A plus sign occurs only in the exponent of a number. */
const WORD = /[\w.-]+(?:(?<=[\d.][eE])\+\w+)?/y;
const EXTENSION_NAME = /[A-Za-z0-9_./-]+/y;
const INTEGER = /^-?(0[xX][0-9a-fA-F]+|\d+)$/;

/** Maximum nesting of braces and brackets; deeper nesting would exhaust the stack. */
const MAX_DEPTH = 200;

export class ProtoReader {
  readonly #text: string;
  #at = 0;
  #depth = 0;

  constructor(text: string) {
    this.#text = text.replace(/^\ufeff/, '');
    this.#skip();
  }

  get isAtEnd(): boolean {
    return this.#at >= this.#text.length;
  }

  /** The next character that is not white space or part of a comment; empty at the end. */
  get next(): string {
    return this.#text.charAt(this.#at);
  }

  /** Reads the character if it is the next one. Returns whether it was. */
  accept(character: string): boolean {
    if (this.next !== character) return false;
    if (character === '{' || character === '[' || character === '<') this.#depth++;
    if (character === '}' || character === ']' || character === '>') this.#depth--;
    if (this.#depth > MAX_DEPTH) throw this.error(`nested more than ${MAX_DEPTH} levels deep`);
    this.#at++;
    this.#skip();
    return true;
  }

  expect(character: string): void {
    if (!this.accept(character)) throw this.error(`expected '${character}'`);
  }

  word(): string {
    const word = this.#match(WORD, 'expected a word');
    return word === '-' ? word + this.#match(WORD, 'expected a number') : word;
  }

  /**
   * A name with dots, which can have white space and comments around them.
   * @param first the first word, if it is read already
   */
  dottedName(first = this.word()): string {
    const words = [first];
    while (this.next === '.' || (words.at(-1)?.endsWith('.') === true && /\w/.test(this.next))) words.push(this.word());
    return words.join('');
  }

  /** Whether the next words begin a message or an enum, and not a field with such a name. */
  get isAtDefinition(): boolean {
    const start = this.#at;
    const isDefinition = /^[me]/.test(this.next) && ['message', 'enum'].includes(this.word()) && this.next !== '=';
    this.#at = start;
    return isDefinition;
  }

  expectWord(expected: string): void {
    if (this.word() !== expected) throw this.error(`expected '${expected}'`);
  }

  /** The name between brackets in `[com.example.extension]`. */
  extensionName(): string {
    let name = '';
    do name += this.#match(EXTENSION_NAME, 'expected a name');
    while (this.next !== ']');
    return name;
  }

  integer(): number {
    const word = this.word();
    const value = INTEGER.test(word)
      ? Number(word.replace('-', '').replace(/^0(?=[0-7]+$)/, '0o')) * (word.startsWith('-') ? -1 : 1)
      : NaN;
    if (Number.isNaN(value) || value > 2 ** 31 - 1 || value < -(2 ** 31))
      throw this.error(`expected an integer but was ${word}`);
    return value;
  }

  get isAtString(): boolean {
    return this.next === '"' || this.next === "'";
  }

  /** Consecutive strings form one value. */
  string(): string {
    if (!this.isAtString) throw this.error('expected a string');
    let value = '';
    while (this.isAtString) value += this.#oneString();
    return value;
  }

  error(message: string): ProtoSyntaxError {
    const before = this.#text.slice(0, this.#at).split('\n');
    return new ProtoSyntaxError(`Syntax error in :${before.length}:${(before.at(-1)?.length ?? 0) + 1}: ${message}`);
  }

  #oneString(): string {
    const quote = this.next;
    const start = ++this.#at;
    for (; this.next !== quote; this.#at += this.next === '\\' ? 2 : 1)
      if (this.isAtEnd) throw this.error('unterminated string');
    const literal = this.#text.slice(start, this.#at++);
    this.#skip();
    return unescaped(literal);
  }

  #match(pattern: RegExp, problem: string): string {
    pattern.lastIndex = this.#at;
    const word = pattern.exec(this.#text)?.[0];
    if (word === undefined) throw this.error(problem);
    this.#at += word.length;
    this.#skip();
    return word;
  }

  #skip(): void {
    if (!/^[\s/#]/.test(this.next)) return;
    SPACE.lastIndex = this.#at;
    this.#at += SPACE.exec(this.#text)?.[0].length ?? 0;
  }
}
