/** The offset after the last valid or synced batch of a log, and its latest leader epoch. */
export interface DamagedLogEnd {
  readonly offset: number;
  readonly epoch: number;
}

/** A segment's log file contains an invalid batch in a range that was valid before. */
export class CorruptSegmentError extends Error {
  override name = 'CorruptSegmentError';
  readonly path: string;
  readonly position: number;
  readonly problem: string;
  /** Set if the log stays closed, and may be the only copy. */
  readonly logEnd: DamagedLogEnd | undefined;

  constructor(path: string, position: number, problem: string, logEnd?: DamagedLogEnd) {
    super(`${path} is damaged at position ${position}: ${problem}`);
    this.path = path;
    this.position = position;
    this.problem = problem;
    this.logEnd = logEnd;
  }
}
