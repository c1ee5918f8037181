import { isUtf8 } from 'node:buffer';
import { isoTime } from '../../base/index.ts';
import { decodedJson, type Decoded } from '../../schemas/serde/index.ts';
import { jsonOf, LF, type ShownRecord } from '../../schemas/readable-records/index.ts';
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

type Piece = Buffer | string;
type Field = (record: ShownRecord) => Piece;

const NULL = 'null';
/** The range of JavaScript's dates, ms. */
const MAX_TIME_MS = 8.64e15;

const content = (bytes: Buffer | null, decoded: Decoded | undefined): Piece =>
  decoded === undefined ? (bytes ?? NULL) : decodedJson(decoded);

/** Faster than `Buffer.concat`, which would need a buffer for each text. */
function joined(pieces: readonly Piece[]): Buffer {
  if (pieces.every((piece) => typeof piece === 'string')) return Buffer.from(pieces.join(''));
  // A UTF-16 unit has at most three bytes.
  const output = Buffer.allocUnsafe(
    pieces.reduce((sum, piece) => sum + piece.length * (typeof piece === 'string' ? 3 : 1), 0),
  );
  let end = 0;
  for (const piece of pieces)
    if (piece === '\n') output[end++] = LF;
    else if (typeof piece === 'string') end += output.write(piece, end);
    else {
      output.set(piece, end);
      end += piece.length;
    }
  return output.subarray(0, end);
}

/** The letters are those of kcat, plus `v` and `d` of rpk. */
const FIELDS: Readonly<Record<string, Field>> = {
  t: ({ topic }) => topic,
  p: ({ partition }) => String(partition),
  o: ({ offset }) => String(offset),
  T: ({ timestampMs }) => String(timestampMs),
  d: ({ timestampMs }) => (Math.abs(timestampMs) > MAX_TIME_MS ? String(timestampMs) : isoTime(timestampMs)),
  k: ({ key, decodedKey }) => content(key, decodedKey),
  v: ({ value, decodedValue }) => content(value, decodedValue),
  h: ({ headers }) => joined(headers.flatMap(({ key, value }, at) => [`${at > 0 ? ',' : ''}${key}=`, value ?? NULL])),
  '%': () => '%',
};

export const FIELD_NAMES = '%v value, %k key, %h headers, %t topic, %p partition, %o offset, %d time, %T time in ms';

/** Throws UsageError. @param isTerminal whether the control characters in records are escaped */
export function templateFormat(template: string, isTerminal: boolean): Format {
  const fields = template
    .split(/(%.?)/s)
    .filter((piece) => piece !== '')
    .map((piece): Field => {
      if (!piece.startsWith('%')) return () => piece;
      const field = FIELDS[piece === '%s' ? 'v' : piece.slice(1)];
      if (field === undefined) throw new UsageError(`--format has no field ${piece}: use ${FIELD_NAMES}, or %%`);
      return isTerminal ? (record) => escaped(field(record)) : field;
    });
  return (records) => {
    const pieces: Piece[] = [];
    for (const record of records) for (const field of fields) pieces.push(field(record));
    return joined(pieces);
  };
}

function escaped(piece: Piece): string {
  if (typeof piece === 'string' || isUtf8(piece)) return printable(piece.toString());
  return piece
    .toString('latin1')
    .replace(/[^ -~]/g, (each) => `\\x${each.charCodeAt(0).toString(16).padStart(2, '0')}`);
}

const ESCAPES: Readonly<Record<string, string>> = { n: '\n', r: '\r', t: '\t', 0: '\0', '\\': '\\' };

/** Reads `\t` and the like in the value of a flag, because shells make them hard to type. */
export const unescaped = (flag: string): string =>
  flag.replace(/\\(.)/g, (all, letter: string) => ESCAPES[letter] ?? all);
