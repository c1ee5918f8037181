import { readerHash, signHash, type ReaderSign } from '../../../wire/records/index.ts';
import {
  byPartition,
  isKafkaError,
  listOffsetsFrom,
  type CallOptions,
  type Client,
  type MemberDescription,
  type Outcome,
  type TopicPartition,
} from '../../../client/index.ts';

/** Where a member without a committed offset has begun to read. */
export interface Beginning extends Outcome {
  /** The log start offset. */
  readonly start: number;
  /** The lowest offset that is possible. That is the log start offset if the leader does not know, as Apache Kafka does not. */
  readonly offset: number;
  /** The highest one, which differs if consumers share a client id and a host; undefined if the leader does not know. */
  readonly highest: number | undefined;
  /** The offset that the member fetches again and again, although it gets records. Only Ottla's brokers tell it. */
  readonly repeated?: number | undefined;
  /** The offsets of the entries in which the leader tells this of any consumer; without a sign, those of its connections. */
  readonly signs?: (of: MemberClient, sign?: ReaderSign) => readonly number[];
}

/** What tells a leader which member has fetched. */
export type MemberClient = Pick<MemberDescription, 'clientId' | 'clientHost'>;

/** Asks the leaders. Returns a function that gives the beginning of a member in one of the partitions. */
export async function beginnings(
  client: Client,
  partitions: readonly TopicPartition[],
  options: CallOptions,
): Promise<(partition: TopicPartition, member: MemberClient | undefined) => Beginning> {
  const query = { timeoutMs: client.requestTimeoutMs, withFirstFetches: true } as const;
  const results = await client.toLeaders(
    partitions,
    (send, share) => listOffsetsFrom(send, share, 'earliest', query),
    options,
  );
  const resultOf = byPartition(
    partitions.map(({ topic, partition }, at) => ({ topic, partition, result: results[at] })),
  );
  return (partition, member) => {
    const result = resultOf(partition)?.result;
    if (result === undefined || isKafkaError(result))
      return { start: -1, offset: -1, highest: undefined, error: result };
    const reader = member && readerHash(member.clientId, member.clientHost);
    const offsets = result.firstFetches
      .filter((each) => each.reader === reader)
      .map(({ fetchOffset }) => Math.max(fetchOffset, result.offset))
      .sort((one, other) => one - other);
    const signs = ({ clientId, clientHost }: MemberClient, sign?: ReaderSign): number[] => {
      const hash = sign === undefined ? readerHash(clientId, clientHost) : signHash(clientId, clientHost, sign);
      return result.firstFetches.filter((each) => each.reader === hash).map(({ fetchOffset }) => fetchOffset);
    };
    const repeats = member === undefined ? [] : signs(member, 'again');
    // Consumers that share a client id and a host cannot be told apart, so all must repeat the same offset.
    const repeated = repeats.length === offsets.length && new Set(repeats).size === 1 ? repeats[0] : undefined;
    return {
      start: result.offset,
      offset: offsets[0] ?? result.offset,
      highest: offsets.at(-1),
      repeated,
      signs,
      error: undefined,
    };
  };
}
