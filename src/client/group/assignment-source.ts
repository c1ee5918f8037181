import type { Membership } from '../admin/group-offsets.ts';
import type { TopicDescription } from '../admin/topics.ts';
import type { OffsetRange } from '../consumer/fetched-records.ts';

export type AssignedPartition = Omit<OffsetRange, 'offset' | 'end' | 'leaderEpoch'>;

/**
 * Makes a consumer read exactly these partitions. It first commits the offsets of those that it gives up.
 * @param state `rebalancing` if another assignment follows; `new` if the added partitions did not exist at the start
 */
export type Assign = (partitions: readonly AssignedPartition[], state?: 'rebalancing' | 'new') => Promise<void>;

/** Decides which partitions a consumer reads. */
export interface AssignmentSource {
  readonly membership: Membership | undefined;
  /**
   * Brings the assignment up to date. Resolves to the time until the next call, ms.
   * @param topics the subscribed topics, including missing ones
   */
  step(topics: readonly TopicDescription[], assign: Assign): Promise<number>;
  leave(): Promise<void>;
}
