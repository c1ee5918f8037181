/** The responses to Fetch and FetchSnapshot of a candidate that does not lead (Kafka's KafkaRaftClient). */
import type { Voter } from '../../config/index.ts';
import { ErrorCode } from '../../wire/index.ts';
import type { ServedLog } from '../served-controller.ts';
import { METADATA_TOPIC, METADATA_TOPIC_ID } from '../topic-name.ts';
import { NO_LEADER_ID } from './head.ts';

const FIRST_WITH_ENDPOINTS = { fetch: 17, fetchSnapshot: 1 } as const;
const NO_RECORDS = Buffer.alloc(0);

export interface KnownLeader {
  readonly epoch: number;
  /** Undefined if this node knows no leader that works. */
  readonly leader: Voter | undefined;
}

function errorFor(requested: number, { epoch, leader }: KnownLeader): number {
  if (requested > epoch) return ErrorCode.UNKNOWN_LEADER_EPOCH;
  // After NOT_LEADER_OR_FOLLOWER without a leader, a broker of Apache Kafka asks this node again instead of another one.
  if (leader === undefined) return ErrorCode.BROKER_NOT_AVAILABLE;
  return requested < epoch ? ErrorCode.FENCED_LEADER_EPOCH : ErrorCode.NOT_LEADER_OR_FOLLOWER;
}

/** @param clusterId empty if this node does not know it */
export function standbyLog(clusterId: string, known: KnownLeader): ServedLog {
  const { epoch, leader } = known;
  const currentLeader = { leaderId: leader?.id ?? NO_LEADER_ID, leaderEpoch: epoch };
  const nodeEndpoints = leader === undefined ? [] : [{ nodeId: leader.id, host: leader.host, port: leader.port }];
  const isForeign = (other: string | null): boolean => other !== null && clusterId !== '' && other !== clusterId;
  return {
    async fetch(request, version) {
      if (isForeign(request.clusterId)) return { errorCode: ErrorCode.INCONSISTENT_CLUSTER_ID, responses: [] };
      const errorCode = errorFor(request.topics[0]?.partitions[0]?.currentLeaderEpoch ?? 0, known);
      const partitions = [
        {
          partitionIndex: 0,
          errorCode,
          highWatermark: -1,
          currentLeader,
          abortedTransactions: null,
          records: NO_RECORDS,
        },
      ];
      return {
        errorCode: ErrorCode.NONE,
        responses: [{ topic: METADATA_TOPIC, topicId: METADATA_TOPIC_ID, partitions }],
        ...(version >= FIRST_WITH_ENDPOINTS.fetch && { nodeEndpoints }),
      };
    },
    async fetchSnapshot(request, version) {
      if (isForeign(request.clusterId)) return { errorCode: ErrorCode.INCONSISTENT_CLUSTER_ID, topics: [] };
      const topics = request.topics.map(({ name, partitions }) => ({
        name,
        partitions: partitions.map(({ partition, currentLeaderEpoch, snapshotId, position }) => ({
          index: partition,
          errorCode: errorFor(currentLeaderEpoch, known),
          snapshotId,
          currentLeader,
          size: 0,
          position,
          unalignedRecords: NO_RECORDS,
        })),
      }));
      return {
        errorCode: ErrorCode.NONE,
        topics,
        ...(version >= FIRST_WITH_ENDPOINTS.fetchSnapshot && { nodeEndpoints }),
      };
    },
  };
}
