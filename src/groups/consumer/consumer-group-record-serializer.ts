import {
  ConsumerGroupCurrentMemberAssignmentKey,
  ConsumerGroupCurrentMemberAssignmentValue,
  ConsumerGroupMemberMetadataKey,
  ConsumerGroupMemberMetadataValue,
  ConsumerGroupMetadataKey,
  ConsumerGroupMetadataValue,
  ConsumerGroupPartitionMetadataKey,
  ConsumerGroupPartitionMetadataValue,
  ConsumerGroupRegularExpressionKey,
  ConsumerGroupRegularExpressionValue,
  ConsumerGroupTargetAssignmentMemberKey,
  ConsumerGroupTargetAssignmentMemberValue,
  ConsumerGroupTargetAssignmentMetadataKey,
  ConsumerGroupTargetAssignmentMetadataValue,
} from '../../wire/messages/logs/index.ts';
import type { ConsumerGroupRecord } from './consumer-group-records.ts';
import type { DeepReadonly, WrittenRecord } from '../../coordinator/index.ts';
import { recordFormat } from '../modern/record-format.ts';

const format = recordFormat({
  consumerGroup: [ConsumerGroupMetadataKey, ConsumerGroupMetadataValue],
  consumerGroupPartitionMetadata: [ConsumerGroupPartitionMetadataKey, ConsumerGroupPartitionMetadataValue],
  consumerGroupMember: [ConsumerGroupMemberMetadataKey, ConsumerGroupMemberMetadataValue],
  consumerGroupTarget: [ConsumerGroupTargetAssignmentMetadataKey, ConsumerGroupTargetAssignmentMetadataValue],
  consumerGroupMemberTarget: [ConsumerGroupTargetAssignmentMemberKey, ConsumerGroupTargetAssignmentMemberValue],
  consumerGroupMemberAssignment: [ConsumerGroupCurrentMemberAssignmentKey, ConsumerGroupCurrentMemberAssignmentValue],
  consumerGroupRegex: [ConsumerGroupRegularExpressionKey, ConsumerGroupRegularExpressionValue],
});

export const writeConsumerGroupRecord = (record: ConsumerGroupRecord): WrittenRecord =>
  format.write(record.type === 'consumerGroupRegex' ? { ...record, regularExpression: record.regex } : record);

/** Undefined for other record types. Throws WireError if the bytes do not match the record's type. */
export function readConsumerGroupRecord(key: Buffer, value: Buffer | null): ConsumerGroupRecord | undefined {
  const record = format.read(key, value);
  if (record?.type === 'consumerGroupMember') return { ...record, value: record.value && owned(record.value) };
  if (record?.type !== 'consumerGroupRegex') return record;
  const { regularExpression: regex, ...rest } = record;
  return { ...rest, regex };
}

type MemberValue = DeepReadonly<ConsumerGroupMemberMetadataValue>;

/** Copies the buffers: views would keep the whole batch that was read from the log in memory. */
function owned(value: MemberValue): MemberValue {
  const { classicMemberMetadata: classic } = value;
  if (classic === null) return value;
  const supportedProtocols = classic.supportedProtocols.map(({ name, metadata }) => ({
    name,
    metadata: Buffer.from(metadata),
  }));
  return { ...value, classicMemberMetadata: { ...classic, supportedProtocols } };
}
