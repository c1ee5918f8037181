/** The stored (hard) state of groups. */
import type { DeepReadonly } from '../coordinator/index.ts';
import type { GroupMetadataValue, OffsetCommitValue } from '../wire/messages/logs/index.ts';
import type { ModernGroup } from './modern/modern-group.ts';

/**
 * Groups by id. A group exists from its first record until the tombstone of its GroupMetadata record (classic groups)
 * or of its kind's record with the group epoch. Its offsets remain after that, so they survive a conversion.
 */
export interface Groups {
  readonly groups: Map<string, GroupState>;
  /** Groups with pending offsets, by the producer id of the open transaction. */
  readonly transactions: Map<number, Set<string>>;
}

/** A committed offset with its record's offset: the later of two commits in the log wins. */
export type CommittedOffset = DeepReadonly<OffsetCommitValue> & { readonly recordOffset: number };

export interface GroupState {
  /** The last GroupMetadata record of a classic group; undefined for other kinds and groups with offsets only. */
  metadata: DeepReadonly<GroupMetadataValue> | undefined;
  modern: ModernGroup | undefined;
  /** By topic and partition. Topics without partitions are removed. */
  readonly offsets: Offsets;
  /** Offsets committed in open transactions, by producer id. Producers without offsets are removed. */
  readonly pending: Map<number, Offsets>;
}

export type Offsets = Map<string, Map<number, CommittedOffset>>;
