import { countBefore } from '../../../base/index.ts';
import type { RemoteSegment } from '../../remote-segments/index.ts';

/** After more changes than this, a coverage is computed anew. */
const MAX_CHANGES = 256;

/** By start offset; of two segments with the same start, the longer one comes first. */
export const compareSegments = (a: RemoteSegment, b: RemoteSegment): number =>
  a.startOffset - b.startOffset || b.endOffset - a.endOffset;

/** The completely copied segments of a partition. Keeps its last changes, so that an upload costs the same in a long log. */
export class ReadableSegments {
  readonly #sorted: RemoteSegment[] = [];
  readonly #changes: RemoteSegment[] = [];
  #version = 0;

  /** In the order of `compareSegments`. */
  get sorted(): readonly RemoteSegment[] {
    return this.#sorted;
  }

  get version(): number {
    return this.#version;
  }

  /** The segments that were added or removed after that version; undefined if there are too many. */
  changedSince(version: number): readonly RemoteSegment[] | undefined {
    const from = this.#changes.length - (this.#version - version);
    return from < 0 ? undefined : this.#changes.slice(from);
  }

  add(segment: RemoteSegment): void {
    const at = countBefore(this.#sorted, (each) => compareSegments(each, segment) <= 0);
    this.#sorted.splice(at, 0, segment);
    this.#changed(segment);
  }

  /** Does nothing if the segment is not among them. */
  remove(segment: RemoteSegment): void {
    const sorted = this.#sorted;
    let at = countBefore(sorted, (each) => compareSegments(each, segment) < 0);
    while (sorted[at] !== segment && sorted[at]?.startOffset === segment.startOffset) at++;
    if (sorted[at] !== segment) return;
    sorted.splice(at, 1);
    this.#changed(segment);
  }

  #changed(segment: RemoteSegment): void {
    this.#version++;
    if (this.#changes.push(segment) > MAX_CHANGES) this.#changes.shift();
  }
}
