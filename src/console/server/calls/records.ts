import {
  allSucceeded,
  describeTopics,
  missingPartition,
  offsetsAt,
  readRanges,
  type Client,
  type ConsumedRecord,
  type Incident,
  type OffsetRange,
  type Position,
} from '../../../client/index.ts';
import { findLast, jsonOf, selection, type RecordSource } from '../../../readable-records/index.ts';
import type { Range, RecordStep } from '../../api.ts';
import type { Handlers } from '../call.ts';
import { Fields, INT32_MAX } from '../fields.ts';
import { findFirst } from '../first-records.ts';
import { pacing } from '../pacing.ts';
import { detailOf, rowOf } from '../record-views.ts';
import { Refusal } from '../refusal.ts';
import { searchFor } from '../search.ts';
import type { Session } from '../session.ts';

/** A search answers after about this time, ms, so that the page can show progress and cancel. */
const STEP_MS = 400;
/** The first rounds of a step read few offsets. With a slow broker, a search would hardly advance without the later ones. */
const MIN_ROUNDS = 8;
const MAX_LIMIT = 500;
const EXPORT_STEP_LENGTH = 2 * 1024 * 1024;

interface Scan extends Pick<RecordSource, 'read' | 'select'> {
  /** The reasons why records can be missing. */
  readonly gaps: string[];
  readonly ranges: readonly OffsetRange[];
  /** The last stable offset of a partition. */
  readonly stableEnd: (partition: number) => number;
  readonly step: (rest: readonly OffsetRange[]) => RecordStep;
}

const rangesIn = (input: Fields, name: string): Map<number, Range> =>
  new Map(
    input.list(name).map((each) => {
      const partition = each.whole('partition');
      return [partition, { partition, offset: each.whole('offset'), end: each.whole('end') }];
    }),
  );

const forPage = (ranges: readonly OffsetRange[]): Range[] =>
  ranges.map(({ partition, offset, end }) => ({ partition, offset, end }));

/** Prepares the reading of the records that a RecordQuery selects. */
async function scanOf(session: Session, input: Fields, client = session.client): Promise<Scan> {
  const [topic, only] = [input.text('topic'), input.optionalWhole('partition', 0, INT32_MAX)];
  const passes = searchFor(input.has('search') ? input.text('search') : '');
  const resets = session.target.control?.resets() ?? 0;
  const [described] = allSucceeded(await describeTopics(client, [topic]));
  const all = described?.partitions ?? [];
  const incarnation = `${described?.id} ${resets}`;
  if (only !== undefined && only >= all.length) throw missingPartition({ topic, partition: only }, all.length);
  const wanted = all.filter(({ partition }) => partition === (only ?? partition));
  const partitions = wanted.filter(({ leader }) => leader >= 0).map(({ partition }) => ({ topic, partition }));
  const offline = wanted.filter(({ leader }) => leader < 0).map(({ partition }) => partition);
  const gaps = offline.length === 0 ? [] : [`Partitions without a leader are left out: ${offline.join(', ')}`];
  const notes = new Set(gaps);
  const from: Position = input.has('timeMs') ? { timestampMs: input.whole('timeMs') } : 'earliest';
  const [starts, ends] = await Promise.all([
    offsetsAt(client, partitions, from, undefined),
    offsetsAt(client, partitions, 'latest', undefined),
  ]);
  // After the ends, so that a record that arrives meanwhile does not count as pending.
  const stableEnds = await offsetsAt(client, partitions, 'latest', 'read_committed');
  const stable = new Map(partitions.map(({ partition }, at) => [partition, stableEnds[at] ?? 0]));
  const stableEnd = (partition: number): number => stable.get(partition) ?? 0;
  const [rest, after] = ['rest', 'after'].map((name) => (input.has(name) ? rangesIn(input, name) : undefined));
  const lowest = input.optionalWhole('offset') ?? 0;
  const ranges = partitions.map(({ partition }, at): OffsetRange => {
    const end = Math.min(ends[at] ?? 0, rest === undefined ? Infinity : (rest.get(partition)?.end ?? 0));
    const given = rest?.get(partition)?.offset ?? after?.get(partition)?.end ?? lowest;
    if (rest !== undefined && given < Math.min(end, starts[at] ?? 0))
      gaps.push(`Partition ${partition} has lost its records before offset ${starts[at]} meanwhile`);
    return { topic, partition, offset: Math.min(end, Math.max(starts[at] ?? 0, given)), end };
  });
  const [decode, pace] = [selection({}, session.schemas(notes)), pacing()];
  return {
    ranges,
    gaps,
    stableEnd,
    read: (some) => readAll(client, some, stableEnd),
    select: async (records) => {
      await pace();
      return (await decode(records)).filter(passes);
    },
    step: (left) => ({ incarnation, ranges: forPage(ranges), rest: forPage(left), notes: [...notes] }),
  };
}

/** Brokers name the aborted transactions only to read_committed consumers, which see nothing after the last stable offset. */
async function* readAll(
  client: Client,
  ranges: readonly OffsetRange[],
  stableEnd: Scan['stableEnd'],
): AsyncGenerator<ConsumedRecord[]> {
  const stable = ranges.map((each) => ({ ...each, end: Math.min(each.end, stableEnd(each.partition)) }));
  const pending = ranges.map((each) => ({ ...each, offset: Math.max(each.offset, stableEnd(each.partition)) }));
  yield* readRanges(client, stable, { isolation: 'read_committed', keepsAborted: true });
  yield* readRanges(client, pending);
}

/** A search asks before each round. */
function stopOf({ clock }: Client): RecordSource['stop'] {
  const endMs = clock.elapsed() + STEP_MS;
  let rounds = 0;
  return {
    get aborted() {
      return ++rounds > MIN_ROUNDS && clock.elapsed() > endMs;
    },
  };
}

export const recordCalls: Handlers<'records' | 'record' | 'exportRecords'> = {
  async records(session, input) {
    const [order, limit] = [input.oneOf('order', ['newest', 'oldest']), input.whole('limit', 1, MAX_LIMIT)];
    const scan = await scanOf(session, input);
    // Without a search, a page is always complete, so that its order across partitions is exact.
    const isSearch = input.has('search') && input.text('search').trim() !== '';
    const source = { ...scan, stop: isSearch ? stopOf(session.client) : { aborted: false } };
    const find = order === 'newest' ? findLast : findFirst;
    const found = await find(source, scan.ranges, limit, (record) => rowOf(record, scan.stableEnd(record.partition)));
    const places = 'newest' in found ? found.newest.toReversed() : found.oldest;
    const stableEnds = Object.fromEntries(scan.ranges.map(({ partition }) => [partition, scan.stableEnd(partition)]));
    return { ...scan.step(found.rest), rows: places.map(({ kept }) => kept), stableEnds };
  },

  async record(session, input) {
    const [topic, partition, offset] = [input.text('topic'), input.whole('partition'), input.whole('offset')];
    const scan = await scanOf(
      session,
      new Fields({ topic, partition, rest: [{ partition, offset, end: offset + 1 }] }),
    );
    for await (const records of scan.read(scan.ranges))
      for (const record of await scan.select(records))
        return { ...detailOf(record, scan.stableEnd(partition)), notes: scan.step([]).notes };
    throw new Refusal('missing', `partition ${partition} has no record at offset ${offset}`);
  },

  /** Like `consume --json`, it leaves out aborted and pending records. */
  async exportRecords(session, input) {
    const client = session.actionClient;
    const scan = await scanOf(session, input, client);
    const ranges = scan.ranges.map((each) => ({ ...each, end: Math.min(each.end, scan.stableEnd(each.partition)) }));
    const [stop, next] = [stopOf(client), new Map<number, number>()];
    const { gaps } = scan;
    const onIncident = ({ message }: Incident): void => void gaps.push(message);
    let [text, count] = ['', 0];
    for await (const records of readRanges(client, ranges, { isolation: 'read_committed', onIncident })) {
      for (const record of await scan.select(records)) {
        text += `${jsonOf(record)}\n`;
        count++;
      }
      for (const { partition, offset } of records.slice(-1)) next.set(partition, offset + 1);
      if (text.length < EXPORT_STEP_LENGTH && !stop.aborted) continue;
      const rest = ranges.map((each) => ({ ...each, offset: next.get(each.partition) ?? each.offset }));
      return { ...scan.step(rest.filter(({ offset, end }) => offset < end)), text, count, gaps };
    }
    return { ...scan.step([]), text, count, gaps };
  },
};
