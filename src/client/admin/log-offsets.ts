import { ErrorCode } from '../../wire/index.ts';
import {
  DeleteRecords,
  ListOffsets,
  OffsetForLeaderEpoch,
  type ListOffsetsResponse,
} from '../../wire/messages/index.ts';
import type { CallOptions, Client } from '../client.ts';
import { asValue, isKafkaError, KafkaError, partOrError, type Outcome, type WithErrorCode } from '../kafka-error.ts';
import type { Send, SendOptions } from '../lane.ts';
import {
  byPartition,
  byTopic,
  partitionName,
  partitionsIn,
  type PartitionOffset,
  type TopicPartition,
} from '../partitions.ts';
import { sameTopicCheck, type WithTopicId } from './same-topics.ts';

/** The special timestamps of ListOffsets. */
const TIMESTAMPS = {
  latest: -1,
  earliest: -2,
  'max-timestamp': -3,
  'earliest-local': -4,
  'latest-tiered': -5,
} as const;

/** The first version that knows a special timestamp. An older broker takes it for a time before 1970, and returns its first record. */
const FIRST_VERSIONS: ReadonlyMap<number, number> = new Map([
  [-3, 7],
  [-4, 8],
  [-5, 9],
  [-6, 11],
]);

/** A number is a time, ms since the epoch: it selects the first record with this or a later timestamp. */
export type OffsetSpec = keyof typeof TIMESTAMPS | number;

export type Isolation = 'read_uncommitted' | 'read_committed';

export const isolationLevel = (isolation: Isolation | undefined): number => (isolation === 'read_committed' ? 1 : 0);

export interface ListedOffset extends PartitionOffset, Outcome {
  readonly timestamp: number;
  readonly leaderEpoch: number;
  /** The time since the last write to the partition. Only Ottla's brokers return it, with `withFirstFetches`. */
  readonly quietMs?: number;
}

export interface ListOffsetsOptions extends CallOptions, Pick<SendOptions, 'lane'> {
  readonly isolation?: Isolation | undefined;
  readonly withFirstFetches?: true | undefined;
}

/** Returns the offsets in the order of `partitions`; -1 if no record is as late as the given time. */
export async function listOffsets(
  client: Client,
  partitions: readonly TopicPartition[],
  at: OffsetSpec,
  options: ListOffsetsOptions = {},
): Promise<ListedOffset[]> {
  const { isolation, lane, withFirstFetches } = options;
  const query = { isolation, lane, withFirstFetches, timeoutMs: client.requestTimeoutMs };
  const results = await client.toLeaders(partitions, (send, share) => listOffsetsFrom(send, share, at, query), options);
  return results.map((result, index) => {
    const { topic, partition } = partitions[index] as TopicPartition;
    if (isKafkaError(result)) return { topic, partition, offset: -1, timestamp: -1, leaderEpoch: -1, error: result };
    const { offset, timestamp, leaderEpoch, quietMs } = result;
    return { topic, partition, offset, timestamp, leaderEpoch, ...(withFirstFetches && { quietMs }), error: undefined };
  });
}

type ListedPart = ListOffsetsResponse['topics'][number]['partitions'][number];

interface BrokerQuery extends Pick<ListOffsetsOptions, 'isolation' | 'lane' | 'withFirstFetches'> {
  readonly timeoutMs: number;
  /** Sends Kafka's debugging replica id, which followers answer too. */
  readonly ofAnyReplica?: true;
  /** A broker that has another leader epoch for the partition returns an error (KIP-320). */
  readonly leaderEpochOf?: (partition: TopicPartition) => number | undefined;
}

/** Asks one broker, without retries. Rejects with UNSUPPORTED_VERSION if it is too old for the question. */
export async function listOffsetsFrom(
  send: Send,
  partitions: readonly TopicPartition[],
  at: OffsetSpec,
  { isolation, timeoutMs, lane, ofAnyReplica, withFirstFetches, leaderEpochOf }: BrokerQuery,
): Promise<(ListedPart | KafkaError)[]> {
  const timestamp = typeof at === 'number' ? at : TIMESTAMPS[at];
  const replicaId = ofAnyReplica ? -2 : -1;
  // A broker refuses a partition that a request names twice.
  const distinct = new Map(partitions.map((each) => [partitionName(each), each])).values();
  const topics = byTopic(distinct, (each) => ({
    partitionIndex: each.partition,
    timestamp,
    currentLeaderEpoch: leaderEpochOf?.(each) ?? -1,
  }));
  const body = (version: number) => {
    const needed = FIRST_VERSIONS.get(timestamp) ?? 0;
    if (version >= needed)
      return { replicaId, isolationLevel: isolationLevel(isolation), topics, timeoutMs, withFirstFetches };
    const detail = `the timestamp ${timestamp} needs version ${needed} of ListOffsets, but the broker has version ${version}`;
    throw new KafkaError(ErrorCode.UNSUPPORTED_VERSION, undefined, detail);
  };
  const response = await send(ListOffsets, body, { lane });
  return resultsFor(partitions, partitionsIn(response.topics));
}

/** For each partition, the leader's last epoch that is not above the given one, and its end offset; -1 if unknown (KIP-320). */
export function epochEnds(
  client: Client,
  epochs: readonly (TopicPartition & { readonly leaderEpoch: number })[],
  options: Pick<SendOptions, 'lane'> = {},
): Promise<({ readonly leaderEpoch: number; readonly endOffset: number } | KafkaError)[]> {
  return client.toLeaders(epochs, async (send, share) => {
    const topics = byTopic(share, ({ partition, leaderEpoch }) => ({ partition, leaderEpoch })).map(
      ({ name, partitions }) => ({ topic: name, partitions }),
    );
    const response = await send(OffsetForLeaderEpoch, { replicaId: -1, topics }, options);
    return resultsFor(
      share,
      response.topics.flatMap(({ topic, partitions }) => partitions.map((part) => ({ ...part, topic }))),
    );
  });
}

/** Deletes the records before each offset; -1 means the high watermark. Returns the new start offsets. */
export async function deleteRecords(
  client: Client,
  before: readonly (PartitionOffset & WithTopicId)[],
): Promise<(PartitionOffset & Outcome)[]> {
  const metadata = await client.metadata(before.map(({ topic }) => topic)).catch(asValue);
  const checkTopic = sameTopicCheck(client, before);
  const ask = async (send: Send, share: readonly PartitionOffset[]) => {
    const refusals = share.map(checkTopic);
    const unchanged = share.filter((_, at) => refusals[at] === undefined);
    const { topics } = await send(DeleteRecords, {
      topics: byTopic(unchanged, ({ partition, offset }) => ({ partitionIndex: partition, offset })),
      timeoutMs: client.requestTimeoutMs,
    });
    return resultsFor(share, partitionsIn(topics)).map((result, at) => refusals[at] ?? result);
  };
  const results = isKafkaError(metadata) ? before.map(() => metadata) : await client.toLeaders(before, ask);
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
