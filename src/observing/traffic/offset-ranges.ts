export type OffsetRange = readonly [from: number, to: number];

/** A set of offsets. Each range excludes its end. */
export class OffsetRanges {
  /** Sorted, with a gap between neighbours. */
  #ranges: OffsetRange[] = [];

  get ranges(): readonly OffsetRange[] {
    return this.#ranges;
  }

  add(from: number, to: number): void {
    const touched = this.#ranges.filter(([start, end]) => start <= to && end >= from);
    this.#ranges = [
      ...this.#ranges.filter(([, end]) => end < from),
      [Math.min(from, touched[0]?.[0] ?? from), Math.max(to, touched.at(-1)?.[1] ?? to)],
      ...this.#ranges.filter(([start]) => start > to),
    ];
  }

  deleteBefore(offset: number): void {
    this.#ranges = this.#ranges.filter(([, to]) => to > offset).map(([from, to]) => [Math.max(from, offset), to]);
  }

  /** The parts of these ranges that are not in the set. */
  missingOf(wanted: readonly OffsetRange[]): OffsetRange[] {
    return wanted.flatMap(([from, to]) => {
      const gaps: OffsetRange[] = [];
      let at = from;
      for (const [start, end] of this.#ranges) {
        if (start > at && at < to) gaps.push([at, Math.min(start, to)]);
        at = Math.max(at, end);
      }
      return at < to ? [...gaps, [at, to] as const] : gaps;
    });
  }
}
