import type { Clock } from '../../base/index.ts';
import { partitionName, type FetchedPartition, type OffsetRange } from '../../client/index.ts';
import type { RecordBatch } from '../../wire/records/index.ts';
import { abortedProducersAfter } from './aborted-producers.ts';
import { CloneError } from './clone-error.ts';
import type { PartitionProgress } from './folder/progress-file.ts';
import type { Destination } from './folder/replica-logs.ts';
import type { PlannedPartition, PlannedTopic } from './plan.ts';
import { identityOf } from './source/last-batches.ts';
import type { BatchSink } from './source/read-batches.ts';

/** What the copies of all partitions share. */
export interface CopyContext {
  readonly clock: Clock;
  /** When the offsets of the plan were listed, ms since the epoch. */
  readonly askedAt: number;
  /** Called before batches are appended. */
  readonly beforeAppend: (batches: readonly RecordBatch[]) => void;
  /** Called with the number of offsets by which the copy has advanced. */
  readonly advanced: (offsets: number) => void;
  /** Called for a partition that was read so late that a tombstone may have come and gone. */
  readonly unconfirmed: (name: string) => void;
  /** Called for a partition in which compaction has removed records that this run would have read. */
  readonly compacted: (range: OffsetRange) => void;
}

/** Passes the batches of one partition to their destination, and keeps `progress` up to date. */
export class PartitionCopy implements BatchSink {
  readonly range: OffsetRange;
  readonly #name: string;
  readonly #mayBeCompacted: boolean;
  readonly #deleteRetentionMs: number;
  /** Since this time, the copy has values whose tombstones it has not read yet. */
  readonly #exposedSince: number;
  readonly #progress: PartitionProgress;
  readonly #destination: Destination;
  readonly #context: CopyContext;
  #hasGaps = false;

  constructor(
    planned: PlannedPartition,
    { mayBeCompacted, deleteRetentionMs }: PlannedTopic,
    progress: PartitionProgress,
    destination: Destination,
    context: CopyContext,
  ) {
    const { topic, topicId, partition, start, lastStable: end, kept } = planned;
    this.#name = partitionName(planned);
    this.#mayBeCompacted = mayBeCompacted;
    this.#deleteRetentionMs = deleteRetentionMs;
    this.#progress = progress;
    this.#destination = destination;
    this.#context = context;
    if (kept !== undefined && !destination.resume(start, kept.end)) this.#restart(start);
    const { copied } = progress;
    this.#exposedSince = copied?.behindSince ?? context.clock.now();
    this.range = {
      topic,
      topicId,
      partition,
      offset: copied?.end ?? start,
      end,
      leaderEpoch: copied?.last.leaderEpoch,
    };
  }

  add(batches: readonly RecordBatch[], response: FetchedPartition): void {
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
    if (copied === undefined) this.#destination.startAt(Math.min(start, first.baseOffset));
    this.#context.beforeAppend(batches);
    this.#destination.append(first.buffer.subarray(first.at, last.at + last.sizeInBytes));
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
      verifiedEnd: copied?.verifiedEnd,
    };
    this.#context.advanced(last.nextOffset - (copied?.end ?? start));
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
    if (copied === undefined) this.#destination.startAt(start);
    await this.#destination.finish(this.#progress);
    if (copied !== undefined)
      this.#progress.copied = {
        ...copied,
        start,
        behindSince: this.#context.askedAt,
        mayLackTombstones: isLate && isCompacted,
      };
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
}
