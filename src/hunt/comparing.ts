/** What the calm runs have written, and how another run differs from that. */
import { groupBy, occurrences } from '../base/index.ts';
import { resembles } from '../testing/index.ts';
import { placeKey } from '../observing/index.ts';
import { idOf, type Books, type StoredRecord } from './ledger.ts';

/** What is the same in both calm runs: the records, their numbers by key, or only their number. */
type Sameness = 'records' | 'keys' | 'number';

export interface ExpectedTopic {
  readonly name: string;
  readonly sameness: Sameness;
  readonly records: readonly StoredRecord[];
}

export interface Expected {
  readonly topics: readonly ExpectedTopic[];
  /** The names of the topics whose number of records varies. */
  readonly varying: readonly string[];
}

export interface Difference {
  readonly topic: ExpectedTopic;
  readonly lost: number;
  /** Records of a calm run that this one lacks. Where the bytes vary, they only resemble the lost ones. */
  readonly missing: readonly StoredRecord[];
  readonly duplicated: number;
  /** Records of this run that it has more often than a calm one. */
  readonly repeated: readonly StoredRecord[];
}

/** Kafka Streams writes to these topics whenever it flushes a cache, and writes again after a failure. */
const OF_STREAMS = /-(changelog|repartition)$/;

const byTopic = ({ stored, lines }: Books): Map<string, StoredRecord[]> =>
  groupBy([...stored, ...lines], ({ topicName }) => topicName);

const IDENTITIES: Readonly<Record<Sameness, (record: StoredRecord) => string | null>> = {
  records: ({ content }) => content,
  keys: ({ key }) => key,
  number: () => null,
};

/** The records of `all` that remain when each of `taken` has removed one with its identity. */
function without(all: readonly StoredRecord[], taken: readonly StoredRecord[], sameness: Sameness): StoredRecord[] {
  const identityOf = IDENTITIES[sameness];
  const counts = new Map(occurrences(taken.map(identityOf)));
  return all.filter((record) => {
    const count = counts.get(identityOf(record)) ?? 0;
    counts.set(identityOf(record), count - 1);
    return count <= 0;
  });
}

const distinct = (records: readonly StoredRecord[]): StoredRecord[] => [
  ...new Map(records.map((record) => [record.content, record])).values(),
];

export function expectedOf(first: Books, second: Books): Expected {
  const [one, other] = [byTopic(first), byTopic(second)];
  const topics: ExpectedTopic[] = [];
  const varying: string[] = [];
  for (const name of new Set([...one.keys(), ...other.keys()])) {
    if (OF_STREAMS.test(name)) continue;
    const [records, others] = [one.get(name) ?? [], other.get(name) ?? []];
    const sameness = (['records', 'keys', 'number'] as const).find(
      (each) => records.length === others.length && without(records, others, each).length === 0,
    );
    if (sameness === undefined) varying.push(name);
    else topics.push({ name, sameness, records });
  }
  return { topics, varying };
}

export function differences({ topics, varying }: Expected, ledger: Books): Difference[] {
  const stored = byTopic(ledger);
  // The random part of a name can happen to look like a word.
  const unknown = [...stored].filter(([name]) => !varying.includes(name) && !topics.some((each) => each.name === name));
  return topics.map((topic) => {
    const { records, sameness } = topic;
    const alike = unknown.flatMap(([name, others]) => (resembles(topic.name, name) ? others : []));
    const actual = [...(stored.get(topic.name) ?? []), ...alike];
    // If a calm run repeats no record, a copy must not make up for a lost one.
    const counted = distinct(records).length === records.length ? distinct(actual) : actual;
    let missing = without(records, counted, sameness);
    // A record with new bytes can replace a missing one: its value may have a time or an offset that the calm runs shared.
    if (sameness === 'records') missing = without(missing, without(distinct(actual), records, sameness), 'keys');
    const repeated = without(
      actual,
      sameness === 'records' ? [...records, ...newOf(actual, records)] : counted,
      'records',
    );
    const duplicated = Math.max(actual.length - records.length + missing.length, 0);
    return { topic, lost: missing.length, missing, duplicated, repeated };
  });
}

const newOf = (actual: readonly StoredRecord[], records: readonly StoredRecord[]): StoredRecord[] =>
  without(distinct(actual), records, 'records');

export interface Reordering {
  readonly late: StoredRecord;
  readonly overtaker: StoredRecord;
}

/**
 * A record whose first attempt failed, and which is stored behind one with the same key that its client offered later. If a copy of
 * that one follows, the application has repeated both, and their last order is right. Records without a key have no order, and neither
 * have those of two processes, which may read the partitions of their input in any sequence.
 */
export function reorderings({ stored, offers, interruptions }: Books): Reordering[] {
  const keyed = stored.filter(({ key }) => key !== null);
  const lanes = groupBy(keyed, (record) => `${placeKey(record)} ${record.key}`);
  return [...lanes.values()].flatMap((lane) => {
    const counts = occurrences(lane.map(({ content }) => content));
    return lane.flatMap((late, at) => {
      const overtaker = lane[at - 1];
      if (overtaker === undefined || counts.get(late.content) !== 1 || counts.get(overtaker.content) !== 1) return [];
      const [first, later] = [late, overtaker].map((record) => offers.get(idOf(record))?.attempts[0]);
      if (first === undefined || later === undefined || first.isAcknowledged || first.acks === 0) return [];
      const lastMs = offers.get(idOf(late))?.attempts.at(-1)?.request.arrivedMs ?? 0;
      if (interruptions.some(({ atMs }) => first.request.arrivedMs <= atMs && atMs <= lastMs)) return [];
      const isProven = first.request.client === later.request.client && first.request.order < later.request.order;
      return isProven && !OF_STREAMS.test(late.topicName) ? { late, overtaker } : [];
    });
  });
}
