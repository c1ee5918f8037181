import { DeleteRecords, ListOffsets } from '../../wire/messages/index.ts';
import type { CallOptions, Client } from '../client.ts';
import { isKafkaError, partOrError, type KafkaError, type Outcome, type WithErrorCode } from '../kafka-error.ts';
import {
  byPartition,
  byTopic,
  partitionName,
  partitionsIn,
  type PartitionOffset,
  type TopicPartition,
} from '../partitions.ts';

/** The special timestamps of ListOffsets. */
const TIMESTAMPS = {
  latest: -1,
  earliest: -2,
  'max-timestamp': -3,
  'earliest-local': -4,
  'latest-tiered': -5,
} as const;

/** A number is a time, ms since the epoch: it selects the first record with this or a later timestamp. */
export type OffsetSpec = keyof typeof TIMESTAMPS | number;

export type Isolation = 'read_uncommitted' | 'read_committed';

export const isolationLevel = (isolation: Isolation | undefined): number => (isolation === 'read_committed' ? 1 : 0);

export interface ListedOffset extends PartitionOffset, Outcome {
  readonly timestamp: number;
  readonly leaderEpoch: number;
}

export interface ListOffsetsOptions extends CallOptions {
  readonly isolation?: Isolation | undefined;
}

/** Returns the offsets in the order of `partitions`; -1 if no record is as late as the given time. */
export async function listOffsets(
  client: Client,
  partitions: readonly TopicPartition[],
  at: OffsetSpec,
  options: ListOffsetsOptions = {},
): Promise<ListedOffset[]> {
  const timestamp = typeof at === 'number' ? at : TIMESTAMPS[at];
  const results = await client.toLeaders(
    partitions,
    async (send, share) => {
      // A broker refuses a partition that a request names twice.
      const distinct = new Map(share.map((each) => [partitionName(each), each])).values();
      const { topics } = await send(ListOffsets, {
        replicaId: -1,
        isolationLevel: isolationLevel(options.isolation),
        topics: byTopic(distinct, ({ partition }) => ({ partitionIndex: partition, timestamp })),
        timeoutMs: client.requestTimeoutMs,
      });
      return resultsFor(share, partitionsIn(topics));
    },
    options,
  );
  return results.map((result, index) => {
    const { topic, partition } = partitions[index] as TopicPartition;
    if (isKafkaError(result)) return { topic, partition, offset: -1, timestamp: -1, leaderEpoch: -1, error: result };
    const { offset, timestamp, leaderEpoch } = result;
    return { topic, partition, offset, timestamp, leaderEpoch, error: undefined };
  });
}

/** Deletes the records before each offset; -1 means the high watermark. Returns the new start offsets. */
export async function deleteRecords(
  client: Client,
  before: readonly PartitionOffset[],
): Promise<(PartitionOffset & Outcome)[]> {
  const results = await client.toLeaders(before, async (send, share) => {
    const { topics } = await send(DeleteRecords, {
      topics: byTopic(share, ({ partition, offset }) => ({ partitionIndex: partition, offset })),
      timeoutMs: client.requestTimeoutMs,
    });
    return resultsFor(share, partitionsIn(topics));
  });
  return results.map((result, index) => {
    const { topic, partition } = before[index] as TopicPartition;
    return isKafkaError(result)
      ? { topic, partition, offset: -1, error: result }
      : { topic, partition, offset: result.lowWatermark, error: undefined };
  });
}

/** The part of a response or its error, for each requested partition. */
export function resultsFor<P extends TopicPartition & WithErrorCode>(
  requested: readonly TopicPartition[],
  parts: readonly P[],
): (P | KafkaError)[] {
  const partOf = byPartition(parts);
  return requested.map((each) => partOrError(partOf(each), partitionName(each)));
}
