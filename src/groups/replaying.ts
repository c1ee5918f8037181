/** The only code that changes the stored (hard) state of groups: the replay of records. */
import type { LogPosition, DeepReadonly } from '../coordinator/index.ts';
import type { GroupMetadataValue } from '../wire/messages/logs/index.ts';
import type { GroupRecord } from './group-records.ts';
import type { CommittedOffset, Groups, GroupState, Offsets } from './group-state.ts';
import { groupTypeOf, modernKind } from './kinds.ts';
import type { ModernRecord } from './modern/modern-group.ts';

export function replayGroupRecord(hard: Groups, record: GroupRecord, { offset: recordOffset }: LogPosition): void {
  switch (record.type) {
    case 'groupMetadata':
      replayMetadata(hard, record.groupId, record.value);
      return;
    case 'offsetCommit': {
      const { groupId, topic, partition, value } = record;
      if (value === null) removeOffset(hard, groupId, topic, partition);
      else setOffset(groupOf(hard, groupId).offsets, topic, partition, { ...value, recordOffset });
      return;
    }
    case 'pendingOffset': {
      const { groupId, topic, partition, value, producerId } = record;
      const { pending } = groupOf(hard, groupId);
      const offsets = valueOf(pending, producerId, (): Offsets => new Map());
      setOffset(offsets, topic, partition, { ...value, recordOffset });
      valueOf(hard.transactions, producerId, () => new Set()).add(groupId);
      return;
    }
    case 'transactionMarker':
      endTransaction(hard, record.producerId, record.isCommit);
      return;
    default:
      replayModernGroup(hard, record);
  }
}

function replayMetadata(hard: Groups, groupId: string, value: DeepReadonly<GroupMetadataValue> | null): void {
  if (value !== null) {
    const group = groupOf(hard, groupId);
    group.metadata = value;
    group.modern = undefined;
    return;
  }
  const group = hard.groups.get(groupId);
  if (group === undefined) return;
  group.metadata = undefined;
  removeIfEmpty(hard, groupId, group);
}

function replayModernGroup(hard: Groups, record: ModernRecord): void {
  const { groupId } = record;
  const type = groupTypeOf(record);
  const kind = modernKind(type);
  if (record.value !== null) {
    const group = groupOf(hard, groupId);
    group.metadata = undefined;
    // Compaction may have removed the tombstone of an earlier group with this id while the log was read.
    if (group.modern?.type !== type) group.modern = kind.create();
    kind.replay(group.modern, record);
    return;
  }
  // After compaction, the log may have tombstones of records that it no longer contains.
  const group = hard.groups.get(groupId);
  if (group?.modern?.type !== type) return;
  kind.replay(group.modern, record);
  if (record.type !== `${type}Group`) return;
  group.modern = undefined;
  removeIfEmpty(hard, groupId, group);
}

function removeIfEmpty(hard: Groups, groupId: string, group: GroupState): void {
  if (group.modern === undefined && group.offsets.size === 0 && group.pending.size === 0) hard.groups.delete(groupId);
}

function groupOf(hard: Groups, groupId: string): GroupState {
  const make = (): GroupState => ({ metadata: undefined, modern: undefined, offsets: new Map(), pending: new Map() });
  return valueOf(hard.groups, groupId, make);
}

function valueOf<K, V>(map: Map<K, V>, key: K, make: () => V): V {
  let value = map.get(key);
  if (value === undefined) {
    value = make();
    map.set(key, value);
  }
  return value;
}

function setOffset(offsets: Offsets, topic: string, partition: number, value: CommittedOffset): void {
  valueOf(offsets, topic, () => new Map<number, CommittedOffset>()).set(partition, value);
}

function deleteOffset(offsets: Offsets, topic: string, partition: number): void {
  const partitions = offsets.get(topic);
  if (partitions?.delete(partition) === true && partitions.size === 0) offsets.delete(topic);
}

/** Removes the committed offset and the pending ones of open transactions. */
function removeOffset(hard: Groups, groupId: string, topic: string, partition: number): void {
  const group = hard.groups.get(groupId);
  if (group === undefined) return;
  deleteOffset(group.offsets, topic, partition);
  for (const [producerId, offsets] of group.pending) {
    deleteOffset(offsets, topic, partition);
    if (offsets.size > 0) continue;
    group.pending.delete(producerId);
    leaveTransaction(hard, producerId, groupId);
  }
}

function leaveTransaction(hard: Groups, producerId: number, groupId: string): void {
  const groups = hard.transactions.get(producerId);
  if (groups?.delete(groupId) === true && groups.size === 0) hard.transactions.delete(producerId);
}

function endTransaction(hard: Groups, producerId: number, isCommit: boolean): void {
  for (const groupId of hard.transactions.get(producerId) ?? []) {
    const group = hard.groups.get(groupId);
    const pending = group?.pending.get(producerId);
    if (group === undefined || pending === undefined) continue;
    group.pending.delete(producerId);
    if (isCommit) commitPending(group, pending);
  }
  hard.transactions.delete(producerId);
}

/** Keeps offsets that were committed outside of the transaction after its pending offset. */
function commitPending(group: GroupState, pending: Offsets): void {
  for (const [topic, partitions] of pending)
    for (const [partition, value] of partitions) {
      const committed = group.offsets.get(topic)?.get(partition);
      if (committed === undefined || committed.recordOffset < value.recordOffset)
        setOffset(group.offsets, topic, partition, value);
    }
}
