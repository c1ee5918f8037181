import { MemoryFileSystem, SeededRandom, silentLogger, SimulatedClock, type FileSystem } from '../../base/index.ts';
import {
  buildBatch,
  controlRecordKey,
  endTransactionMarker,
  recordsOf,
  type BatchInput,
  type RecordBatch,
} from '../../wire/records/index.ts';
import { LogCleaner, type LogCleanerConfig } from './log-cleaner.ts';
import { defaultLogConfig, type LogConfig } from '../segments/log-config.ts';
import { LogDirectory } from '../directories/log-directory.ts';
import type { AppendOptions } from '../segments/log-types.ts';
import type { PartitionLog } from '../partition-log.ts';

/** Logs are compacted as soon as they are dirty, and have segments of a few batches. */
export const eagerConfig: LogConfig = {
  ...defaultLogConfig,
  cleanupPolicy: { delete: false, compact: true },
  segmentBytes: 400,
  minCleanableDirtyRatio: 0.01,
  deleteRetentionMs: 60_000,
};

/** For tests: a log directory in memory with a cleaner. */
export class CleanerFixture {
  readonly clock: SimulatedClock;
  readonly fs: FileSystem;
  directory: LogDirectory;
  cleanerConfig: LogCleanerConfig = {
    threads: 1,
    backoffMs: 15_000,
    dedupeBufferBytes: 1024 * 1024,
    loadFactor: 0.9,
    ioBufferBytes: 64 * 1024,
    maxBytesPerSecond: Number.MAX_VALUE,
  };
  cleaner: LogCleaner;
  /** Whether an append moves the high watermark. */
  commitsAppends = true;

  readonly path: string;

  constructor(fs?: FileSystem, path = '/data', clock = new SimulatedClock()) {
    this.clock = clock;
    this.path = path;
    this.fs = fs ?? new MemoryFileSystem({ clock: this.clock });
    this.directory = this.#openDirectory();
    this.cleaner = this.#makeCleaner();
  }

  #openDirectory(): LogDirectory {
    return LogDirectory.open({
      fs: this.fs,
      clock: this.clock,
      random: new SeededRandom(1),
      logger: silentLogger,
      path: this.path,
      nodeId: 1,
      producerIdExpirationMs: () => 86_400_000,
    });
  }

  #makeCleaner(): LogCleaner {
    return new LogCleaner({
      directories: () => [this.directory],
      config: () => this.cleanerConfig,
      clock: this.clock,
      logger: silentLogger,
    });
  }

  open(config: Partial<LogConfig> = {}, topic = 'orders'): PartitionLog {
    const log = this.directory.openLog({ topic, partition: 0, config: { ...eagerConfig, ...config } });
    log.setHighWatermark(log.logEndOffset);
    return log;
  }

  /** Runs the cleaner until there is nothing left to compact. */
  async clean(): Promise<void> {
    this.cleaner.start();
    await this.cleaner.idle();
  }

  /** Restarts the broker. */
  async restart(): Promise<void> {
    await this.cleaner.close();
    this.directory.close();
    this.directory = this.#openDirectory();
    this.cleaner = this.#makeCleaner();
  }

  /** Appends and commits one batch of `key=value` records; `key` alone is a tombstone. Returns its base offset. */
  send(log: PartitionLog, records: readonly string[], input: Partial<BatchInput> = {}, leaderEpoch = 0): number {
    return this.append(
      log,
      buildBatch({
        baseOffset: 0,
        records: keyedRecords(records, this.clock.now()),
        ...input,
      }),
      { leaderEpoch },
    );
  }

  marker(
    log: PartitionLog,
    producerId: number,
    producerEpoch: number,
    type: 'COMMIT' | 'ABORT',
    leaderEpoch = 0,
  ): number {
    const record = { timestampMs: this.clock.now(), key: controlRecordKey(type), value: endTransactionMarker(0) };
    const marker = { producerId, producerEpoch, isTransactional: true, isControl: true };
    return this.append(log, buildBatch({ baseOffset: 0, records: [record], ...marker }), {
      leaderEpoch,
      origin: 'coordinator',
    });
  }

  append(log: PartitionLog, batch: Buffer, options: Partial<AppendOptions> = {}): number {
    const result = log.append(batch, { leaderEpoch: 0, origin: 'client', ...options });
    if (result.kind === 'refused') throw new Error(`refused: ${result.errorCode} ${result.errorMessage}`);
    if (this.fs.isKnownSlow?.() !== true) log.writeQueued();
    if (this.commitsAppends) log.setHighWatermark(log.logEndOffset);
    return result.baseOffset;
  }

  /** Rolls the log, so that all records appended so far can be compacted. */
  roll(log: PartitionLog): void {
    const { config } = log;
    log.config = { ...config, segmentMs: 0 };
    this.clock.advance(1);
    this.send(log, ['end of segment=']);
    log.config = config;
  }

  files(log: PartitionLog): string[] {
    return this.fs.list(log.directory);
  }
}

/** Parses `key=value`; `key` alone is a tombstone. */
export const keyedRecords = (records: readonly string[], timestampMs: number): BatchInput['records'] =>
  records.map((text) => {
    const [key, value] = text.split('=');
    return {
      timestampMs,
      key: key === '' ? null : Buffer.from(key as string),
      value: value === undefined ? null : Buffer.from(value),
    };
  });

/** The records of a log, one per line: `offset key=value`, tombstones without the equals sign, markers by type. */
export function recordLines(batches: Iterable<RecordBatch>): string[] {
  return [...batches].flatMap((batch) =>
    recordsOf(batch, { maxBytes: 2 ** 24 }).map(({ offset, key, value }) => {
      if (batch.isControl) return `${offset} ${key?.readInt16BE(2) === 0 ? 'ABORT' : 'COMMIT'}`;
      return `${offset} ${String(key ?? '')}${value === null ? '' : `=${String(value)}`}`;
    }),
  );
}

/** The records without those that `roll` has appended. */
export function contents(log: PartitionLog): string[] {
  return recordLines(log.batches(0)).filter((line) => !line.includes('end of segment'));
}

/** The offset range and number of records of each batch: `0-4:2`. */
export function boundaries(log: PartitionLog): string[] {
  return [...log.batches(0)].map(
    ({ baseOffset, lastOffset, recordCount }) => `${baseOffset}-${lastOffset}:${recordCount}`,
  );
}
