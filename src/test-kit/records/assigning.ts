/** Gives each match of a list a record of its own. */
import { forEachInSlices, systemClock } from '../../base/index.ts';
import type { Matcher } from './matching.ts';
import type { ReadRecord } from './received.ts';

/** Takes new records. Resolves to the records of the matches, up to the first match that has none. */
type Assign = (records: readonly ReadRecord[]) => Promise<readonly ReadRecord[]>;

/** In any order, each record is compared with each match. */
const MAX_UNORDERED_MATCHES = 1_000;

export function inOrder(matchers: readonly Matcher[]): Assign {
  /** By partition: its records, how many of them were compared, and those that were assigned to the matches from `first` on. */
  const partitions: ({ records: ReadRecord[]; compared: number; first: number; assigned: ReadRecord[] } | undefined)[] =
    [];
  return async (records) => {
    for (const record of records)
      (partitions[record.partition] ??= { records: [], compared: 0, first: 0, assigned: [] }).records.push(record);
    let first = 0;
    for (const partition of partitions) {
      if (partition === undefined) continue;
      if (partition.first !== first) Object.assign(partition, { compared: 0, first, assigned: [] });
      await forEachInSlices(systemClock, partition.records.slice(partition.compared), async (record) => {
        const differences = await matchers[first + partition.assigned.length]?.(record);
        if (differences?.length === 0) partition.assigned.push(record);
      });
      partition.compared = partition.records.length;
      first += partition.assigned.length;
    }
    return partitions.flatMap((partition) => partition?.assigned ?? []);
  };
}

/** A record can fit several matches, so this is a bipartite matching, by augmenting paths (Kuhn's algorithm). */
export function inAnyOrder(matchers: readonly Matcher[]): Assign {
  if (matchers.length > MAX_UNORDERED_MATCHES)
    throw new Error(
      `a list in any order can have ${MAX_UNORDERED_MATCHES} matches at most; compare the result of records() instead`,
    );
  const matches = matchers.map((compare) => ({ compare, candidates: new Array<ReadRecord>() }));
  const assigned: ReadRecord[] = [];
  const owners = new Map<ReadRecord, number>();
  const place = (match: number, tried: Set<number>): boolean => {
    if (tried.has(match)) return false;
    tried.add(match);
    const { candidates = [] } = matches[match] ?? {};
    const record =
      candidates.find((each) => !owners.has(each)) ??
      candidates.find((each) => place(owners.get(each) ?? match, tried));
    if (record === undefined) return false;
    owners.set(record, match);
    assigned[match] = record;
    return true;
  };
  return async (records) => {
    await forEachInSlices(systemClock, matches, ({ compare, candidates }) =>
      forEachInSlices(systemClock, records, (record) => {
        // With one candidate for each match, one is always free.
        if (candidates.length === matches.length) return undefined;
        const note = (differences: readonly unknown[]): void => {
          if (differences.length === 0) candidates.push(record);
        };
        const compared = compare(record);
        return 'then' in compared ? compared.then(note) : note(compared);
      }),
    );
    while (assigned.length < matches.length) if (!place(assigned.length, new Set())) break;
    return assigned;
  };
}
