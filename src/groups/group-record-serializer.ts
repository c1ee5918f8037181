import type { DeepReadonly, RecordSerializer } from '../coordinator/index.ts';
import { decodeMessage, encodeWithPrefix } from '../wire/index.ts';
import {
  GroupMetadataKey,
  GroupMetadataValue,
  OffsetCommitKey,
  OffsetCommitValue,
} from '../wire/messages/logs/index.ts';
import {
  controlRecordKey,
  controlRecordTypeOf,
  coordinatorEpochOf,
  endTransactionMarker,
} from '../wire/records/index.ts';
import type { GroupRecord } from './group-records.ts';
import { groupTypeOf, kindOfRecordType, loadKindOfRecordType, modernKind } from './kinds.ts';

/** The first two bytes of a key. */
const RECORD_TYPE = { legacyOffsetCommit: 0, offsetCommit: 1, groupMetadata: 2 } as const;

/** Versions that Kafka 4.3 writes: 4 for an offset, 1 for an offset with an expiry timestamp, and 3 for a group. */
const GROUP_METADATA_VERSION = 3;
const OFFSET_COMMIT_VERSION = 4;
const OFFSET_COMMIT_VERSION_WITH_EXPIRY = 1;

/**
 * Kafka's record format of `__consumer_offsets`: the key is an int16 record type and a message, the value an int16
 * version and a message. The batch header identifies transactional offsets and control records. `fromRecord` returns
 * undefined for unknown record types, and throws if the bytes do not match their type.
 */
export const groupRecordSerializer: RecordSerializer<GroupRecord> = {
  toRecord(record) {
    switch (record.type) {
      case 'groupMetadata':
        return {
          key: encodeWithPrefix(RECORD_TYPE.groupMetadata, GroupMetadataKey, 0, { group: record.groupId }),
          value: record.value && groupMetadataValue(record.value),
        };
      case 'offsetCommit': {
        const { groupId: group, topic, partition } = record;
        return {
          key: encodeWithPrefix(RECORD_TYPE.offsetCommit, OffsetCommitKey, 0, { group, topic, partition }),
          value: record.value && offsetCommitValue(record.value),
        };
      }
      case 'pendingOffset': {
        const { producerId, producerEpoch, groupId: group, topic, partition, value } = record;
        return {
          key: encodeWithPrefix(RECORD_TYPE.offsetCommit, OffsetCommitKey, 0, { group, topic, partition }),
          value: offsetCommitValue(value),
          origin: { producerId, producerEpoch, isControl: false },
        };
      }
      case 'transactionMarker': {
        const { producerId, producerEpoch, coordinatorEpoch, isCommit } = record;
        return {
          key: controlRecordKey(isCommit ? 'COMMIT' : 'ABORT'),
          value: endTransactionMarker(coordinatorEpoch),
          origin: { producerId, producerEpoch, isControl: true },
        };
      }
      default:
        return modernKind(groupTypeOf(record)).write(record);
    }
  },

  belongTogether: (record, next) => 'groupId' in record && 'groupId' in next && record.groupId === next.groupId,

  prepare: (key) => (key.length < 2 ? undefined : loadKindOfRecordType(key.readInt16BE(0))),

  fromRecord(key, value, { producerId, producerEpoch, isControl }) {
    if (isControl) return transactionMarker(key, value, producerId, producerEpoch);
    if (key.length < 2) return undefined;
    switch (key.readInt16BE(0)) {
      case RECORD_TYPE.legacyOffsetCommit:
      case RECORD_TYPE.offsetCommit: {
        const { group, topic, partition } = decodeMessage(OffsetCommitKey, 0, key, 2);
        const decoded = value && decodeMessage(OffsetCommitValue, value.readInt16BE(0), value, 2);
        if (producerId < 0 || decoded === null)
          return { type: 'offsetCommit', groupId: group, topic, partition, value: decoded };
        return { type: 'pendingOffset', producerId, producerEpoch, groupId: group, topic, partition, value: decoded };
      }
      case RECORD_TYPE.groupMetadata: {
        const { group } = decodeMessage(GroupMetadataKey, 0, key, 2);
        const decoded = value && decodeMessage(GroupMetadataValue, value.readInt16BE(0), value, 2);
        return { type: 'groupMetadata', groupId: group, value: decoded && owned(decoded) };
      }
      default:
        return kindOfRecordType(key.readInt16BE(0))?.read(key, value);
    }
  },
};

function transactionMarker(
  key: Buffer,
  value: Buffer | null,
  producerId: number,
  producerEpoch: number,
): GroupRecord | undefined {
  const type = controlRecordTypeOf(key);
  if (type !== 'COMMIT' && type !== 'ABORT') return undefined;
  const coordinatorEpoch = coordinatorEpochOf(value);
  return { type: 'transactionMarker', producerId, producerEpoch, coordinatorEpoch, isCommit: type === 'COMMIT' };
}

function groupMetadataValue(value: DeepReadonly<GroupMetadataValue>): Buffer {
  return encodeWithPrefix(GROUP_METADATA_VERSION, GroupMetadataValue, GROUP_METADATA_VERSION, value);
}

function offsetCommitValue(value: DeepReadonly<OffsetCommitValue>): Buffer {
  const version = value.expireTimestamp === -1 ? OFFSET_COMMIT_VERSION : OFFSET_COMMIT_VERSION_WITH_EXPIRY;
  return encodeWithPrefix(version, OffsetCommitValue, version, value);
}

/** Copies the buffers: views would keep the whole batch that was read from the log in memory. */
function owned(value: GroupMetadataValue): GroupMetadataValue {
  const members = value.members.map((member) => ({
    ...member,
    subscription: Buffer.from(member.subscription),
    assignment: Buffer.from(member.assignment),
  }));
  return { ...value, members };
}
