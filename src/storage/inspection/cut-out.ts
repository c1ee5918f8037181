/** Removes damaged bytes from a segment, and saves them. Both functions throw FileError. */
import { basename, dirname, join } from 'node:path';
import { makeDurableDirectory, type File, type FileSystem } from '../../base/index.ts';
import { offsetOfFileName, offsetsAmong, SUFFIX } from '../segments/file-names.ts';
import { survivingBatches, type SegmentSection } from '../segments/surviving-batches.ts';
import type { MissingMarker } from './missing-markers.ts';
import { rewriteSegment } from './rewrite-segment.ts';

interface Options {
  readonly fs: FileSystem;
  readonly damagedDirectory: string;
}

/** Saves the first damaged bytes without changing the segment, which fails if their folder cannot be written. */
export function trySaving(path: string, options: Options): void {
  const source = options.fs.open(path);
  try {
    for (const section of sectionsOf(options.fs, path, source))
      if (section.kind === 'damage') return void save(path, source, section, options);
  } finally {
    source.close();
  }
}

/** Rewrites the segment with its valid batches only, and with `markers`, which are in offset order. Returns a description of each cut. */
export function cutOut(path: string, markers: readonly MissingMarker[], options: Options): string[] {
  const cuts: string[] = [];
  rewriteSegment(options.fs, path, function* (source) {
    let next = 0;
    for (const section of sectionsOf(options.fs, path, source)) {
      if (section.kind === 'damage') {
        const kept = save(path, source, section, options);
        cuts.push(`cut ${section.bytes} bytes out at position ${section.position}, kept in ${kept}`);
      }
      if (section.kind !== 'batch') continue;
      for (let marker = markers[next]; marker && marker.offset < section.batch.baseOffset; marker = markers[++next])
        yield marker.bytes;
      yield section.batch.bytes;
    }
    for (const { bytes } of markers.slice(next)) yield bytes;
  });
  return cuts;
}

function sectionsOf(fs: FileSystem, path: string, file: File): Iterable<SegmentSection> {
  const baseOffset = offsetOfFileName(basename(path), SUFFIX.log) ?? 0;
  const endOffset = offsetsAmong(fs.list(dirname(path)), SUFFIX.log).find((each) => each > baseOffset);
  return survivingBatches(file, baseOffset, endOffset);
}

/** Returns the path of the saved bytes. */
function save(
  path: string,
  source: File,
  { position, bytes }: Extract<SegmentSection, { kind: 'damage' }>,
  { fs, damagedDirectory }: Options,
): string {
  const kept = join(damagedDirectory, basename(dirname(path)), `${basename(path)}.${position}`);
  const content = Buffer.alloc(bytes);
  source.read(content, position);
  makeDurableDirectory(fs, dirname(kept));
  fs.replaceFile(kept, content);
  return kept;
}
