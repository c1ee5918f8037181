import { execFileSync } from 'node:child_process';
import { mkdtempSync, readdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import {
  buildBatch,
  COMPRESSION_TYPES,
  controlRecordKey,
  controlRecordTypeOf,
  coordinatorEpochOf,
  emptyBatch,
  endTransactionMarker,
  openRecords,
  packBatch,
  prepareCompression,
  RecordBatch,
  recordsOf,
  scanBatches,
  type BatchInput,
} from '../../../src/wire/records/index.ts';
import { Tally } from '../../support/tally.ts';
import { compiledJava } from '../../support/toolchain.ts';

const NOW = 1_700_000_000_000;
const MAX_BYTES = 4 << 20;

const tally = new Tally('records');
const folder = mkdtempSync(join(tmpdir(), 'ottla-records-'));
try {
  await Promise.all(COMPRESSION_TYPES.map(prepareCompression));
  for (const [name, batch] of ottlaBatches()) writeFileSync(join(folder, `ottla-${name}.batch`), batch);
  const classPath = await compiledJava([fileURLToPath(new URL('Records.java', import.meta.url))]);
  execFileSync('java', ['-Xmx256m', '-XX:TieredStopAtLevel=1', '-cp', classPath, 'Records', folder], { stdio: 'pipe' });

  for (const file of readdirSync(folder).filter((name) => name.endsWith('.batch'))) {
    const [writer, ...name] = file.slice(0, -'.batch'.length).split('-');
    const title = writer === 'java' ? 'Ottla reads a batch of Apache Kafka' : 'Apache Kafka reads a batch of Ottla';
    await tally.check(`${title}: ${name.join('-')}`, () => {
      assertEqualLines(describe(readFileSync(join(folder, file))), readFileSync(join(folder, `${file}.txt`), 'utf8'));
    });
  }
  for (const name of ['few-none', 'many-none', 'large-none', 'compacted-none', 'commit', 'abort', 'leader-change']) {
    await tally.check(`Ottla encodes the records of ${name} to the same bytes as Apache Kafka`, () => {
      const bytes = kafkaBatch(name);
      assertEqualLines(rebuilt(new RecordBatch(bytes)).toString('hex'), bytes.toString('hex'));
    });
  }
  await tally.check(
    'Ottla encodes a batch without records, as compaction leaves it, to the same bytes as Apache Kafka',
    () => {
      const emptied = emptyBatch(new RecordBatch(kafkaBatch('to-be-emptied')));
      assertEqualLines(emptied.toString('hex'), kafkaBatch('emptied').toString('hex'));
    },
  );
} catch (error) {
  tally.fail('the suite stopped', error);
} finally {
  rmSync(folder, { recursive: true });
}
tally.close();

function kafkaBatch(name: string): Buffer {
  return readFileSync(join(folder, `java-${name}.batch`));
}

function* ottlaBatches(): Generator<[string, Buffer]> {
  const text = (i: number): Buffer => Buffer.from(`the value of ${i}${' '.repeat(i % 90)}`);
  const producer = { producerId: 5, producerEpoch: 2, baseSequence: 2 ** 31 - 2, isTransactional: true };
  const few: BatchInput = {
    ...producer,
    baseOffset: 100,
    partitionLeaderEpoch: 3,
    records: [
      { timestampMs: NOW, key: Buffer.from('key'), value: Buffer.from('value') },
      {
        timestampMs: NOW - 5,
        key: null,
        value: Buffer.from('no key'),
        headers: [
          { key: 'h', value: Buffer.from('1') },
          { key: 'ключ', value: null },
        ],
      },
      { timestampMs: NOW + 2 ** 34, key: Buffer.from('tombstone'), value: null },
      { timestampMs: NOW, key: Buffer.alloc(0), value: Buffer.alloc(0) },
    ],
  };
  const many: BatchInput = {
    baseOffset: 2 ** 40,
    records: Array.from({ length: 4_000 }, (_, i) => ({ timestampMs: NOW + i, key: text(i % 97), value: text(i) })),
  };
  const compacted: BatchInput = {
    baseOffset: 50,
    lastOffset: 120,
    deleteHorizonMs: NOW + 1_000,
    records: [
      { offset: 52, timestampMs: NOW, key: Buffer.from('a'), value: null },
      { offset: 90, timestampMs: NOW - 1, key: Buffer.from('b'), value: Buffer.from('2') },
    ],
  };
  for (const compressionType of COMPRESSION_TYPES) {
    yield [`few-${compressionType}`, buildBatch({ ...few, compressionType })];
    yield [`many-${compressionType}`, buildBatch({ ...many, compressionType })];
    yield [`compacted-${compressionType}`, buildBatch({ ...compacted, compressionType })];
    const appended = new RecordBatch(buildBatch({ ...few, compressionType }));
    appended.setBaseOffset(7_000);
    appended.setPartitionLeaderEpoch(9);
    appended.setMaxTimestamp('LogAppendTime', NOW + 1);
    yield [`appended-${compressionType}`, appended.bytes];
    for (const from of COMPRESSION_TYPES) {
      const batch = new RecordBatch(buildBatch({ ...many, compressionType: from }));
      yield [
        `from-${from}-to-${compressionType}`,
        packBatch(batch, openRecords(batch, { maxBytes: MAX_BYTES }).bytes, { compressionType }),
      ];
    }
  }
  for (const type of ['COMMIT', 'ABORT'] as const) {
    const record = { timestampMs: NOW, key: controlRecordKey(type), value: endTransactionMarker(12) };
    const marker = { ...producer, baseSequence: -1, baseOffset: 9, isControl: true, records: [record] };
    yield [type.toLowerCase(), buildBatch(marker)];
  }
  yield ['two-batches', Buffer.concat([buildBatch(few), buildBatch({ ...few, baseOffset: 104 })])];
}

/** Decodes the records of a batch and encodes them again. */
function rebuilt(batch: RecordBatch): Buffer {
  return buildBatch({
    baseOffset: batch.baseOffset,
    lastOffset: batch.lastOffset,
    records: recordsOf(batch, { maxBytes: MAX_BYTES }).map((record) =>
      // With LogAppendTime, the timestamps in the records are not readable. In this suite they are NOW.
      batch.timestampType === 'LogAppendTime' ? { ...record, timestampMs: NOW } : record,
    ),
    timestampType: batch.timestampType,
    logAppendTimeMs: batch.maxTimestamp,
    producerId: batch.producerId,
    producerEpoch: batch.producerEpoch,
    baseSequence: batch.baseSequence,
    isTransactional: batch.isTransactional,
    isControl: batch.isControl,
    partitionLeaderEpoch: batch.partitionLeaderEpoch,
    ...(batch.deleteHorizonMs === null ? {} : { deleteHorizonMs: batch.deleteHorizonMs }),
  });
}

/** Describes batches and records in the format of Records.java. */
function describe(bytes: Buffer): string {
  const lines: string[] = [];
  const { batches, problem } = scanBatches(bytes);
  if (problem !== null) return `invalid: ${problem.message}`;
  for (const batch of batches) {
    if (!batch.isValid()) return 'invalid: wrong crc';
    lines.push(
      [
        ...['batch', batch.baseOffset, batch.lastOffset, batch.sizeInBytes, batch.partitionLeaderEpoch],
        ...[batch.compressionType, batch.timestampType, batch.maxTimestamp],
        ...[batch.producerId, batch.producerEpoch, batch.baseSequence, batch.lastSequence],
        ...[batch.isTransactional, batch.isControl, batch.deleteHorizonMs ?? -1, batch.recordCount],
      ].join(' '),
    );
    for (const record of recordsOf(batch, { maxBytes: MAX_BYTES })) {
      const line: (string | number)[] = [
        'record',
        record.offset,
        record.timestampMs,
        hex(record.key),
        hex(record.value),
      ];
      for (const { key, value } of record.headers) line.push(`${hex(Buffer.from(key))}=${hex(value)}`);
      if (batch.isControl) {
        const type = controlRecordTypeOf(record.key);
        line.push(type);
        if (type === 'COMMIT' || type === 'ABORT') line.push(coordinatorEpochOf(record.value));
      }
      lines.push(line.join(' '));
    }
  }
  return `${lines.join('\n')}\n`;
}

function hex(bytes: Buffer | null): string {
  return bytes === null ? 'null' : `x${bytes.toString('hex')}`;
}

/** Throws an error with the first line that differs. */
function assertEqualLines(ottla: string, kafka: string): void {
  if (ottla === kafka) return;
  const [ottlaLines, kafkaLines] = [ottla.split('\n'), kafka.split('\n')];
  const index = ottlaLines.findIndex((line, i) => line !== kafkaLines[i]);
  throw new Error(`Ottla: ${ottlaLines[index]?.slice(0, 300)}; Apache Kafka: ${kafkaLines[index]?.slice(0, 300)}`);
}
