/** Judges whether JSON is a record of `produce --json` or a value, and what a whole file has. */
import { isUtf8 } from 'node:buffer';
import { isText, NOT_TEXT, similarNames } from '../../base/index.ts';
import { isPlainObject, tryExactJson } from '../serde/index.ts';
import { jsonIn, RECORD_FIELDS } from './json-record.ts';
import { isBlank, JsonSplitter, type Item } from './json-splitter.ts';
import { chunksOf, cleanText, readLines } from './lines.ts';

const FIELDS = new Set(RECORD_FIELDS.map((name) => name.toLowerCase()));
const AS_TEXT = 'to send each line as one value, give the file the ending .txt';

/** `either` is an object such as `{"timestamp": 1, "value": 7}`, and `text` is no JSON. */
type Form = 'record' | 'either' | 'object' | 'other JSON' | 'text';

export const formOf = (bytes: Buffer): Form => judged(bytes).form;

function judged(bytes: Buffer, parsed?: unknown): { readonly form: Form; readonly json: unknown } {
  const json = parsed ?? (isUtf8(bytes) ? tryExactJson(bytes.toString()) : undefined);
  if (json === undefined) return { form: 'text', json };
  if (!isPlainObject(json)) return { form: 'other JSON', json };
  const names = Object.keys(json).map((name) => name.toLowerCase());
  if (!names.every((name) => FIELDS.has(name)) || !names.some((name) => name.startsWith('value')))
    return { form: 'object', json };
  return { form: names.some((name) => /^(key|headers|offset|value.)/.test(name)) ? 'record' : 'either', json };
}

/** The fields that make a value of what is probably meant as a record: one with a typing error, or from the export of another tool. */
export function strayFieldsOf(bytes: Buffer): string[] {
  const { form, json } = judged(bytes);
  if (form !== 'object' || !isPlainObject(json) || !('key' in json && 'value' in json)) return [];
  const stray = Object.keys(json).filter((name) => !FIELDS.has(name.toLowerCase()));
  const isMisspelt = stray.some(
    (name) => similarNames(name, ['headers', 'partition', 'timestamp'], () => 2).length > 0,
  );
  return isMisspelt || 'headers' in json || 'offset' in json ? stray : [];
}

export interface FileItem extends Item {
  /** `json` can be indented. `malformed` is a line without JSON between records, in a file that is not named as JSON. */
  readonly kind: 'record' | 'json' | 'line' | 'malformed';
  /** The parsed item, if it is JSON. */
  readonly json: unknown;
}

type Items = () => AsyncGenerator<Item[]>;

/** Divides a file as `ottla produce` does, in steps. Throws if it mixes records with values, or has another format. */
export async function* itemsOfFile(path: string, file: Buffer): AsyncGenerator<FileItem[]> {
  const [format] = /(?<=\.)(csv|tsv|xml|ya?ml)$/i.exec(path) ?? [];
  if (format !== undefined)
    throw new Error(`records cannot be in ${format.toUpperCase()}: write JSON lines; ${AS_TEXT}`);
  const [isJson, isJsonLines] = [/\.json$/i.test(path), /\.(jsonl|ndjson)$/i.test(path)];
  const [lines, values]: [Items, Items] = [() => linesOf(file), () => valuesOf(file)];
  const isSplit = (isJson || isJsonLines) && (await hasValues(isJson, lines, values));
  const items = isSplit ? values : lines;
  // The first item that is clearly one of the two decides for those that can be either.
  const first = await findItem(items, (bytes) => /^(record|object|other JSON)$/.test(formOf(bytes)));
  const hasRecords = first !== undefined && formOf(first.bytes) === 'record';
  for await (const some of items())
    yield some.map(({ bytes, line, json: parsed }) => {
      const { form, json } = judged(bytes, parsed);
      // Valid JSON has no zero byte.
      if (form === 'text' && !isText(bytes)) throw new Error(`line ${line}: ${NOT_TEXT}`);
      if (isSplit && form === 'text') refuseInvalid(bytes, line);
      if (first !== undefined && (hasRecords ? form === 'object' || form === 'other JSON' : form === 'record')) {
        const [record, value] = hasRecords ? [first.line, line] : [line, first.line];
        throw new Error(
          `line ${record} has a record, but line ${value} has a value: write each as {"key": …, "value": …}, without other fields`,
        );
      }
      if (form !== 'text')
        return { bytes, line, json, kind: hasRecords ? 'record' : isJson || isSplit ? 'json' : 'line' };
      if (isJson || isJsonLines) throw new Error(`line ${line} is not JSON; ${AS_TEXT}`);
      return { bytes, line, json, kind: hasRecords ? 'malformed' : 'line' };
    });
}

/** Throws the message of the parser. */
function refuseInvalid(bytes: Buffer, line: number): void {
  try {
    jsonIn(bytes);
  } catch (cause) {
    throw new Error(`line ${line}: ${(cause as Error).message}`, { cause });
  }
}

/** Whether a file is read as a list or as indented JSON, and not line by line. */
async function hasValues(isJson: boolean, lines: Items, values: Items): Promise<boolean> {
  const first = await findItem(lines, () => true);
  if (first === undefined) return false;
  if (isJson && (await findItem(lines, (_, at) => at > 0)) === undefined) return true;
  const startsWithValue = formOf(first.bytes) !== 'text';
  if (isJson !== startsWithValue) return isJson;
  const malformed = await findItem(values, (bytes) => formOf(bytes) === 'text').catch(() => first);
  return malformed === undefined;
}

async function findItem(items: Items, fits: (bytes: Buffer, at: number) => boolean): Promise<Item | undefined> {
  let at = 0;
  for await (const some of items()) {
    const found = some.find(({ bytes }) => fits(bytes, at++));
    if (found !== undefined) return found;
  }
  return undefined;
}

async function* linesOf(file: Buffer): AsyncGenerator<Item[]> {
  let line = 0;
  for await (const some of readLines(chunksOf(file), undefined, Infinity))
    yield some.map((bytes) => ({ bytes, line: ++line })).filter(({ bytes }) => !isBlank(bytes));
}

async function* valuesOf(file: Buffer): AsyncGenerator<Item[]> {
  const splitter = new JsonSplitter();
  try {
    for await (const chunk of cleanText(chunksOf(file), undefined)) yield splitter.add(chunk);
    yield splitter.end();
  } catch (cause) {
    throw new Error(`line ${splitter.line}: ${(cause as Error).message}`, { cause });
  }
}
