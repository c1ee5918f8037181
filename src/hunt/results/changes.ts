/** Pairs a wrong value with the expected one. */
import { columnsOf, isNumber, textOf } from '../history/columns.ts';
import { RESULTS, type History, type StoredRecord } from '../history/history.ts';
import type { Difference, ExpectedTopic } from './comparing.ts';

export interface Change {
  readonly expected: StoredRecord;
  readonly actual: StoredRecord;
  /** The numbers that differ, with their value before the run. */
  readonly numbers: readonly { readonly right: number; readonly wrong: number; readonly start: number }[];
}

type Handle = (record: StoredRecord) => string | null | undefined;

const isUnique = (records: readonly StoredRecord[], handle: Handle): boolean =>
  new Set(records.map(handle).filter(Boolean)).size === records.length;

/** The columns of the value that are compared. */
const comparedIn = ({ columns, records }: ExpectedTopic): number[] =>
  (columns ?? [...columnsOf(records[0] as StoredRecord).keys()]).filter((column) => column > 0);

/**
 * What can say which record this is, the surest first: its key, or its names. A number counts only without those, because
 * the wrong total of one key can be the right total of another.
 */
function handlesOf({ topic, missing, unexpected }: Difference, { stored }: History): { lane: Handle; all: Handle[] } {
  const { name, records } = topic;
  const sample = columnsOf(records[0] as StoredRecord);
  const inputWords = new Set(stored.filter(({ topicName }) => topicName !== name).flatMap(columnsOf));
  const columns = comparedIn(topic);
  const names = columns.filter((column) => !isNumber(sample[column]));
  const wordsIn = (some: readonly StoredRecord[], column: number): string[] =>
    some.map((each) => columnsOf(each)[column] ?? '');
  const isId = (column: number): boolean => {
    const others = new Set(wordsIn(unexpected, column));
    const matches = wordsIn(missing, column).filter((word) => others.has(word));
    return matches.length >= Math.min(missing.length, unexpected.length);
  };
  const isFromInput = (column: number): number =>
    Number(wordsIn(records, column).every((word) => inputWords.has(word)));
  const ids = columns
    .filter((column) => !names.includes(column) && isId(column))
    .sort((one, other) => isFromInput(other) - isFromInput(one));
  const hasKeys = name !== RESULTS && (topic.columns?.includes(0) ?? true);
  // In `tea:91`, the name and the number are one word.
  const nameIn = (word: string | null = ''): string | undefined => word?.replace(/(?<=\D):-?[\d.]+$/, '');
  const by =
    (chosen: readonly number[]): Handle =>
    (record) => {
      const row = columnsOf(record);
      return JSON.stringify([hasKeys && record.key, ...chosen.map((column) => nameIn(row[column]))]);
    };
  const named = [by([]), by(names), ...names.map((column) => by([column]))].filter((each) => isUnique(records, each));
  const numbered = ids
    .map((column) => by([column]))
    .filter((each) => isUnique(records, each))
    .slice(0, 1);
  return { lane: hasKeys && sample[0] !== null ? by([]) : by(names), all: named.length > 0 ? named : numbered };
}

export function changesOf(difference: Difference, history: History): Change[] {
  const { topic, missing, unexpected } = difference;
  if (missing.length === 0 || unexpected.length === 0) return [];
  const { lane, all } = handlesOf(difference, history);
  const finderIn = (records: readonly StoredRecord[]): ((like: StoredRecord) => StoredRecord | undefined) => {
    const indexes = all.map((handle) => ({ handle, owners: new Map(records.map((each) => [handle(each), each])) }));
    return (like) => indexes.map(({ handle, owners }) => owners.get(handle(like))).find(Boolean);
  };
  const actualOf = finderIn(unexpected);
  const startOf = finderIn(history.linesAtStart.filter(({ topicName }) => topicName === topic.name));
  // Running totals have nothing that tells them apart, so only the last ones of a key are a pair.
  const lastsIn = (records: readonly StoredRecord[]): Map<unknown, StoredRecord> =>
    new Map(records.map((each) => [lane(each), each]));
  const expectedLasts = lastsIn(topic.records);
  const actualLasts = lastsIn(history.stored.filter(({ topicName }) => topicName === topic.name));
  const wrong = new Set(unexpected);
  const finalOf = (expected: StoredRecord): StoredRecord | undefined => {
    const last = expectedLasts.get(lane(expected)) === expected ? actualLasts.get(lane(expected)) : undefined;
    return last && wrong.has(last) ? last : undefined;
  };
  const columns = comparedIn(topic);
  return missing.flatMap((expected) => {
    const actual = actualOf(expected) ?? finalOf(expected);
    if (actual === undefined) return [];
    const [rights, wrongs, starts] = [expected, actual, startOf(expected)].map(
      (each) => each && numbersIn(each, columns),
    );
    const numbers = (rights ?? []).map((right, at) => ({
      right,
      wrong: wrongs?.[at] ?? NaN,
      start: starts?.[at] || 0,
    }));
    return { expected, actual, numbers: numbers.filter(({ right, wrong }) => Math.abs(wrong - right) > 0) };
  });
}

/** NaN for a word that is none. A binary value of four or eight bytes is a number of Kafka's serializers. */
function numbersIn(record: StoredRecord, columns: readonly number[]): number[] {
  const { value } = record;
  if (textOf(record) === undefined && value?.length === 4) return [value.readInt32BE()];
  if (textOf(record) === undefined && value?.length === 8) return [Number(value.readBigInt64BE())];
  const row = columnsOf(record);
  return columns.map((column) => Number(/(?:^|:)(-?\d+(?:\.\d+)?)$/.exec(row[column] ?? '')?.[1]));
}
