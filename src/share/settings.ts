import type { IsolationLevel } from '../replication/index.ts';

/** Where a share partition without a start offset begins: `share.auto.offset.reset`. */
export type OffsetReset = 'earliest' | 'latest' | { readonly beforeNowMs: number };

/** The effective configs of one share group on the leaders of its partitions. */
export interface GroupSettings {
  readonly lockDurationMs: number;
  readonly deliveryLimit: number;
  /** Limit of the distance between the start offset and the last acquired record. */
  readonly maxRecordLocks: number;
  readonly offsetReset: OffsetReset;
  readonly isolation: IsolationLevel;
  readonly allowsRenew: boolean;
  /** Undefined if the group has no dead-letter topic, or `share.version` is below 2. */
  readonly deadLetters: DeadLetterSettings | undefined;
}

export interface DeadLetterSettings {
  readonly topic: string;
  /** Whether key and value are copied. */
  readonly copiesRecords: boolean;
}
