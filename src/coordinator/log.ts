import type { LogPosition } from './machine.ts';

/** The log of a shard, which is the only writer. */
export interface Log<Rec> {
  /** The offset of the next record. */
  endOffset(): number;
  /** All records before this offset are committed: replicated, and never truncated. */
  committedOffset(): number;
  /** Encodes the next record of the following `append` in advance, which shortens that call. */
  encode?(record: Rec): void;
  /**
   * Appends the records synchronously and returns the new end offset. `onCommitted` reports when they are committed.
   * Throws if an append fails (no longer the leader, failed disk, record too large). Some of the records may be in the
   * log then, so the shard must be reloaded.
   */
  append(records: readonly Rec[]): number;
  /**
   * All records from the start to the end of the log, including uncommitted ones. Leaves out unknown record types. If an item
   * is a promise, the caller must await it before it takes the next one.
   */
  read(): Iterable<LogEntry<Rec> | Promise<void>>;
  /** Calls `listener` with the committed offset each time it advances. Returns a function that removes the listener. */
  onCommitted(listener: (committedOffset: number) => void): () => void;
}

export interface LogEntry<Rec> {
  readonly at: LogPosition;
  readonly record: Rec;
}
