import { fileIn, fileName, SEGMENT_SUFFIXES, SUFFIX } from './file-names.ts';
import type { SegmentContext } from './segment-context.ts';

/** The paths of a segment's files. Their names may have an additional ending: `.cleaned`, `.swap` or `.deleted`. */
export class SegmentNames {
  readonly #context: Pick<SegmentContext, 'fs' | 'directory' | 'entries'>;
  readonly #baseOffset: number;
  #ending: string;
  /** The ending of the log file between `renameLog` and `rename`. */
  #logEnding: string | undefined;
  #isRemoved = false;

  constructor(context: Pick<SegmentContext, 'fs' | 'directory' | 'entries'>, baseOffset: number, ending: string) {
    this.#context = context;
    this.#baseOffset = baseOffset;
    this.#ending = ending;
  }

  path(suffix: string): string {
    const ending = suffix === SUFFIX.log ? (this.#logEnding ?? this.#ending) : this.#ending;
    return fileIn(this.#context.directory, fileName(this.#baseOffset, suffix) + ending);
  }

  /** The first part of `rename`. @throws FileError */
  renameLog(ending: string): void {
    this.#renameFile(SUFFIX.log, ending);
    this.#logEnding = ending;
  }

  #renameFile(suffix: string, ending: string): void {
    const { fs, directory, entries } = this.#context;
    const [from, to] = [this.path(suffix), fileIn(directory, fileName(this.#baseOffset, suffix) + ending)];
    if (from !== to && fs.info(from) !== undefined) fs.rename(from, to);
    entries.changed();
  }

  /**
   * Renames the log file first: after a crash, index files with a different ending show that the rename was interrupted. @throws
   * FileError
   */
  rename(ending: string): void {
    for (const suffix of SEGMENT_SUFFIXES) this.#renameFile(suffix, ending);
    this.#logEnding = undefined;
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
