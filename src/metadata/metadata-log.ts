import { assert, inSlices, type Clock, type FileSystem, type Logger, type Random } from '../base/index.ts';
import { defaultLogConfig, isInPageCache, type LogConfig, PartitionLog } from '../storage/index.ts';
import { encodeRareMessage } from '../wire/index.ts';
import { LeaderChangeMessage } from '../wire/messages/index.ts';
import { batchesOf, buildBatch, controlRecordKey, type RecordBatch, type RecordInput } from '../wire/records/index.ts';
import { decodeBatch, MAX_BATCH_BYTES, type MetadataBatch } from './metadata-batch.ts';
import { MetadataLogError } from './metadata-log-error.ts';
import { STATIC_VOTERS, votersControlRecords, withControlRecord, type QuorumVoters } from './quorum-voters.ts';
import { encodeRecord, type MetadataRecord } from './record.ts';
import type { SnapshotId } from './snapshot.ts';
import { METADATA_TOPIC, METADATA_TOPIC_ID } from './topic-name.ts';

/** A leader epoch and its end offset, which follows the offset of its last record. */
export interface MetadataLogEnd {
  readonly epoch: number;
  readonly endOffset: number;
}

export interface MetadataLogOptions {
  readonly fs: FileSystem;
  readonly clock: Clock;
  readonly random: Random;
  readonly logger: Logger;
  readonly directory: string;
  readonly limits: Pick<LogConfig, 'segmentBytes' | 'segmentMs' | 'retentionBytes' | 'retentionMs'>;
  /**
   * The latest snapshot. The log may start at any offset up to the end of the snapshot, and is recovered only from that
   * end.
   */
  readonly snapshot: SnapshotId | undefined;
  /** The voters in that snapshot. */
  readonly voters: QuorumVoters;
  /**
   * `sync`: this node is the only voter, so a batch is committed when it is synced. `leader`: another node leads the quorum and
   * reports what is committed.
   */
  readonly committedBy: 'sync' | 'leader';
}

/** The control record that starts an epoch. */
export function leaderChangeRecord(leaderId: number, voterIds: readonly number[], timestampMs: number): RecordInput {
  const voters = voterIds.map((voterId) => ({ voterId }));
  const message = { version: 0, leaderId, voters, grantingVoters: [{ voterId: leaderId }] };
  return {
    timestampMs,
    key: controlRecordKey('LEADER_CHANGE'),
    value: encodeRareMessage(LeaderChangeMessage, 0, message),
  };
}

/** The partition `__cluster_metadata-0` on disk. */
export class MetadataLog {
  readonly #log: PartitionLog;
  readonly #clock: Clock;
  readonly #directory: string;
  #committed: number;
  #deletedBytes = 0;
  #isSyncing = false;
  #isClosed = false;
  readonly #committedBy: 'sync' | 'leader';
  /** The voters from each offset on, oldest first: the snapshot's, then those of control records. */
  #voters: { readonly from: number; readonly voters: QuorumVoters }[];
  /** The latest snapshot when the log was opened or restarted. */
  #snapshot: SnapshotId | undefined;
  #onCommitted: (committedOffset: number) => void = () => {};
  #onFailed: (error: Error) => void = () => {};

  /** Throws FileError, MetadataLogError, or an error of PartitionLog for a damaged log. */
  constructor(options: MetadataLogOptions) {
    const { fs, clock, random, logger, directory, limits, snapshot } = options;
    this.#clock = clock;
    this.#directory = directory;
    this.#committedBy = options.committedBy;
    this.#snapshot = snapshot;
    this.#voters = [{ from: 0, voters: options.voters }];
    this.#log = PartitionLog.open({
      fs,
      clock,
      random,
      logger,
      directory,
      topic: METADATA_TOPIC,
      partition: 0,
      topicId: METADATA_TOPIC_ID,
      config: { ...defaultLogConfig, ...limits },
      producerIdExpirationMs: () => Number.MAX_SAFE_INTEGER,
      cleanShutdown: false,
      recoveryPoint: snapshot?.endOffset,
    });
    const { logStartOffset, logEndOffset } = this.#log;
    if (snapshot !== undefined && logEndOffset < snapshot.endOffset)
      this.#log.truncateFullyAndStartAt(snapshot.endOffset);
    else if (logStartOffset > (snapshot?.endOffset ?? 0))
      throw new MetadataLogError(
        `${directory}: the log starts at ${logStartOffset}, and no snapshot covers the metadata before it`,
      );
    if (this.#committedBy === 'sync') {
      // Recovered data may still be in the page cache of the operating system.
      this.#log.flush();
      this.#committed = this.#log.logEndOffset;
      this.#log.onReadable(() => void this.#sync());
    } else {
      this.#committed = snapshot?.endOffset ?? 0;
    }
    this.#log.onFailed((error) => this.#onFailed(error));
  }

  get endOffset(): number {
    return this.#log.logEndOffset;
  }

  get startOffset(): number {
    return this.#log.logStartOffset;
  }

  get committedOffset(): number {
    return this.#committed;
  }

  /** The size of the log, with the segments that this process has deleted. */
  get totalBytes(): number {
    return this.#log.sizeInBytes + this.#deletedBytes;
  }

  /** The voters as of the last batch that was read or written. */
  get voters(): QuorumVoters {
    return this.#voters.at(-1)?.voters ?? STATIC_VOTERS;
  }

  /** Leader epoch of the last batch before the end offset, in the log or in the snapshot; 0 before the first. */
  get latestEpoch(): number {
    const { latestEpoch } = this.#log;
    if (latestEpoch >= 0) return latestEpoch;
    return this.#snapshot?.endOffset === this.endOffset ? this.#snapshot.epoch : 0;
  }

  /** Sets the callbacks for committed batches and for a failed write. Call it once. */
  follow(onCommitted: (committedOffset: number) => void, onFailed: (error: Error) => void): void {
    this.#onCommitted = onCommitted;
    this.#onFailed = onFailed;
  }

  /**
   * Reads the batches, beginning with the one that starts at `from`. Throws WireError or MetadataLogError for unknown
   * records.
   */
  *read(from: number): Generator<MetadataBatch> {
    for (const batch of this.#log.batches(from)) if (batch.lastOffset >= from) yield this.#decode(batch);
  }

  /**
   * The committed batches from `from` on, for another node: at least one if there is any. The last can be incomplete.
   * Throws FileError, or MetadataLogError for an offset below the start.
   */
  readCommitted(from: number, maxBytes: number): Buffer {
    const plan = this.#log.plan({ from, maxBytes, upTo: this.#committed, minOneBatch: true });
    if (plan.kind === 'refused') throw new MetadataLogError(`${this.#directory}: offset ${from} cannot be read`);
    return this.#log.read(plan);
  }

  /** Loads the batches of `readCommitted` into the page cache. That call reports a failure. */
  async loadCommitted(from: number, maxBytes: number): Promise<void> {
    await this.#log.prepareRead(from, maxBytes, this.#committed);
    const plan = this.#log.plan({ from, maxBytes, upTo: this.#committed, minOneBatch: true });
    if (plan.kind === 'plan' && !isInPageCache(plan)) await this.#log.readLater(plan).catch(() => undefined);
  }

  /** Resolves when `readCommitted` can return the committed batch at `from`; undefined unless that batch waits for the disk. */
  untilReadable(from: number): Promise<void> | undefined {
    return from < this.#committed && from >= this.#log.writtenEndOffset ? this.#log.untilInFile() : undefined;
  }

  /**
   * Writes the records as one batch, in the record versions of this level of metadata.version. Throws MetadataLogError
   * if the log refuses it.
   */
  append(records: readonly MetadataRecord[], epoch: number, metadataVersion?: number): MetadataBatch {
    const timestampMs = this.#clock.now();
    const inputs = records.map((record) => ({ timestampMs, key: null, value: encodeRecord(record, metadataVersion) }));
    return { records, epoch, timestampMs, lastOffset: this.#write(inputs, epoch, false) };
  }

  /**
   * Writes the control record (LeaderChange) that starts an epoch with this node as the only voter. The first leader
   * adds the voters that formatting has stored in a snapshot at offset 0, because that snapshot is never sent to other
   * nodes.
   */
  beginEpoch(leaderId: number, epoch: number): MetadataBatch {
    const timestampMs = this.#clock.now();
    const controls = this.endOffset === 0 ? votersControlRecords(this.voters) : [];
    const records = controls.map(([type, body]) => ({ timestampMs, key: controlRecordKey(type), value: body }));
    const lastOffset = this.#write([leaderChangeRecord(leaderId, [leaderId], timestampMs), ...records], epoch, true);
    return { records: [], epoch, timestampMs, lastOffset };
  }

  /**
   * Appends batches fetched from the leader of the quorum. Ignores an incomplete last batch. Returns the batches. Throws
   * MetadataLogError or WireError if they are damaged, do not follow the log, or have unknown records.
   */
  appendFetched(records: Buffer, leaderEpoch: number): MetadataBatch[] {
    const from = this.endOffset;
    const outcome = this.#log.append(records, { leaderEpoch, origin: 'replication' });
    if (outcome.kind === 'refused')
      throw new MetadataLogError(`${this.#directory}: the log refused a batch: ${outcome.errorMessage}`);
    const batches: MetadataBatch[] = [];
    for (const batch of batchesOf(records))
      if (batch.baseOffset >= from && batch.lastOffset < this.endOffset) batches.push(this.#decode(batch));
    return batches;
  }

  /** Resolves when the appended batches survive a power loss, or the log has failed. */
  flushLater(): Promise<void> {
    return this.#log.flushLater();
  }

  /** Advances the committed offset to the leader's high watermark, or to the end of this log if that is lower. */
  commitTo(highWatermark: number): void {
    const committed = Math.min(highWatermark, this.endOffset);
    if (committed <= this.#committed) return;
    this.#committed = committed;
    this.#onCommitted(committed);
  }

  /** The latest epoch up to `epoch` in this log, and its end offset (KafkaRaftLog). */
  endOfEpoch(epoch: number): MetadataLogEnd {
    const { leaderEpoch, endOffset } = this.#log.endOffsetForEpoch(epoch);
    const snapshot = this.#snapshot;
    if (endOffset < 0) return { epoch: this.latestEpoch, endOffset: this.endOffset };
    if (endOffset === snapshot?.endOffset && leaderEpoch === epoch) return snapshot;
    return { epoch: leaderEpoch, endOffset };
  }

  /** The end of the part that this log shares with the leader's, in which `diverging.epoch` ends at `diverging.endOffset`. */
  commonEnd(diverging: MetadataLogEnd): number {
    const own = this.endOfEpoch(diverging.epoch);
    const isBoth = diverging.epoch === 0 || own.epoch === diverging.epoch;
    return isBoth ? Math.min(own.endOffset, diverging.endOffset) : own.endOffset;
  }

  /** Truncates the log to `commonEnd`. Returns the new end offset. */
  truncateToCommon(diverging: MetadataLogEnd): number {
    const offset = this.commonEnd(diverging);
    assert(offset >= this.#committed, 'committed metadata are never deleted');
    this.#log.truncateTo(offset);
    this.#voters = this.#voters.filter(({ from }, at) => at === 0 || from < offset);
    return offset;
  }

  /** Empties the log and continues behind a snapshot. */
  restartAt(snapshot: SnapshotId, voters: QuorumVoters): void {
    this.#log.truncateFullyAndStartAt(snapshot.endOffset);
    this.#snapshot = snapshot;
    this.#committed = snapshot.endOffset;
    this.#voters = [{ from: 0, voters }];
  }

  /** A promise to await so that `deleteBefore` does not wait for the time indexes. */
  deletionPreparation(): Promise<void> | undefined {
    return inSlices(this.#clock, this.#log.preparingRetention(this.#clock.now()));
  }

  /** Moves the log start to `offset`, the end of a snapshot. Deletes the segments before it that exceed the retention. */
  deleteBefore(offset: number): void {
    this.#log.setHighWatermark(this.#committed);
    this.#log.deleteRecordsBefore(offset);
    const [now, { totalBytes }] = [this.#clock.now(), this];
    // No checkpoint has the log start offset, so the deletions must become durable one by one.
    while (this.#log.isFirstSegmentExpired(now)) if (this.#log.deleteOldSegments(now, offset, 1) === 0) break;
    this.#deletedBytes = totalBytes - this.#log.sizeInBytes;
  }

  close(): void {
    this.#isClosed = true;
    this.#onCommitted = () => {};
    this.#onFailed = () => {};
    this.#log.close();
  }

  #write(records: readonly RecordInput[], epoch: number, isControl: boolean): number {
    const batch = buildBatch({ baseOffset: 0, isControl, records });
    if (batch.length > MAX_BATCH_BYTES)
      throw new MetadataLogError(`${this.#directory}: a batch of ${batch.length} bytes is too large to be read again`);
    const outcome = this.#log.append(batch, { leaderEpoch: epoch, origin: 'coordinator' });
    if (outcome.kind === 'refused')
      throw new MetadataLogError(`${this.#directory}: the log refused a batch: ${outcome.errorMessage}`);
    return outcome.lastOffset;
  }

  /** Runs one sync at a time; batches written meanwhile wait for the next. */
  async #sync(): Promise<void> {
    if (this.#isSyncing) return;
    this.#isSyncing = true;
    while (this.#committed < this.#log.writtenEndOffset && !this.#log.isOffline && !this.#isClosed) {
      await this.#log.flushLater();
      if (this.#isClosed || this.#log.recoveryPoint <= this.#committed) continue;
      this.#committed = this.#log.recoveryPoint;
      this.#onCommitted(this.#committed);
    }
    this.#isSyncing = false;
  }

  #decode(batch: RecordBatch): MetadataBatch {
    return decodeBatch(this.#directory, batch, (type, value, from) =>
      this.#voters.push({ from, voters: withControlRecord(this.voters, type, value) }),
    );
  }
}
