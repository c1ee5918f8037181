import { countBefore, nextTurn, sleep, Slots, within } from '../../base/index.ts';
import type { RemoteSegment } from '../remote-segments/index.ts';
import type { RemoteRead, RemoteRecords, RemoteStart, RemoteTier } from '../../replication/index.ts';
import type { PartitionLog, TimestampOffset } from '../../storage/index.ts';
import { ErrorCode } from '../../wire/index.ts';
import type { RecordBatch } from '../../wire/records/index.ts';
import { quotaOf, type Quota, type TieredContext } from './context.ts';
import { epochAt, readableSegments, type Coverage, type Gap, type Span } from './coverage.ts';
import { isLocalFailure, SegmentFailure } from './failures.ts';
import { openAtGap } from './lost-markers.ts';
import { keyOf } from './metadata/segment-catalog.ts';
import type { SegmentFinder } from './segment-finder.ts';
import { SegmentReader } from './segment-reader.ts';
import { copyOf, UnclaimedReads } from './unclaimed-reads.ts';

const ABORTED_PER_TURN = 4_096;

type Aborted = RemoteRecords['aborted'][number];

/** Clients repeat a failed Fetch at once. Without this delay, each repetition would be a request to the store. */
const FAILURE_DELAY_MS = 200;

const NO_GAP: Gap = [Infinity, Infinity];

const noRecords = (from: number): RemoteRecords => ({ records: Buffer.alloc(0), endOffset: from, aborted: [] });

/** Serves the records that only remote storage has (the reading part of Kafka's RemoteLogManager). */
export class RemoteReads implements RemoteTier {
  readonly #finder: SegmentFinder;
  readonly #context: TieredContext;
  readonly #reader: SegmentReader;
  readonly #quota: Quota;
  readonly #slots: Slots;
  /** Searches get half of the slots, because each retry of a client starts another one. */
  readonly #searches: Slots;
  /** Reads in progress. A request that is repeated after its timeout waits for the same read. */
  readonly #pending = new Map<string, { readonly result: Promise<RemoteRecords | number>; waiters: number }>();
  readonly #unclaimed: UnclaimedReads;

  constructor(context: TieredContext, finder: SegmentFinder) {
    this.#finder = finder;
    this.#context = context;
    this.#reader = new SegmentReader(context);
    this.#unclaimed = new UnclaimedReads(context.networkClock);
    this.#quota = quotaOf('fetch', context);
    this.#slots = new Slots(() => context.config().get('remote.log.reader.threads'));
    this.#searches = new Slots(() => Math.ceil(context.config().get('remote.log.reader.threads') / 2));
  }

  get acceptsReads(): boolean {
    return (
      this.#quota.excessMs() === 0 &&
      this.#slots.waiting < this.#context.config().get('remote.log.reader.max.pending.tasks')
    );
  }

  segmentBytesAt(log: PartitionLog, offset: number): number {
    return this.#context.coverages.of(log).at(offset)?.segment.sizeInBytes ?? Infinity;
  }

  async read(log: PartitionLog, request: RemoteRead): Promise<RemoteRecords | number> {
    const { metadata, networkClock, coverages } = this.#context;
    if (!metadata.isLoaded(log))
      return sleep(networkClock, FAILURE_DELAY_MS).then(() => ErrorCode.REPLICA_NOT_AVAILABLE);
    const { from, maxBytes, minOneBatch, needsAborted } = request;
    const upTo = Math.min(request.upTo, log.localStartOffset);
    const key = [keyOf(log), coverages.of(log).at(from)?.segment.id, from, upTo, maxBytes, needsAborted].join();
    // `minOneBatch` changes with the order of a request's partitions, so it must not cause another read.
    const read = this.#unclaimed.claim(key) ?? (await this.#join(key, log, { ...request, minOneBatch: true }));
    if (typeof read === 'number') return read;
    if (read.records.length > maxBytes && !minOneBatch) return noRecords(from);
    this.#quota.add(read.records.length);
    return read;
  }

  /** Waits for the read with this key, and starts it if necessary. */
  async #join(key: string, log: PartitionLog, request: RemoteRead): Promise<RemoteRecords | number> {
    const { networkClock, config } = this.#context;
    const { from } = request;
    let reading = this.#pending.get(key);
    if (reading === undefined) {
      const result = this.#whenSettled(log, from, () => this.#read(log, request))
        .then((read) => {
          if (reading?.waiters === 0 && typeof read !== 'number') this.#unclaimed.keep(key, read);
          return read;
        })
        .finally(() => this.#pending.delete(key));
      reading = { result, waiters: 0 };
      this.#pending.set(key, reading);
    }
    reading.waiters++;
    const read = await within(networkClock, config().get('remote.fetch.max.wait.ms'), reading.result, noRecords(from));
    reading.waiters--;
    // The buffer is reused after it was sent, so only the last request gets the original.
    return typeof read === 'number' || reading.waiters === 0 ? read : copyOf(read);
  }

  searchesStore(log: PartitionLog, timestampMs: number): boolean {
    const { metadata, coverages } = this.#context;
    if (log.logStartOffset === log.localStartOffset) return false;
    if (!metadata.isLoaded(log) || !this.#finder.isSettled(log)) return true;
    return coverages
      .of(log)
      .spans.some(({ from, segment }) => from < log.localStartOffset && segment.maxTimestampMs >= timestampMs);
  }

  async offsetForTimestamp(
    log: PartitionLog,
    timestampMs: number,
    timeoutMs = this.#context.config().get('remote.list.offsets.request.timeout.ms'),
  ): Promise<TimestampOffset | undefined | number> {
    const { metadata, networkClock } = this.#context;
    if (!this.searchesStore(log, timestampMs)) {
      const found = await log.offsetForTimestamp(timestampMs);
      // Local retention may have deleted segments during the search.
      if (!this.searchesStore(log, timestampMs)) return found;
    }
    if (!metadata.isLoaded(log)) return ErrorCode.REPLICA_NOT_AVAILABLE;
    let isAwaited = true;
    const search = this.#searches.run(async () =>
      isAwaited ? this.#whenSettled(log, 0, () => this.#search(log, timestampMs)) : undefined,
    );
    return within(networkClock, timeoutMs, search, ErrorCode.REQUEST_TIMED_OUT).finally(() => (isAwaited = false));
  }

  lastCopiedOffset(log: PartitionLog): number | undefined {
    const { metadata, coverages } = this.#context;
    if (!metadata.isLoaded(log)) return metadata.exists ? undefined : -1;
    const last = coverages.of(log).spans.at(-1);
    return Math.min(last?.to ?? 0, log.logEndOffset) - 1;
  }

  servesFollower(log: PartitionLog, offset: number): boolean {
    const { metadata, coverages } = this.#context;
    if (!metadata.isLoaded(log)) return false;
    const whole = coverages
      .of(log)
      .spans.findLast(({ segment, to }) => to > segment.endOffset && to <= log.logEndOffset);
    return offset >= (whole?.to ?? log.logStartOffset);
  }

  startsNear(log: PartitionLog, offset: number): RemoteStart[] {
    const { metadata } = this.#context;
    if (!metadata.isLoaded(log)) return [];
    const byEnd = readableSegments(metadata.catalog.of(log)).toSorted((a, b) => a.endOffset - b.endOffset);
    const earlier = byEnd.splice(
      0,
      countBefore(byEnd, ({ endOffset }) => endOffset + 1 < offset),
    );
    return [...byEnd, ...earlier.reverse()].map((segment) => ({
      offset: segment.endOffset + 1,
      leaderEpoch: epochAt(segment.leaderEpochs, segment.endOffset) ?? -1,
      load: async () => {
        const prefix = await this.#orErrorCode(() => this.#from(log, segment, () => this.#reader.prefix(segment)));
        return typeof prefix === 'number' ? undefined : prefix;
      },
    }));
  }

  /** Offsets that the catalog lacks may still be in the store, so clients retry until it was searched. */
  async #whenSettled<T>(log: PartitionLog, from: number, work: () => Promise<T>): Promise<T | number> {
    const { networkClock } = this.#context;
    if (!this.#finder.isSettled(log, from)) await this.#finder.settle(log);
    if (this.#finder.isSettled(log, from)) {
      const result = await this.#orErrorCode(work);
      // The catalog may have lost segments during the work.
      if (this.#finder.isSettled(log, from)) return result;
    }
    await sleep(networkClock, FAILURE_DELAY_MS);
    return ErrorCode.REPLICA_NOT_AVAILABLE;
  }

  async #orErrorCode<T>(work: () => Promise<T>): Promise<T | number> {
    try {
      return await this.#slots.run(work);
    } catch (error) {
      if (isLocalFailure(error)) return ErrorCode.KAFKA_STORAGE_ERROR;
      if (!(error instanceof SegmentFailure)) throw error;
      await sleep(this.#context.networkClock, FAILURE_DELAY_MS);
      return ErrorCode.UNKNOWN_SERVER_ERROR;
    }
  }

  /** Reports a failure of `work` on the segment, unless retention has deleted the segment in the meantime. */
  async #from<T>(log: PartitionLog, segment: RemoteSegment, work: () => Promise<T>): Promise<T> {
    try {
      return await work();
    } catch (error) {
      if (!(error instanceof SegmentFailure)) throw error;
      const { status, remote, metadata } = this.#context;
      if (metadata.catalog.of(log)?.entries.get(segment.id)?.state === 'copy finished')
        status.failed('fetch', segment, error.failure);
      if (error.failure.kind === 'damaged') remote.forget(segment);
      throw error;
    }
  }

  /** The remote records from `offset` on, up to the end of their segment; undefined if the next records are local. */
  #spanFrom(log: PartitionLog, offset: number, span = this.#context.coverages.of(log).at(offset)): Span | undefined {
    const from = Math.max(span?.from ?? Infinity, offset);
    return span !== undefined && from < log.localStartOffset ? { ...span, from } : undefined;
  }

  async #read(log: PartitionLog, request: RemoteRead): Promise<RemoteRecords | number> {
    const { coverages, status, logger } = this.#context;
    const { from, maxBytes, needsAborted } = request;
    // Segments at the start are missing if another leader has deleted them. The log start offset follows soon.
    const isDeleted = (): boolean =>
      from < log.logStartOffset || from < (coverages.of(log).spans[0]?.from ?? log.localStartOffset);
    if (isDeleted()) return ErrorCode.OFFSET_OUT_OF_RANGE;
    // Compaction, before the topic was tiered, may have removed the rest of a segment.
    for (let offset = from; ;) {
      const span = this.#spanFrom(log, offset);
      const next = span?.from ?? log.localStartOffset;
      if (next > offset)
        logger.warn('skipping offsets that neither tier has', {
          topic: log.topic,
          partition: log.partition,
          from: offset,
          to: next,
        });
      if (span === undefined) return this.#readLocal(log, { ...request, from: Math.max(next, offset) });
      const { segment, to } = span;
      const following = (): Iterable<RemoteSegment> => coverages.of(log).segmentsFrom(to);
      const found = await this.#from(log, segment, () => this.#reader.read(segment, span.from, maxBytes, following));
      offset = to;
      if (found === undefined || (found.batches[0] as RecordBatch).baseOffset >= to) continue;
      const last = found.batches.findLast(({ lastOffset }) => lastOffset < Math.min(to, request.upTo));
      if (last === undefined) return noRecords(from);
      const bytes = last.at + last.sizeInBytes;
      const aborted = needsAborted ? await this.#aborted(log, span.from, last.nextOffset) : [];
      status.succeeded('fetch', log, bytes);
      // The search omits the aborted transactions of segments that were deleted during the read.
      if (needsAborted && isDeleted()) return ErrorCode.OFFSET_OUT_OF_RANGE;
      return { records: found.bytes.subarray(0, bytes), endOffset: last.nextOffset, aborted };
    }
  }

  async #readLocal(log: PartitionLog, request: RemoteRead): Promise<RemoteRecords | number> {
    await log.prepareRead(request.from, request.maxBytes);
    const plan = log.plan(request);
    if (plan.kind === 'refused') return plan.errorCode;
    const aborted = request.needsAborted ? log.abortedTransactions(request.from, plan.endOffset) : [];
    return { records: await log.readLater(plan), endOffset: plan.endOffset, aborted };
  }

  /** A segment's index lists the transactions whose markers it has, so the search continues until none of the range is open. */
  async #aborted(log: PartitionLog, from: number, to: number): Promise<Aborted[]> {
    const found: Aborted[] = [];
    const sorted = (): Aborted[] => found.sort((a, b) => a.firstOffset - b.firstOffset);
    const indexed = (): Coverage => this.#finder.indexedCoverage(log);
    const producersAfter = (segment: RemoteSegment) => this.#from(log, segment, () => this.#reader.producers(segment));
    const gaps = indexed()
      .gapsBefore(log.localStartOffset)
      .filter(([start]) => start > from);
    let offset = from;
    // The spans are looked up one by one, because local segments may be deleted during the search.
    const next = (): Span | undefined => this.#spanFrom(log, offset, indexed().withAbortsAt(offset));
    for (const gap of [...gaps, NO_GAP]) {
      for (let span = next(); span !== undefined && span.from < gap[0]; span = next()) {
        const { segment } = span;
        offset = span.to;
        const index = await this.#from(log, segment, () => this.#reader.transactions(segment));
        for (let i = index.countBefore(span.from); i < index.count; i++) {
          if ((i + 1) % ABORTED_PER_TURN === 0) await nextTurn(this.#context.networkClock);
          const { producerId, firstOffset, lastOffset, lastStableOffset } = index.at(i);
          if (lastOffset >= span.to && span.to !== gap[0]) continue;
          if (firstOffset < to) found.push({ producerId, firstOffset, lastOffset });
          if (lastStableOffset >= to) return sorted();
        }
      }
      if (gap === NO_GAP) break;
      const { undecided, continued } = await openAtGap(indexed(), gap, producersAfter);
      for (const { producerId, currentTransactionFirstOffset: firstOffset } of undecided)
        if (firstOffset < to) found.push({ producerId, firstOffset, lastOffset: gap[0] });
      if (continued.every(({ currentTransactionFirstOffset }) => currentTransactionFirstOffset >= to)) return sorted();
    }
    for (const local of log.abortedTransactions(from, to)) if (local.lastOffset >= offset) found.push(local);
    return sorted();
  }

  async #search(log: PartitionLog, timestampMs: number, from = 0): Promise<TimestampOffset | undefined> {
    for (let span = this.#spanFrom(log, from); span !== undefined; span = this.#spanFrom(log, span.to)) {
      const searched = span;
      if (span.segment.maxTimestampMs < timestampMs) continue;
      const found = await this.#from(log, span.segment, () => this.#reader.findTimestamp(searched, timestampMs));
      if (found !== undefined) return found;
    }
    const { localStartOffset } = log;
    const found = await log.offsetForTimestamp(timestampMs);
    return log.localStartOffset > localStartOffset ? this.#search(log, timestampMs, localStartOffset) : found;
  }
}
