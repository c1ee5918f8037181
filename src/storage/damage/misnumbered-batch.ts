/**
 * Neither its crc nor a next batch shows that the base offset of a log's last batch is damaged. After a clean stop, the recovery point
 * and the last producer snapshot both tell where that batch ends. All functions throw FileError.
 */
import type { FileSystem } from '../../base/index.ts';
import { writeInt64 } from '../../wire/index.ts';
import { fileIn, fileName, offsetsAmong, SUFFIX } from '../segments/file-names.ts';
import { HeaderScan, SegmentScan } from '../segments/segment-scan.ts';

export interface MisnumberedBatch {
  readonly path: string;
  readonly position: number;
  readonly correctOffset: number;
  readonly problem: string;
}

/** Returns the last batch if it fits exactly between its predecessor and the recovery point, but has another base offset. */
export function findMisnumberedBatch(
  fs: FileSystem,
  directory: string,
  recoveryPoint: number | undefined,
): MisnumberedBatch | undefined {
  const names = fs.list(directory);
  const baseOffset = offsetsAmong(names, SUFFIX.log).at(-1);
  // A folder without that snapshot may be a copy from another replica, whose gaps come from compaction.
  const isConfirmed = recoveryPoint !== undefined && offsetsAmong(names, SUFFIX.snapshot).at(-1) === recoveryPoint;
  if (baseOffset === undefined || !isConfirmed) return undefined;
  const path = fileIn(directory, fileName(baseOffset, SUFFIX.log));
  const file = fs.open(path);
  try {
    const scan = new HeaderScan(file, 0, file.size());
    const correctOffset = offsetBeforeLast(scan, baseOffset);
    const { position } = scan;
    const last = new SegmentScan(file, position, scan.end).next();
    if (correctOffset === undefined || last?.magic !== 2 || last.baseOffset === correctOffset) return undefined;
    if (correctOffset + last.lastOffsetDelta + 1 !== recoveryPoint || !last.isValid()) return undefined;
    const problem = `the last batch has offset ${last.bytes.readBigInt64BE(0)} instead of ${correctOffset}`;
    return { path, position, correctOffset, problem };
  } finally {
    file.close();
  }
}

/** Scans to the last batch. Returns the end of the one before; undefined if the earlier batches are out of order. */
function offsetBeforeLast(scan: HeaderScan, baseOffset: number): number | undefined {
  let endOffset = baseOffset;
  for (let header = scan.next(); header !== undefined;) {
    const { baseOffset: firstOffset, nextOffset } = header;
    header = scan.next();
    if (header === undefined) break;
    if (firstOffset < endOffset) return undefined;
    endOffset = nextOffset;
  }
  return endOffset;
}

export function restoreOffset(fs: FileSystem, { path, position, correctOffset }: MisnumberedBatch): void {
  const field = Buffer.alloc(8);
  writeInt64(field, correctOffset, 0);
  const file = fs.open(path);
  try {
    file.write([field], position);
    file.sync();
  } finally {
    file.close();
  }
}
