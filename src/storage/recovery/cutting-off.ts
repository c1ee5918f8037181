import { replacingFile, syncableDirectory, type DiskSteps, type FileSystem } from '../../base/index.ts';
import { formatSegmentList } from './checkpoint-file.ts';
import { listedIn, SEGMENT_LIST } from '../damage/segment-list.ts';
import { fileIn, fileName, offsetOfFileName, offsetsAmong, SUFFIX } from '../segments/file-names.ts';
import { keepAsFormer } from '../segments/keep-as-former.ts';

/** The last base offset up to `limit` from which a log opens without a scan, because it has a producer snapshot; else the first one. */
export function cutOffsetIn(fs: FileSystem, directory: string, limit: number): number {
  const names = fs.list(directory);
  const [bases, snapshots] = [offsetsAmong(names, SUFFIX.log), new Set(offsetsAmong(names, SUFFIX.snapshot))];
  return bases.findLast((base) => base <= limit && snapshots.has(base)) ?? bases[0] ?? 0;
}

/** Replaces the segments of a closed log from a base offset on by an empty one, and keeps them as `FormerSegments`. A crash can leave gaps among them. */
export function* cuttingOff(fs: FileSystem, directory: string, baseOffset: number, logStartOffset = 0): DiskSteps {
  // A log cannot end before its start.
  const [offset, endOffset] = logStartOffset > baseOffset ? [0, logStartOffset] : [baseOffset, baseOffset];
  const names = fs.list(directory);
  const kept = new Set(offsetsAmong(names, SUFFIX.log).filter((base) => base < offset));
  const segments = new Map([...listedIn(fs, directory).segments].filter(([base]) => kept.has(base)));
  yield* replacingFile(fs, fileIn(directory, SEGMENT_LIST), formatSegmentList({ segments, syncedOffset: 0 }));
  const [emptied, snapshot] = [fileName(endOffset, SUFFIX.log), fileName(endOffset, SUFFIX.snapshot)];
  const removed = names.filter((name) => Number.parseInt(name) >= offset && name !== snapshot);
  for (const name of removed.reverse()) {
    const [path, base] = [fileIn(directory, name), offsetOfFileName(name, SUFFIX.log)];
    if (base === undefined || keepAsFormer(fs, directory, base) === undefined)
      yield { sync: () => fs.remove(path), syncLater: () => fs.removeFileLater(path) };
  }
  yield syncableDirectory(fs, directory);
  yield* replacingFile(fs, fileIn(directory, emptied), '');
}
