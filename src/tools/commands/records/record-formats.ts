import { isUtf8 } from 'node:buffer';
import { isoTime } from '../../../base/index.ts';
import { contentOf, jsonOf, type ShownRecord } from '../../readable-records/index.ts';
import { printable, printableLines } from '../output/text.ts';
import { UsageError } from '../session/arguments.ts';

/** Returns the output for records, with its line ends. */
export type Format = (records: readonly ShownRecord[]) => Buffer;

/** One JSON object in each line, from which `produce --json` restores every byte. */
export const jsonFormat: Format = (records) =>
  Buffer.from(records.map((record) => `${printable(jsonOf(record))}\n`).join(''));

export const csvFormat =
  (lineOf: (record: ShownRecord) => string, isTerminal: boolean): Format =>
  (records) => {
    const lines = records.map(lineOf).join('');
    return Buffer.from(isTerminal ? printableLines(lines) : lines);
  };

type Field = (record: ShownRecord) => Buffer;

const NULL = Buffer.from('null');
/** The range of JavaScript's dates, ms. */
const MAX_TIME_MS = 8.64e15;

const text = (value: string | number): Buffer => Buffer.from(String(value));

/** The letters are those of kcat, plus `v` and `d` of rpk. */
const FIELDS: Readonly<Record<string, Field>> = {
  t: ({ topic }) => text(topic),
  p: ({ partition }) => text(partition),
  o: ({ offset }) => text(offset),
  T: ({ timestampMs }) => text(timestampMs),
  d: ({ timestampMs }) => text(Math.abs(timestampMs) > MAX_TIME_MS ? timestampMs : isoTime(timestampMs)),
  k: ({ key, decodedKey }) => contentOf(key, decodedKey) ?? NULL,
  v: ({ value, decodedValue }) => contentOf(value, decodedValue) ?? NULL,
  h: ({ headers }) =>
    Buffer.concat(headers.flatMap(({ key, value }, at) => [text(`${at > 0 ? ',' : ''}${key}=`), value ?? NULL])),
  '%': () => text('%'),
};

export const FIELD_NAMES = '%v value, %k key, %h headers, %t topic, %p partition, %o offset, %d time, %T time in ms';

/** Throws UsageError. @param isTerminal whether the control characters in records are escaped */
export function templateFormat(template: string, isTerminal: boolean): Format {
  const fields = template
    .split(/(%.?)/s)
    .filter((piece) => piece !== '')
    .map((piece): Field => {
      const literal = text(piece);
      if (!piece.startsWith('%')) return () => literal;
      const field = FIELDS[piece === '%s' ? 'v' : piece.slice(1)];
      if (field === undefined) throw new UsageError(`--format has no field ${piece}: use ${FIELD_NAMES}, or %%`);
      return isTerminal ? (record) => escaped(field(record)) : field;
    });
  return (records) => {
    const pieces: Buffer[] = [];
    for (const record of records) for (const field of fields) pieces.push(field(record));
    return Buffer.concat(pieces);
  };
}

function escaped(bytes: Buffer): Buffer {
  if (isUtf8(bytes)) return text(printable(bytes.toString()));
  return text(
    bytes.toString('latin1').replace(/[^ -~]/g, (each) => `\\x${each.charCodeAt(0).toString(16).padStart(2, '0')}`),
  );
}

const ESCAPES: Readonly<Record<string, string>> = { n: '\n', r: '\r', t: '\t', 0: '\0', '\\': '\\' };

/** Reads `\t` and the like in the value of a flag, because shells make them hard to type. */
export const unescaped = (flag: string): string =>
  flag.replace(/\\(.)/g, (all, letter: string) => ESCAPES[letter] ?? all);
