import type { MetadataImage } from '../../metadata/index.ts';
import { ErrorCode } from '../../wire/index.ts';
import { CurrentLeaders, isOfStaleLeader } from '../current-leader.ts';
import type { RequestContext } from '../route.ts';

interface PartitionResult {
  readonly topicId: string;
  readonly partition: number;
  readonly errorCode: number;
}

type Leader = ReturnType<CurrentLeaders['of']>;

/** The default of the message, which clients read only after an error. */
const NO_HINT: Leader = { leaderId: 0, leaderEpoch: 0 };

/** The response to ShareFetch or ShareAcknowledge: the partitions by topic, with the leaders of those that have moved. */
export function sharePartitionResponses<Result extends PartitionResult, Entry>(
  { lockDurationMs, partitions }: { readonly lockDurationMs: number; readonly partitions: readonly Result[] },
  image: MetadataImage,
  { connection }: RequestContext,
  entryOf: (result: Result, currentLeader: Leader) => Entry,
) {
  const leaders = new CurrentLeaders(image, connection.listener);
  const topics = new Map<string, { topicId: string; partitions: Entry[] }>();
  for (const result of partitions) {
    const { topicId, partition, errorCode } = result;
    const topic = topics.get(topicId) ?? { topicId, partitions: [] };
    topic.partitions.push(entryOf(result, isOfStaleLeader(errorCode) ? leaders.of('', topicId, partition) : NO_HINT));
    topics.set(topicId, topic);
  }
  return {
    errorCode: ErrorCode.NONE,
    acquisitionLockTimeoutMs: lockDurationMs,
    responses: [...topics.values()],
    nodeEndpoints: leaders.nodeEndpoints,
  };
}
