import type { RecordToProduce } from './records.ts';
import type { TopicToCreate } from './topics.ts';

/** Committed offsets by topic: a list with the offset of each partition, or one offset for all partitions. */
export type OffsetsToCommit = Readonly<Record<string, number | readonly number[]>>;

/** Initial contents of a broker. Topics and groups that exist in its data directory are not changed. */
export interface Contents {
  readonly topics?: readonly TopicToCreate[];
  /** Records by topic. Topics that do not exist are created. */
  readonly records?: Readonly<Record<string, readonly RecordToProduce[]>>;
  /** Passwords by user, for SCRAM-SHA-256 and SCRAM-SHA-512. */
  readonly users?: Readonly<Record<string, string>>;
  /** Committed offsets by consumer group. */
  readonly groups?: Readonly<Record<string, OffsetsToCommit>>;
}
