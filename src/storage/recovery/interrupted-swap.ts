import { join } from 'node:path';
import type { FileSystem, Logger } from '../../base/index.ts';
import { fileName, offsetOfFileName, SUFFIX } from '../segments/file-names.ts';
import { HeaderScan } from '../segments/segment-scan.ts';

const SEGMENT_FILE = /^(\d{20})\.(?:log|index|timeindex|txnindex|txnindex\.crc)$/;

/**
 * Completes or removes a compaction that a crash interrupted (Kafka's LogLoader). A `.cleaned` segment is incomplete and is
 * removed. A `.swap` segment is complete and replaces the original segments. Returns whether there was such a segment.
 */
export function finishInterruptedSwap(
  fs: FileSystem,
  directory: string,
  names: readonly string[],
  logger: Logger,
): boolean {
  const unfinished = names.filter((name) => name.endsWith(SUFFIX.cleaned));
  const swaps = names.filter((name) => name.endsWith(SUFFIX.swap));
  if (unfinished.length === 0 && swaps.length === 0) return false;
  // Files are renamed one by one, so a segment that still has a `.cleaned` file has not replaced any other.
  const firstUnfinished = Math.min(...unfinished.map(offsetOf));
  const [valid, early] = [
    swaps.filter((name) => offsetOf(name) < firstUnfinished),
    swaps.filter((name) => offsetOf(name) >= firstUnfinished),
  ];
  for (const name of [...early, ...unfinished]) {
    logger.info('removing a file of an interrupted compaction', { path: join(directory, name) });
    fs.remove(join(directory, name));
    // Without the `.cleaned` files, a restored `.swap` file would look complete.
    if (name === early.at(-1)) fs.syncDirectory(directory);
  }
  const replaced = replacedRange(fs, directory, valid);
  for (const name of names) {
    const offset = SEGMENT_FILE.test(name) ? offsetOf(name) : -1;
    if (offset < replaced.from || (offset >= replaced.to && offset !== replaced.from)) continue;
    // The new index may already have its final name. The remaining checksum causes its rebuild.
    if (offset === replaced.from && name.endsWith(SUFFIX.transactionChecksum)) continue;
    logger.info('removing a segment that was replaced by compaction', { path: join(directory, name) });
    fs.remove(join(directory, name));
  }
  // Without this sync, a power failure could preserve the renames below without the removals above.
  fs.syncDirectory(directory);
  for (const name of valid) {
    logger.info('completing a compaction', { path: join(directory, name) });
    fs.rename(join(directory, name), join(directory, name.slice(0, -SUFFIX.swap.length)));
  }
  fs.syncDirectory(directory);
  return true;
}

/** Whether the segments among these file names may be partly replaced. */
export const hasInterruptedSwap = (names: readonly string[]): boolean =>
  names.some((name) => name.endsWith(SUFFIX.swap));

function offsetOf(name: string): number {
  const digits = /^\d{20}/.exec(name);
  return digits === null ? Infinity : Number(digits[0]);
}

/** From the lowest base offset of the `.swap` segments to the end of their records. */
function replacedRange(fs: FileSystem, directory: string, swaps: readonly string[]): { from: number; to: number } {
  let from = Infinity;
  let to = -Infinity;
  for (const name of swaps) {
    const baseOffset = offsetOfFileName(name.slice(0, -SUFFIX.swap.length), SUFFIX.log);
    if (baseOffset === undefined) continue;
    from = Math.min(from, baseOffset);
    to = Math.max(to, nextOffset(fs, join(directory, fileName(baseOffset, SUFFIX.log) + SUFFIX.swap), baseOffset));
  }
  return { from, to };
}

function nextOffset(fs: FileSystem, path: string, baseOffset: number): number {
  const file = fs.open(path);
  try {
    const scan = new HeaderScan(file, 0, file.size());
    let next = baseOffset;
    for (let header = scan.next(); header !== undefined; header = scan.next()) next = header.nextOffset;
    return next;
  } finally {
    file.close();
  }
}
