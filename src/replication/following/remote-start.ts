/** Lets a follower start after the records that its leader has only in remote storage (Kafka's TierStateMachine). */
import type { NodeClient } from '../../adapters/network/index.ts';
import { ErrorCode } from '../../wire/index.ts';
import { OffsetForLeaderEpoch } from '../../wire/messages/index.ts';
import type { RemoteStart, RemoteTier } from '../remote-tier.ts';
import type { FetchPosition, PartitionFollower } from './follower.ts';
import { forEachOffset, TIMESTAMPS, type LeaderOffsetsOptions } from './leader-offsets.ts';

export interface FoundStart {
  readonly follower: PartitionFollower;
  /** The start is valid only while the follower is at this position. */
  readonly position: FetchPosition;
  readonly start: RemoteStart;
  readonly logStartOffset: number;
}

/**
 * Asks the leader for its offsets, and finds for each follower the first remote segment that reaches the leader's local records
 * and belongs to its log, or else the last one before them. Leaves out followers for which there is none yet. Rejects with NodeUnavailableError.
 * @param options.skipsCopied whether an empty follower starts after the last copied segment (KIP-1023)
 */
export async function findRemoteStarts(
  followers: readonly PartitionFollower[],
  tier: RemoteTier,
  options: LeaderOffsetsOptions & { readonly skipsCopied: boolean },
): Promise<FoundStart[]> {
  const positions = new Map(followers.map((follower) => [follower, follower.position]));
  const offsetsAt = async (
    timestamp: number,
    of: readonly PartitionFollower[],
  ): Promise<Map<PartitionFollower, number>> => {
    const offsets = new Map<PartitionFollower, number>();
    await forEachOffset(of, timestamp, options, new Map(), (follower, offset) => offsets.set(follower, offset));
    return offsets;
  };
  const empty = followers.filter(({ log }) => options.skipsCopied && log.logStartOffset === log.logEndOffset);
  const logStarts = await offsetsAt(TIMESTAMPS.earliest, followers);
  const localStarts = await offsetsAt(TIMESTAMPS.earliestLocal, followers);
  const uncopied = await offsetsAt(TIMESTAMPS.earliestPendingUpload, empty);
  const found: FoundStart[] = [];
  for (const [follower, position] of positions) {
    const [logStartOffset, localStart] = [logStarts.get(follower), localStarts.get(follower)];
    if (logStartOffset === undefined || localStart === undefined || follower.log.config.tiering === undefined) continue;
    const epochEnds = new Map<number, number>();
    for (const start of tier.startsNear(follower.log, Math.max(localStart, uncopied.get(follower) ?? -1))) {
      const { leaderEpoch } = start;
      if (start.offset <= Math.max(position.fetchOffset, logStartOffset)) break;
      if (!epochEnds.has(leaderEpoch)) epochEnds.set(leaderEpoch, await endOfEpoch(follower, leaderEpoch, options));
      if (start.offset > (epochEnds.get(leaderEpoch) ?? -1)) continue;
      found.push({ follower, position, start, logStartOffset });
      break;
    }
  }
  return found;
}

/** The end of the epoch in the leader's log; -1 if the log does not have it. */
async function endOfEpoch(
  { log, leaderEpoch: currentLeaderEpoch }: PartitionFollower,
  leaderEpoch: number,
  { client, nodeId, timeoutMs }: { readonly client: NodeClient; readonly nodeId: number; readonly timeoutMs: number },
): Promise<number> {
  const topics = [{ topic: log.topic, partitions: [{ partition: log.partition, currentLeaderEpoch, leaderEpoch }] }];
  const response = await client.send(OffsetForLeaderEpoch, { replicaId: nodeId, topics }, { timeoutMs });
  const answer = response.topics[0]?.partitions[0];
  return answer?.errorCode === ErrorCode.NONE && answer.leaderEpoch === leaderEpoch ? answer.endOffset : -1;
}
