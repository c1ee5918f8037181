import { SeededRandom } from '../../../src/base/index.ts';
import type { LogConfig, PartitionLog } from '../../../src/storage/index.ts';
import {
  buildBatch,
  COMPRESSION_TYPES,
  controlRecordKey,
  endTransactionMarker,
  type BatchInput,
  type CompressionType,
  type RecordInput,
} from '../../../src/wire/records/index.ts';
import { legacyBytes } from '../../../src/wire/records/build-legacy.ts';

/** How to write the log of a topic, and its configs. */
export interface Scenario {
  readonly topic: string;
  /** Topic configs for both brokers. */
  readonly configs: Readonly<Record<string, string>>;
  /** Log settings that apply only while the log is written. */
  readonly logConfig?: Partial<LogConfig>;
  /** Appends a batch, and sometimes a transaction marker. */
  readonly step: (writer: Writer, step: number) => void;
}

/** Tombstones and transaction markers remain after compaction. */
const KEEP_TOMBSTONES = { 'delete.retention.ms': '86400000' };
/** Compaction removes tombstones and transaction markers soon. */
const DROP_TOMBSTONES = { 'delete.retention.ms': '1' };

/** Appends batches to a log. Timestamps increase slowly, and sometimes decrease. */
export class Writer {
  readonly random: SeededRandom;
  readonly #log: PartitionLog;
  #nowMs: number;
  readonly sequences: Map<number, number>;

  constructor(log: PartitionLog, random: SeededRandom, nowMs: number, sequences: Map<number, number>) {
    this.#log = log;
    this.random = random;
    this.#nowMs = nowMs;
    this.sequences = sequences;
  }

  batch(records: readonly RecordInput[], input: Partial<BatchInput> = {}): void {
    this.append(buildBatch({ baseOffset: 0, records, ...input }));
  }

  append(batch: Buffer): void {
    const isControl = (batch.readInt16BE(21) & 0x20) !== 0;
    const result = this.#log.append(batch, { leaderEpoch: 0, origin: isControl ? 'coordinator' : 'client' });
    if (result.kind === 'refused') throw new Error(`${result.errorCode} ${result.errorMessage}`);
  }

  /** Appends records in format 0 or 1, as brokers before Kafka 0.11 wrote them. */
  legacyBatch(magic: 0 | 1, records: readonly RecordInput[], compressionType: CompressionType): void {
    const first = this.#log.logEndOffset;
    const messages = records.map((record, i) => ({ ...record, offset: first + i }));
    const result = this.#log.append(legacyBytes(magic, messages, compressionType), {
      leaderEpoch: 0,
      origin: 'replication',
    });
    if (result.kind === 'refused') throw new Error(`${result.errorCode} ${result.errorMessage}`);
  }

  marker(type: 'ABORT' | 'COMMIT', producerId: number): void {
    const record = { timestampMs: this.#tick(), key: controlRecordKey(type), value: endTransactionMarker(0) };
    this.batch([record], { producerId, producerEpoch: 0, isTransactional: true, isControl: true });
  }

  /** Creates 1 to `max` records, with one of `keys` keys each. `tombstones` is the percentage of tombstones. */
  records(keys: number, tombstones = 10, max = 5): RecordInput[] {
    return Array.from({ length: 1 + this.random.below(max) }, () => ({
      timestampMs: this.#tick() - (this.random.chance(10) ? this.random.below(5000) : 0),
      key: Buffer.from(`key ${this.random.below(keys)}`),
      value: this.random.chance(tombstones)
        ? null
        : Buffer.from(`value ${this.random.below(1e9)} ${'.'.repeat(this.random.below(80))}`),
      headers: this.random.chance(20) ? [{ key: 'header', value: Buffer.from('h') }] : [],
    }));
  }

  /** Returns the fields of an idempotent producer's next batch. */
  next(producerId: number, records: readonly RecordInput[]): Partial<BatchInput> {
    const baseSequence = this.sequences.get(producerId) ?? 0;
    this.sequences.set(producerId, baseSequence + records.length);
    return { producerId, producerEpoch: 0, baseSequence };
  }

  #tick(): number {
    return (this.#nowMs += this.random.below(3));
  }
}

/** Record formats 0 and 1 do not support zstd. */
const LEGACY_COMPRESSION_TYPES: readonly CompressionType[] = ['none', 'gzip', 'snappy', 'lz4'];

/** Producer ids with an open transaction, by topic. */
const open = new Map<string, Set<number>>();

export const scenarios: readonly Scenario[] = [
  {
    topic: 'plain',
    configs: KEEP_TOMBSTONES,
    step: (writer) => writer.batch(writer.records(40)),
  },
  {
    topic: 'few-keys',
    configs: KEEP_TOMBSTONES,
    step: (writer) => writer.batch(writer.records(3, 30, 1)),
  },
  {
    topic: 'tombstones',
    configs: DROP_TOMBSTONES,
    step: (writer) => writer.batch(writer.records(40, 50)),
  },
  {
    topic: 'compressed',
    configs: DROP_TOMBSTONES,
    step: (writer, step) =>
      writer.batch(writer.records(60, 20, 20), { compressionType: COMPRESSION_TYPES[step % 5] ?? 'none' }),
  },
  ...([0, 1] as const).map((magic): Scenario => ({
    topic: `format-${magic}`,
    configs: magic === 0 ? KEEP_TOMBSTONES : DROP_TOMBSTONES,
    step: (writer, step) => {
      const records = writer.records(40, 20);
      if (writer.random.chance(20)) writer.batch(records);
      else
        writer.legacyBatch(magic, records, LEGACY_COMPRESSION_TYPES[step % LEGACY_COMPRESSION_TYPES.length] ?? 'none');
    },
  })),
  {
    topic: 'append-time',
    configs: { ...KEEP_TOMBSTONES, 'message.timestamp.type': 'LogAppendTime' },
    step: (writer) => writer.batch(writer.records(40)),
  },
  {
    topic: 'keyless',
    configs: KEEP_TOMBSTONES,
    // Compacted topics refuse records without keys, so the log is written as that of a topic with another cleanup policy.
    logConfig: { cleanupPolicy: { delete: true, compact: false } },
    step: (writer) => {
      const records = writer.records(30);
      for (const record of records) if (writer.random.chance(30)) record.key = null;
      writer.batch(records);
    },
  },
  {
    topic: 'producers',
    configs: DROP_TOMBSTONES,
    step: (writer) => {
      const records = writer.records(4, 20);
      writer.batch(records, writer.next(1000 + writer.random.below(6), records));
    },
  },
  {
    topic: 'small-indexes',
    configs: { ...KEEP_TOMBSTONES, 'segment.index.bytes': '120' },
    step: (writer) => writer.batch(writer.records(200)),
  },
  ...(['transactions', 'legacyBatch-markers'] as const).map((topic): Scenario => ({
    topic,
    configs: topic === 'transactions' ? KEEP_TOMBSTONES : DROP_TOMBSTONES,
    step: (writer) => {
      const ongoing = open.get(topic) ?? new Set<number>();
      open.set(topic, ongoing);
      const records = writer.records(20, 20);
      if (writer.random.chance(20)) writer.batch(records);
      else {
        const producerId = 2000 + writer.random.below(4);
        writer.batch(records, { ...writer.next(producerId, records), isTransactional: true });
        ongoing.add(producerId);
      }
      if (ongoing.size > 0 && writer.random.chance(40)) end(writer, ongoing, writer.random.pick([...ongoing]));
    },
  })),
];

function end(writer: Writer, ongoing: Set<number>, producerId: number): void {
  writer.marker(writer.random.chance(40) ? 'ABORT' : 'COMMIT', producerId);
  ongoing.delete(producerId);
}

/** Ends all open transactions, which would otherwise prevent compaction. */
export function endAll(writer: Writer, topic: string): void {
  const ongoing = open.get(topic) ?? new Set<number>();
  for (const producerId of [...ongoing]) end(writer, ongoing, producerId);
}
