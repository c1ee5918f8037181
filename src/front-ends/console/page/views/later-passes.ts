import { MAX_FURTHER_READS } from '../../../../schemas/readable-records/further-reads.ts';
import type { Range, RecordStep } from '../../api.ts';

/** Continues a search or an export after its end, if compaction may have replaced its records by later ones. */
export class LaterPasses {
  /** By partition. */
  readonly #later = new Map<number, Range>();
  #passes = 0;

  note({ later }: RecordStep): void {
    for (const range of later) this.#later.set(range.partition, range);
  }

  /** The ranges after those that were read, or the reason to give up. */
  next(read: readonly Range[]): { readonly ranges: Range[]; readonly gaps: string[] } {
    const ranges = read
      .map((range) => ({ ...(this.#later.get(range.partition) ?? range), offset: range.end }))
      .filter(({ offset, end }) => offset < end);
    if (ranges.length === 0 || this.#passes++ < MAX_FURTHER_READS) return { ranges, gaps: [] };
    return { ranges: [], gaps: ['Keys may be missing, because compaction replaces records faster than they are read'] };
  }
}
