import type { File } from '../../base/index.ts';
import { readInt64 } from '../../wire/index.ts';
import { FIELD, RecordBatch } from '../../wire/records/index.ts';
import { MAX_RELATIVE_OFFSET } from './segment-context.ts';
import { SegmentScan } from './segment-scan.ts';
import { isZeroFrom } from './zeros.ts';

const CHUNK_BYTES = 256 * 1024;

/**
 * A section of a segment file: a valid batch, invalid bytes, or the trailing zeros that release 0.1.0 leaves while a log is
 * open and after a crash.
 */
export type SegmentSection =
  | { readonly kind: 'batch'; readonly position: number; readonly batch: RecordBatch }
  | { readonly kind: 'zeros'; readonly position: number; readonly bytes: number }
  | { readonly kind: 'damage'; readonly position: number; readonly bytes: number; readonly problem: string };

/** The state of the scan between two batches, which determines the valid offsets of the next one. */
interface Place {
  readonly nextOffset: number;
  /** Exclusive: the base offset of the next segment. */
  readonly endOffset: number;
}

/**
 * Scans a whole segment file. After damaged bytes it continues at the next batch with a valid CRC and plausible offsets, whereas
 * recovery after a crash would remove all batches from the damage on.
 *
 * @param endOffset base offset of the next segment; Infinity for the last one
 */
export function* survivingBatches(
  file: File,
  baseOffset: number,
  endOffset = Infinity,
): Generator<SegmentSection, void, undefined> {
  const size = file.size();
  let nextOffset = baseOffset;
  // The CRC does not cover the base offset, so each batch waits here until the next one shows whether its base offset is
  // plausible.
  let pending: { readonly kind: 'batch'; readonly position: number; readonly batch: RecordBatch } | undefined;
  for (let from = 0; from < size;) {
    const scan = new SegmentScan(file, from, size);
    let problem: string | undefined;
    for (let batch = scan.next(); batch !== undefined; batch = scan.next()) {
      problem = problemOf(batch, { nextOffset: pending?.batch.nextOffset ?? nextOffset, endOffset });
      if (problem !== undefined) {
        if (pending === undefined || problemOf(batch, { nextOffset, endOffset }) !== undefined) break;
        const { position, batch: wrong } = pending;
        problem = undefined;
        yield {
          kind: 'damage',
          position,
          bytes: wrong.sizeInBytes,
          problem: `offset ${wrong.baseOffset} precedes ${batch.baseOffset}`,
        };
      } else if (pending !== undefined) {
        yield pending;
        nextOffset = pending.batch.nextOffset;
      }
      pending = { kind: 'batch', position: scan.position, batch };
    }
    if (pending !== undefined) {
      yield pending;
      nextOffset = pending.batch.nextOffset;
      pending = undefined;
    }
    if (problem === undefined && scan.problem === undefined) return;
    const position = scan.problem?.position ?? scan.position;
    const isLast = endOffset === Infinity && size - position >= RecordBatch.HEADER_BYTES;
    if (isLast && isZeroFrom(file, position)) return yield { kind: 'zeros', position, bytes: size - position };
    const resumed = nextBatch(file, position + 1, size, { nextOffset, endOffset });
    yield { kind: 'damage', position, bytes: resumed - position, problem: problem ?? scan.problem?.message ?? '' };
    from = resumed;
  }
}

function problemOf(batch: RecordBatch, { nextOffset, endOffset }: Place): string | undefined {
  if (!batch.isValid()) return `the crc of the batch at offset ${batch.baseOffset} does not match`;
  if (batch.baseOffset < nextOffset) return `offset ${batch.baseOffset} follows ${nextOffset - 1}`;
  if (batch.baseOffset - nextOffset > MAX_RELATIVE_OFFSET)
    return `offset ${batch.baseOffset} is too far from ${nextOffset}`;
  if (batch.lastOffset >= endOffset) return `offset ${batch.lastOffset} in a segment that ends before ${endOffset}`;
  return undefined;
}

/** Position of the next valid batch from `from` on; the end of the file if there is none. */
function nextBatch(file: File, from: number, size: number, place: Place): number {
  const chunk = Buffer.allocUnsafeSlow(CHUNK_BYTES);
  for (let chunkAt = from; chunkAt < size;) {
    const bytes = chunk.subarray(0, file.read(chunk, chunkAt));
    const isLast = bytes.length < chunk.length;
    // The next chunk may complete this header.
    const end = isLast ? bytes.length : bytes.length - RecordBatch.HEADER_BYTES;
    for (let at = 0; at < end; at++) {
      if (!canBegin(bytes, at, size - chunkAt, place)) continue;
      if (bytes[at + FIELD.magic] !== 2 && !hasConsistentLengths(file, bytes, chunkAt, at)) continue;
      const batch = new SegmentScan(file, chunkAt + at, size).next();
      if (batch !== undefined && problemOf(batch, place) === undefined) return chunkAt + at;
    }
    if (isLast) break;
    chunkAt += end;
  }
  return size;
}

/**
 * Quickly checks the header at `at`, before the expensive CRC check. Values of small integers have a plausible magic, length and
 * offset at many positions.
 */
function canBegin(bytes: Buffer, at: number, left: number, { nextOffset, endOffset }: Place): boolean {
  const magic = bytes[at + FIELD.magic]!;
  if (!(magic <= 2)) return false;
  const size = FIELD.partitionLeaderEpoch + bytes.readInt32BE(at + FIELD.batchLength);
  if (size < (magic === 2 ? RecordBatch.HEADER_BYTES : keyLengthAt(magic) + 8) || size > left - at) return false;
  const offset = readInt64(bytes, at);
  if (offset < nextOffset || offset >= endOffset || offset - nextOffset > MAX_RELATIVE_OFFSET) return false;
  if (magic < 2) return true;
  const count = bytes.readUInt32BE(at + FIELD.records - 4);
  return count <= bytes.readInt32BE(at + FIELD.lastOffsetDelta) + 1;
}

/** In a message of format 0 or 1; the latter has a timestamp. */
const keyLengthAt = (magic: number): number => 18 + 8 * magic;

/** Whether the lengths of key and value add up to that of a message of format 0 or 1. `bytes` are those of the file from `chunkAt` on. */
function hasConsistentLengths(file: File, bytes: Buffer, chunkAt: number, at: number): boolean {
  const end = at + FIELD.partitionLeaderEpoch + bytes.readInt32BE(at + FIELD.batchLength);
  const keyAt = at + keyLengthAt(bytes[at + FIELD.magic]!);
  const keyBytes = bytes.readInt32BE(keyAt);
  const valueAt = keyAt + 4 + Math.max(keyBytes, 0);
  if (keyBytes < -1 || valueAt + 4 > end) return false;
  const length = valueAt + 4 <= bytes.length ? bytes.subarray(valueAt) : Buffer.alloc(4);
  if (valueAt + 4 > bytes.length) file.read(length, chunkAt + valueAt);
  return valueAt + 4 + Math.max(length.readInt32BE(0), 0) === end;
}
