/** Finds the record at which an application stands still without any fault. */
import { groupBy } from '../base/index.ts';
import { placeKey } from '../observing/index.ts';
import type { Application, Books, StoredRecord } from './ledger.ts';

type Reader = Pick<Application, 'reads' | 'writes' | 'hasFetched'>;

export function amountsIn({ stored, lines }: Books, { reads, writes }: Reader): { inputs: number; results: number } {
  const countIn = (names: ReadonlySet<string>): number => stored.filter(({ topicName }) => names.has(topicName)).length;
  return { inputs: countIn(reads), results: lines.length + countIn(writes) };
}

/** The records of a partition from that one on. Undefined if the application has reached the end of all its input. */
export function standstillIn(ledger: Books, reader: Reader): readonly [StoredRecord, ...StoredRecord[]] | undefined {
  const { reads, writes, hasFetched } = reader;
  const { inputs, results } = amountsIn(ledger, reader);
  if (results >= inputs) return undefined;
  const input = ledger.stored.filter(({ topicName }) => reads.has(topicName) && !writes.has(topicName));
  for (const [key, records] of groupBy(input, placeKey)) {
    const committed = ledger.commits.findLast((commit) => placeKey(commit) === key)?.offset;
    const delivery = ledger.deliveries.findLast((each) => placeKey(each) === key);
    // Many clients fetch in the background, so that only the commits show how far the work has come.
    const position = committed ?? (hasFetched ? delivery?.to : delivery?.from);
    const [first, ...others] = records.filter(({ offset }) => offset >= (position ?? Infinity));
    // Some applications commit the offset of their last record instead of the next one.
    if (first !== undefined && (others.length > 0 || !hasFetched)) return [first, ...others];
  }
  return undefined;
}
