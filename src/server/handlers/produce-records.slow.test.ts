/** Produce with batches whose header and records disagree. The expected results are those of Apache Kafka 4.3.0. */
import { beforeAll, describe, expect, test } from '@jest/globals';
import { batchOf, broker, client, createTopic, fetchFrom, produceTo } from '../../../test/support/broker.ts';
import type { WireClient } from '../../../test/support/wire-client.ts';
import { ErrorCode } from '../../wire/index.ts';
import { ListOffsets, Produce } from '../../wire/messages/index.ts';
import {
  buildBatch,
  compress,
  COMPRESSION_TYPES,
  packBatch,
  prepareCompression,
  RecordBatch,
  recordsOf,
  scanBatches,
  type CompressionType,
} from '../../wire/records/index.ts';

const COMPRESSED = COMPRESSION_TYPES.filter((type) => type !== 'none');
const LAST_OFFSET_DELTA_AT = 23;
const MAX_TIMESTAMP_AT = 35;
const RECORD_COUNT_AT = 57;
const RECORDS_AT = 61;
/** Size of a record without a key and with a value of one byte. */
const RECORD_BYTES = 8;
const OFFSET_DELTA_AT = 3;

beforeAll(() => Promise.all(COMPRESSION_TYPES.map(prepareCompression)));

/** Builds a batch of one-letter records. `forge` changes it before compression; the crc is valid. */
function forged(compressionType: CompressionType, forge: (batch: Buffer) => void, values = ['a', 'b', 'c']): Buffer {
  const batch = batchOf(values);
  forge(batch);
  return packBatch(new RecordBatch(batch), batch.subarray(RECORDS_AT), { compressionType });
}

const offsetDeltas =
  (...deltas: number[]) =>
  (batch: Buffer): void => {
    for (const [index, delta] of deltas.entries()) {
      batch[RECORDS_AT + index * RECORD_BYTES + OFFSET_DELTA_AT] = delta * 2;
    }
  };

const stating =
  (records: number) =>
  (batch: Buffer): void => {
    batch.writeInt32BE(records - 1, LAST_OFFSET_DELTA_AT);
    batch.writeInt32BE(records, RECORD_COUNT_AT);
  };

async function topicOf(configs: Record<string, string> = {}): Promise<WireClient> {
  const wire = await client(await broker());
  await createTopic(wire, 'orders', 1, configs);
  return wire;
}

async function stored(wire: WireClient): Promise<RecordBatch> {
  return new RecordBatch((await fetchFrom(wire, 'orders', 0)).records as Buffer);
}

const refused = (errorCode: number) => ({ errorCode, baseOffset: -1, logStartOffset: 0, errorMessage: null });

describe.each(COMPRESSED)('Produce of a batch compressed with %s', (type) => {
  test('stores the greatest timestamp of its records, and ListOffsets finds them by timestamp', async () => {
    const wire = await topicOf();
    const records = forged(type, (batch) => batch.writeBigInt64BE(-1n, MAX_TIMESTAMP_AT));
    expect(await produceTo(wire, 'orders', records)).toMatchObject({ errorCode: ErrorCode.NONE, baseOffset: 0 });
    expect(await stored(wire)).toMatchObject({ compressionType: type, maxTimestamp: 1_002 });
    expect((await stored(wire)).isValid()).toBe(true);
    const { topics } = await wire.request(ListOffsets, 7, {
      replicaId: -1,
      topics: [{ name: 'orders', partitions: [{ partitionIndex: 0, timestamp: 1_001 }] }],
    });
    expect(topics[0]?.partitions[0]).toMatchObject({ errorCode: ErrorCode.NONE, offset: 1, timestamp: 1_001 });
  });

  test.each([2, 4, 1_000_000])(
    'returns INVALID_RECORD if the header states %d records and there are 3',
    async (count) => {
      const wire = await topicOf();
      expect(await produceTo(wire, 'orders', forged(type, stating(count)))).toMatchObject(
        refused(ErrorCode.INVALID_RECORD),
      );
    },
  );

  test.each([[[0, 0, 0]], [[0, 2, 1]], [[1, 2, 3]], [[0, 1, 5]]])(
    'returns UNKNOWN_SERVER_ERROR for the offset deltas %j',
    async (deltas) => {
      const wire = await topicOf();
      expect(await produceTo(wire, 'orders', forged(type, offsetDeltas(...deltas)))).toMatchObject(
        refused(ErrorCode.UNKNOWN_SERVER_ERROR),
      );
    },
  );

  test('assigns the offset deltas 0, 1, 2 if the topic has another compression type', async () => {
    const wire = await topicOf({ 'compression.type': 'uncompressed' });
    const answer = await produceTo(wire, 'orders', forged(type, offsetDeltas(0, 0, 0)));
    expect(answer).toMatchObject({ errorCode: ErrorCode.NONE, baseOffset: 0 });
    const records = recordsOf(await stored(wire), { maxBytes: 1_000 });
    expect(records.map(({ offset, value }) => [offset, String(value)])).toEqual([
      [0, 'a'],
      [1, 'b'],
      [2, 'c'],
    ]);
  });

  test('returns UNKNOWN_SERVER_ERROR if decompression fails', async () => {
    const wire = await topicOf();
    const batch = new RecordBatch(batchOf(['a', 'b', 'c']));
    const packed = compress(type, batch.recordBytes);
    const withPacked = (bytes: Buffer): Buffer => {
      const cut = new RecordBatch(packBatch(batch, bytes, { compressionType: 'none' }));
      cut.buffer.writeInt16BE(COMPRESSION_TYPES.indexOf(type), 21);
      cut.setMaxTimestamp('CreateTime', 0);
      return cut.bytes;
    };
    expect((await produceTo(wire, 'orders', withPacked(packed))).errorCode).toBe(ErrorCode.NONE);
    for (const damaged of [packed.subarray(0, -1), packed.subarray(0, -6), Buffer.from('nothing of the kind')]) {
      expect(await produceTo(wire, 'orders', withPacked(damaged))).toMatchObject(
        refused(ErrorCode.UNKNOWN_SERVER_ERROR),
      );
    }
  });

  test('reports records that the topic rejects before invalid offset deltas', async () => {
    const wire = await topicOf({ 'message.timestamp.before.max.ms': '1000' });
    const answer = await produceTo(wire, 'orders', forged(type, offsetDeltas(0, 0, 0)));
    expect(answer).toMatchObject({ errorCode: ErrorCode.INVALID_TIMESTAMP, logStartOffset: 0 });
    expect(answer.errorMessage).not.toBeNull();
    expect(answer.recordErrors.map(({ batchIndex }) => batchIndex)).toEqual([0, 1, 2]);
  });

  test('returns INVALID_RECORD for a record length that no consumer can read (Apache Kafka stores it)', async () => {
    const wire = await topicOf();
    const records = forged(type, (batch) => batch.writeInt8(2, RECORDS_AT));
    expect(await produceTo(wire, 'orders', records)).toMatchObject(refused(ErrorCode.INVALID_RECORD));
  });
});

describe('Produce', () => {
  test('assigns the offset deltas 0, 1, 2 to the records of an uncompressed batch', async () => {
    const wire = await topicOf();
    expect((await produceTo(wire, 'orders', forged('none', offsetDeltas(0, 0, 0)))).errorCode).toBe(ErrorCode.NONE);
    expect(recordsOf(await stored(wire), { maxBytes: 1_000 }).map(({ offset }) => offset)).toEqual([0, 1, 2]);
  });

  test('returns UNKNOWN_SERVER_ERROR for lz4 with dependent blocks, which Java clients cannot read', async () => {
    const wire = await topicOf();
    const records = forged('lz4', () => {}, ['a']);
    records[RECORDS_AT + 4]! &= ~0x20;
    new RecordBatch(records).setMaxTimestamp('CreateTime', 0);
    expect(await produceTo(wire, 'orders', records)).toMatchObject(refused(ErrorCode.UNKNOWN_SERVER_ERROR));
  });

  test.each([
    ['decompresses to much', 'gzip', {}],
    ['is large and has to be compressed', 'none', { 'compression.type': 'gzip' }],
    ['has to be compressed again', 'lz4', { 'compression.type': 'zstd' }],
  ] as const)('a batch that %s does not delay other connections', async (_what, compressionType, configs) => {
    const started = await broker();
    const [large, small] = await Promise.all([client(started), client(started)]);
    await createTopic(large, 'orders', 1, { 'max.message.bytes': '30000000', ...configs });
    const answers: string[] = [];
    const value = Buffer.alloc(20_000_000, 'a line of a log; ');
    const records = buildBatch({
      baseOffset: 0,
      records: [{ timestampMs: Date.now(), key: null, value }],
      compressionType,
    });
    const first = produceTo(large, 'orders', records).then(({ errorCode }) => answers.push(`large ${errorCode}`));
    await createTopic(small, 'others');
    const second = produceTo(small, 'others', batchOf(['a'])).then(({ errorCode }) =>
      answers.push(`small ${errorCode}`),
    );
    await Promise.all([first, second]);
    expect(answers).toEqual(['small 0', 'large 0']);
    const [stored] = scanBatches((await fetchFrom(large, 'orders', 0)).records as Buffer).batches;
    expect(recordsOf(stored as RecordBatch, { maxBytes: 30_000_000 })[0]?.value?.equals(value)).toBe(true);
  });

  test('an invalid batch makes the whole request fail', async () => {
    const started = await broker();
    const wire = await client(started);
    await createTopic(wire, 'orders', 2);
    const corrupt = batchOf(['a']);
    corrupt.writeInt8(3, 16);
    const { responses } = await wire.request(Produce, 9, {
      acks: -1,
      timeoutMs: 1_000,
      topicData: [
        {
          name: 'orders',
          partitionData: [
            { index: 0, records: batchOf(['a']) },
            { index: 1, records: corrupt },
          ],
        },
      ],
    });
    expect(responses[0]?.partitionResponses.map(({ errorCode }) => errorCode)).toEqual([
      ErrorCode.CORRUPT_MESSAGE,
      ErrorCode.CORRUPT_MESSAGE,
    ]);
  });
});
