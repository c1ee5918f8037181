/** The records of `__consumer_offsets` that store groups, offsets and transactional offsets. */
import type { DeepReadonly } from '../coordinator/index.ts';
import type { GroupMetadataValue, OffsetCommitValue } from '../wire/messages/logs/index.ts';
import type { ModernRecord } from './modern/modern-group.ts';

/** `value` is null for a tombstone. */
export type GroupRecord =
  | {
      readonly type: 'groupMetadata';
      readonly groupId: string;
      readonly value: DeepReadonly<GroupMetadataValue> | null;
    }
  | {
      readonly type: 'offsetCommit';
      readonly groupId: string;
      readonly topic: string;
      readonly partition: number;
      readonly value: DeepReadonly<OffsetCommitValue> | null;
    }
  | {
      /** An offset committed in a transaction: it takes effect when the transaction's COMMIT marker follows. */
      readonly type: 'pendingOffset';
      readonly producerId: number;
      readonly producerEpoch: number;
      readonly groupId: string;
      readonly topic: string;
      readonly partition: number;
      readonly value: DeepReadonly<OffsetCommitValue>;
    }
  | ({ readonly type: 'transactionMarker' } & TransactionEnd)
  | ModernRecord;

export const isModernRecord = (record: GroupRecord): record is ModernRecord => record.type.includes('Group');

/** The contents of a transaction marker. */
export interface TransactionEnd {
  readonly producerId: number;
  readonly producerEpoch: number;
  /** The epoch of the transaction coordinator. */
  readonly coordinatorEpoch: number;
  readonly isCommit: boolean;
}

export function offsetTombstone(groupId: string, topic: string, partition: number): GroupRecord {
  return { type: 'offsetCommit', groupId, topic, partition, value: null };
}
