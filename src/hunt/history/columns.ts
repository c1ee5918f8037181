/** The parts of records that are equal in all calm runs. Column 0 is the key, and the others are the words of the value. */
import { isReadable } from '../../base/index.ts';
import { KEPT_BYTES, RESULTS, type Written } from './history.ts';

const WORDS = /-?[\p{L}\p{N}_]+(?:[.:@+-][\p{L}\p{N}_]+)*/gu;
const TIME = /^\d{4}-\d\d-\d\d|^\d\d?:\d\d/;
const MAX_WORDS = 1_000;
const MIN_SERIALS = 4;

/** Undefined for a binary value. A value that was cut can end within a character. */
export function textOf({ value }: Written): string | undefined {
  return value === null || isReadable(value, value.length === KEPT_BYTES) ? (value?.toString() ?? '') : undefined;
}

export type Row = readonly (string | null)[];

export function columnsOf(record: Written): Row {
  const words = textOf(record)?.match(WORDS) ?? [];
  return [record.key, ...words.slice(0, record.value?.length === KEPT_BYTES ? -1 : MAX_WORDS)];
}

export const isNumber = (word: string | null | undefined): boolean => /^-?\d+(\.\d+)?$/.test(word ?? '');

export const isTime = (word: string | null | undefined): boolean => TIME.test(word ?? '');

export function haveSameItems<T>(lists: readonly (readonly T[])[]): boolean {
  const texts = lists.map((list) => JSON.stringify(list.toSorted()));
  return texts.every((text) => text === texts[0]);
}

/** The columns that number the rows from 1 on, in any order. */
function numberingColumns(rows: readonly Row[]): number[] {
  const isNumbering = (column: number): boolean =>
    rows
      .map((row) => Number(row[column]))
      .sort((one, other) => one - other)
      .every((number, at) => number === at + 1);
  return rows.length < MIN_SERIALS ? [] : [...(rows[0] ?? []).keys()].slice(1).filter(isNumbering);
}

/**
 * The columns that a fault may change, although the calm runs agree in them: a date or a time that is not from the input, and a
 * serial number, because a database uses one up for each insert that it repeats or rejects.
 */
export function incidentalColumns(
  records: readonly Written[],
  inputs: readonly Written[],
  mayHaveSerials: boolean,
): Set<number> {
  const rows = records.map(columnsOf);
  const inputText = inputs.map(({ key, value }) => `${key} ${value?.toString()}`).join('\n');
  const columns = new Set<number>();
  for (const [column, word] of (rows[0] ?? []).entries())
    if (isTime(word) && !inputText.includes(word ?? '')) columns.add(column);
  if (!mayHaveSerials || records[0]?.topicName !== RESULTS) return columns;
  // Behind the start of a line, such numbers can also be counts, or amounts of the input.
  const isSerial = (column: number): boolean =>
    column === 1 || (rows.length >= inputs.length && numberingColumns(inputs.map(columnsOf)).length === 0);
  const serials = numberingColumns(rows).filter(isSerial);
  const others = rows.map((row) => row.filter((_, column) => column > 0 && !serials.includes(column)).join(' '));
  return new Set(others).size < rows.length ? columns : new Set([...columns, ...serials]);
}

/** @param runs the same number of records from each calm run */
export function stableColumns(runs: readonly (readonly Written[])[], incidental: ReadonlySet<number>): number[] {
  const tables = runs.map((records) => records.map(columnsOf));
  const width = tables.flat().reduce((most, { length }) => Math.max(most, length), 0);
  const all = Array.from({ length: width }, (_, column) => column).filter((column) => !incidental.has(column));
  // A counter has the same values in each run, but may give them to other records. So the columns with names come first.
  const rankOf = (column: number): number => Number(column > 0 && isNumber(tables[0]?.[0]?.[column]));
  const stable: number[] = [];
  let classes = tables.map((rows) => rows.map(() => 0));
  for (const column of all.sort((one, other) => rankOf(one) - rankOf(other))) {
    const ids = new Map<string, number>();
    const idOf = (text: string): number => ids.get(text) ?? ids.set(text, ids.size).size - 1;
    const finer = tables.map((rows, run) => rows.map((row, at) => idOf(`${classes[run]?.[at]} ${row[column]}`)));
    if (!haveSameItems(finer)) continue;
    classes = finer;
    stable.push(column);
  }
  return stable.sort((one, other) => one - other);
}
