/** An object with an open file and loaded indexes, which can be released until the next use. */
export interface Releasable {
  /** Memory used by the loaded indexes. */
  readonly indexBytes: number;
  closeFile(): void;
  /** Closes the file and frees the indexes. */
  release(): void;
}

const MAX_OPEN_FILES = 256;
const MAX_INDEX_BYTES = 32 * 1024 * 1024;
/** A small index keeps a whole buffer of Node's pool alive. */
const MIN_INDEX_BYTES = 8 * 1024;

/** Limits the open files and index memory of inactive segments: closes and releases the least recently used ones. */
export class OpenSegments {
  readonly #maxOpenFiles: number;
  readonly #maxIndexBytes: number;
  /** Segments with their counted index bytes, the least recently used first. */
  readonly #loaded = new Map<Releasable, number>();
  /** Those of them whose file may be open, in the same order. */
  readonly #open = new Set<Releasable>();
  #last: Releasable | undefined;
  #indexBytes = 0;

  constructor(maxOpenFiles = MAX_OPEN_FILES, maxIndexBytes = MAX_INDEX_BYTES) {
    this.#maxOpenFiles = maxOpenFiles;
    this.#maxIndexBytes = maxIndexBytes;
  }

  /** Must be called after `segment` has opened a file or loaded an index. */
  used(segment: Releasable): void {
    const bytes = Math.max(segment.indexBytes, MIN_INDEX_BYTES);
    if (segment === this.#last && this.#loaded.get(segment) === bytes) return;
    this.forget(segment);
    this.#last = segment;
    this.#loaded.set(segment, bytes);
    this.#open.add(segment);
    this.#indexBytes += bytes;
    while (this.#indexBytes > this.#maxIndexBytes && this.#loaded.size > 1) {
      const oldest = this.#loaded.keys().next().value as Releasable;
      this.forget(oldest);
      oldest.release();
    }
    if (this.#open.size <= this.#maxOpenFiles) return;
    const oldest = this.#open.keys().next().value as Releasable;
    this.#open.delete(oldest);
    oldest.closeFile();
  }

  forget(segment: Releasable): void {
    this.#indexBytes -= this.#loaded.get(segment) ?? 0;
    this.#loaded.delete(segment);
    this.#open.delete(segment);
    if (segment === this.#last) this.#last = undefined;
  }
}
