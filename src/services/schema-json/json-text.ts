/**
 * JSON for the stored text of schemas: objects keep the order of all keys, numbers keep their text. JSON.parse does neither, and
 * the ids of schemas depend on the text. Limits are those of Jackson, which Confluent's registry uses.
 */

export type Json = null | boolean | string | JsonNumber | readonly Json[] | JsonObject;
export type JsonObject = ReadonlyMap<string, Json>;

export class JsonNumber {
  /** As written. */
  readonly text: string;

  constructor(text: string) {
    this.text = text;
  }

  get isInteger(): boolean {
    return !/[.eE]/.test(this.text);
  }

  get value(): number {
    return Number(this.text);
  }
}

export const isJsonObject = (value: Json | undefined): value is JsonObject => value instanceof Map;
/** The property, if it is a string. */
export function stringAt(json: JsonObject, key: string): string | undefined {
  const value = json.get(key);
  return typeof value === 'string' ? value : undefined;
}

export const isJsonArray = (value: Json | undefined): value is readonly Json[] => Array.isArray(value);

/** Thrown by `parseJson`; the message contains the unexpected text and its position. */
export class JsonSyntaxError extends Error {
  override name = 'JsonSyntaxError';
}

const MAX_DEPTH = 1000;
const MAX_NUMBER_LENGTH = 1000;
const NUMBER = /-?(?:0|[1-9]\d*)(?:\.\d+)?(?:[eE][+-]?\d+)?/y;
const WORD = /(?:null|true|false)\b/y;
const SPACE = /[ \t\r\n]*/y;
const SPACE_AND_COMMENTS = /(?:[ \t\r\n]|\/\/[^\r\n]*|\/\*[^]*?\*\/)*/y;
const SPACE_CODE = 0x20;
const SLASH_CODE = 0x2f;
/** Characters of a string that stand for themselves. */
const PLAIN = /[^"\\\u0000-\u001f]*/y;
const ESCAPES: Readonly<Record<string, string>> = { b: '\b', f: '\f', n: '\n', r: '\r', t: '\t' };

/**
 * Parses a text with exactly one value. Throws JsonSyntaxError. A repeated key keeps its first position and gets the last value.
 */
export function parseJson(text: string, { comments = false }: { readonly comments?: boolean } = {}): Json {
  const parser = new Parser(text, comments ? SPACE_AND_COMMENTS : SPACE);
  const value = parser.value(0);
  parser.end();
  return value;
}

class Parser {
  readonly #text: string;
  readonly #space: RegExp;
  #at = 0;

  constructor(text: string, space: RegExp) {
    this.#text = text;
    this.#space = space;
  }

  value(depth: number): Json {
    if (depth > MAX_DEPTH) throw new JsonSyntaxError(`nested more than ${MAX_DEPTH} levels deep`);
    switch (this.#next()) {
      case '{':
        return this.#object(depth + 1);
      case '[':
        return this.#array(depth + 1);
      case '"':
        return this.#string();
      default:
        return this.#wordOrNumber();
    }
  }

  end(): void {
    if (this.#next() !== undefined) throw this.#unexpected('the end');
  }

  #object(depth: number): JsonObject {
    const object = new Map<string, Json>();
    this.#at++;
    if (this.#takes('}')) return object;
    do {
      if (this.#next() !== '"') throw this.#unexpected('a field name');
      const key = this.#string();
      if (!this.#takes(':')) throw this.#unexpected("':'");
      object.set(key, this.value(depth));
    } while (this.#takes(','));
    if (!this.#takes('}')) throw this.#unexpected("',' or '}'");
    return object;
  }

  #array(depth: number): Json[] {
    const array: Json[] = [];
    this.#at++;
    if (this.#takes(']')) return array;
    do array.push(this.value(depth));
    while (this.#takes(','));
    if (!this.#takes(']')) throw this.#unexpected("',' or ']'");
    return array;
  }

  #string(): string {
    this.#at++;
    let value = '';
    for (;;) {
      value += this.#match(PLAIN);
      const end = this.#text[this.#at];
      if (end === '"') {
        this.#at++;
        return value;
      }
      if (end !== '\\') throw this.#unexpected("'\"'");
      value += this.#escape();
    }
  }

  #escape(): string {
    const kind = this.#text[this.#at + 1] ?? '';
    if (kind === 'u') {
      const hex = this.#text.slice(this.#at + 2, this.#at + 6);
      if (!/^[\da-fA-F]{4}$/.test(hex)) throw this.#unexpected('an escape');
      this.#at += 6;
      return String.fromCharCode(parseInt(hex, 16));
    }
    if (!'"\\/bfnrt'.includes(kind) || kind === '') throw this.#unexpected('an escape');
    this.#at += 2;
    return ESCAPES[kind] ?? kind;
  }

  #wordOrNumber(): Json {
    const word = this.#match(WORD);
    if (word !== '') return word === 'null' ? null : word === 'true';
    const text = this.#match(NUMBER);
    if (text === '' || /[\w.]/.test(this.#text[this.#at] ?? '')) throw this.#unexpected('a value');
    if (text.length > MAX_NUMBER_LENGTH)
      throw new JsonSyntaxError(`a number has more than ${MAX_NUMBER_LENGTH} characters`);
    return new JsonNumber(text);
  }

  /** The next character after white space; undefined at the end. */
  #next(): string | undefined {
    // White space and comments begin with one of these characters; compact text contains neither.
    const code = this.#text.charCodeAt(this.#at);
    if (code <= SPACE_CODE || code === SLASH_CODE) this.#match(this.#space);
    return this.#text[this.#at];
  }

  #takes(character: string): boolean {
    if (this.#next() !== character) return false;
    this.#at++;
    return true;
  }

  #match(pattern: RegExp): string {
    pattern.lastIndex = this.#at;
    if (!pattern.test(this.#text)) return '';
    const start = this.#at;
    this.#at = pattern.lastIndex;
    return this.#text.slice(start, this.#at);
  }

  #unexpected(wanted: string): JsonSyntaxError {
    const found = this.#text[this.#at];
    const before = this.#text.slice(0, this.#at).split('\n');
    const place = `line: ${before.length}, column: ${(before.at(-1) ?? '').length + 1}`;
    return new JsonSyntaxError(
      `${found === undefined ? 'Unexpected end-of-input' : `Unexpected character ('${found}')`}: expected ${wanted} at [${place}]`,
    );
  }
}

/** A copy in which all objects have sorted keys. */
export function sortedJson(json: Json): Json {
  if (isJsonArray(json)) return json.map(sortedJson);
  if (!isJsonObject(json)) return json;
  return new Map([...json].sort(([a], [b]) => (a < b ? -1 : 1)).map(([key, value]) => [key, sortedJson(value)]));
}

/** Compact text, without escapes that JSON does not need, as Jackson writes it. */
export function printJson(value: Json, number: (value: JsonNumber) => string = ({ text }) => text): string {
  if (value === null || typeof value === 'boolean') return String(value);
  if (typeof value === 'string') return printString(value);
  if (value instanceof JsonNumber) return number(value);
  if (isJsonArray(value)) return `[${value.map((element) => printJson(element, number)).join(',')}]`;
  if (isJsonObject(value))
    return `{${[...value].map(([key, element]) => `${printString(key)}:${printJson(element, number)}`).join(',')}}`;
  return '';
}

/** JSON.stringify with Jackson's upper-case digits in escapes. An escaped backslash does not begin another escape. */
function printString(value: string): string {
  const text = JSON.stringify(value);
  if (!text.includes('\\u00')) return text;
  return text.replace(/\\(?:u00([\da-f]{2})|.)/g, (escape, digits?: string) =>
    digits === undefined ? escape : `\\u00${digits.toUpperCase()}`,
  );
}

/** A number as Java prints it as a BigDecimal: `1e3` becomes `1E+3`, and `0.00000001` becomes `1E-8`. */
export function printDecimal({ text, isInteger }: JsonNumber): string {
  if (isInteger) return text === '-0' ? '0' : text;
  const [, minus = '', whole = '', fraction = '', exponent = '0'] =
    /^(-?)(\d+)(?:\.(\d+))?(?:[eE](.+))?$/.exec(text) ?? [];
  const digits = (whole + fraction).replace(/^0+(?=\d)/, '');
  const scale = fraction.length - Number(exponent);
  const magnitude = digits.length - 1 - scale;
  const sign = digits === '0' || /^0+$/.test(digits) ? '' : minus;
  if (scale < 0 || magnitude < -6) {
    const rest = digits.length > 1 ? `.${digits.slice(1)}` : '';
    return `${sign}${digits.slice(0, 1)}${rest}E${magnitude > 0 ? '+' : ''}${magnitude}`;
  }
  if (scale === 0) return sign + digits;
  const padded = digits.padStart(scale + 1, '0');
  return `${sign}${padded.slice(0, -scale)}.${padded.slice(-scale)}`;
}
