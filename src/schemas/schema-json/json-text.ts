/**
 * JSON for the stored text of schemas: objects keep the order of all keys, numbers keep their text. JSON.parse does neither, and
 * the ids of schemas depend on the text. Limits are those of Jackson, which Confluent's registry uses.
 */
import { printParseErrorCode, visit, type JSONVisitor } from 'jsonc-parser';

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

/**
 * Parses a text with exactly one value. Throws JsonSyntaxError. A repeated key keeps its first position and gets the last value.
 */
export function parseJson(text: string, { comments = false }: { readonly comments?: boolean } = {}): Json {
  const root: Json[] = [];
  const open: (Json[] | Map<string, Json>)[] = [root];
  let key = '';
  const add = (value: Json): void => {
    if (open.length - 1 > MAX_DEPTH) throw new JsonSyntaxError(`nested more than ${MAX_DEPTH} levels deep`);
    const parent = open.at(-1);
    if (Array.isArray(parent)) parent.push(value);
    else parent?.set(key, value);
  };
  const begin = (container: Json[] | Map<string, Json>): void => {
    add(container);
    open.push(container);
  };
  const visitor: JSONVisitor = {
    onObjectBegin: () => begin(new Map()),
    onArrayBegin: () => begin([]),
    onObjectEnd: () => void open.pop(),
    onArrayEnd: () => void open.pop(),
    onObjectProperty: (name) => void (key = name),
    onLiteralValue: (value: string | number | boolean | null, offset, length) =>
      add(typeof value === 'number' ? numberOf(text.slice(offset, offset + length)) : value),
    onError(code, offset, _, line, column) {
      const found = offset < text.length ? `character ('${text.charAt(offset)}')` : 'end-of-input';
      const reason = printParseErrorCode(code)
        .replace(/(?<=.)[A-Z]/g, ' $&')
        .toLowerCase();
      throw new JsonSyntaxError(`Unexpected ${found}: ${reason} at [line: ${line + 1}, column: ${column + 1}]`);
    },
  };
  visit(text, visitor, { disallowComments: !comments });
  return root[0] ?? null;
}

function numberOf(text: string): JsonNumber {
  if (text.length > MAX_NUMBER_LENGTH)
    throw new JsonSyntaxError(`a number has more than ${MAX_NUMBER_LENGTH} characters`);
  return new JsonNumber(text);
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
