/**
 * OffsetForLeaderEpoch v2-4: returns the end offset of a leader epoch in this log (KIP-101, KIP-320). With it,
 * followers and consumers detect where their log or position diverges. An unknown epoch returns (-1, -1).
 */
import { PartitionLeader, type Replicas } from '../../replication/index.ts';
import { ErrorCode } from '../../wire/index.ts';
import { OffsetForLeaderEpoch } from '../../wire/messages/index.ts';
import { route, type Route } from '../route.ts';

export function offsetForLeaderEpoch({ replicas }: { readonly replicas: Replicas }): Route {
  const look = (topic: string, partition: number, currentLeaderEpoch: number, wantedEpoch: number) => {
    const replica = replicas.replica(topic, partition);
    if (typeof replica === 'number') return { errorCode: replica, partition };
    const fenced = replica.checkEpoch(currentLeaderEpoch);
    if (fenced !== ErrorCode.NONE) return { errorCode: fenced, partition };
    if (!(replica instanceof PartitionLeader)) return { errorCode: ErrorCode.NOT_LEADER_OR_FOLLOWER, partition };
    const { leaderEpoch, endOffset } = replica.log.endOffsetForEpoch(wantedEpoch);
    return { errorCode: ErrorCode.NONE, partition, leaderEpoch, endOffset };
  };
  return route(OffsetForLeaderEpoch, {}, ({ topics }) => ({
    topics: topics.map(({ topic, partitions }) => ({
      topic,
      partitions: partitions.map(({ partition, currentLeaderEpoch, leaderEpoch }) =>
        look(topic, partition, currentLeaderEpoch, leaderEpoch),
      ),
    })),
  }));
}
