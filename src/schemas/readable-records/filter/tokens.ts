/** Splits a search into conditions, words, operators and parentheses. */
import {
  comparison,
  hasTest,
  headerTest,
  markTest,
  textTest,
  type Operand,
  type Operator,
  type Subject,
  type Test,
} from './conditions.ts';
import { FilterError, PATH_START, readPath, type FieldPath } from './field-path.ts';

export type Token =
  | { readonly kind: '(' | ')' | 'and' | 'or' | 'not'; readonly text: string }
  /** A word is text without quotes or a prefix. */
  | {
      readonly kind: 'word' | 'condition';
      readonly text: string;
      readonly test: Test;
      readonly exactKey?: string;
      /** Set if it reads a field of this part. */
      readonly part?: FieldPath['part'];
    };

const OPERATOR = /^(\s*)(==|!=|<=|>=|=~|!~|<|>|=|~)/;
const ALIASES: Readonly<Record<string, Operator>> = { '=': '==', '~': '=~' };
const WORD = /^(?:"[^"]*"|\S)+/;

const unquoted = (text: string): string => /^"([^"]*)"$/.exec(text)?.[1] ?? text;
const count = (text: string, character: string): number => text.split(character).length - 1;

/** Throws FilterError. */
export class Tokenizer {
  readonly #hasGroups: boolean;
  #rest: string;
  #depth = 0;

  /** @param hasGroups whether parentheses group; otherwise they are text */
  constructor(search: string, hasGroups: boolean) {
    this.#rest = search;
    this.#hasGroups = hasGroups;
  }

  all(): Token[] {
    const tokens: Token[] = [];
    while ((this.#rest = this.#rest.trimStart()) !== '') {
      const before = this.#rest;
      const token = this.#next();
      tokens.push({ ...token, text: before.slice(0, before.length - this.#rest.length) });
    }
    return tokens;
  }

  #take(pattern: RegExp): RegExpExecArray | null {
    const found = pattern.exec(this.#rest);
    this.#rest = this.#rest.slice(found?.[0].length ?? 0);
    return found;
  }

  #next(): Token {
    const [parenthesis] = (this.#hasGroups ? this.#take(/^[()]/) : null) ?? [];
    if (parenthesis === '(' || parenthesis === ')') {
      this.#depth += parenthesis === '(' ? 1 : -1;
      return { kind: parenthesis, text: '' };
    }
    if (this.#take(/^&&(?=[\s($]|$)/)) return { kind: 'and', text: '' };
    if (this.#take(/^\|\|(?=[\s($]|$)/)) return { kind: 'or', text: '' };
    if (this.#take(/^!(?=\(|\$(key)?[.[])/)) return { kind: 'not', text: '' };
    const [name] = this.#take(this.#hasGroups ? /^(and|or|not)(?=[\s(]|$)/i : /^(and|or|not)(?=\s|$)/i) ?? [];
    if (name !== undefined) return { kind: 'word', text: '', test: textTest(name) };
    if (PATH_START.test(this.#rest)) return this.#comparison(this.#path());
    if (this.#take(/^has:(?=\$)/i)) {
      const path = this.#path();
      return { kind: 'condition', text: '', test: hasTest(path), part: path.part };
    }
    const [, part] = this.#take(/^(key|value)(?=\s*(==|!=|=~|!~))/i) ?? [];
    if (part !== undefined) return this.#comparison(part.toLowerCase() as 'key' | 'value');
    const [, header] = this.#take(/^header:("[^"]*"|[^\s"=!<>]+)(?=\s*(==|!=|=~|!~|<|>))/i) ?? [];
    return header === undefined ? this.#word() : this.#comparison({ header: unquoted(header) });
  }

  #path(): FieldPath {
    const [path, rest] = readPath(this.#rest);
    this.#rest = rest;
    return path;
  }

  /** Leaves the parentheses at its end that close a group. */
  #bare(): string {
    let word = WORD.exec(this.#rest)?.[0] ?? '';
    const unopened = count(word, ')') - count(word, '(');
    for (let left = Math.min(this.#depth, unopened); left > 0 && word.endsWith(')'); left--) word = word.slice(0, -1);
    this.#rest = this.#rest.slice(word.length);
    return word;
  }

  #word(): Token {
    const word = this.#bare();
    const [, prefix = '', given = word] = /^(key|value|header|is):(.*)$/is.exec(word) ?? [];
    const scope = prefix.toLowerCase();
    const text = unquoted(given);
    if (scope === 'is') return { kind: 'condition', text: '', test: markTest(given) };
    if (scope === 'key' || scope === 'value') return { kind: 'condition', text: '', test: textTest(text, scope) };
    if (scope === '') return { kind: text === word ? 'word' : 'condition', text: '', test: textTest(text) };
    const [name = '', part] = text.split(/=(.*)/s);
    return { kind: 'condition', text: '', test: headerTest(name, part === undefined ? part : unquoted(part)) };
  }

  #comparison(subject: Subject): Token {
    const [, space, written] = this.#take(OPERATOR) ?? [];
    if (written === undefined)
      throw new FilterError(
        'a field needs a comparison, such as $.total > 100; has:$.total finds records that have it',
      );
    // `$.name= text` asks for an empty name, and a word.
    const mayBeEmpty = written === '=' && space === '';
    if (!mayBeEmpty) this.#rest = this.#rest.trimStart();
    if (mayBeEmpty ? /^[<>]\s*-?\d/.test(this.#rest) : /^[=<>]/.test(this.#rest))
      throw new FilterError(`${written}${this.#rest.charAt(0)} is no operator: use ==, !=, <, <=, >, >=, =~ or !~`);
    const operator = ALIASES[written] ?? (written as Operator);
    const operand = this.#operand(operator);
    if (operand.text === '' && !operand.isQuoted && !mayBeEmpty)
      throw new FilterError(`${written} needs a value after it`);
    const test = comparison(subject, operator, operand);
    return {
      kind: 'condition',
      text: '',
      test,
      ...(typeof subject === 'object' && 'part' in subject && { part: subject.part }),
      ...(subject === 'key' && operator === '==' && { exactKey: operand.text }),
    };
  }

  #operand(operator: Operator): Operand {
    const [, source, flags] =
      (operator.endsWith('~') ? this.#take(/^\/((?:[^\\/]|\\.)*)\/([ims]*)(?=[\s)]|$)/s) : null) ?? [];
    if (source !== undefined) return { text: flags === '' ? source : `(?${flags})${source}`, isQuoted: true };
    const [, , text] = this.#take(/^(["'])(.*?)\1(?=[\s)]|&&|\|\||$)/s) ?? [];
    if (text !== undefined) return { text, isQuoted: true };
    if (/^["']/.test(this.#rest)) throw new FilterError(`the quote of ${this.#rest} is not closed`);
    const bare = this.#bare();
    const isGlued = /(&&|\|\||,)\$[.[]/.test(bare) || (this.#hasGroups && count(bare, ')') > count(bare, '('));
    if (isGlued) throw new FilterError(`${bare} is malformed: put spaces between conditions, or the value in quotes`);
    return { text: bare, isQuoted: false };
  }
}
