import { basename, dirname } from 'node:path';
import { offsetOfFileName, SUFFIX } from '../segments/file-names.ts';

/** A partition, `<topic>-<partition>`, has lost records from this offset on. */
export interface Loss {
  readonly partition: string;
  readonly offset: number;
}

/** A problem found in a data directory. */
export interface Finding {
  readonly path: string;
  /** Position in the file in bytes; undefined if the problem concerns the whole file. */
  readonly position?: number;
  readonly problem: string;
  /** Whether a segment has lost its own last batches, as opposed to a following segment. */
  readonly isAtEnd?: boolean;
  /** The folder of the log whose verification has ended at this unreadable file. */
  readonly unverifiedLog?: string;
  /** Set if a checkpoint shows a loss. */
  readonly lost?: Loss;
  /** The end of a log that is longer than its checkpoint allows. */
  readonly grown?: { readonly partition: string; readonly offset: number };
  /**
   * What a repair does: `rebuild` creates the file again from the records, without loss; `cut out` removes damaged batches, whose
   * records are lost; `empty` keeps only the header of a batch with unreadable records; `none` means that a repair is not possible.
   */
  readonly remedy: 'rebuild' | 'cut out' | 'empty' | 'none';
}

/** Offsets that no segment has, although no file shows damage. Compaction and repairs leave such gaps, and so does a deleted segment. */
export interface Gap {
  /** The segment before the gap. */
  readonly path: string;
  readonly baseOffset: number;
  readonly from: number;
  /** The base offset of the next segment. */
  readonly to: number;
}

export const lossOf = ({ path, remedy, lost }: Finding): Loss | undefined =>
  remedy === 'cut out'
    ? { partition: basename(dirname(path)), offset: offsetOfFileName(basename(path), SUFFIX.log) ?? 0 }
    : lost;

export type Report = (finding: Finding) => void;
