/** Relates results to the input by their words, also where one result stands for many records, as a total does. */
import { placeKey } from '../../observing/index.ts';
import { columnsOf, isNumber, textOf, type Row } from '../history/columns.ts';
import {
  isBad,
  readRecords,
  RESULTS,
  type Application,
  type History,
  type StoredRecord,
  type Written,
} from '../history/history.ts';
import { lastOfKeys, OF_STREAMS } from './comparing.ts';

/** Longer numbers can be times or ids. */
const SMALL_NUMBER = /^-?[\d.]{1,8}$/;
/** Sums of decimal fractions are rounded. */
const PRECISION = 1e-6;

type Topics = Pick<Application, 'reads' | 'writes'>;

export const inputsOf = ({ stored }: History, { reads, writes }: Topics): StoredRecord[] =>
  stored.filter((record) => reads.has(record.topicName) && !writes.has(record.topicName) && !isBad(record));

/** Whether each input record has been delivered. */
export function hasGotAllInput(history: History, topics: Topics): boolean {
  const inputs = new Set(inputsOf(history, topics));
  return inputs.size > 0 && inputs.isSubsetOf(new Set(readRecords(history)));
}

/** Whether a topic has input in more than one partition. */
export function hasSeveralPartitions(history: History, topics: Topics): boolean {
  const inputs = inputsOf(history, topics);
  return new Set(inputs.map(placeKey)).size > new Set(inputs.map(({ topic }) => topic.name)).size;
}

function resultsOf({ stored, lines }: History, { writes }: Topics): StoredRecord[] {
  const written = stored.filter(({ topicName }) => writes.has(topicName) && !OF_STREAMS.test(topicName));
  return [...lines, ...written];
}

export interface Group {
  /** Undefined if the result has no word that distinguishes its input records from the others. */
  readonly word: string | undefined;
  readonly inputs: readonly StoredRecord[];
}

/** Returns a function that finds the input records with a result's name. The name is the word of the result that the fewest input records have. */
export function groupFinder(inputs: readonly StoredRecord[]): (result: Written) => Group {
  const pairs = inputs.flatMap((input) => [...new Set(columnsOf(input))].map((word) => ({ word, input })));
  const owners = new Map(
    [...Map.groupBy(pairs, ({ word }) => word)].map(([word, each]) => [word, each.map(({ input }) => input)]),
  );
  return (result) => {
    const row = columnsOf(result);
    // A number is a name only as a key, or at the start of a line that has more.
    const isName = (word: string, column: number): boolean =>
      !isNumber(word) || column === 0 || (column === 1 && result.topicName === RESULTS && row.length > 2);
    const groups = row.flatMap((word, column) => {
      const named = word !== null && isName(word, column) ? owners.get(word) : undefined;
      if (word === null || named === undefined || named.length === inputs.length) return [];
      const isKey = column === 0 && result.topicName !== RESULTS;
      return { word: isKey ? Buffer.from(word, 'latin1').toString() : word, inputs: named };
    });
    const [smallest] = groups.sort(
      (one, other) =>
        Number(isNumber(one.word)) - Number(isNumber(other.word)) || one.inputs.length - other.inputs.length,
    );
    return smallest ?? { word: undefined, inputs };
  };
}

export const areClose = (one: number, other: number): boolean => Math.abs(one - other) < PRECISION;

/** What each input record adds to a number in the result: 1 for a count, or the record's value in one column for a sum. */
export function amountsOf(total: number, inputs: readonly StoredRecord[]): number[] | undefined {
  if (total === inputs.length) return inputs.map(() => 1);
  const rows = inputs.map(columnsOf);
  return [...(rows[0] ?? []).keys()]
    .map((column) => rows.map((row) => (isNumber(row[column]) ? Number(row[column]) : NaN)))
    .find((amounts) =>
      areClose(
        amounts.reduce((sum, each) => sum + each, 0),
        total,
      ),
    );
}

/** The last result of each key with its inputs. Empty unless each input has a result. */
function groupsOf(history: History, topics: Topics): { row: Row; inputs: Group['inputs'] }[] {
  const inputs = inputsOf(history, topics);
  const all = resultsOf(history, topics);
  const results = all.every(({ key, topicName }) => key !== null && topicName !== RESULTS) ? lastOfKeys(all) : all;
  const groupOf = groupFinder(inputs);
  const groups = results.map((result) => ({ row: columnsOf(result), ...groupOf(result) }));
  const named = results.length === 1 ? groups : groups.filter(({ word }) => word !== undefined);
  const covered = new Set([...new Set(named.map((group) => group.inputs))].flat());
  return covered.size === inputs.length ? named : [];
}

/** Whether each input record has a result with its name, although there may be fewer results than records. */
export const standsForAllInput = (history: History, topics: Topics): boolean => groupsOf(history, topics).length > 0;

/** Whether each result has the count or a sum of all its input, or a word of the last record only. Then no batch is waiting. */
export function showsLastInput(history: History, topics: Topics): boolean {
  const groups = groupsOf(history, topics);
  const isComplete = ({ row, inputs }: (typeof groups)[number]): boolean => {
    const earlier = new Set(inputs.slice(0, -1).flatMap(columnsOf));
    const latest = inputs
      .slice(-1)
      .flatMap(columnsOf)
      .filter((word) => !earlier.has(word));
    return row.some(
      (word) => word !== null && (latest.includes(word) || (isNumber(word) && amountsOf(Number(word), inputs))),
    );
  };
  return groups.length > 0 && groups.every(isComplete);
}

/** Whether a result has a word that could be a generated id or a time: one that is not from the input, and is no label or small total. */
export function mayVary(history: History, topics: Topics): boolean {
  const inputs = inputsOf(history, topics);
  const results = resultsOf(history, topics);
  const known = new Set(inputs.flatMap(columnsOf));
  const rows = results.map(columnsOf);
  const isSteady = (word: string | null, column: number): boolean =>
    word === null ||
    known.has(word) ||
    (/\d/.test(word) ? results.length < inputs.length && SMALL_NUMBER.test(word) : rows[0]?.[column] === word);
  return results.some((result) => textOf(result) === undefined) || !rows.every((row) => row.every(isSteady));
}
