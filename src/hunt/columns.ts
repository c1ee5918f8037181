/** The parts of records that are equal in all calm runs. Column 0 is the key, and the others are the words of the value. */
import { KEPT_BYTES, RESULTS, type Written } from './ledger.ts';

const WORDS = /-?[\p{L}\p{N}_]+(?:[.:@+-][\p{L}\p{N}_]+)*/gu;
const TIME = /^\d{4}-\d\d-\d\d|^\d\d?:\d\d/;
const MAX_WORDS = 200;
const MIN_SERIALS = 4;

/** Undefined for a binary value. A value that was cut can end within a character. */
export function textOf({ value }: Written): string | undefined {
  const text = value?.toString() ?? '';
  return /[\0-\b\ufffd]/.test(value?.length === KEPT_BYTES ? text.slice(0, -3) : text) ? undefined : text;
}

export function columnsOf(record: Written): (string | null)[] {
  const words = textOf(record)?.match(WORDS) ?? [];
  return [record.key, ...words.slice(0, record.value?.length === KEPT_BYTES ? -1 : MAX_WORDS)];
}

export const isTime = (word: string | null | undefined): boolean => TIME.test(word ?? '');

export function haveSameItems<T>(lists: readonly (readonly T[])[]): boolean {
  const texts = lists.map((list) => JSON.stringify(list.toSorted()));
  return texts.every((text) => text === texts[0]);
}

/**
 * The columns that a fault may change, although the calm runs agree in them: a date or a time that is not from the input, and a
 * serial number at the start of a line, because a database skips a number for each insert that it rejects.
 */
export function incidentalColumns(records: readonly Written[], inputText: string): Set<number> {
  const rows = records.map(columnsOf);
  const columns = new Set<number>();
  for (const [column, word] of (rows[0] ?? []).entries())
    if (isTime(word) && !inputText.includes(word ?? '')) columns.add(column);
  const numbers = rows.map((row) => Number(row[1])).sort((one, other) => one - other);
  const isSerial = rows.length >= MIN_SERIALS && numbers.every((number, at) => number === at + 1);
  const needsNumber = (): boolean => new Set(rows.map((row) => row.slice(2).join(' '))).size < rows.length;
  if (records[0]?.topicName === RESULTS && isSerial && !needsNumber()) columns.add(1);
  return columns;
}

/** @param runs the same number of records from each calm run */
export function stableColumns(runs: readonly (readonly Written[])[], incidental: ReadonlySet<number>): number[] {
  const tables = runs.map((records) => records.map(columnsOf));
  const width = tables.flat().reduce((most, { length }) => Math.max(most, length), 0);
  const all = Array.from({ length: width }, (_, column) => column).filter((column) => !incidental.has(column));
  // A counter has the same values in each run, but may give them to other records. So the columns with names come first.
  const isNumber = (column: number): number => Number(/^-?[\d.]+$/.test(tables[0]?.[0]?.[column] ?? '') && column > 0);
  const stable: number[] = [];
  let classes = tables.map((rows) => rows.map(() => 0));
  for (const column of all.sort((one, other) => isNumber(one) - isNumber(other))) {
    const ids = new Map<string, number>();
    const idOf = (text: string): number => ids.get(text) ?? ids.set(text, ids.size).size - 1;
    const finer = tables.map((rows, run) => rows.map((row, at) => idOf(`${classes[run]?.[at]} ${row[column]}`)));
    if (!haveSameItems(finer)) continue;
    classes = finer;
    stable.push(column);
  }
  return stable.sort((one, other) => one - other);
}
