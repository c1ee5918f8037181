import type { ClassicGroup } from './classic/classic-group.ts';
import type { ConsumerGroupRecord } from './consumer/consumer-group-records.ts';
import type { GroupRecord } from './group-records.ts';

/** Strings in records of `__consumer_offsets` have an int16 length; compact strings in requests can be longer. */
export const MAX_STRING_BYTES = 32_767;

export function isStorable(text: string): boolean {
  return text.length <= MAX_STRING_BYTES && Buffer.byteLength(text) <= MAX_STRING_BYTES;
}

/** Whether the group's record fits into `maxRecordBytes`. Uses an upper estimate instead of encoding the record. */
export function fitsIntoRecord(group: ClassicGroup, maxRecordBytes: number): boolean {
  const { groupId, protocolType, protocolName, leaderId } = group;
  let bytes = GROUP_OVERHEAD_BYTES + bytesOf(groupId, protocolType, protocolName, leaderId);
  for (const member of group.members.values()) {
    const { memberId, groupInstanceId, clientId, clientHost, assignment } = member;
    bytes += MEMBER_OVERHEAD_BYTES + group.metadataOf(member).length + assignment.length;
    bytes += bytesOf(memberId, groupInstanceId, clientId, clientHost);
  }
  return bytes <= maxRecordBytes;
}

function bytesOf(...texts: readonly (string | null)[]): number {
  return texts.reduce((sum, text) => sum + Buffer.byteLength(text ?? ''), 0);
}

/** Upper bound for the batch and record headers and the group's fixed-size fields. */
const GROUP_OVERHEAD_BYTES = 512;
/** Upper bound for a member's fixed-size fields. */
const MEMBER_OVERHEAD_BYTES = 32;

/** Whether each record of a consumer group fits into `maxRecordBytes`. Uses an upper estimate instead of encoding the records. */
export function fitIntoRecords(records: readonly GroupRecord[], maxRecordBytes: number): boolean {
  return records.every((record) => GROUP_OVERHEAD_BYTES + sizeOf(record as ConsumerGroupRecord) <= maxRecordBytes);
}

/** Size of the fields whose length clients control; the other fields are small. */
function sizeOf(record: ConsumerGroupRecord): number {
  switch (record.type) {
    case 'consumerGroupMember': {
      const { value } = record;
      if (value === null) return 0;
      const { subscribedTopicNames, subscribedTopicRegex, classicMemberMetadata } = value;
      let bytes = bytesOf(value.instanceId, value.rackId, value.clientId, value.serverAssignor, subscribedTopicRegex);
      for (const name of subscribedTopicNames) bytes += MAX_LENGTH_BYTES + Buffer.byteLength(name);
      for (const { name, metadata } of classicMemberMetadata?.supportedProtocols ?? [])
        bytes += MEMBER_OVERHEAD_BYTES + Buffer.byteLength(name) + metadata.length;
      return bytes;
    }
    case 'consumerGroupMemberTarget':
      return sizeOfPartitions(record.value?.topicPartitions ?? []);
    case 'consumerGroupMemberAssignment':
      // Each partition has an epoch.
      return (
        2 * sizeOfPartitions(record.value?.assignedPartitions ?? []) +
        2 * sizeOfPartitions(record.value?.partitionsPendingRevocation ?? [])
      );
    default:
      return 0;
  }
}

function sizeOfPartitions(topics: readonly { readonly partitions: readonly number[] }[]): number {
  return topics.reduce((sum, { partitions }) => sum + MEMBER_OVERHEAD_BYTES + 4 * partitions.length, 0);
}

/** Maximum size of a varint length. */
const MAX_LENGTH_BYTES = 5;
