import { describe, expect, test } from '@jest/globals';
import { SimulatedClock } from '../base/index.ts';
import {
  batchesOf,
  COMPRESSION_TYPES,
  controlRecordKey,
  endTransactionMarker,
  type CompressionType,
  type RecordBatch,
} from '../wire/records/index.ts';
import type { LogEntry } from './log.ts';
import {
  AppendRefusedError,
  PartitionedLog,
  type CoordinatedPartition,
  type RecordOrigin,
  type RecordSerializer,
} from './partitioned-log.ts';

interface Entry {
  readonly name: string;
  readonly value: string | null;
  /** The producer of the entry's transaction, and whether the entry is its marker. */
  readonly by?: RecordOrigin;
}

const serializer: RecordSerializer<Entry> = {
  toRecord: ({ name, value, by }) => ({
    key: by?.isControl === true ? controlRecordKey('COMMIT') : Buffer.from(name),
    value: by?.isControl === true ? endTransactionMarker(0) : value === null ? null : Buffer.from(value),
    ...(by && { origin: by }),
  }),
  fromRecord(key, value, origin) {
    const by = origin.producerId < 0 ? {} : { by: origin };
    if (origin.isControl) return { name: 'marker', value: null, ...by };
    if (key[0] === 0x23) return undefined;
    return { name: key.toString(), value: value === null ? null : value.toString(), ...by };
  },
};

class MemoryPartition implements CoordinatedPartition {
  readonly leaderEpoch = 0;
  readonly hasEnoughReplicas = true;
  readonly replicas = undefined;
  readonly written: RecordBatch[] = [];
  highWatermark = 0;
  refusesAt = Infinity;
  listener: () => void = () => {};
  readonly log = {
    logStartOffset: 0,
    logEndOffset: 0,
    config: { maxMessageBytes: 300 },
    loadingBatches: (): Iterable<RecordBatch> => this.written,
  };

  append(records: Buffer): ReturnType<CoordinatedPartition['append']> {
    if (this.written.length >= this.refusesAt) return { kind: 'refused', errorCode: 56, errorMessage: 'no disk' };
    const [batch] = batchesOf(records);
    if (batch === undefined) throw new Error('no batch');
    const baseOffset = this.log.logEndOffset;
    batch.setBaseOffset(baseOffset);
    this.written.push(batch);
    this.log.logEndOffset = batch.nextOffset;
    return { kind: 'appended', baseOffset, lastOffset: batch.lastOffset };
  }
  onAdvance(listener: () => void): () => void {
    this.listener = listener;
    return () => (this.listener = () => {});
  }
}

const logOn = (partition: MemoryPartition, compressionType: CompressionType = 'none'): PartitionedLog<Entry> =>
  new PartitionedLog(partition, { serializer, compressionType, clock: new SimulatedClock() });

async function readAll(log: PartitionedLog<Entry>): Promise<LogEntry<Entry>[]> {
  const entries: LogEntry<Entry>[] = [];
  for (const entry of log.read()) {
    if ('then' in entry) await entry;
    else entries.push(entry);
  }
  return entries;
}

describe('the log of a coordinator in a partition', () => {
  test('returns the appended records, including tombstones', async () => {
    const log = logOn(new MemoryPartition());
    expect(log.append([{ name: 'a', value: '1' }])).toBe(1);
    expect(
      log.append([
        { name: 'b', value: '2' },
        { name: 'a', value: null },
      ]),
    ).toBe(3);
    expect((await readAll(log)).map(({ at, record }) => [at.offset, record.name, record.value])).toEqual([
      [0, 'a', '1'],
      [1, 'b', '2'],
      [2, 'a', null],
    ]);
  });

  test('writes no batch larger than max.message.bytes', async () => {
    const partition = new MemoryPartition();
    const log = logOn(partition);
    const entries = Array.from({ length: 50 }, (_, i) => ({ name: `name-${i}`, value: 'x'.repeat(i) }));
    expect(log.append(entries)).toBe(50);
    expect(partition.written.length).toBeGreaterThan(5);
    for (const batch of partition.written) expect(batch.sizeInBytes).toBeLessThanOrEqual(300);
    expect((await readAll(log)).map(({ record }) => record)).toEqual(entries);
  });

  test('skips unknown record types', async () => {
    const log = logOn(new MemoryPartition());
    log.append([
      { name: '#later', value: 'x' },
      { name: 'a', value: '1' },
    ]);
    expect((await readAll(log)).map(({ at }) => at.offset)).toEqual([1]);
  });

  test('writes transactional records in one batch per producer, and each marker in its own batch', async () => {
    const partition = new MemoryPartition();
    const log = logOn(partition);
    const by = (producerId: number, isControl = false): RecordOrigin => ({ producerId, producerEpoch: 3, isControl });
    const entries: Entry[] = [
      { name: 'a', value: '1' },
      { name: 'b', value: '2', by: by(7) },
      { name: 'c', value: '3', by: by(7) },
      { name: 'd', value: '4', by: by(8) },
      { name: 'marker', value: null, by: by(7, true) },
      { name: 'marker', value: null, by: by(8, true) },
      { name: 'e', value: '5' },
    ];
    expect(log.append(entries)).toBe(7);
    const batches = partition.written.map(({ producerId, recordCount, isTransactional, isControl }) => [
      producerId,
      recordCount,
      isTransactional,
      isControl,
    ]);
    expect(batches).toEqual([
      [-1, 1, false, false],
      [7, 2, true, false],
      [8, 1, true, false],
      [7, 1, true, true],
      [8, 1, true, true],
      [-1, 1, false, false],
    ]);
    expect((await readAll(log)).map(({ record }) => record)).toEqual(entries);
  });

  test.each(COMPRESSION_TYPES)(
    'writes and reads batches compressed with %s, but no compressed markers',
    async (type) => {
      const partition = new MemoryPartition();
      const log = logOn(partition, type);
      // Reading loads the codec that `append` needs.
      expect(await readAll(log)).toEqual([]);
      const by = { producerId: 7, producerEpoch: 3, isControl: false };
      const entries: Entry[] = [
        { name: 'a', value: 'x'.repeat(100) },
        { name: 'b', value: 'y'.repeat(100), by },
        { name: 'marker', value: null, by: { ...by, isControl: true } },
      ];
      log.append(entries);
      expect(partition.written.map(({ compressionType }) => compressionType)).toEqual([type, type, 'none']);
      expect((await readAll(logOn(partition))).map(({ record }) => record)).toEqual(entries);
    },
  );

  test('writes a batch uncompressed if compression makes it larger than max.message.bytes', async () => {
    const partition = new MemoryPartition();
    partition.log.config.maxMessageBytes = 80;
    const log = logOn(partition, 'gzip');
    log.append([{ name: 'a', value: '1' }]);
    expect(partition.written.map(({ compressionType }) => compressionType)).toEqual(['none']);
    expect((await readAll(log)).map(({ record }) => record.value)).toEqual(['1']);
  });

  test('throws if the partition rejects the records', () => {
    const partition = new MemoryPartition();
    partition.refusesAt = 0;
    const log = logOn(partition);
    expect(() => log.append([{ name: 'a', value: '1' }])).toThrow(AppendRefusedError);
  });

  test('notifies the listener when the high watermark advances, until it is removed', () => {
    const partition = new MemoryPartition();
    const log = logOn(partition);
    const reported: number[] = [];
    const stop = log.onCommitted((offset) => reported.push(offset));
    partition.highWatermark = 5;
    partition.listener();
    stop();
    partition.listener();
    expect(reported).toEqual([5]);
  });
});
