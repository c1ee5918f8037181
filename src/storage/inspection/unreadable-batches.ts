import { basename, dirname, join } from 'node:path';
import { assert, makeDurableDirectory, type File, type FileSystem } from '../../base/index.ts';
import { emptyBatch, estimatedBytes, type RecordBatch } from '../../wire/records/index.ts';
import { setListedSize } from '../directories/clean-shutdown.ts';
import { fileName, offsetOfFileName, SUFFIX } from '../segments/file-names.ts';
import { SegmentScan } from '../segments/segment-scan.ts';
import { isZeroFrom } from '../segments/zeros.ts';
import { rewriteSegment } from './rewrite-segment.ts';

/**
 * Whether a zstd batch has no zstd frames, as release 0.1.0 could store it with a valid crc. No client can read it. Other batches
 * that Ottla cannot read, such as very large ones, may still be of use.
 */
export const hasDestroyedRecords = (batch: RecordBatch): boolean =>
  batch.magic === 2 &&
  batch.knownCompressionType === 'zstd' &&
  batch.recordCount > 0 &&
  estimatedBytes('zstd', batch.recordBytes) === 0;

/**
 * Replaces batches with destroyed records by empty ones, as compaction leaves them. Offsets, sequences and transactions stay, so the log still
 * matches its replicas. The segment must have no other damage. Returns a description for the user.
 * @throws FileError
 */
export function emptyBatches(fs: FileSystem, path: string, damagedDirectory: string): string {
  const folder = dirname(path);
  const baseOffset = offsetOfFileName(basename(path), SUFFIX.log) ?? 0;
  const keptPath = join(damagedDirectory, basename(folder), `${basename(path)}.unreadable`);
  makeDurableDirectory(fs, dirname(keptPath));
  const kept = fs.open(keptPath, { create: true });
  let [records, nextOffset] = [0, 0];
  function* emptied(source: File): Generator<Buffer, void, undefined> {
    const scan = new SegmentScan(source, 0, source.size());
    for (let batch = scan.next(); batch !== undefined; batch = scan.next()) {
      if (hasDestroyedRecords(batch)) {
        kept.write([batch.bytes], kept.size());
        records += batch.recordCount;
        nextOffset = batch.nextOffset;
        yield emptyBatch(batch);
      } else yield batch.bytes;
    }
    assert(scan.problem === undefined || isZeroFrom(source, scan.end), 'the segment has no other damage');
  }
  try {
    rewriteSegment(fs, path, emptied, (size) => {
      kept.sync();
      fs.syncDirectory(dirname(keptPath));
      // With the former size and index, the shorter segment would look like a loss.
      setListedSize(fs, folder, baseOffset, size);
      fs.remove(join(folder, fileName(baseOffset, SUFFIX.offsetIndex)));
      fs.syncDirectory(folder);
    });
  } finally {
    kept.close();
  }
  if (records === 0) return `the unreadable records were already removed, and kept in ${keptPath}`;
  return `removed unreadable records: ${records}, all before offset ${nextOffset}, kept in ${keptPath}`;
}
