/** Pairs a wrong value with the expected one, and finds out whether it has too much or too little. */
import { occurrences } from '../base/index.ts';
import { columnsOf, textOf } from './columns.ts';
import type { Difference, ExpectedTopic } from './comparing.ts';
import type { Books, StoredRecord } from './ledger.ts';

export interface Change {
  readonly expected: StoredRecord;
  readonly actual: StoredRecord;
  /** Whether a number has moved further from its start than in the calm runs, as a sum does that has a record twice. */
  readonly isBeyond: boolean;
  /** Whether the input has both values, so that the actual one is an older state and no sum. */
  readonly isOlder: boolean;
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
  return missing.flatMap((expected) => {
    const actual = actualOf(expected);
    if (actual === undefined) return [];
    const column = changedColumn(topic, expected, actual);
    const [right = NaN, wrong = NaN, start = 0] = [expected, actual, startOf(expected)].map(
      (record) => record && numberIn(record, column),
    );
    return {
      expected,
      actual,
      isBeyond: Math.abs(wrong - start) > Math.abs(right - start),
      // A getter, because it reads all input, and only one change is explained.
      get isOlder() {
        return column !== undefined && isOlderState(columnsOf(expected), columnsOf(actual), column, inputs);
      },
    };
  });
}

function changedColumn(topic: ExpectedTopic, expected: StoredRecord, actual: StoredRecord): number | undefined {
  const [right, wrong] = [columnsOf(expected), columnsOf(actual)];
  return (topic.columns ?? [...right.keys()]).find((column) => column > 0 && right[column] !== wrong[column]);
}

/** A binary value of four or eight bytes is a number of Kafka's serializers. */
function numberIn(record: StoredRecord, column: number | undefined): number | undefined {
  const { value } = record;
  if (textOf(record) === undefined && value?.length === 4) return value.readInt32BE();
  if (textOf(record) === undefined && value?.length === 8) return Number(value.readBigInt64BE());
  const number = /(?:^|:)(-?\d+(?:\.\d+)?)$/.exec(columnsOf(record)[column ?? -1] ?? '')?.[1];
  return number === undefined ? undefined : Number(number);
}

type Row = readonly (string | null)[];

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
