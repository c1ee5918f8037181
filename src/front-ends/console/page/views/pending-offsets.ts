import type { Range } from '../../api.ts';
import type { Output } from '../calls.ts';

/** The end of a transaction changes whether its records match `is:aborted`, so a live search must read them again. */
export class PendingOffsets {
  /** By partition: the first offset that was pending when it was searched. */
  readonly #firsts = new Map<number, number>();
  #stableEnds: Output<'records'>['stableEnds'] = {};

  /** @param after the ranges that the step has continued */
  note({ ranges, stableEnds }: Output<'records'>, after: readonly Range[] = []): void {
    for (const { partition, end } of after)
      if (partition in stableEnds && this.#firsts.get(partition) === end) this.#firsts.delete(partition);
    this.#stableEnds = stableEnds;
    for (const { partition, offset, end } of ranges) {
      const [first = Infinity, stableEnd = end] = [this.#firsts.get(partition), stableEnds[partition]];
      if (first < offset) continue;
      if (Math.max(offset, stableEnd) < end) this.#firsts.set(partition, Math.max(offset, stableEnd));
      else this.#firsts.delete(partition);
    }
  }

  /** Ends each range before its pending offsets if a transaction has ended since. Other ranges stay the same objects. */
  rewound(seen: readonly Range[]): Range[] {
    return seen.map((range) => {
      const first = this.#firsts.get(range.partition) ?? Infinity;
      return first < (this.#stableEnds[range.partition] ?? 0) ? { ...range, end: first } : range;
    });
  }
}
