import type { Clock, FileSystem, Logger, OrderedSteps } from '../../base/index.ts';
import type { FolderEntries } from './folder-entries.ts';
import type { OpenSegments } from './open-segments.ts';
import type { PageCache } from './page-cache.ts';

/** Indexes store offsets relative to the segment's base offset in 31 bits. */
export const MAX_RELATIVE_OFFSET = 2 ** 31 - 1;

/** Objects shared by all segments of a log. */
export interface SegmentContext {
  readonly fs: FileSystem;
  readonly clock: Clock;
  readonly logger: Logger;
  readonly directory: string;
  readonly openSegments: OpenSegments;
  readonly entries: FolderEntries;
  /** The changes of files that wait for a sync. */
  readonly steps: OrderedSteps;
  readonly pageCache: PageCache;
  /** Called when the log file of a segment does not exist. Set when the log is open. */
  onMissingFile?: (error: Error) => void;
  readonly indexIntervalBytes: () => number;
}
