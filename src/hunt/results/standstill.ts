/** Finds out whether an application stands still, and at which record. */
import { occurrences } from '../../base/index.ts';
import { placeKey } from '../../observing/index.ts';
import type { Application, History, FetchedRange, StoredRecord } from '../history/history.ts';

/** A restart or a rebalance delivers records once or twice more. */
const REPEATS_OF_LOOP = 3;

type Reader = Pick<Application, 'reads' | 'writes' | 'hasFetched'>;

export function amountsIn({ stored, lines }: History, { reads, writes }: Reader): { inputs: number; results: number } {
  const countIn = (names: ReadonlySet<string>): number => stored.filter(({ topicName }) => names.has(topicName)).length;
  return { inputs: countIn(reads), results: lines.length + countIn(writes) };
}

/** The records of a partition from that one on. Undefined if the application has reached the end of all its input. */
export function standstillIn(history: History, reader: Reader): readonly [StoredRecord, ...StoredRecord[]] | undefined {
  const { reads, writes, hasFetched } = reader;
  const { inputs, results } = amountsIn(history, reader);
  if (results >= inputs && !isLooping(history)) return undefined;
  const input = history.stored.filter(({ topicName }) => reads.has(topicName) && !writes.has(topicName));
  for (const [key, records] of Map.groupBy(input, placeKey)) {
    const committed = history.commits.findLast((commit) => placeKey(commit) === key)?.offset;
    const delivery = history.deliveries.findLast((each) => placeKey(each) === key);
    // Many clients fetch in the background, so that only the commits show how far the work has come.
    const position = committed ?? (hasFetched ? delivery?.to : delivery?.from);
    const [first, ...others] = records.filter(({ offset }) => offset >= (position ?? Infinity));
    // Some applications commit the offset of their last record instead of the next one.
    if (first !== undefined && (others.length > 0 || !hasFetched)) return [first, ...others];
  }
  return undefined;
}

/** When a fetch or a commit has last gone further than all earlier ones of its partition. */
function advanceMsOf({ deliveries, commits }: History): number {
  const highest = new Map<string, number>();
  let advanceMs = -Infinity;
  const reach = (what: string, offset: number, atMs: number): void => {
    if (offset <= (highest.get(what) ?? -1)) return;
    highest.set(what, offset);
    advanceMs = Math.max(advanceMs, atMs);
  };
  for (const each of deliveries) {
    reach(`from ${placeKey(each)}`, each.from, each.atMs);
    reach(`to ${placeKey(each)}`, each.to, each.atMs);
  }
  for (const each of commits) reach(`group ${each.groupId} ${placeKey(each)}`, each.offset, each.request.arrivedMs);
  return advanceMs;
}

/** Whether the application fetches the same records again and again, as it does if a batch fails at one record. */
function isLooping(history: History): boolean {
  const advanceMs = advanceMsOf(history);
  const repeats = history.deliveries.filter(({ atMs }) => atMs > advanceMs);
  const counts = occurrences(repeats.map((each) => `${placeKey(each)} ${each.from}`));
  return [...counts.values()].some((count) => count >= REPEATS_OF_LOOP);
}

/** Whether the application has committed records that it got after `sinceMs`, and after a record that is still uncommitted. */
export function hasGoneOn({ deliveries, commits }: History, sinceMs: number): boolean {
  const ends = new Map(commits.map((each) => [placeKey(each), each]));
  const isOpen = (delivery: FetchedRange): boolean => (ends.get(placeKey(delivery))?.offset ?? 0) < delivery.to;
  const open = deliveries.filter(isOpen);
  // A record that comes again is still being tried.
  const openMs = Math.max(...[...Map.groupBy(open, placeKey).values()].map((each) => latestAttempt(each).atMs));
  return open.length > 0 && deliveries.some((each) => !isOpen(each) && each.atMs > Math.max(openMs, sinceMs));
}

/** Of the uncommitted deliveries of a partition, the last one that has records of the first. */
const latestAttempt = (moves: readonly FetchedRange[]): FetchedRange =>
  moves.findLast(({ from }) => from < (moves[0] as FetchedRange).to) as FetchedRange;

/** The time of the last progress. The results that a loop writes again are no progress. */
export const progressMsOf = (history: History): number =>
  isLooping(history) ? Math.min(advanceMsOf(history), history.progressMs) : history.progressMs;
