/** Counts records by reading them. The distance between two offsets also has transaction markers and the gaps of compaction. */
import { counted } from '../../base/index.ts';
import { ErrorCode } from '../../wire/index.ts';
import {
  asValue,
  isKafkaError,
  listOffsets,
  partitionName,
  Reader,
  type Client,
  type ConsumedRecord,
  type OffsetRange,
  type Outcome,
} from '../../client/index.ts';

export interface RecordCount {
  /** Those that a consumer with `read_committed` gets. Unless `isExact`, each offset that was not read counts as one. */
  readonly records: number;
  /** The further records that a consumer with `read_uncommitted` gets. */
  readonly aborted: number;
  readonly isExact: boolean;
}

/** The error says why the count is not exact. */
export interface RangeCount extends RecordCount, Outcome {
  /** The offsets from the start of an open transaction on. `records` includes them. */
  readonly pending: number;
  /** That of the last counted record; -1 without one. */
  readonly lastOffset: number;
}

/** What one count may read. */
export interface CountLimits {
  readonly partitions: number;
  readonly offsets: number;
  readonly bytes: number;
  readonly ms: number;
}

const MIB = 1024 * 1024;
/** For lists, and for views that are renewed every few seconds. */
export const QUICK_COUNT: CountLimits = { partitions: 200, offsets: 20_000, bytes: 2 * MIB, ms: 2_000 };
export const THOROUGH_COUNT: CountLimits = { partitions: 2_000, offsets: 200_000, bytes: 32 * MIB, ms: 5_000 };

/** Compaction can change the count of a range, so a result is kept only for this time, ms. */
const KEPT_MS = 10_000;
/** Brokers log each denial, so a topic that the user may not read is left alone for this time, ms. */
const DENIED_MS = 600_000;

export const sumOfCounts = (counts: readonly RecordCount[]): RecordCount => ({
  records: counts.reduce((sum, { records }) => sum + records, 0),
  aborted: counts.reduce((sum, { aborted }) => sum + aborted, 0),
  isExact: counts.every(({ isExact }) => isExact),
});

/** Such as `10 records`, `at most 10 records`, or `10 records and 1 aborted record`. */
export const recordsText = ({ records, aborted, isExact }: RecordCount): string =>
  `${isExact ? '' : 'at most '}${counted(records, 'record')}${aborted > 0 ? ` and ${counted(aborted, 'aborted record')}` : ''}`;

/** A range while it is read. The offsets before `next` are counted. */
interface Tally {
  readonly range: OffsetRange;
  next: number;
  stableEnd: number;
  records: number;
  aborted: number;
  lastOffset: number;
  error: Outcome['error'];
}

type Listener = (committed: readonly ConsumedRecord[]) => void;

export class RecordCounter {
  readonly #client: Client;
  readonly #limits: CountLimits;
  readonly #deniedAt = new Map<string, number>();
  #kept = { sinceMs: -Infinity, tallies: new Map<string, Tally>() };

  constructor(client: Client, limits = THOROUGH_COUNT) {
    this.#client = client;
    this.#limits = limits;
  }

  /**
   * Resolves to a count for each range. Ranges may overlap, and must lie between the log start offset and the high watermark.
   * @param onRecords gets the records that are read, which those of a kept result are not
   */
  async count(ranges: readonly OffsetRange[], onRecords?: Listener): Promise<RangeCount[]> {
    const nowMs = this.#client.clock.elapsed();
    if (nowMs > this.#kept.sinceMs + KEPT_MS) this.#kept = { sinceMs: nowMs, tallies: new Map() };
    const { tallies: kept } = this.#kept;
    const tallies = ranges.map((range): Tally => {
      const { offset: next, end: stableEnd } = range;
      return { range, next, stableEnd, records: 0, aborted: 0, lastOffset: -1, error: undefined };
    });
    const keyOf = ({ range }: Tally): string =>
      `${this.#client.knownLog(range).topicId} ${partitionName(range)} ${range.offset} ${range.end}`;
    const chosen = this.#withinLimits(tallies, nowMs);
    for (const tally of chosen) Object.assign(tally, kept.get(keyOf(tally)));
    const { ms, bytes } = this.#limits;
    await this.#read(chosen.filter(isOpen), { endMs: nowMs + ms, bytes }, onRecords);
    for (const tally of chosen) if (!isOpen(tally)) kept.set(keyOf(tally), tally);
    return tallies.map(({ range: { offset, end }, next, stableEnd, records, aborted, lastOffset, error }) => {
      const pending = Math.max(0, end - Math.max(offset, stableEnd));
      return { records: records + Math.max(0, end - next), aborted, isExact: next >= end, pending, lastOffset, error };
    });
  }

  /** Forgets the kept results. */
  outdate(): void {
    this.#kept.sinceMs = -Infinity;
  }

  /** The partitions with the fewest offsets come first. With too many partitions, as in the list of a large cluster, none is read. */
  #withinLimits(tallies: readonly Tally[], nowMs: number): Tally[] {
    const { partitions, offsets } = this.#limits;
    const isReadable = ({ topic, offset, end }: OffsetRange): boolean =>
      offset < end && end - offset <= offsets && nowMs > (this.#deniedAt.get(topic) ?? -Infinity) + DENIED_MS;
    const shares = byName(tallies.filter(({ range }) => isReadable(range)));
    if (shares.size > partitions) return [];
    let left = offsets;
    return [...shares.values()]
      .map((share) => ({ share, span: spanOf(share) }))
      .sort(({ span: one }, { span: other }) => one.end - one.offset - (other.end - other.offset))
      .flatMap(({ share, span }) => ((left -= span.end - span.offset) >= 0 ? share : []));
  }

  /** Reads each partition once, up to its last stable offset. */
  async #read(
    tallies: readonly Tally[],
    budget: { endMs: number; bytes: number },
    onRecords?: Listener,
  ): Promise<void> {
    const leftMs = (): number => (budget.bytes < 0 ? 0 : Math.max(0, budget.endMs - this.#client.clock.elapsed()));
    if (tallies.length === 0 || leftMs() === 0) return;
    const shares = byName(tallies);
    const spans = [...shares.values()].map(spanOf);
    const isolation = 'read_committed';
    const stableEnds = await listOffsets(this.#client, spans, 'latest', { isolation, timeoutMs: leftMs() });
    for (const { offset, error, ...place } of stableEnds)
      for (const tally of shares.get(partitionName(place)) ?? [])
        Object.assign(tally, { error, stableEnd: error === undefined ? offset : tally.stableEnd });
    const reader = new Reader(this.#client, { isolation, keepsAborted: true });
    reader.add(spans.map((span, at) => ({ ...span, end: Math.min(span.end, stableEnds[at]?.offset ?? 0) })));
    const readAll = async (): Promise<undefined> => {
      while (!reader.isAtEnd && leftMs() > 0) {
        const records = await reader.poll(leftMs());
        for (const tally of shares.get(records[0] ? partitionName(records[0]) : '') ?? []) add(tally, records);
        const committed = records.filter(({ isAborted }) => !isAborted);
        for (const { key, value } of committed) budget.bytes -= 1 + (key?.length ?? 0) + (value?.length ?? 0);
        onRecords?.(committed);
      }
    };
    const error = await readAll()
      .finally(() => reader.close())
      .catch(asValue);
    for (const position of reader.positions)
      for (const tally of shares.get(partitionName(position)) ?? []) tally.next = Math.max(tally.next, position.offset);
    if (!isKafkaError(error)) return;
    // An error ends a reader, and rights are those of a topic.
    const topics = Map.groupBy(tallies.filter(isOpen), ({ range }) => range.topic);
    for (const [topic, open] of topics)
      if (topics.size > 1) await this.#read(open, budget, onRecords);
      else {
        for (const tally of open) tally.error = error;
        if (error.code === ErrorCode.TOPIC_AUTHORIZATION_FAILED)
          this.#deniedAt.set(topic, this.#client.clock.elapsed());
      }
  }
}

const isOpen = ({ next, range }: Tally): boolean => next < range.end;
const byName = (tallies: readonly Tally[]): Map<string, Tally[]> =>
  Map.groupBy(tallies, ({ range }) => partitionName(range));

/** The range that covers what is left of those of one partition. */
const spanOf = (share: readonly Tally[]): OffsetRange => ({
  ...(share[0] as Tally).range,
  offset: share.reduce((lowest, { next }) => Math.min(lowest, next), Infinity),
  end: share.reduce((highest, { range }) => Math.max(highest, range.end), 0),
});

function add(tally: Tally, records: readonly ConsumedRecord[]): void {
  for (const { offset, isAborted } of records) {
    if (offset < tally.next || offset >= tally.range.end) continue;
    tally[isAborted ? 'aborted' : 'records']++;
    if (!isAborted) tally.lastOffset = offset;
  }
}
