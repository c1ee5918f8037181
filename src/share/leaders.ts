import { unlessUnavailable, type NodeClient } from '../adapters/network/index.ts';
import { appendToLeader, findLeader, type LeaderAppendOptions } from '../replication/index.ts';
import { GroupedRequests } from '../transactions/index.ts';
import { ErrorCode } from '../wire/index.ts';
import { ListOffsets } from '../wire/messages/index.ts';

export type LeadersOptions = Omit<LeaderAppendOptions, 'origin' | 'commitTimeoutMs'>;

export interface TopicPartition {
  readonly topic: string;
  readonly partition: number;
}

export interface EndOffset {
  readonly errorCode: number;
  readonly offset: number;
  readonly leaderEpoch: number;
}

const LATEST_TIMESTAMP = -1;
const CONSUMER = -1;

const noOffset = (errorCode: number): EndOffset => ({ errorCode, offset: -1, leaderEpoch: -1 });

/** Requests to the leaders of partitions, on this broker or on others. */
export class Leaders {
  readonly #options: LeadersOptions;
  readonly #endOffsets: GroupedRequests<TopicPartition, EndOffset>;

  constructor(options: LeadersOptions) {
    this.#options = options;
    this.#endOffsets = new GroupedRequests({
      peers: options.peers,
      keyOf: ({ topic, partition }) => `${topic} ${partition}`,
      send: (client, items) => listEndOffsets(client, items, options.requestTimeoutMs),
    });
  }

  /** The high watermark of a partition. */
  async endOffset(wanted: TopicPartition): Promise<EndOffset> {
    const leader = findLeader(this.#options, wanted.topic, wanted.partition);
    if (typeof leader !== 'object') return noOffset(leader);
    if (!('brokerId' in leader))
      return { errorCode: ErrorCode.NONE, offset: leader.highWatermark, leaderEpoch: leader.leaderEpoch };
    const answer = await this.#endOffsets.send(leader.brokerId, wanted).catch(unlessUnavailable);
    return answer ?? noOffset(ErrorCode.NETWORK_EXCEPTION);
  }

  /** Appends a batch as a producer with acks=all. Resolves to an error code. */
  async append(target: TopicPartition, records: Buffer): Promise<number> {
    const options = { ...this.#options, origin: 'client', commitTimeoutMs: this.#options.requestTimeoutMs } as const;
    return (await appendToLeader(options, target, records)).errorCode;
  }
}

async function listEndOffsets(
  client: NodeClient,
  items: readonly TopicPartition[],
  timeoutMs: number,
): Promise<EndOffset[]> {
  const topics = [...Map.groupBy(items, ({ topic }) => topic)].map(([name, ofTopic]) => ({
    name,
    partitions: ofTopic.map(({ partition }) => ({ partitionIndex: partition, timestamp: LATEST_TIMESTAMP })),
  }));
  const response = await client.send(
    ListOffsets,
    { replicaId: CONSUMER, isolationLevel: 0, topics, timeoutMs },
    { timeoutMs },
  );
  const answers = new Map(
    response.topics.flatMap(({ name, partitions }) =>
      partitions.map((each) => [`${name} ${each.partitionIndex}`, each]),
    ),
  );
  const missing = noOffset(ErrorCode.UNKNOWN_SERVER_ERROR);
  return items.map(({ topic, partition }) => answers.get(`${topic} ${partition}`) ?? missing);
}
