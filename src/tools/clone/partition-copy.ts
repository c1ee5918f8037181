import { atOnce, type Clock } from '../../base/index.ts';
import { partitionName, type FetchedPartition, type OffsetRange } from '../../client/index.ts';
import type { PartitionLog } from '../../storage/index.ts';
import { buildBatch, controlRecordKey, endTransactionMarker, type RecordBatch } from '../../wire/records/index.ts';
import { abortedProducersAfter } from './aborted-producers.ts';
import { CloneError } from './clone-error.ts';
import type { PartitionProgress } from './folder/progress-file.ts';
import type { PlannedPartition } from './plan.ts';
import { identityOf } from './source/last-batches.ts';
import type { BatchSink } from './source/read-batches.ts';
import { SegmentEnds } from './source/segment-ends.ts';

/** What the copies of all partitions share. */
export interface CopyContext {
  readonly clock: Clock;
  /** When the offsets of the plan were listed, ms since the epoch. */
  readonly askedAt: number;
  /** Called before batches are appended. */
  readonly beforeAppend: (batches: readonly RecordBatch[]) => void;
  /** Called with the number of offsets by which the copy has advanced. */
  readonly advanced: (offsets: number) => void;
  readonly finished: (log: PartitionLog) => void;
  /** Called for a partition that was read so late that a tombstone may have come and gone. */
  readonly unconfirmed: (name: string) => void;
  /** Called for a partition in which compaction has removed records that this run would have read. */
  readonly compacted: (range: OffsetRange) => void;
  /** Throws the error of a failed write. */
  readonly checkDisks: () => void;
}

/** What the configs of a topic mean for its copy. */
interface TopicRules {
  readonly mayBeCompacted: boolean;
  readonly deleteRetentionMs: number;
  /** Whether a full segment may end where the source shows no end. */
  readonly maySplit: boolean;
}

export const INT32_MAX = 2 ** 31 - 1;
/** Apache Kafka's default. A broker forgets older producers at its start, and a long history has too many for the memory. */
const PRODUCER_EXPIRATION_MS = 24 * 3600_000;
const EXPIRATION_INTERVAL_BYTES = 16 * 1024 * 1024;

/** Appends the batches of one partition to the logs of its replicas, and keeps `progress` up to date. */
export class PartitionCopy implements BatchSink {
  readonly range: OffsetRange;
  readonly segmentEnds: SegmentEnds;
  readonly #name: string;
  readonly #mayBeCompacted: boolean;
  readonly #deleteRetentionMs: number;
  readonly #maySplit: boolean;
  /** Since this time, the copy has values whose tombstones it has not read yet. */
  readonly #exposedSince: number;
  readonly #progress: PartitionProgress;
  readonly #logs: readonly PartitionLog[];
  readonly #first: PartitionLog;
  readonly #context: CopyContext;
  #bytesSinceExpiration = 0;
  #hasGaps = false;

  constructor(
    planned: PlannedPartition & TopicRules,
    progress: PartitionProgress,
    logs: readonly PartitionLog[],
    context: CopyContext,
  ) {
    const { topic, topicId, partition, start, lastStable: end, kept } = planned;
    this.#name = partitionName(planned);
    this.#mayBeCompacted = planned.mayBeCompacted;
    this.#deleteRetentionMs = planned.deleteRetentionMs;
    this.#maySplit = planned.maySplit;
    this.#progress = progress;
    this.#logs = logs;
    this.#first = logs[0] as PartitionLog;
    this.#context = context;
    // A power loss shortens logs, and a broker that has run on the folder may have deleted or compacted records.
    const isIntact = ({ logStartOffset, logEndOffset, compaction }: PartitionLog): boolean =>
      logStartOffset <= start && logEndOffset >= (kept?.end ?? 0) && compaction.firstDirtyOffset === undefined;
    if (kept !== undefined && !logs.every(isIntact)) this.#restart(start);
    const { copied } = progress;
    if (copied !== undefined) for (const log of logs) log.truncateTo(copied.end);
    this.#exposedSince = copied?.behindSince ?? context.clock.now();
    this.range = {
      topic,
      topicId,
      partition,
      offset: copied?.end ?? start,
      end,
      leaderEpoch: copied?.last.leaderEpoch,
    };
    this.segmentEnds = new SegmentEnds(copied && { ...copied.last, lastOffset: copied.end - 1 });
  }

  add(batches: readonly RecordBatch[], response: FetchedPartition, beginsSegment: boolean): void {
    const [first] = batches;
    const last = batches.at(-1);
    if (first === undefined || last === undefined) return;
    const { start, copied } = this.#progress;
    const abortedProducerIds =
      abortedProducersAfter(batches, response, copied?.abortedProducerIds ?? []) ??
      this.#discard(
        'has removed the marker of an aborted transaction',
        `. If that fails too, clone into a new folder with --last or --since, starting after offset ${last.lastOffset}`,
      );
    // The log can start inside its first batch.
    if (copied === undefined) this.#startAt(Math.min(start, first.baseOffset));
    if (beginsSegment) for (const log of this.#logs) log.roll();
    const bytes = first.buffer.subarray(first.at, last.at + last.sizeInBytes);
    if (!this.#maySplit) this.#refuseSplit(bytes.length, last.lastOffset);
    this.#context.beforeAppend(batches);
    this.#append(bytes);
    const offsets = last.nextOffset - Math.min(copied?.end ?? start, first.baseOffset);
    this.#hasGaps ||= batches.reduce((sum, { recordCount }) => sum + recordCount, 0) !== offsets;
    const behindSince = copied?.behindSince ?? this.#context.askedAt;
    const mayLackTombstones = this.#isLate && this.#hasGaps;
    this.#progress.copied = {
      start,
      end: last.nextOffset,
      last: identityOf(last),
      behindSince,
      abortedProducerIds,
      mayLackTombstones,
    };
    this.#context.advanced(last.nextOffset - (copied?.end ?? start));
    this.#bytesSinceExpiration += bytes.length;
    if (this.#bytesSinceExpiration < EXPIRATION_INTERVAL_BYTES) return;
    this.#bytesSinceExpiration = 0;
    for (const log of this.#logs) atOnce(log.expiringProducers(this.#context.askedAt, PRODUCER_EXPIRATION_MS));
  }

  deletedBefore(offset: number): void {
    this.#restart(offset);
  }

  truncated(): void {
    this.#discard('was truncated during the copy');
  }

  async finish(endsEmpty: boolean): Promise<void> {
    const { start, end, copied } = this.#progress;
    // Some vendors send empty responses while they load tiered records.
    if (endsEmpty && !this.#mayBeCompacted)
      throw new CloneError(
        `${this.#name}: the source sends no records from offset ${copied?.end ?? start} to its end at ${end}, although the topic is not compacted. If they do not exist, produce a record there`,
      );
    const isLate = this.#isLate;
    if (isLate && this.range.offset < end) this.#context.unconfirmed(this.#name);
    const isCompacted = this.#mayBeCompacted && (this.#hasGaps || (copied?.end ?? start) < end);
    if (isCompacted) this.#context.compacted(this.range);
    if (copied === undefined) this.#startAt(start);
    const markers = this.#openTransactions();
    const partitionLeaderEpoch = Math.max(0, this.#first.latestEpoch);
    // Compaction can leave the last offsets without a batch. An empty one keeps the log end offset.
    for (let baseOffset = this.#first.logEndOffset; baseOffset < end; baseOffset = this.#first.logEndOffset)
      this.#append(
        buildBatch({
          baseOffset,
          lastOffset: Math.min(end, baseOffset + INT32_MAX) - 1,
          records: [],
          partitionLeaderEpoch,
        }),
      );
    for (const marker of markers)
      this.#append(buildBatch({ ...marker, baseOffset: this.#first.logEndOffset, partitionLeaderEpoch }));
    for (const log of this.#logs) {
      log.setHighWatermark(log.logEndOffset);
      log.deleteRecordsBefore(start);
      log.deleteOldSegments(this.#context.askedAt);
    }
    await Promise.all(this.#logs.map((log) => log.prepareClose()));
    for (const log of this.#logs) log.close();
    this.#context.checkDisks();
    if (copied !== undefined)
      this.#progress.copied = {
        ...copied,
        start,
        behindSince: this.#context.askedAt,
        mayLackTombstones: isLate && isCompacted,
      };
    this.#context.finished(this.#first);
  }

  /**
   * A transaction that begins below the last stable offset has ended at the source, but its marker can be above that offset. Without
   * a marker, it would block `read_committed` consumers forever. Returns one with the outcome that it has at the source.
   */
  #openTransactions() {
    const open = this.#first.producers.filter((each) => each.currentTransactionFirstOffset >= 0);
    const aborted = new Set(this.#progress.copied?.abortedProducerIds);
    return open.map(({ producerId, producerEpoch, coordinatorEpoch, lastTimestampMs: timestampMs }) => {
      const key = controlRecordKey(aborted.has(producerId) ? 'ABORT' : 'COMMIT');
      const records = [{ timestampMs, key, value: endTransactionMarker(Math.max(0, coordinatorEpoch)) }];
      return { records, producerId, producerEpoch, isTransactional: true, isControl: true };
    });
  }

  /** Retention would delete the first part of a split segment while the source still has all of it. */
  #refuseSplit(bytes: number, lastOffset: number): void {
    const [baseOffset, size] = this.#first.segmentSizes.at(-1) ?? [0, 0];
    if (size === 0 || (size + bytes <= this.#first.config.segmentBytes && lastOffset - baseOffset <= INT32_MAX)) return;
    throw new CloneError(
      `${this.#name}: a segment is full at offset ${this.#first.logEndOffset}, and the source does not show where its own segments end. Records that have passed their retention could therefore be deleted earlier than at the source. Add --split-segments to accept that, or --keep-records`,
    );
  }

  /** Whether a tombstone can have come and gone since the copy got the value of its key. */
  get #isLate(): boolean {
    return this.#mayBeCompacted && this.#context.clock.now() - this.#exposedSince > this.#deleteRetentionMs;
  }

  #discard(reason: string, advice = ''): never {
    this.#progress.copied = undefined;
    throw new CloneError(`${this.#name}: the source ${reason}; the next run copies this partition again${advice}`);
  }

  #restart(start: number): void {
    this.#progress.copied = undefined;
    this.#progress.start = start;
    this.#progress.end = Math.max(start, this.#progress.end);
  }

  /** Empties the logs. A new log that starts at 0 needs no folder. */
  #startAt(offset: number): void {
    for (const log of this.#logs) {
      if (offset > 0 || log.hasFolder) log.truncateFullyAndStartAt(offset);
      log.compaction.firstDirtyOffset = undefined;
    }
  }

  /** Writes at once, so that the source is read no faster than the disk writes. */
  #append(bytes: Buffer): void {
    for (const log of this.#logs) {
      const outcome = log.append(bytes, { leaderEpoch: INT32_MAX, origin: 'replication' });
      log.writeQueued();
      this.#context.checkDisks();
      if (outcome.kind === 'refused') throw new CloneError(`${this.#name}: ${outcome.errorMessage}`);
    }
  }
}
