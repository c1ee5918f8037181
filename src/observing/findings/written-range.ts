import type { SeenRequest } from '../traffic/clients.ts';
import type { Place } from '../traffic/stored-records.ts';

/** A time in which a topic keeps its number of partitions. */
export interface Layout {
  readonly partitions: number;
  /** A client that was here before this time may still use an earlier number. */
  readonly sinceMs: number;
}

/** Consecutive offsets that one connection has written. */
export interface WrittenRange extends Place {
  from: number;
  to: number;
  /** The first of its requests. */
  readonly request: SeenRequest;
  /** Undefined if the keys of these records say nothing. */
  readonly layout: Layout | undefined;
  /** The end offset of the registry's log at the write. A range ends when that changes, because subjects may have changed. */
  readonly schemasEnd: number | undefined;
}
