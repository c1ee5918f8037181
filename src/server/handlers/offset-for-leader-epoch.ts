/**
 * OffsetForLeaderEpoch v2-4: returns the end offset of a leader epoch in this log (KIP-101, KIP-320). With it,
 * followers and consumers detect where their log or position diverges. An unknown epoch returns (-1, -1).
 */
import { mapping, type Clock, type Work } from '../../base/index.ts';
import { PartitionLeader, type Replicas } from '../../replication/index.ts';
import { ErrorCode, type Input } from '../../wire/index.ts';
import {
  OffsetForLeaderEpoch,
  type OffsetForLeaderEpochRequest,
  type OffsetForLeaderEpochResponse,
} from '../../wire/messages/index.ts';
import { inRequestSlices } from '../request-slices.ts';
import { route, type Route } from '../route.ts';

export function offsetForLeaderEpoch({
  replicas,
  clock,
}: {
  readonly replicas: Replicas;
  readonly clock: Clock;
}): Route {
  const look = (topic: string, partition: number, currentLeaderEpoch: number, wantedEpoch: number) => {
    const replica = replicas.replica(topic, partition);
    if (typeof replica === 'number') return { errorCode: replica, partition };
    const fenced = replica.checkEpoch(currentLeaderEpoch);
    if (fenced !== ErrorCode.NONE) return { errorCode: fenced, partition };
    if (!(replica instanceof PartitionLeader)) return { errorCode: ErrorCode.NOT_LEADER_OR_FOLLOWER, partition };
    const { leaderEpoch, endOffset } = replica.log.endOffsetForEpoch(wantedEpoch);
    return { errorCode: ErrorCode.NONE, partition, leaderEpoch, endOffset };
  };
  function* answering(request: OffsetForLeaderEpochRequest): Work<Input<typeof OffsetForLeaderEpochResponse>> {
    const topics = [];
    for (const { topic, partitions: wanted } of request.topics) {
      const partitions = yield* mapping(wanted, ({ partition, currentLeaderEpoch, leaderEpoch }) =>
        look(topic, partition, currentLeaderEpoch, leaderEpoch),
      );
      topics.push({ topic, partitions });
    }
    return { topics };
  }
  return route(OffsetForLeaderEpoch, { versions: [2, 4] }, (request, context) =>
    inRequestSlices(clock, context, answering(request)),
  );
}
