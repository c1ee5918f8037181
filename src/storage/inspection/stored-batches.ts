import { join } from 'node:path';
import type { FileSystem } from '../../base/index.ts';
import { batchesOf, RecordBatch } from '../../wire/records/index.ts';
import { fileName, offsetOfFileName, SUFFIX } from '../segments/file-names.ts';

const CHUNK_BYTES = 256 * 1024;
const INDEX_ENTRY_BYTES = 8;
/** In the header of a batch. */
const LAST_OFFSET_DELTA_AT = 23;

/** The base offsets of the segments in a partition's folder, in order. Throws FileError. */
export const storedSegments = (fs: FileSystem, folder: string): number[] =>
  fs.info(folder) === undefined ? [] : fs.list(folder).flatMap((name) => offsetOfFileName(name, SUFFIX.log) ?? []);

/**
 * Reads the batches of a partition's folder that end at `from` or later, without opening the log and without changing a file. Each
 * segment ends at its first incomplete batch. Checksums are not verified. Throws FileError.
 */
export function* storedBatches(
  fs: FileSystem,
  folder: string,
  from: number,
  segments = storedSegments(fs, folder),
): Generator<RecordBatch, undefined> {
  for (const base of segments.slice(
    Math.max(
      0,
      segments.findLastIndex((each) => each <= from),
    ),
  )) {
    const path = join(folder, fileName(base, SUFFIX.log));
    const size = fs.info(path)?.size ?? 0;
    for (
      let position = positionBefore(fs, folder, base, from), length = CHUNK_BYTES;
      position + RecordBatch.LOG_OVERHEAD <= size;
    ) {
      const chunk = readAt(fs, path, position, Math.min(length, size - position));
      const before = position;
      for (const batch of batchesOf(chunk)) {
        position += batch.sizeInBytes;
        if (batch.lastOffset >= from) yield batch;
      }
      length =
        position > before ? CHUNK_BYTES : RecordBatch.LOG_OVERHEAD + chunk.readInt32BE(RecordBatch.LOG_OVERHEAD - 4);
      if (position === before && (length <= chunk.length || position + length > size)) break;
    }
  }
}

/** The position of a batch that ends at `offset` or earlier, by the offset index. 0 if the index has no such entry, or is wrong. */
function positionBefore(fs: FileSystem, folder: string, base: number, offset: number): number {
  const path = join(folder, fileName(base, SUFFIX.offsetIndex));
  let found = { offset: base, position: 0 };
  const entries = offset <= base ? 0 : Math.floor((fs.info(path)?.size ?? 0) / INDEX_ENTRY_BYTES);
  // The first entry tried is the last one, because most callers read the end of a log.
  for (let low = 0, high = entries - 1, at = high; low <= high; at = (low + high) >>> 1) {
    const entry = readAt(fs, path, at * INDEX_ENTRY_BYTES, INDEX_ENTRY_BYTES);
    const tried = { offset: base + entry.readInt32BE(0), position: entry.readInt32BE(4) };
    if (tried.position > 0 && tried.offset <= offset) [found, low] = [tried, at + 1];
    else high = at - 1;
  }
  if (found.position === 0) return 0;
  const header = readAt(fs, join(folder, fileName(base, SUFFIX.log)), found.position, LAST_OFFSET_DELTA_AT + 4);
  const isThere =
    header.length > LAST_OFFSET_DELTA_AT + 3 &&
    Number(header.readBigInt64BE(0)) + header.readInt32BE(LAST_OFFSET_DELTA_AT) === found.offset;
  return isThere ? found.position : 0;
}

/** Keeps no file open, because a caller may never ask for the last batch. */
function readAt(fs: FileSystem, path: string, position: number, length: number): Buffer {
  const file = fs.open(path, { isReadOnly: true });
  try {
    const chunk = Buffer.allocUnsafe(length);
    return chunk.subarray(0, file.read(chunk, position));
  } finally {
    file.close();
  }
}
