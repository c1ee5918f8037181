import { join } from 'node:path';
import type { FileSystem } from '../../base/index.ts';
import { batchesOf, RecordBatch } from '../../wire/records/index.ts';
import { fileName, offsetOfFileName, SUFFIX } from '../segments/file-names.ts';

const CHUNK_BYTES = 256 * 1024;

/** The base offsets of the segments in a partition's folder, in order. Throws FileError. */
export const storedSegments = (fs: FileSystem, folder: string): number[] =>
  fs.info(folder) === undefined ? [] : fs.list(folder).flatMap((name) => offsetOfFileName(name, SUFFIX.log) ?? []);

/**
 * Reads the batches of a partition's folder that end at `from` or later, without opening the log and without changing a file. Each
 * segment ends at its first incomplete batch. Checksums are not verified. Throws FileError.
 */
export function* storedBatches(fs: FileSystem, folder: string, from: number): Generator<RecordBatch, undefined> {
  const segments = storedSegments(fs, folder);
  for (const base of segments.slice(
    Math.max(
      0,
      segments.findLastIndex((each) => each <= from),
    ),
  )) {
    const path = join(folder, fileName(base, SUFFIX.log));
    const size = fs.info(path)?.size ?? 0;
    for (let position = 0, length = CHUNK_BYTES; position + RecordBatch.LOG_OVERHEAD <= size;) {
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
