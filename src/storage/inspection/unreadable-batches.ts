import { basename, dirname, join } from 'node:path';
import { assert, makeDurableDirectory, type FileSystem } from '../../base/index.ts';
import { emptyBatch, estimatedBytes, type RecordBatch } from '../../wire/records/index.ts';
import { setListedSize } from '../directories/clean-shutdown.ts';
import { fileName, offsetOfFileName, SUFFIX } from '../segments/file-names.ts';
import { SegmentScan } from '../segments/segment-scan.ts';
import { isZeroFrom } from '../segments/zeros.ts';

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
  const [repairedPath, keptPath] = [
    `${path}.repaired`,
    join(damagedDirectory, basename(folder), `${basename(path)}.unreadable`),
  ];
  makeDurableDirectory(fs, dirname(keptPath));
  const [source, repaired, kept] = [
    fs.open(path),
    fs.open(repairedPath, { create: true }),
    fs.open(keptPath, { create: true }),
  ];
  let [size, records, nextOffset] = [0, 0, 0];
  try {
    repaired.truncate(0);
    const scan = new SegmentScan(source, 0, source.size());
    for (let batch = scan.next(); batch !== undefined; batch = scan.next()) {
      let { bytes } = batch;
      if (hasDestroyedRecords(batch)) {
        kept.write([bytes], kept.size());
        records += batch.recordCount;
        nextOffset = batch.nextOffset;
        bytes = emptyBatch(batch);
      }
      repaired.write([bytes], size);
      size += bytes.length;
    }
    assert(scan.problem === undefined || isZeroFrom(source, scan.end), 'the segment has no other damage');
    for (const file of [repaired, kept]) file.sync();
  } finally {
    for (const file of [source, repaired, kept]) file.close();
  }
  fs.syncDirectory(dirname(keptPath));
  // With the former size and index, the shorter segment would look like a loss.
  setListedSize(fs, folder, baseOffset, size);
  fs.remove(join(folder, fileName(baseOffset, SUFFIX.offsetIndex)));
  fs.syncDirectory(folder);
  fs.rename(repairedPath, path);
  fs.syncDirectory(folder);
  return `removed unreadable records: ${records}, all before offset ${nextOffset}, kept in ${keptPath}`;
}
