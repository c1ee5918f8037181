import { batchOf } from '../../../test/support/requests.ts';
import type { Input, Message, MessagePair } from '../../../src/wire/index.ts';
import {
  AddOffsetsToTxn,
  AddPartitionsToTxn,
  AlterReplicaLogDirs,
  DeleteGroups,
  DeleteRecords,
  DescribeGroups,
  DescribeProducers,
  DescribeTransactions,
  EndTxn,
  Fetch,
  Heartbeat,
  InitProducerId,
  JoinGroup,
  LeaveGroup,
  ListOffsets,
  OffsetCommit,
  OffsetDelete,
  OffsetFetch,
  OffsetForLeaderEpoch,
  Produce,
  SyncGroup,
  TxnOffsetCommit,
} from '../../../src/wire/messages/index.ts';

export const TOPIC = 't';

/** What the requests to one broker name. The other broker leads these partitions and coordinates the group and the transaction. */
export interface Entities {
  readonly topicId: string;
  /** The broker that gets the request has no replica of this partition. */
  readonly notReplicated: number;
  /** The broker that gets the request is a follower of this partition. */
  readonly followed: number;
  readonly groupId: string;
  readonly transactionalId: string;
}

export interface Case {
  readonly label: string;
  readonly api: MessagePair<Message, Message>;
  readonly version: number;
  readonly value: (entities: Entities) => Input<Message>;
}

function cases<Q extends Message, P extends Message>(
  api: MessagePair<Q, P>,
  versions: readonly number[],
  value: (entities: Entities, version: number) => Input<Q>,
  details = '',
): Case[] {
  return versions.map((version) => ({
    label: `${api.request.name} v${version} ${details}`.trimEnd(),
    api,
    version,
    value: (entities) => value(entities, version),
  }));
}

/** The first version of Produce and Fetch with topic ids instead of names. */
const FIRST_BY_TOPIC_ID = 13;
/** The first version of OffsetFetch for several groups. */
const FIRST_WITH_GROUPS = 8;
/** The first version of LeaveGroup for several members. */
const FIRST_WITH_MEMBERS = 3;

function ofPartition(which: 'notReplicated' | 'followed'): Case[] {
  const partitionKind = which === 'followed' ? 'partition with a local follower' : 'partition without a local replica';
  const produce = (acks: number): Case[] =>
    cases(
      Produce,
      [3, 9, 10, 13],
      ({ topicId, [which]: index }, version) => {
        const topic = version < FIRST_BY_TOPIC_ID ? { name: TOPIC } : { topicId };
        const topicData = [{ ...topic, partitionData: [{ index, records: batchOf(['a']) }] }];
        return { transactionalId: null, acks, timeoutMs: 1_000, topicData };
      },
      `with acks ${acks}, ${partitionKind}`,
    );
  const fetch = (fetchOffset: number, currentLeaderEpoch: number): Case[] =>
    cases(
      Fetch,
      [4, 10, 11, 12, 13, 16, 18],
      ({ topicId, [which]: partition }, version) => {
        const topic = version < FIRST_BY_TOPIC_ID ? { topic: TOPIC } : { topicId };
        const partitions = [{ partition, fetchOffset, currentLeaderEpoch, partitionMaxBytes: 1_000_000 }];
        return { maxWaitMs: 0, minBytes: 0, topics: [{ ...topic, partitions }], forgottenTopicsData: [] };
      },
      `from ${fetchOffset} in epoch ${currentLeaderEpoch}, ${partitionKind}`,
    );
  const listOffsets = (replicaId: number, timestamp: number): Case[] =>
    cases(
      ListOffsets,
      [1, 4, 7, 11],
      ({ [which]: partitionIndex }) => ({
        replicaId,
        isolationLevel: 0,
        topics: [{ name: TOPIC, partitions: [{ partitionIndex, timestamp }] }],
      }),
      `of replica ${replicaId} at ${timestamp}, ${partitionKind}`,
    );
  return [
    ...[-1, 1].flatMap(produce),
    ...[0, 1, 9].flatMap((offset) => fetch(offset, -1)),
    ...[0, 5].flatMap((epoch) => fetch(0, epoch)),
    ...[-1, -2].flatMap((replica) => [-1, -2, -3, -4, 0].flatMap((timestamp) => listOffsets(replica, timestamp))),
    ...cases(
      OffsetForLeaderEpoch,
      [2, 4],
      ({ [which]: partition }) => ({
        topics: [{ topic: TOPIC, partitions: [{ partition, currentLeaderEpoch: -1, leaderEpoch: 0 }] }],
      }),
      partitionKind,
    ),
    ...cases(
      DescribeProducers,
      [0],
      ({ [which]: partition }) => ({ topics: [{ name: TOPIC, partitionIndexes: [partition] }] }),
      partitionKind,
    ),
    ...cases(
      DeleteRecords,
      [2],
      ({ [which]: partitionIndex }) => ({
        topics: [{ name: TOPIC, partitions: [{ partitionIndex, offset: 0 }] }],
        timeoutMs: 1_000,
      }),
      partitionKind,
    ),
    ...cases(
      AlterReplicaLogDirs,
      [2],
      ({ [which]: partition }) => ({ dirs: [{ path: '/none', topics: [{ name: TOPIC, partitions: [partition] }] }] }),
      partitionKind,
    ),
  ];
}

const member = { generationId: 1, memberId: 'm' };
const producer = { producerId: 5, producerEpoch: 0 };
const offsets = ({ notReplicated }: Entities) => [
  { name: TOPIC, partitions: [{ partitionIndex: notReplicated, committedOffset: 1, committedMetadata: '' }] },
];

const ofGroups: readonly Case[] = [
  ...cases(JoinGroup, [0, 5, 9], ({ groupId }) => ({
    ...{ groupId, sessionTimeoutMs: 10_000, rebalanceTimeoutMs: 10_000, memberId: '', protocolType: 'consumer' },
    protocols: [{ name: 'range', metadata: Buffer.alloc(0) }],
  })),
  ...cases(SyncGroup, [0, 5], ({ groupId }) => ({
    ...{ groupId, ...member, protocolType: 'consumer', protocolName: 'range', assignments: [] },
  })),
  ...cases(Heartbeat, [0, 4], ({ groupId }) => ({ groupId, ...member })),
  ...cases(LeaveGroup, [0, 5], ({ groupId }, version) =>
    version < FIRST_WITH_MEMBERS ? { groupId, memberId: 'm' } : { groupId, members: [{ memberId: 'm' }] },
  ),
  ...cases(OffsetCommit, [2, 9], (entities) => ({
    groupId: entities.groupId,
    memberId: '',
    topics: offsets(entities),
  })),
  ...cases(OffsetFetch, [1, 2, 7, 8, 9], ({ groupId, notReplicated }, version) => {
    const topics = [{ name: TOPIC, partitionIndexes: [notReplicated] }];
    return version < FIRST_WITH_GROUPS ? { groupId, topics } : { groups: [{ groupId, topics }] };
  }),
  ...cases(OffsetDelete, [0], ({ groupId, notReplicated }) => ({
    groupId,
    topics: [{ name: TOPIC, partitions: [{ partitionIndex: notReplicated }] }],
  })),
  ...cases(DescribeGroups, [0, 6], ({ groupId }) => ({ groups: [groupId] })),
  ...cases(DeleteGroups, [0, 2], ({ groupId }) => ({ groupsNames: [groupId] })),
];

const ofTransactions: readonly Case[] = [
  ...cases(InitProducerId, [0, 3, 5], ({ transactionalId }) => ({ transactionalId, transactionTimeoutMs: 1_000 })),
  ...cases(AddPartitionsToTxn, [0, 3], ({ transactionalId, notReplicated }) => ({
    v3AndBelowTransactionalId: transactionalId,
    v3AndBelowProducerId: 5,
    v3AndBelowProducerEpoch: 0,
    v3AndBelowTopics: [{ name: TOPIC, partitions: [notReplicated] }],
  })),
  ...cases(AddOffsetsToTxn, [0, 4], ({ transactionalId, groupId }) => ({ transactionalId, ...producer, groupId })),
  ...cases(EndTxn, [0, 5], ({ transactionalId }) => ({ transactionalId, ...producer, committed: true })),
  ...cases(TxnOffsetCommit, [0, 3, 5], (entities) => ({
    ...{ transactionalId: entities.transactionalId, groupId: entities.groupId, ...producer, topics: offsets(entities) },
  })),
  ...cases(DescribeTransactions, [0], ({ transactionalId }) => ({ transactionalIds: [transactionalId] })),
];

export const requests: readonly Case[] = [
  ...ofPartition('notReplicated'),
  ...ofPartition('followed'),
  ...ofGroups,
  ...ofTransactions,
];
