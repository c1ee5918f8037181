import { awaiting, inSlices, type Clock, type Logger, type WaitingWork } from '../../base/index.ts';
import type { NodeClient } from '../../adapters/network/index.ts';
import { ErrorCode, type Input } from '../../wire/index.ts';
import { ListOffsets, type ListOffsetsRequest } from '../../wire/messages/index.ts';
import { preparingRestart, preparingTruncation } from '../current-log.ts';
import type { PartitionFollower } from './follower.ts';

type ListedPartition = Input<typeof ListOffsetsRequest>['topics'][number]['partitions'][number];

/** The special timestamps of ListOffsets. */
export const TIMESTAMPS = { latest: -1, earliest: -2, earliestLocal: -4, earliestPendingUpload: -6 } as const;

export interface LeaderOffsetsOptions {
  readonly client: NodeClient;
  readonly nodeId: number;
  readonly timeoutMs: number;
  readonly clock: Clock;
  readonly logger: Logger;
}

/**
 * Truncates or empties the logs of followers whose fetch offset is not in the leader's log: after an unclean election, a
 * follower's log may be longer than the leader's, and after a long absence of the follower, the leader may have deleted records
 * that it has not fetched. Returns the followers for which the leader returned an error, with its code. Rejects with
 * NodeUnavailableError.
 */
export async function followFromLeaderOffsets(
  followers: readonly PartitionFollower[],
  options: LeaderOffsetsOptions,
): Promise<ReadonlyMap<PartitionFollower, number>> {
  const { logger } = options;
  const failed = new Map<PartitionFollower, number>();
  const shorter: PartitionFollower[] = [];
  await forEachOffset(followers, TIMESTAMPS.latest, options, failed, async (follower, leaderEndOffset) => {
    const { topic, partition, logEndOffset } = follower.log;
    if (leaderEndOffset >= logEndOffset) return void shorter.push(follower);
    const { position } = follower;
    for (const step of preparingTruncation(() => follower.log, leaderEndOffset)) await step;
    if (!follower.isAt(position)) return;
    logger.warn("truncating a log that is longer than its leader's", {
      topic,
      partition,
      logEndOffset,
      leaderEndOffset,
    });
    follower.truncateTo(leaderEndOffset);
  });
  await forEachOffset(shorter, TIMESTAMPS.earliest, options, failed, async (follower, leaderStartOffset) => {
    const { topic, partition, logEndOffset } = follower.log;
    if (leaderStartOffset <= logEndOffset) return;
    const { position } = follower;
    for (const step of preparingRestart(follower)) await step;
    if (!follower.isAt(position)) return;
    const fields = { topic, partition, logEndOffset, leaderStartOffset };
    logger.warn("emptying a log that ends before its leader's log start offset", fields);
    follower.restartAt(leaderStartOffset);
  });
  return failed;
}

/** Requests the leader's offsets for a special timestamp, and calls `use` for each follower that has not changed since the request. */
export async function forEachOffset(
  followers: readonly PartitionFollower[],
  timestamp: number,
  { client, nodeId, timeoutMs, clock }: LeaderOffsetsOptions,
  failed: Map<PartitionFollower, number>,
  use: (follower: PartitionFollower, offset: number) => unknown,
): Promise<void> {
  if (followers.length === 0) return;
  const sent = followers.map((follower) => ({ follower, position: follower.position }));
  const topics = new Map<string, { name: string; partitions: ListedPartition[] }>();
  for (const { follower, position } of sent) {
    const { topic: name, partition: partitionIndex } = follower.log;
    const topic = topics.get(name) ?? { name, partitions: [] };
    topics.set(name, topic);
    topic.partitions.push({ partitionIndex, currentLeaderEpoch: position.currentLeaderEpoch, timestamp });
  }
  const request = { replicaId: nodeId, topics: [...topics.values()] };
  const response = await client.send(ListOffsets, request, { timeoutMs });
  const answers = new Map(
    response.topics.flatMap(({ name, partitions }) =>
      partitions.map((answer) => [`${name}-${answer.partitionIndex}`, answer] as const),
    ),
  );
  function* using(): WaitingWork {
    for (const { follower, position } of sent) {
      yield;
      const answer = answers.get(`${follower.log.topic}-${follower.log.partition}`);
      if (answer === undefined || !follower.isAt(position)) continue;
      if (answer.errorCode === ErrorCode.NONE) yield* awaiting(Promise.resolve(use(follower, answer.offset)));
      else failed.set(follower, answer.errorCode);
    }
  }
  await inSlices(clock, using());
}
