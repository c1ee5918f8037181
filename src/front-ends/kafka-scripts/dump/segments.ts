import { basename } from 'node:path';
import { messageOf, type File } from '../../../base/index.ts';
import { SegmentScan } from '../../../storage/index.ts';
import { WireError } from '../../../wire/index.ts';
import {
  CorruptRecordError,
  frameAt,
  incrementSequence,
  MAX_DECOMPRESSED_BYTES,
  prepareCompression,
  RecordBatch,
  recordsOf,
  RecordsTooLargeError,
  UnsupportedCompressionError,
  type Record,
} from '../../../wire/records/index.ts';
import { fail } from '../failures.ts';
import { parseInteger } from '../java/text.ts';
import type { Session } from '../session.ts';
import { controlText, decoderIn, type Decoder } from './decoders.ts';
import type { DumpOptions } from './flags.ts';

/** The output waits for its reader after this many characters. */
const CHUNK = 64 * 1024;

/** The number in the name of a segment or an index. */
export const baseOffsetOf = (path: string): number =>
  parseInteger(basename(path).split('.')[0] ?? '', 64) ?? fail(`The name of ${path} does not start with an offset`);

function headingOf(path: string): string {
  if (path.endsWith('.log')) return `Log starting offset: ${baseOffsetOf(path)}`;
  if (basename(path) === 'bootstrap.checkpoint') return 'KRaft bootstrap snapshot';
  const [, offset, epoch] =
    /^(\d{20})-(\d{10})\./.exec(basename(path)) ?? fail(`${path} is not the name of a snapshot`);
  return `Snapshot end offset: ${Number(offset)}, epoch: ${Number(epoch)}`;
}

/** Prints a segment, or a snapshot of the metadata. */
export async function dumpSegment(path: string, session: Session, options: DumpOptions): Promise<void> {
  const decoder = await decoderIn(options);
  const maxBytes = options.integer('max-bytes') ?? Infinity;
  if (maxBytes < 0) fail('--max-bytes must not be negative');
  session.print(headingOf(path));
  const file = session.fs.open(path, { isReadOnly: true });
  let text = '';
  try {
    const scan = new SegmentScan(file, 0, Math.min(file.size(), maxBytes));
    const isDeep = decoder !== undefined || options.has('deep-iteration');
    let last: number | undefined;
    for (let batch = scan.next(); batch !== undefined; batch = scan.next()) {
      text += `${batchLine(batch, scan.position)}\n`;
      if (isDeep && batch.isCompressed) await prepareCompression(batch.compressionType);
      for (const record of isDeep ? recordsOf(batch, { maxBytes: MAX_DECOMPRESSED_BYTES }) : []) {
        if (last !== undefined && record.offset !== last + 1)
          session.warn(`Non-consecutive offsets in ${path}: ${last} is followed by ${record.offset}`);
        last = record.offset;
        text += `${recordLine(batch, record, decoder, options.has('skip-record-metadata'))}\n`;
      }
      if (text.length < CHUNK) continue;
      const isOpen = await session.write(text);
      text = '';
      if (!isOpen) return;
    }
    if (scan.problem !== undefined && maxBytes === Infinity) text += endOf(file, scan.problem.position, session);
  } catch (error) {
    if (!DAMAGE.some((kind) => error instanceof kind)) throw error;
    fail(`${path}: ${messageOf(error)}`, 'org.apache.kafka.common.errors.CorruptRecordException');
  } finally {
    file.close();
    await session.write(text);
  }
}

const DAMAGE = [CorruptRecordError, UnsupportedCompressionError, RecordsTooLargeError, WireError];

/** Describes the bytes after the last batch. */
function endOf(file: File, position: number, session: Session): string {
  const buffer = Buffer.alloc(RecordBatch.HEADER_BYTES);
  const header = buffer.subarray(0, file.read(buffer, position));
  if (header.length === buffer.length && header.every((byte) => byte === 0)) {
    session.warn(
      `${file.path} has zeros at position ${position}: the space that a running broker reserves, or lost data.`,
    );
    return '';
  }
  const frame = frameAt(header, 0);
  if (frame.kind === 'malformed' || frame.kind === 'unsupported-magic')
    fail(
      `${file.path}, position ${position}: ${frame.message}`,
      'org.apache.kafka.common.errors.CorruptRecordException',
    );
  return `Found ${file.size() - position} invalid bytes at the end of ${basename(file.path)}\n`;
}

/** Such as `a: 1 b: 2`. */
export const fieldsText = (fields: object): string =>
  Object.entries(fields)
    .map((field) => field.join(': '))
    .join(' ');

/** `OptionalLong.toString` */
export const optionalLong = (value: number | null): string =>
  value === null || value < 0 ? 'OptionalLong.empty' : `OptionalLong[${value}]`;

const timestampTypeOf = ({ magic, timestampType }: RecordBatch): string =>
  magic === 0 ? 'NoTimestampType' : timestampType;

function batchLine(batch: RecordBatch, position: number): string {
  const { baseOffset, lastOffset, baseSequence, lastSequence, producerId, producerEpoch, magic } = batch;
  const header = {
    baseOffset,
    lastOffset,
    count: batch.recordCount,
    baseSequence,
    lastSequence,
    producerId,
    producerEpoch,
    partitionLeaderEpoch: batch.partitionLeaderEpoch,
    isTransactional: batch.isTransactional,
    isControl: batch.isControl,
    deleteHorizonMs: optionalLong(batch.deleteHorizonMs),
  };
  return fieldsText({
    ...(magic < 2 ? { offset: lastOffset } : header),
    position,
    [timestampTypeOf(batch)]: batch.maxTimestamp,
    size: batch.sizeInBytes,
    magic,
    compresscodec: batch.compressionType,
    crc: batch.crc,
    isvalid: batch.isValid(),
  });
}

function recordLine(batch: RecordBatch, record: Record, decoder: Decoder | undefined, isBare: boolean): string {
  const { key, payload } = (!batch.isControl && decoder?.(record)) || {};
  const parts = [
    ...(isBare ? [] : [metadataText(batch, record)]),
    ...(!isBare && batch.isControl ? [controlText(record)] : []),
    ...(key === undefined ? [] : [`key: ${key}`]),
    ...(payload === undefined ? [] : [`payload: ${payload}`]),
  ];
  return parts.length === 0 ? '' : `| ${parts.join(' ')}`;
}

function metadataText(batch: RecordBatch, { offset, timestampMs, key, value, headers }: Record): string {
  const { baseSequence, baseOffset, magic } = batch;
  return fieldsText({
    offset,
    [timestampTypeOf(batch)]: timestampMs,
    keySize: key?.length ?? -1,
    valueSize: value?.length ?? -1,
    ...(magic < 2 && !batch.isCompressed && { isValid: batch.isValid(), crc: batch.crc }),
    ...(magic === 2 && {
      sequence: baseSequence < 0 ? -1 : incrementSequence(baseSequence, offset - baseOffset),
      headerKeys: `[${headers.map((header) => header.key).join()}]`,
    }),
  });
}
