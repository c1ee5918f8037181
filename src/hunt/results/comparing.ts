/** What the calm runs have written, and how another run differs from that. */
import { occurrences } from '../../base/index.ts';
import { placeKey } from '../../observing/index.ts';
import { resembles } from '../../test-kit/index.ts';
import { columnsOf, haveSameItems, incidentalColumns, stableColumns } from '../history/columns.ts';
import { idOf, RESULTS, type Application, type History, type StoredRecord } from '../history/history.ts';

export interface ExpectedTopic {
  readonly name: string;
  /** What is the same in all calm runs: the records, some words of their values, their numbers by key, or only their number. */
  readonly sameness: 'records' | 'words' | 'keys' | 'number';
  /** The columns that are compared, unless whole records are. */
  readonly columns?: readonly number[];
  /** Whether only the last record of each key counts. `records` then has only those. */
  readonly hasUpdates: boolean;
  readonly records: readonly StoredRecord[];
  /** Whether a calm run has written the same record twice. */
  readonly hasRepeats: boolean;
}

export interface Expected {
  readonly topics: readonly ExpectedTopic[];
  /** The names of the topics whose number of records varies. */
  readonly varying: readonly string[];
}

export interface Difference {
  readonly topic: ExpectedTopic;
  /** Records of a calm run that this one lacks. Where the bytes vary, they only resemble the lost ones. */
  readonly missing: readonly StoredRecord[];
  /** Records with a value that no calm run has. */
  readonly unexpected: readonly StoredRecord[];
  readonly duplicated: number;
  /** Records of this run that it has more often than a calm one. */
  readonly repeated: readonly StoredRecord[];
}

interface CalmRun {
  readonly history: History;
  readonly application: Application;
  readonly compacted: ReadonlySet<string>;
}

type Identity = (record: StoredRecord) => string;

/** Kafka Streams writes to these topics whenever it flushes a cache, and writes again after a failure. */
export const OF_STREAMS = /-(changelog|repartition)$/;

const byTopic = ({ stored, lines }: History): Map<string, StoredRecord[]> =>
  Map.groupBy([...stored, ...lines], ({ topicName }) => topicName);

const contentOf: Identity = ({ content }) => content;

const identityIn = ({ columns }: ExpectedTopic): Identity =>
  columns === undefined
    ? contentOf
    : (record) => {
        const row = columnsOf(record);
        return JSON.stringify(columns.map((column) => row[column]));
      };

/** The records of `all` that remain when each of `taken` has removed one with its identity. */
function without(all: readonly StoredRecord[], taken: readonly StoredRecord[], identityOf: Identity): StoredRecord[] {
  const counts = new Map(occurrences(taken.map(identityOf)));
  return all.filter((record) => {
    const identity = identityOf(record);
    const count = counts.get(identity) ?? 0;
    counts.set(identity, count - 1);
    return count <= 0;
  });
}

const distinct = (records: readonly StoredRecord[]): StoredRecord[] => [
  ...new Map(records.map((record) => [record.content, record])).values(),
];

/** What compaction leaves. */
export const lastOfKeys = (records: readonly StoredRecord[]): StoredRecord[] =>
  [...new Map(records.map((record) => [record.key, record])).values()].filter(({ value }) => value !== null);

const areEqual = (runs: readonly (readonly StoredRecord[])[]): boolean =>
  haveSameItems(runs.map((records) => records.map(contentOf)));

const areEquallyMany = (runs: readonly (readonly StoredRecord[])[]): boolean =>
  runs.every(({ length }) => length === runs[0]?.length);

/** Whether the calm runs have reached their last values in different steps. */
function areMerged(runs: readonly (readonly StoredRecord[])[]): boolean {
  const lasts = runs.map(lastOfKeys);
  if (areEquallyMany(runs)) return !areEqual(runs) && areEqual(lasts);
  return haveSameItems(lasts.map((records) => records.map(({ key }) => key)));
}

/** @param runs calm runs; the records of the first one stand for all */
export function expectedOf(runs: readonly [CalmRun, ...CalmRun[]], mayHaveSerials = true): Expected {
  const [{ history, application, compacted }] = runs;
  const all = runs.map((run) => byTopic(run.history));
  const names = [...new Set(all.flatMap((topics) => [...topics.keys()]))];
  const hasStores = names.some((name) => name.endsWith('-changelog'));
  const inputs = history.stored.filter(({ topicName }) => application.reads.has(topicName));
  const topics: ExpectedTopic[] = [];
  const varying: string[] = [];
  for (const name of names.filter((each) => !OF_STREAMS.test(each))) {
    const written = all.map((each) => each.get(name) ?? []);
    const canMerge =
      name !== RESULTS && application.writes.has(name) && written.flat().every(({ key }) => key !== null);
    const hasUpdates = canMerge && (compacted.has(name) || hasStores || areMerged(written));
    const compared = hasUpdates ? written.map(lastOfKeys) : written;
    const [records = []] = compared;
    const hasRepeats = written.some((each) => distinct(each).length < each.length);
    if (areEquallyMany(compared))
      topics.push({ name, hasUpdates, hasRepeats, records, ...samenessOf(compared, inputs, mayHaveSerials) });
    else varying.push(name);
  }
  return { topics, varying };
}

function samenessOf(
  runs: readonly StoredRecord[][],
  inputs: readonly StoredRecord[],
  mayHaveSerials: boolean,
): Pick<ExpectedTopic, 'sameness' | 'columns'> {
  const [records = []] = runs;
  const incidental = incidentalColumns(records, inputs, mayHaveSerials);
  if (incidental.size === 0 && areEqual(runs)) return { sameness: 'records' };
  const columns = stableColumns(runs, incidental);
  const rows = records.map(columnsOf);
  // The names of the fields of JSON are equal in all records, and so tell none from another.
  const telling = columns.filter(
    (column) => rows.length === 1 || rows.some((row) => row[column] !== rows[0]?.[column]),
  );
  const hasKeys = columns.includes(0) && records.some(({ key }) => key !== null);
  return { sameness: telling.some((column) => column > 0) ? 'words' : hasKeys ? 'keys' : 'number', columns };
}

export function differences({ topics, varying }: Expected, history: History): Difference[] {
  const stored = byTopic(history);
  // The random part of a name can happen to look like a word.
  const unknown = [...stored].filter(([name]) => !varying.includes(name) && !topics.some((each) => each.name === name));
  return topics.map((topic) => {
    const alike = unknown.flatMap(([name, others]) => (resembles(topic.name, name) ? others : []));
    return differenceOf(topic, [...(stored.get(topic.name) ?? []), ...alike]);
  });
}

function differenceOf(topic: ExpectedTopic, written: readonly StoredRecord[]): Difference {
  const { name, records, sameness, hasUpdates, hasRepeats } = topic;
  const identityOf = identityIn(topic);
  // If a calm run repeats no record, a copy must not make up for a lost one.
  const once = hasRepeats ? written : distinct(written);
  const actual = hasUpdates ? lastOfKeys(written) : once;
  const missing = without(records, actual, identityOf);
  const known = new Set(records.map(identityOf));
  const isKnown = (record: StoredRecord): boolean => known.has(identityOf(record));
  const surplus = without(actual, records, identityOf);
  const others = surplus.filter((record) => !isKnown(record));
  // A further step on the way to the right last value is harmless.
  const hasSteps = name !== RESULTS && missing.length === 0 && others.length > 0;
  const settled = new Set(hasSteps ? lastOfKeys(written).flatMap((last) => (isKnown(last) && last.key) || []) : []);
  const isWrong = ({ key }: StoredRecord): boolean => sameness !== 'number' && (key === null || !settled.has(key));
  const copies = without(written, once, contentOf);
  const repeats = surplus.filter(isKnown);
  return {
    topic,
    missing,
    unexpected: others.filter(isWrong),
    duplicated: copies.length + repeats.length,
    repeated: sameness === 'records' ? [...copies, ...repeats] : copies,
  };
}

export const isRight = ({ missing, unexpected }: Difference): boolean => missing.length + unexpected.length === 0;

export interface Reordering {
  readonly late: StoredRecord;
  readonly newer: StoredRecord;
}

/**
 * A record whose first attempt failed, and which is stored behind one with the same key that its client sent later. If a copy of
 * that one follows, the application has repeated both, and their last order is right. Records without a key have no order, and neither
 * have those of two processes, which may read the partitions of their input in any sequence.
 */
export function reorderings({ stored, sends, interruptions }: History): Reordering[] {
  const keyed = stored.filter(({ key }) => key !== null);
  const lanes = Map.groupBy(keyed, (record) => `${placeKey(record)} ${record.key}`);
  return [...lanes.values()].flatMap((lane) => {
    const counts = occurrences(lane.map(({ content }) => content));
    return lane.flatMap((late, at) => {
      const newer = lane[at - 1];
      if (newer === undefined || counts.get(late.content) !== 1 || counts.get(newer.content) !== 1) return [];
      const [first, later] = [late, newer].map((record) => sends.get(idOf(record))?.attempts[0]);
      if (first === undefined || later === undefined || first.isAcknowledged || first.acks === 0) return [];
      const lastMs = sends.get(idOf(late))?.attempts.at(-1)?.request.arrivedMs ?? 0;
      if (interruptions.some(({ atMs }) => first.request.arrivedMs <= atMs && atMs <= lastMs)) return [];
      const isProven = first.request.client === later.request.client && first.request.order < later.request.order;
      return isProven && !OF_STREAMS.test(late.topicName) ? { late, newer } : [];
    });
  });
}
