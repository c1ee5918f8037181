import { FIELD, RecordBatch } from './batch.ts';
import { batchAt } from './legacy-batch.ts';

/** The reason why there is no readable batch at position `at`. */
export type ScanProblem =
  | { readonly kind: 'truncated'; readonly at: number; readonly message: string }
  | { readonly kind: 'malformed'; readonly at: number; readonly message: string }
  | { readonly kind: 'unsupported-magic'; readonly at: number; readonly magic: number; readonly message: string };

/** Position and size of a complete batch of any magic. Only length and magic are checked. */
export interface BatchFrame {
  readonly kind: 'batch';
  readonly magic: number;
  readonly sizeInBytes: number;
}

export interface BatchScan {
  batches: RecordBatch[];
  /** Number of bytes before the problem, or of the whole buffer if there is none. */
  validBytes: number;
  problem: ScanProblem | null;
}

const MAGIC_END = FIELD.magic + 1;
const LATEST_MAGIC = 2;
/** Minimum value of the length field for all magic values. */
const MIN_LENGTH = 14;

/** Returns the frame of the batch at `at` (Kafka's ByteBufferLogInputStream). */
export function frameAt(buffer: Buffer, at: number): BatchFrame | ScanProblem {
  const left = buffer.length - at;
  if (left < RecordBatch.LOG_OVERHEAD) return tooFew(at, left);
  const length = buffer.readInt32BE(at + FIELD.batchLength);
  if (length < MIN_LENGTH) return { kind: 'malformed', at, message: `a batch length of ${length} is too small` };
  if (left < MAGIC_END) return tooFew(at, left);
  const magic = buffer.readInt8(at + FIELD.magic);
  if (magic < 0 || magic > LATEST_MAGIC) {
    return { kind: 'unsupported-magic', at, magic, message: `unknown magic ${magic}` };
  }
  const sizeInBytes = RecordBatch.LOG_OVERHEAD + length;
  if (sizeInBytes <= left) return { kind: 'batch', magic, sizeInBytes };
  return { kind: 'truncated', at, message: `a batch of ${sizeInBytes} bytes is truncated after ${left}` };
}

function tooFew(at: number, left: number): ScanProblem {
  return { kind: 'truncated', at, message: `${left} bytes left, too few for a batch` };
}

/** Returns the batches of magic 2 in a buffer. Checks only lengths and magic, not crc or records. */
export function scanBatches(buffer: Buffer): BatchScan {
  const batches: RecordBatch[] = [];
  let at = 0;
  while (at < buffer.length) {
    const batch = currentBatchAt(buffer, at);
    if (!(batch instanceof RecordBatch)) return { batches, validBytes: at, problem: batch };
    batches.push(batch);
    at += batch.sizeInBytes;
  }
  return { batches, validBytes: at, problem: null };
}

/** Returns the complete batches of any format in a buffer, up to the first incomplete one. */
export function* batchesOf(buffer: Buffer): Generator<RecordBatch, void, undefined> {
  for (let batch = batchAt(buffer); batch?.isComplete === true;) {
    const next = batch.at + batch.sizeInBytes;
    yield batch;
    batch = batchAt(buffer, next);
  }
}

function currentBatchAt(buffer: Buffer, at: number): RecordBatch | ScanProblem {
  const frame = frameAt(buffer, at);
  if (frame.kind !== 'batch') return frame;
  const { magic, sizeInBytes } = frame;
  if (magic !== LATEST_MAGIC) {
    return { kind: 'unsupported-magic', at, magic, message: `magic ${magic} is not supported, only 2` };
  }
  if (sizeInBytes < RecordBatch.HEADER_BYTES) {
    return { kind: 'malformed', at, message: `a batch of ${sizeInBytes} bytes is smaller than its header` };
  }
  return new RecordBatch(buffer, at);
}
