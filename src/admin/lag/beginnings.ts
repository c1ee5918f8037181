import { readerHash, signHash, type ReaderSign } from '../../wire/records/index.ts';
import {
  asValue,
  byPartition,
  describeGroups,
  isKafkaError,
  listAvailableGroups,
  partitionName,
  listOffsetsFrom,
  type CallOptions,
  type Client,
  type MemberDescription,
  type Outcome,
  type TopicPartition,
} from '../../client/index.ts';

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

const keyOf = (partition: TopicPartition, reader: number): string => `${partitionName(partition)} ${reader}`;

/** How many members of all groups own a partition, by `keyOf`. Those of groups that this user may not see are missing. */
async function ownersOf(client: Client): Promise<ReadonlyMap<string, readonly unknown[]>> {
  const listed = await listAvailableGroups(client).catch(asValue);
  const ids = isKafkaError(listed)
    ? []
    : listed.groups.filter(({ state }) => state !== 'Empty').map(({ groupId }) => groupId);
  const members = (await describeGroups(client, ids)).flatMap((group) => group.members);
  const keys = members.flatMap(({ assignment, clientId, clientHost }) =>
    assignment.map((each) => keyOf(each, readerHash(clientId, clientHost))),
  );
  return Map.groupBy(keys, String);
}

/**
 * Asks the leaders. Returns a function that gives the beginning of a member in one of the partitions.
 * @param asksGroups makes sure that a beginning is not that of a member of another group, with the same client id and host
 */
export async function beginnings(
  client: Client,
  partitions: readonly TopicPartition[],
  options: CallOptions,
  asksGroups: boolean,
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
  const isKnown = results.some((each) => !isKafkaError(each) && each.firstFetches.length > 0);
  const owners = asksGroups && isKnown ? await ownersOf(client) : undefined;
  return (partition, member) => {
    const result = resultOf(partition)?.result;
    if (result === undefined || isKafkaError(result))
      return { start: -1, offset: -1, highest: undefined, error: result };
    const reader = member && readerHash(member.clientId, member.clientHost);
    const fetches = result.firstFetches.filter((each) => each.reader === reader);
    // A member that has crashed has no entry.
    const isComplete = fetches.length >= (owners?.get(keyOf(partition, reader ?? 0))?.length ?? 0);
    const offsets = (isComplete ? fetches : [])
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
