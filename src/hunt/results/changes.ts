/** Pairs a wrong value with the expected one, and finds out whether it has too much or too little. */
import { occurrences } from '../../base/index.ts';
import { columnsOf, textOf, type Row } from '../history/columns.ts';
import { lastOfKeys, type Difference, type ExpectedTopic } from './comparing.ts';
import type { Books, StoredRecord } from '../history/history.ts';

export interface Change {
  readonly expected: StoredRecord;
  readonly actual: StoredRecord;
  readonly isNumber: boolean;
  /** Whether a number has moved further from its start than in the calm runs, as a sum does that has a record twice. */
  readonly isBeyond: boolean;
  /** Between the expected number and the actual one. NaN unless both are numbers. */
  readonly distance: number;
  /** Whether the input has both values, so that the actual one is an older state and no sum. */
  readonly isOlder: boolean;
  /** Whether the number may be a sum of amounts with both signs, so that `isBeyond` says nothing. */
  readonly isSigned: boolean;
}

const NUMBERS = /-?\d+(?:\.\d+)?/g;

/** What can identify a record whose value has changed, the surest first. */
const handlesOf = (record: StoredRecord): string[] => [
  ...(record.key === null ? [] : [`key ${record.key}`]),
  `text ${textOf(record)?.replace(NUMBERS, '')}`,
  ...columnsOf(record).flatMap((word, column) => (column === 0 ? [] : `${column} ${word}`)),
];

export function changesOf({ topic, missing, unexpected }: Difference, ledger: Books): Change[] {
  const counts = occurrences(topic.records.flatMap(handlesOf));
  const finderIn = (records: readonly StoredRecord[]): ((like: StoredRecord) => StoredRecord | undefined) => {
    const owners = new Map(records.flatMap((record) => handlesOf(record).map((handle) => [handle, record] as const)));
    return (like) => owners.get(handlesOf(like).find((each) => counts.get(each) === 1 && owners.has(each)) ?? '');
  };
  const actualOf = finderIn(unexpected);
  const startOf = finderIn(ledger.linesAtStart.filter(({ topicName }) => topicName === topic.name));
  const inputs = ledger.stored.filter(({ topicName }) => topicName !== topic.name);
  const finalOf = finalsOf(topic, unexpected, ledger);
  const counting = countingColumns(topic, inputs.length);
  return missing.flatMap((expected) => {
    const actual = actualOf(expected) ?? finalOf.get(expected);
    if (actual === undefined) return [];
    const changed = changedColumns(topic, expected, actual);
    const column = changed.find((each) => counting.includes(each)) ?? changed[0];
    const [right = NaN, wrong = NaN, start = 0] = [expected, actual, startOf(expected)].map(
      (record) => record && numberIn(record, column),
    );
    const isNumber = !Number.isNaN(right + wrong);
    return {
      expected,
      actual,
      isNumber,
      isBeyond: Math.abs(wrong - start) > Math.abs(right - start),
      distance: Math.abs(wrong - right),
      // Getters, because they read all input, and only one change is explained.
      get isSigned() {
        return isNumber && !counting.includes(column ?? -1) && hasBothSigns(inputs);
      },
      get isOlder() {
        return column !== undefined && isOlderState(columnsOf(expected), columnsOf(actual), column, inputs);
      },
    };
  });
}

/** For each key whose records end with a wrong value, as running totals do: that record, by the expected last one. */
function finalsOf(
  { name, records }: ExpectedTopic,
  unexpected: readonly StoredRecord[],
  { stored }: Books,
): Map<StoredRecord, StoredRecord | undefined> {
  const wrong = new Set(unexpected);
  const lasts = lastOfKeys(stored.filter(({ topicName, key }) => topicName === name && key !== null));
  const byKey = new Map(lasts.filter((last) => wrong.has(last)).map((last) => [last.key, last]));
  return new Map(lastOfKeys(records).map((last) => [last, byKey.get(last.key)]));
}

/** The columns whose sum is the number of inputs. They show best whether a record is missing. */
function countingColumns({ records }: ExpectedTopic, inputs: number): number[] {
  const sums: number[] = [];
  for (const row of records.map(columnsOf))
    for (const [column, word] of row.entries()) sums[column] = (sums[column] ?? 0) + Number(word);
  return sums.flatMap((sum, column) => (sum === inputs ? column : []));
}

function changedColumns(topic: ExpectedTopic, expected: StoredRecord, actual: StoredRecord): number[] {
  const [right, wrong] = [columnsOf(expected), columnsOf(actual)];
  return (topic.columns ?? [...right.keys()]).filter((column) => column > 0 && right[column] !== wrong[column]);
}

/** A binary value of four or eight bytes is a number of Kafka's serializers. */
function numberIn(record: StoredRecord, column: number | undefined): number | undefined {
  const { value } = record;
  if (textOf(record) === undefined && value?.length === 4) return value.readInt32BE();
  if (textOf(record) === undefined && value?.length === 8) return Number(value.readBigInt64BE());
  const number = /(?:^|:)(-?\d+(?:\.\d+)?)$/.exec(columnsOf(record)[column ?? -1] ?? '')?.[1];
  return number === undefined ? undefined : Number(number);
}

/** Whether a column has positive and negative numbers. */
function hasBothSigns(records: readonly StoredRecord[]): boolean {
  const rows = records.map(columnsOf);
  const negative = new Set(rows.flatMap((row) => row.flatMap((word, column) => (Number(word) < 0 ? column : []))));
  return rows.some((row) => row.some((word, column) => negative.has(column) && Number(word) > 0));
}

function isOlderState(right: Row, wrong: Row, column: number, inputs: readonly StoredRecord[]): boolean {
  const rows = inputs.map(columnsOf);
  const names = right.filter((word, at) => word !== null && at !== column && word === wrong[at]);
  // The word that the fewest inputs have names the thing whose state this is.
  const [history = []] = names
    .map((name) => rows.filter((row) => row.includes(name)))
    .filter(({ length }) => length > 0)
    .sort((one, other) => one.length - other.length);
  const has = (row: Row | undefined, word: string | null = null): boolean => row?.includes(word, 1) === true;
  return has(history.at(-1), right[column]) && history.some((row) => has(row, wrong[column]));
}
