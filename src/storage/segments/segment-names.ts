import { fileIn, fileName, SEGMENT_SUFFIXES } from './file-names.ts';
import type { SegmentContext } from './segment-context.ts';

/** The paths of a segment's files. Their names may have an additional ending: `.cleaned`, `.swap` or `.deleted`. */
export class SegmentNames {
  readonly #context: Pick<SegmentContext, 'fs' | 'directory' | 'entries'>;
  readonly #baseOffset: number;
  #ending: string;
  #isRemoved = false;

  constructor(context: Pick<SegmentContext, 'fs' | 'directory' | 'entries'>, baseOffset: number, ending: string) {
    this.#context = context;
    this.#baseOffset = baseOffset;
    this.#ending = ending;
  }

  path(suffix: string): string {
    return fileIn(this.#context.directory, fileName(this.#baseOffset, suffix) + this.#ending);
  }

  /**
   * Renames the log file first: after a crash, index files with a different ending show that the rename was interrupted. @throws
   * FileError
   */
  rename(ending: string): void {
    const { fs, directory, entries } = this.#context;
    for (const suffix of SEGMENT_SUFFIXES) {
      const to = fileIn(directory, fileName(this.#baseOffset, suffix) + ending);
      if (fs.info(this.path(suffix)) !== undefined) fs.rename(this.path(suffix), to);
    }
    entries.changed();
    this.#ending = ending;
  }

  get isRemoved(): boolean {
    return this.#isRemoved;
  }

  /** Returns the paths of the files to delete. */
  startRemoval(): string[] {
    this.#isRemoved = true;
    this.#context.entries.changed();
    return SEGMENT_SUFFIXES.map((suffix) => this.path(suffix));
  }
}
