/** Reads the records that a RecordQuery selects, in steps. */
import {
  allSucceeded,
  describeTopics,
  missingPartition,
  readRanges,
  Replacements,
  type Client,
  type ConsumedRecord,
  type Incident,
  type OffsetRange,
  type ReaderOptions,
} from '../../../client/index.ts';
import {
  parseFilter,
  partitionsOfKeys,
  selection,
  sieveOf,
  undecidedNote,
  sizeOf,
  type RecordSource,
  type ShownRecord,
} from '../../../schemas/readable-records/index.ts';
import type { RecordStep } from '../api.ts';
import type { Query } from './inputs.ts';
import { hasDecoder, withInternalDecoded } from './internal-records.ts';
import { pacing } from './pacing.ts';
import { rangesOf } from './scan-ranges.ts';
import type { Session } from './session.ts';

/** A search answers after about this time, ms, so that the page can show progress and cancel. */
const STEP_MS = 400;
/** The first rounds of a step read few offsets. With a slow broker, a search would hardly advance without the later ones. */
const MIN_ROUNDS = 8;
/** A filter looks at the clock after records of this size. */
const PACE_BYTES = 64 * 1024;

export interface Scan extends Pick<RecordSource, 'read' | 'select'> {
  readonly client: Client;
  /** The reasons why records can be missing. */
  readonly gaps: Set<string>;
  /** The options of all its readers. */
  readonly reading: ReaderOptions;
  readonly ranges: readonly OffsetRange[];
  /** The last stable offset of a partition. */
  readonly stableEnd: (partition: number) => number;
  readonly step: (rest: readonly OffsetRange[]) => RecordStep;
}

export const searchIn = ({ search = '' }: Query): string => search.trim();

export async function scanOf(session: Session, input: Query, client = session.client): Promise<Scan> {
  const { topic, keyHash: hash, partition: only } = input;
  const filter = parseFilter(searchIn(input));
  const resets = session.target.control?.resets() ?? 0;
  const [described] = allSucceeded(await describeTopics(client, [topic]));
  const all = described?.partitions ?? [];
  if (only !== undefined && only >= all.length) throw missingPartition({ topic, partition: only }, all.length);
  const ofKeys = hash && (await partitionsOfKeys(client, all, filter.keys, hash));
  const wanted = all.filter(
    ({ partition }) => partition === (only ?? partition) && (ofKeys?.partitions?.includes(partition) ?? true),
  );
  const gaps = new Set<string>();
  const { ranges, stableEnd, forPage } = await rangesOf(client, wanted, input, gaps);
  const hints = [...filter.hints, ...(ofKeys ? [ofKeys.note] : [])];
  const undecoded = new Set<string>();
  const decode = selection({}, session.schemas(undecoded));
  const pace = pacing();
  // A regular expression can take long for a small record.
  const paceBytes = searchIn(input).includes('~') ? 0 : PACE_BYTES;
  const looksInside = searchIn(input) !== '' || input.columns !== undefined;
  const unread = new Set<string>();
  const replacements = new Replacements();
  const reading = {
    onGap: replacements.onGap,
    onIncident: ({ message }: Incident): void => void gaps.add(message),
    sieve: filter.probe === undefined || hasDecoder(topic) ? undefined : sieveOf(filter.probe),
  };
  return {
    client,
    reading,
    ranges,
    gaps,
    stableEnd,
    read: (some) => readAll(client, some, stableEnd, reading),
    async select(records) {
      await pace();
      const shown = await withInternalDecoded(topic, records, decode);
      if (looksInside) for (const reason of undecoded) gaps.add(reason);
      const selected: ShownRecord[] = [];
      let bytes = 0;
      for (const record of shown) {
        if (filter.passes(record)) selected.push(record);
        if (unread.size === 0 && filter.isUndecided(record))
          unread.add(`The search ${undecidedNote(filter.misfitOf(record))}.`);
        if ((bytes += sizeOf(record)) < paceBytes) continue;
        bytes = 0;
        await pace();
      }
      return selected;
    },
    step: (left) => ({
      incarnation: `${described?.id} ${resets}`,
      ranges: forPage(ranges),
      rest: forPage(left),
      later: forPage(replacements.takeAfter(ranges)),
      notes: [...new Set([...gaps, ...undecoded, ...unread, ...hints])],
      gaps: [...gaps],
    }),
  };
}

/** Brokers name the aborted transactions only to read_committed consumers, which see nothing after the last stable offset. */
async function* readAll(
  client: Client,
  ranges: readonly OffsetRange[],
  stableEnd: Scan['stableEnd'],
  reading: ReaderOptions,
): AsyncGenerator<ConsumedRecord[]> {
  const stable = ranges.map((each) => ({ ...each, end: Math.min(each.end, stableEnd(each.partition)) }));
  const pending = ranges.map((each) => ({ ...each, offset: Math.max(each.offset, stableEnd(each.partition)) }));
  yield* readRanges(client, stable, { ...reading, isolation: 'read_committed', keepsAborted: true });
  yield* readRanges(client, pending, reading);
}

/** A search calls this before each round. */
export function stopOf({ clock }: Client, minRounds = MIN_ROUNDS): RecordSource['stop'] {
  const endMs = clock.elapsed() + STEP_MS;
  let rounds = 0;
  return {
    get aborted() {
      return ++rounds > minRounds && clock.elapsed() > endMs;
    },
  };
}

/**
 * One step through the selected records. Like `ottla consume`, it leaves out aborted and pending ones.
 * @param use resolves to whether the step can take more
 */
export async function stepThroughCommitted(
  { client, gaps, reading, ...scan }: Scan,
  use: (records: readonly ShownRecord[]) => boolean | Promise<boolean>,
): Promise<RecordStep> {
  const ranges = scan.ranges.map((each) => ({ ...each, end: Math.min(each.end, scan.stableEnd(each.partition)) }));
  for (const { partition, offset, end } of scan.ranges)
    if (Math.max(offset, scan.stableEnd(partition)) < end)
      gaps.add(
        `An open transaction hides the records of partition ${partition} from offset ${scan.stableEnd(partition)} on`,
      );
  const stop = stopOf(client);
  const next = new Map<number, number>();
  for await (const records of readRanges(client, ranges, { ...reading, isolation: 'read_committed' })) {
    const hasRoom = await use(await scan.select(records));
    for (const { partition, offset } of records.slice(-1)) next.set(partition, offset + 1);
    if (hasRoom && !stop.aborted) continue;
    const rest = ranges.map((each) => ({ ...each, offset: next.get(each.partition) ?? each.offset }));
    return scan.step(rest.filter(({ offset, end }) => offset < end));
  }
  return scan.step([]);
}
