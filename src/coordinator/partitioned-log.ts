import type { Clock } from '../base/index.ts';
import {
  buildBatch,
  isCompressionReady,
  prepareCompression,
  recordsOf,
  type CompressionType,
  type RecordBatch,
  type RecordInput,
} from '../wire/records/index.ts';
import type { Log, LogEntry } from './log.ts';

/** Encodes a machine's records as keys and values, and decodes them. */
export interface RecordSerializer<Rec> {
  toRecord(record: Rec): WrittenRecord;
  /** Loads code that `fromRecord` needs for this key. Returns undefined if it is ready. */
  prepare?(key: Buffer): Promise<void> | undefined;
  /** Returns undefined for an unknown record type, which is ignored. Throws for malformed bytes. */
  fromRecord(key: Buffer, value: Buffer | null, origin: RecordOrigin): Rec | undefined;
  /** Whether two consecutive records are parts of one change, which a crash must not divide. By default they are not. */
  belongTogether?(record: Rec, next: Rec): boolean;
}

export interface WrittenRecord {
  readonly key: Buffer;
  /** Null for a tombstone, which lets compaction remove the key. */
  readonly value: Buffer | null;
  /** The producer of the record's transaction; undefined outside of transactions. */
  readonly origin?: RecordOrigin;
}

/** Fields of a record's batch header. */
export interface RecordOrigin {
  /** -1 for records without a producer id. */
  readonly producerId: number;
  readonly producerEpoch: number;
  /** Whether the record is a control record, that is a transaction marker. */
  readonly isControl: boolean;
}

/** The interface of a coordinator to its partition, which this broker leads. */
export interface CoordinatedPartition {
  readonly leaderEpoch: number;
  readonly highWatermark: number;
  /** Whether the ISR has at least `min.insync.replicas` members. Otherwise, nothing is committed. */
  readonly hasEnoughReplicas: boolean;
  /** Undefined if this broker has the only replica. */
  readonly replicas: object | undefined;
  readonly log: {
    readonly logStartOffset: number;
    readonly logEndOffset: number;
    readonly config: { readonly maxMessageBytes: number };
    /** The batches from the one that contains offset `from`, and promises to await between them. */
    loadingBatches(from: number): Iterable<RecordBatch | Promise<void>>;
  };
  append(
    records: Buffer,
    origin: 'coordinator',
  ):
    | { readonly kind: 'appended'; readonly baseOffset: number; readonly lastOffset: number }
    | { readonly kind: 'refused'; readonly errorCode: number; readonly errorMessage: string };
  /** Calls `listener` when the high watermark may have advanced. Returns a function that removes the listener. */
  onAdvance(listener: () => void): () => void;
}

/** The partition rejected the records. `code` is Kafka's error code. */
export class AppendRefusedError extends Error {
  override name = 'AppendRefusedError';
  readonly code: number;

  constructor(code: number, message: string) {
    super(message);
    this.code = code;
  }
}

/** Maximum decompressed size of a batch's records. */
const MAX_BATCH_BYTES = 256 * 1024 * 1024;
/** The size of a batch header, and the maximum size that lengths, deltas and header count add to a record. */
const BATCH_OVERHEAD_BYTES = 61;
const RECORD_OVERHEAD_BYTES = 30;

export interface PartitionedLogOptions<Rec> {
  readonly serializer: RecordSerializer<Rec>;
  /** Compression of appended batches. */
  readonly compressionType: CompressionType;
  readonly clock: Pick<Clock, 'now'>;
}

/**
 * A coordinator's log on a partition of its internal topic. Only a batch is atomic in a crash or a failover, so a change is never
 * divided: one that exceeds `max.message.bytes` gets a larger batch.
 */
export class PartitionedLog<Rec> implements Log<Rec> {
  readonly #partition: CoordinatedPartition;
  readonly #serializer: RecordSerializer<Rec>;
  readonly #compressionType: CompressionType;
  readonly #clock: Pick<Clock, 'now'>;
  /** The first records of the next `append`. */
  readonly #encoded: WrittenRecord[] = [];

  constructor(partition: CoordinatedPartition, options: PartitionedLogOptions<Rec>) {
    this.#partition = partition;
    this.#serializer = options.serializer;
    this.#compressionType = options.compressionType;
    this.#clock = options.clock;
  }

  endOffset(): number {
    return this.#partition.log.logEndOffset;
  }

  committedOffset(): number {
    return this.#partition.highWatermark;
  }

  encode(record: Rec): void {
    this.#encoded.push(this.#serializer.toRecord(record));
  }

  /** Throws AppendRefusedError. Batches before the rejected one stay in the log, so the shard must be reloaded. */
  append(records: readonly Rec[]): number {
    const timestampMs = this.#clock.now();
    const maxBytes = this.#partition.log.config.maxMessageBytes;
    let end = this.endOffset();
    let batch: RecordInput[] = [];
    let batchOrigin: RecordOrigin | undefined;
    let bytes = BATCH_OVERHEAD_BYTES;
    for (const change of this.#changes(records)) {
      const origin = change[0]?.origin;
      let size = 0;
      for (const { key, value } of change) size += RECORD_OVERHEAD_BYTES + key.length + (value?.length ?? 0);
      if (batch.length > 0 && (bytes + size > maxBytes || !canShareBatch(batchOrigin, origin))) {
        end = this.#write(batch, batchOrigin);
        batch = [];
        bytes = BATCH_OVERHEAD_BYTES;
      }
      for (const { key, value } of change) batch.push({ timestampMs, key, value });
      batchOrigin = origin;
      bytes += size;
    }
    return batch.length > 0 ? this.#write(batch, batchOrigin) : end;
  }

  /** Also loads the codec that `append` needs, because `append` is synchronous. */
  *read(): Generator<LogEntry<Rec> | Promise<void>> {
    if (!isCompressionReady(this.#compressionType)) yield prepareCompression(this.#compressionType);
    for (const batch of this.#partition.log.loadingBatches(this.#partition.log.logStartOffset)) {
      if ('then' in batch) {
        yield batch;
        continue;
      }
      if (!isCompressionReady(batch.compressionType)) yield prepareCompression(batch.compressionType);
      const { producerId, producerEpoch, isControl } = batch;
      const origin = { producerId, producerEpoch, isControl };
      for (const { offset, key, value } of recordsOf(batch, { maxBytes: MAX_BATCH_BYTES })) {
        if (key === null) continue;
        const preparing = this.#serializer.prepare?.(key);
        if (preparing !== undefined) yield preparing;
        const record = this.#serializer.fromRecord(key, value, origin);
        if (record !== undefined) yield { at: { offset }, record };
      }
    }
  }

  onCommitted(listener: (committedOffset: number) => void): () => void {
    return this.#partition.onAdvance(() => listener(this.#partition.highWatermark));
  }

  #changes(records: readonly Rec[]): WrittenRecord[][] {
    const changes: WrittenRecord[][] = [];
    const encoded = this.#encoded.splice(0);
    records.forEach((record, i) => {
      const written = encoded[i] ?? this.#serializer.toRecord(record);
      const last = changes.at(-1);
      const isContinued =
        last !== undefined &&
        canShareBatch(last[0]?.origin, written.origin) &&
        this.#serializer.belongTogether?.(records[i - 1] as Rec, record) === true;
      if (isContinued) last.push(written);
      else changes.push([written]);
    });
    return changes;
  }

  #write(records: readonly RecordInput[], origin: RecordOrigin | undefined): number {
    const transactional = origin && { ...origin, isTransactional: true, baseSequence: origin.isControl ? -1 : 0 };
    const build = (compressionType: CompressionType): Buffer =>
      buildBatch({ baseOffset: 0, records, compressionType, ...transactional });
    let batch = build(origin?.isControl === true ? 'none' : this.#compressionType);
    // Compression can enlarge a batch with random content.
    if (batch.length > this.#partition.log.config.maxMessageBytes) {
      const plain = build('none');
      if (plain.length < batch.length) batch = plain;
    }
    const outcome = this.#partition.append(batch, 'coordinator');
    if (outcome.kind === 'refused') throw new AppendRefusedError(outcome.errorCode, outcome.errorMessage);
    return outcome.lastOffset + 1;
  }
}

/** The size of one batch with these records. */
export function batchBytes(written: readonly WrittenRecord[], compressionType: CompressionType): number {
  const records = written.map(({ key, value }) => ({ timestampMs: 0, key, value }));
  return buildBatch({ baseOffset: 0, records, compressionType }).length;
}

/** All records of a batch have the same producer, and a marker has its own batch. */
function canShareBatch(a: RecordOrigin | undefined, b: RecordOrigin | undefined): boolean {
  if (a === undefined || b === undefined) return a === b;
  return a.producerId === b.producerId && a.producerEpoch === b.producerEpoch && !a.isControl && !b.isControl;
}
