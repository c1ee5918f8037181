/** Judges whether JSON is a record of `produce --json` or a value, and what a whole file has. */
import { Readable } from 'node:stream';
import { similarNames } from '../../base/index.ts';
import { isPlainObject } from '../../services/serde/index.ts';
import { jsonIn, RECORD_FIELDS } from './json-record.ts';
import { isBlank, JsonSplitter, type Item } from './json-splitter.ts';
import { readLines } from './lines.ts';

const FIELDS = new Set(RECORD_FIELDS.map((name) => name.toLowerCase()));
const AS_TEXT = 'to send each line as one value, give the file the ending .txt';

/** `either` is an object such as `{"timestamp": 1, "value": 7}`, and `text` is no JSON. */
type Form = 'record' | 'either' | 'object' | 'other JSON' | 'text';

export function formOf(bytes: Buffer): Form {
  let json: unknown;
  try {
    json = jsonIn(bytes);
  } catch {
    return 'text';
  }
  if (!isPlainObject(json)) return 'other JSON';
  const names = Object.keys(json).map((name) => name.toLowerCase());
  if (!names.every((name) => FIELDS.has(name)) || !names.some((name) => name.startsWith('value'))) return 'object';
  return names.some((name) => /^(key|headers|offset|value.)/.test(name)) ? 'record' : 'either';
}

/** The fields that make a value of what is probably meant as a record: one with a typing error, or from the export of another tool. */
export function strayFieldsOf(bytes: Buffer): string[] {
  const json = formOf(bytes) === 'object' ? jsonIn(bytes) : undefined;
  if (!isPlainObject(json) || !('key' in json && 'value' in json)) return [];
  const stray = Object.keys(json).filter((name) => !FIELDS.has(name.toLowerCase()));
  const isMisspelt = stray.some(
    (name) => similarNames(name, ['headers', 'partition', 'timestamp'], () => 2).length > 0,
  );
  return isMisspelt || 'headers' in json || 'offset' in json ? stray : [];
}

export interface FileItem extends Item {
  /** `json` can be indented. `malformed` is a line without JSON in a file of JSON. */
  readonly kind: 'record' | 'json' | 'line' | 'malformed';
}

/** Divides a file as `ottla produce` does. Rejects if it mixes records with values, or has another format. */
export async function itemsOfFile(path: string, text: string): Promise<FileItem[]> {
  const [format] = /(?<=\.)(csv|tsv|xml|ya?ml)$/i.exec(path) ?? [];
  if (format !== undefined)
    throw new Error(`records cannot be in ${format.toUpperCase()}: write JSON lines; ${AS_TEXT}`);
  const all: Buffer[] = [];
  for await (const some of readLines(Readable.from([Buffer.from(text)]), 'utf-8')) all.push(...some);
  const lines = all.flatMap((bytes, at) => (isBlank(bytes) ? [] : { bytes, line: at + 1, form: formOf(bytes) }));
  const [isJson, isJsonLines] = [/\.json$/i.test(path), /\.(jsonl|ndjson)$/i.test(path)];
  const startsWithValue = lines[0]?.form !== 'text';
  const whole = isJson || (isJsonLines && !startsWithValue) ? jsonValuesOf(all) : undefined;
  if (typeof whole === 'string' && isJson && (!startsWithValue || lines.length === 1)) throw new Error(whole);
  const items = Array.isArray(whole) ? whole : lines;
  const [record, value] = [/^record$/, /^(object|other JSON)$/].map((form) =>
    items.find((each) => form.test(each.form)),
  );
  if (record !== undefined && value !== undefined)
    throw new Error(
      `line ${record.line} has a record, but line ${value.line} has a value: write each as {"key": …, "value": …}, without other fields`,
    );
  if (isJsonLines && items.length > 1 && items.every(({ form }) => form === 'text'))
    throw new Error(`no line is JSON; ${AS_TEXT}`);
  const hasJson = isJson || isJsonLines || record !== undefined;
  const kindOf = (form: Form): FileItem['kind'] => {
    if (form === 'text') return hasJson ? 'malformed' : 'line';
    return record === undefined ? (isJson || items === whole ? 'json' : 'line') : 'record';
  };
  return items.map(({ bytes, line, form }) => ({ bytes, line, kind: kindOf(form) }));
}

/** The values of indented JSON or of a list, or the first mistake. */
function jsonValuesOf(lines: readonly Buffer[]): (Item & { readonly form: Form })[] | string {
  const splitter = new JsonSplitter();
  const end = Buffer.from('\n');
  let line: number | undefined;
  try {
    return [...splitter.add(Buffer.concat(lines.flatMap((each) => [each, end]))), ...splitter.end()].map((item) => {
      const form = formOf(item.bytes);
      line = item.line;
      if (form === 'text') jsonIn(item.bytes);
      return { ...item, form };
    });
  } catch (cause) {
    return `line ${line ?? splitter.line}: ${(cause as Error).message}`;
  }
}
