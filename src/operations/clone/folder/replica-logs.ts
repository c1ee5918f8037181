import { atOnce } from '../../../base/index.ts';
import { partitionName } from '../../../client/index.ts';
import { defaultLogConfig, type LogConfig, type PartitionLog } from '../../../storage/index.ts';
import { buildBatch, controlRecordKey, endTransactionMarker } from '../../../wire/records/index.ts';
import { CloneError } from '../clone-error.ts';
import type { PartitionProgress } from './progress-file.ts';

/** Takes the batches of one partition. */
export interface Destination {
  /** Continues at `end`. Returns false if records between the two offsets are gone. */
  resume(start: number, end: number): boolean;
  /** Continues at `offset`, without the batches so far. */
  startAt(offset: number): void;
  append(batches: Buffer): void;
  finish(progress: PartitionProgress): Promise<void> | void;
}

const INT32_MAX = 2 ** 31 - 1;
/** Apache Kafka's default. A broker forgets older producers at its start, and a long history has too many for the memory. */
const PRODUCER_EXPIRATION_MS = 24 * 3600_000;
const EXPIRATION_INTERVAL_BYTES = 16 * 1024 * 1024;

/** Retention deletes whole segments, and no request tells where those of the source end. The longest ones keep records longest. */
export const LOG_CONFIG: LogConfig = {
  ...defaultLogConfig,
  segmentBytes: INT32_MAX,
  segmentMs: Number.MAX_SAFE_INTEGER,
  maxMessageBytes: defaultLogConfig.segmentBytes,
  retentionMs: -1,
  cleanupPolicy: { delete: false, compact: false },
};

export interface LogsContext {
  /** When the offsets of the plan were listed, ms since the epoch. */
  readonly askedAt: number;
  readonly finished: (log: PartitionLog) => void;
  /** Throws the error of a failed write. */
  readonly checkDisks: () => void;
}

/** The logs of the replicas of one partition. */
export class ReplicaLogs implements Destination {
  readonly #logs: readonly PartitionLog[];
  readonly #first: PartitionLog;
  readonly #context: LogsContext;
  #bytesSinceExpiration = 0;

  constructor(logs: readonly PartitionLog[], context: LogsContext) {
    this.#logs = logs;
    this.#first = logs[0] as PartitionLog;
    this.#context = context;
  }

  resume(start: number, end: number): boolean {
    // A power loss shortens logs, and a broker that has run on the folder may have deleted or compacted records.
    const isIntact = ({ logStartOffset, logEndOffset, compaction }: PartitionLog): boolean =>
      logStartOffset <= start && logEndOffset >= end && compaction.firstDirtyOffset === undefined;
    if (!this.#logs.every(isIntact)) return false;
    for (const log of this.#logs) log.truncateTo(end);
    return true;
  }

  /** A new log that starts at 0 needs no folder. */
  startAt(offset: number): void {
    for (const log of this.#logs) {
      if (offset > 0 || log.hasFolder) log.truncateFullyAndStartAt(offset);
      log.compaction.firstDirtyOffset = undefined;
    }
  }

  /** Writes at once, so that the source is read no faster than the disk writes. */
  append(batches: Buffer): void {
    for (const log of this.#logs) {
      const outcome = log.append(batches, { leaderEpoch: INT32_MAX, origin: 'replication' });
      log.writeQueued();
      this.#context.checkDisks();
      if (outcome.kind === 'refused') throw new CloneError(`${partitionName(log)}: ${outcome.errorMessage}`);
    }
    this.#bytesSinceExpiration += batches.length;
    if (this.#bytesSinceExpiration < EXPIRATION_INTERVAL_BYTES) return;
    this.#bytesSinceExpiration = 0;
    for (const log of this.#logs) atOnce(log.expiringProducers(this.#context.askedAt, PRODUCER_EXPIRATION_MS));
  }

  async finish({ start, end, copied }: PartitionProgress): Promise<void> {
    const markers = this.#openTransactions(new Set(copied?.abortedProducerIds));
    const partitionLeaderEpoch = Math.max(0, this.#first.latestEpoch);
    // Compaction can leave the last offsets without a batch. An empty one keeps the log end offset.
    for (let baseOffset = this.#first.logEndOffset; baseOffset < end; baseOffset = this.#first.logEndOffset) {
      const lastOffset = Math.min(end, baseOffset + INT32_MAX) - 1;
      this.append(buildBatch({ baseOffset, lastOffset, records: [], partitionLeaderEpoch }));
    }
    for (const marker of markers)
      this.append(buildBatch({ ...marker, baseOffset: this.#first.logEndOffset, partitionLeaderEpoch }));
    for (const log of this.#logs) {
      log.setHighWatermark(log.logEndOffset);
      log.deleteRecordsBefore(start);
      log.deleteOldSegments(this.#context.askedAt);
    }
    await Promise.all(this.#logs.map((log) => log.prepareClose()));
    for (const log of this.#logs) log.close();
    this.#context.checkDisks();
    this.#context.finished(this.#first);
  }

  /**
   * A transaction that begins below the last stable offset has ended at the source, but its marker can be above that offset. Without
   * a marker, it would block `read_committed` consumers forever. Returns one with the outcome that it has at the source.
   */
  #openTransactions(aborted: ReadonlySet<number>) {
    const open = this.#first.producers.filter((each) => each.currentTransactionFirstOffset >= 0);
    return open.map(({ producerId, producerEpoch, coordinatorEpoch, lastTimestampMs: timestampMs }) => {
      const key = controlRecordKey(aborted.has(producerId) ? 'ABORT' : 'COMMIT');
      const records = [{ timestampMs, key, value: endTransactionMarker(Math.max(0, coordinatorEpoch)) }];
      return { records, producerId, producerEpoch, isTransactional: true, isControl: true };
    });
  }
}
