/** A problem found in a data directory. */
export interface Finding {
  readonly path: string;
  /** Position in the file in bytes; undefined if the problem concerns the whole file. */
  readonly position?: number;
  readonly problem: string;
  /** Set if the problem shows that a partition, `<topic>-<partition>`, has lost its records from this offset on. */
  readonly lost?: { readonly partition: string; readonly offset: number };
  /**
   * What a repair does: `rebuild` creates the file again from the records, without loss; `cut out` removes damaged batches, whose
   * records are lost; `none` means that a repair is not possible.
   */
  readonly remedy: 'rebuild' | 'cut out' | 'none';
}

/** Offsets that no segment has, although no file shows damage. Compaction and repairs leave such gaps, and so does a deleted segment. */
export interface Gap {
  /** The segment before the gap. */
  readonly path: string;
  readonly from: number;
  /** The base offset of the next segment. */
  readonly to: number;
}

export type Report = (finding: Finding) => void;
