/** Fields of records as columns, and as CSV. */
import { isoTime, isText } from '../../base/index.ts';
import { plainOf } from '../serde/index.ts';
import { headersNamed, textOf } from './filter/conditions.ts';
import { FilterError, readPath, valuesAt, type FieldPath } from './filter/field-path.ts';
import { contentOf, type ShownRecord } from './shown-record.ts';

const MAX_COLUMNS = 20;
/** The range of JavaScript's dates, ms. */
const MAX_TIME_MS = 8.64e15;

export interface Column {
  readonly title: string;
  /** Null if the record lacks the field. */
  readonly cell: (record: ShownRecord) => string | null;
  /** Set if it shows a field of this part. */
  readonly part?: FieldPath['part'] | undefined;
}

function readColumn(text: string): [cell: Column['cell'], rest: string, part?: Column['part']] {
  const [header, quoted, plain] = /^header:(?:"([^"]+)"|([^\s,"]+))?/i.exec(text) ?? [];
  if (header !== undefined) {
    const name = quoted ?? plain;
    if (name === undefined) throw new FilterError('header: needs a name, such as header:trace');
    const valuesOf = headersNamed(name);
    // Frameworks append a header again at each failure, so the last one counts.
    return [(record) => textOrBase64(valuesOf(record).at(-1) ?? null), text.slice(header.length)];
  }
  const [path, rest] = readPath(text);
  const cell: Column['cell'] = (record) => {
    const values = valuesAt(record, path).map(plainOf);
    return values.length === 0 ? null : (textOf(values.length === 1 ? values[0] : values) ?? null);
  };
  return [cell, rest, path.part];
}

/** Reads fields and headers that are separated by commas or spaces, such as `$.items[0].sku, header:trace`. Throws FilterError. */
export function parseColumns(list: string): Column[] {
  const columns: Column[] = [];
  for (let text = list; (text = text.replace(/^[\s,]+/, '')) !== '';) {
    const [cell, rest, part] = readColumn(text);
    if (columns.push({ title: text.slice(0, text.length - rest.length), cell, part }) > MAX_COLUMNS)
      throw new FilterError(`there can be at most ${MAX_COLUMNS} columns`);
    text = rest;
  }
  return columns;
}

const textOrBase64 = (bytes: Buffer | null): string | null =>
  bytes === null ? null : isText(bytes) ? bytes.toString() : `base64:${bytes.toString('base64')}`;

const FIRST_COLUMNS: readonly Column[] = [
  { title: 'topic', cell: ({ topic }) => topic },
  { title: 'partition', cell: ({ partition }) => String(partition) },
  { title: 'offset', cell: ({ offset }) => String(offset) },
  { title: 'time', cell: ({ timestampMs: ms }) => (Math.abs(ms) > MAX_TIME_MS ? String(ms) : isoTime(ms)) },
  { title: 'key', cell: ({ key, decodedKey }) => textOrBase64(contentOf(key, decodedKey)) },
];
const VALUE: Column = {
  title: 'value',
  cell: ({ value, decodedValue }) => textOrBase64(contentOf(value, decodedValue)),
};

/** Spreadsheets also split at semicolons, tabs and line ends, whatever the quotes, if their locale expects another separator. */
const FORMULA_START =
  /(^|[;\t\r\n])(?=[ "\p{Zs}\p{Cf}\0-\x08]{0,200}[=+\-@\uff1d\uff0b\uff0d\uff20])|^(?=[ "\p{Zs}\p{Cf}\0-\x08]{200})/gu;

/** An apostrophe keeps a spreadsheet from taking text for a formula. */
function csvCell(text: string | null): string {
  if (text === null || /^-?\d+(\.\d+)?$/.test(text)) return text ?? '';
  return `"${text.replace(FORMULA_START, "$1'").replaceAll('"', '""')}"`;
}

const csvLine = (cells: readonly (string | null)[]): string => `${cells.map(csvCell).join()}\r\n`;

/** The lines of a file by RFC 4180: the place, time and key of each record, then the fields, or without fields the value. */
export function csvOf(fields: readonly Column[]): {
  readonly head: string;
  readonly line: (record: ShownRecord) => string;
} {
  const columns = [...FIRST_COLUMNS, ...(fields.length === 0 ? [VALUE] : fields)];
  return {
    head: csvLine(columns.map(({ title }) => title)),
    line: (record) => csvLine(columns.map(({ cell }) => cell(record))),
  };
}
