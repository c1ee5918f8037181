/** A partition for simulations: the log of a real broker on a simulated file system. */
import assert from 'node:assert/strict';
import { type MemoryFileSystem, SeededRandom, silentLogger, type SimulatedClock } from '../../src/base/index.ts';
import { defaultLogConfig, PartitionLog } from '../../src/storage/index.ts';
import { MINUTE, type SimulatedTransactions } from '../../src/transactions/simulated-transactions-fixture.ts';
import { buildBatch, controlRecordKey, endTransactionMarker, recordsOf } from '../../src/wire/records/index.ts';

const NONE = 0;

export type Marker = SimulatedTransactions['decided'][number];

/** A partition whose disk survives crashes of the broker. */
export class SimulatedPartition {
  readonly index: number;
  readonly #fs: MemoryFileSystem;
  readonly #clock: SimulatedClock;
  readonly #topic: string;
  log: PartitionLog;
  /** The values that read-committed consumers have received so far. */
  seen: readonly string[] = [];

  constructor(topic: string, index: number, fs: MemoryFileSystem, clock: SimulatedClock) {
    this.#topic = topic;
    this.index = index;
    this.#fs = fs;
    this.#clock = clock;
    this.log = this.#open();
  }

  #open(): PartitionLog {
    return PartitionLog.open({
      fs: this.#fs,
      clock: this.#clock,
      random: new SeededRandom(1),
      logger: silentLogger,
      directory: `/data/${this.#topic}-${this.index}`,
      topic: this.#topic,
      partition: this.index,
      config: { ...defaultLogConfig, segmentBytes: 2_000, messageTimestampBeforeMaxMs: Infinity },
      producerIdExpirationMs: () => 1_000 * MINUTE,
      cleanShutdown: false,
    });
  }

  crash(): void {
    this.log.abandon();
    this.log = this.#open();
    this.#commit();
  }

  append(records: Buffer, options: Omit<Parameters<PartitionLog['append']>[1], 'leaderEpoch'>): number {
    const outcome = this.log.append(records, { leaderEpoch: 0, ...options });
    this.#commit();
    return outcome.kind === 'refused' ? outcome.errorCode : NONE;
  }

  #commit(): void {
    this.log.writeQueued();
    this.log.setHighWatermark(this.log.logEndOffset);
  }

  mark(marker: Marker, coordinatorEpoch: number): number {
    const { producerId, producerEpoch, isCommit, clientTransactionVersion: transactionVersion } = marker;
    const key = controlRecordKey(isCommit ? 'COMMIT' : 'ABORT');
    const records = [{ timestampMs: this.#clock.now(), key, value: endTransactionMarker(coordinatorEpoch) }];
    const batch = { baseOffset: 0, isControl: true, isTransactional: true, producerId, producerEpoch, records };
    return this.append(buildBatch(batch), { origin: 'coordinator', transactionVersion });
  }

  /** The values that a read-committed consumer receives. */
  committed(): string[] {
    const { lastStableOffset } = this.log;
    const starts = this.log.abortedTransactions(0, lastStableOffset);
    assert.deepEqual(
      starts.map(({ firstOffset }) => firstOffset),
      starts.map(({ firstOffset }) => firstOffset).sort((a, b) => a - b),
      'aborted transactions are listed in the order of their first offsets',
    );
    const aborted = new Set<number>();
    const values: string[] = [];
    for (const batch of this.log.batches(0)) {
      if (batch.baseOffset >= lastStableOffset) break;
      while (starts[0] !== undefined && starts[0].firstOffset <= batch.baseOffset)
        aborted.add(starts.shift()!.producerId);
      if (batch.isControl) aborted.delete(batch.producerId);
      else if (!aborted.has(batch.producerId))
        for (const { value } of recordsOf(batch, { maxBytes: 1 << 20 })) values.push(String(value));
    }
    return values;
  }
}
