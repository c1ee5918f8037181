import { beforeAll, describe, expect, test } from '@jest/globals';
import { fc } from '../../../test/support/fast-check.ts';
import {
  buildBatch,
  COMPRESSION_TYPES,
  CorruptRecordError,
  emptyBatch,
  openRecords,
  packBatch,
  prepareCompression,
  RecordBatch,
  recordsOf,
  RecordsTooLargeError,
  UnsupportedCompressionError,
  type Record,
  type RecordInput,
} from './index.ts';

const MAX_BYTES = 1 << 20;

beforeAll(() => Promise.all(COMPRESSION_TYPES.map(prepareCompression)));

const bytes = fc.uint8Array({ maxLength: 200 }).map((array) => Buffer.from(array));
const nullable = fc.option(bytes, { nil: null });
const timestamp = fc.oneof(fc.integer({ min: -1, max: 10_000 }), fc.integer({ min: 0, max: 2 ** 48 }));
const records = fc.array(
  fc.record({
    gap: fc.integer({ min: 0, max: 200 }),
    timestampMs: timestamp,
    key: nullable,
    value: nullable,
    headers: fc.array(fc.record({ key: fc.string({ maxLength: 8, unit: 'grapheme' }), value: nullable }), {
      maxLength: 3,
    }),
  }),
  { minLength: 1, maxLength: 12 },
);

/** Assigns offsets that increase by the given gaps, as after compaction. */
function withOffsets(inputs: readonly (Omit<Record, 'offset'> & { gap: number })[], baseOffset: number): Record[] {
  let offset = baseOffset - 1;
  return inputs.map(({ gap, ...record }) => ({ ...record, offset: (offset += gap + 1) }));
}

const value = (text: string): RecordInput => ({ timestampMs: 1, key: null, value: Buffer.from(text) });

describe('records', () => {
  test.each(COMPRESSION_TYPES)('decode to the original values, compressed with %s', async (compressionType) => {
    await fc.assert(
      fc.property(records, fc.integer({ min: 0, max: 2 ** 50 }), (inputs, baseOffset) => {
        const put = withOffsets(inputs, baseOffset);
        const batch = new RecordBatch(buildBatch({ baseOffset, records: put, compressionType }));
        expect(batch.isValid()).toBe(true);
        expect(batch.compressionType).toBe(compressionType);
        expect(batch.lastOffset).toBe(put.at(-1)!.offset);
        expect(batch.maxTimestamp).toBe(Math.max(...put.map((record) => record.timestampMs)));
        expect(recordsOf(batch, { maxBytes: MAX_BYTES })).toEqual(put);
      }),
      { numRuns: 60 },
    );
  });

  test('have the timestamp of their batch if it uses LogAppendTime', () => {
    const input = { baseOffset: 0, records: [value('a'), value('b')], logAppendTimeMs: 77 } as const;
    const batch = new RecordBatch(buildBatch({ ...input, timestampType: 'LogAppendTime' }));
    expect(batch).toMatchObject({ timestampType: 'LogAppendTime', maxTimestamp: 77, baseTimestamp: 1 });
    expect(recordsOf(batch, { maxBytes: MAX_BYTES }).map((record) => record.timestampMs)).toEqual([77, 77]);
  });

  test('keep their timestamps in a batch with a delete horizon', () => {
    const bytes = buildBatch({ baseOffset: 0, records: [value('a')], deleteHorizonMs: 5_000 });
    const batch = new RecordBatch(bytes);
    expect(batch).toMatchObject({ hasDeleteHorizon: true, deleteHorizonMs: 5_000, maxTimestamp: 1 });
    expect(recordsOf(batch, { maxBytes: MAX_BYTES })[0]!.timestampMs).toBe(1);
  });

  test('are read by a cursor without creating record objects', () => {
    const batch = new RecordBatch(
      buildBatch({
        baseOffset: 5,
        records: [
          { timestampMs: 10, key: Buffer.from('k'), value: null },
          { timestampMs: 30, key: null, value: Buffer.from('v'), headers: [{ key: 'h', value: null }] },
        ],
        compressionType: 'gzip',
      }),
    );
    const cursor = openRecords(batch, { maxBytes: MAX_BYTES });
    expect(cursor.next()).toBe(true);
    expect(cursor).toMatchObject({ offset: 5, timestampMs: 10, isTombstone: true, key: Buffer.from('k'), value: null });
    expect(cursor.headers()).toEqual([]);
    expect(cursor.next()).toBe(true);
    expect(cursor).toMatchObject({ offset: 6, timestampMs: 30, isTombstone: false, keyBytes: -1, valueBytes: 1 });
    expect([cursor.headers(), cursor.headers()]).toEqual([[{ key: 'h', value: null }], [{ key: 'h', value: null }]]);
    expect(cursor.next()).toBe(false);
    expect(cursor.next()).toBe(false);
  });
});

describe('a rebuilt batch', () => {
  test.each(COMPRESSION_TYPES)('from %s is equal except for its compression type', (from) => {
    const input = { baseOffset: 9, records: [value('a'.repeat(300)), value('b')], producerId: 4, baseSequence: 2 };
    const batch = new RecordBatch(
      buildBatch({ ...input, compressionType: from, producerEpoch: 1, isTransactional: true, partitionLeaderEpoch: 3 }),
    );
    for (const compressionType of COMPRESSION_TYPES) {
      const converted = new RecordBatch(
        packBatch(batch, openRecords(batch, { maxBytes: MAX_BYTES }).bytes, { compressionType }),
      );
      expect(converted.isValid()).toBe(true);
      expect(converted.compressionType).toBe(compressionType);
      expect(converted).toMatchObject({
        baseOffset: 9,
        lastOffset: 10,
        maxTimestamp: 1,
        producerId: 4,
        producerEpoch: 1,
        baseSequence: 2,
        isTransactional: true,
        partitionLeaderEpoch: 3,
      });
      expect(recordsOf(converted, { maxBytes: MAX_BYTES })).toEqual(recordsOf(batch, { maxBytes: MAX_BYTES }));
    }
    expect(batch.isValid()).toBe(true);
  });

  test('keeps its offset range and last sequence when compaction has removed all records', () => {
    const batch = new RecordBatch(
      buildBatch({
        baseOffset: 9,
        records: [value('a'), value('b')],
        compressionType: 'lz4',
        producerId: 4,
        producerEpoch: 1,
        baseSequence: 2,
        deleteHorizonMs: 8,
      }),
    );
    const empty = new RecordBatch(emptyBatch(batch));
    expect(empty.isValid()).toBe(true);
    expect(empty).toMatchObject({
      sizeInBytes: 61,
      compressionType: 'none',
      recordCount: 0,
      lastOffset: 10,
      lastSequence: 3,
      maxTimestamp: 1,
      baseTimestamp: -1,
      hasDeleteHorizon: false,
    });
    expect(recordsOf(empty, { maxBytes: 0 })).toEqual([]);
  });

  test('may have a larger offset range than its number of records', () => {
    const bytes = buildBatch({ baseOffset: 100, lastOffset: 150, records: [{ ...value('a'), offset: 120 }] });
    const batch = new RecordBatch(bytes);
    expect(batch).toMatchObject({ baseOffset: 100, lastOffset: 150, recordCount: 1 });
    expect(recordsOf(batch, { maxBytes: MAX_BYTES })[0]!.offset).toBe(120);
  });
});

describe('a corrupt batch', () => {
  const honest = buildBatch({
    baseOffset: 0,
    records: [
      value('first'),
      { timestampMs: 2 ** 40, key: Buffer.from('k'), value: null, headers: [{ key: 'h', value: Buffer.from('v') }] },
    ],
  });

  const readAll = (bytes: Buffer): unknown => recordsOf(new RecordBatch(bytes), { maxBytes: MAX_BYTES });

  /** Reads all records. Throws only errors that `recordsOf` does not document. */
  function expectRecordsOrTypedError(bytes: Buffer): void {
    try {
      readAll(bytes);
    } catch (error) {
      const isTyped =
        error instanceof CorruptRecordError ||
        error instanceof UnsupportedCompressionError ||
        error instanceof RecordsTooLargeError;
      if (!isTyped) throw error;
    }
  }

  test('with any one byte changed, returns records or throws a typed error', () => {
    for (let at = 8; at < honest.length; at++) {
      for (let byte = 0; byte < 256; byte++) {
        const bytes = Buffer.from(honest);
        bytes[at] = byte;
        expectRecordsOrTypedError(bytes);
      }
    }
  });

  test('truncated anywhere, with a matching length field, is rejected', () => {
    for (let length = 61; length < honest.length; length++) {
      const bytes = Buffer.from(honest.subarray(0, length));
      bytes.writeInt32BE(length - 12, 8);
      expect(() => readAll(bytes)).toThrow(CorruptRecordError);
    }
  });

  test('with random bytes as records, returns records or throws a typed error', async () => {
    await fc.assert(
      fc.property(fc.uint8Array({ maxLength: 80 }), fc.integer({ min: 0, max: 8 }), (noise, count) => {
        const bytes = Buffer.concat([honest.subarray(0, 61), noise]);
        bytes.writeInt32BE(bytes.length - 12, 8);
        bytes.writeInt32BE(count, 57);
        expectRecordsOrTypedError(bytes);
      }),
      { numRuns: 2_000 },
    );
  });

  test.each([-1, 1, 3, 2 ** 31 - 1])('with a record count of %i instead of 2 is rejected', (count) => {
    const bytes = Buffer.from(honest);
    bytes.writeInt32BE(count, 57);
    expect(() => readAll(bytes)).toThrow(CorruptRecordError);
  });

  test('with a wrong last offset is rejected', () => {
    const bytes = Buffer.from(honest);
    bytes.writeInt32BE(0, 23);
    expect(() => readAll(bytes)).toThrow(CorruptRecordError);
  });

  test('with records out of order is rejected', () => {
    const bytes = buildBatch({
      baseOffset: 0,
      lastOffset: 5,
      records: [
        { ...value('a'), offset: 3 },
        { ...value('b'), offset: 3 },
      ],
    });
    expect(() => readAll(bytes)).toThrow('offset delta 3 after 3');
  });

  test.each(['gzip', 'snappy', 'lz4', 'zstd'] as const)(
    'that decompresses to more than the limit is rejected: %s',
    (compressionType) => {
      const records = [{ timestampMs: 0, key: null, value: Buffer.alloc(4 << 20) }];
      const batch = new RecordBatch(buildBatch({ baseOffset: 0, records, compressionType }));
      expect(() => recordsOf(batch, { maxBytes: 1 << 20 })).toThrow(RecordsTooLargeError);
    },
  );
});
